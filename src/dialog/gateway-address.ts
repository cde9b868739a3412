import { H, MessageEdit, uriOf, withHostPort, withUri, type SipMessage } from '../sip/index.ts';
import type { LegHop } from './hop.ts';

/**
 * A message that another pod has written, with the addresses of the pod that sends it in place of the writer's `host:port`: in the Via of a
 * request, and in the Contact (protocol §11). The Contact of a target stays, and so does the Via of a dead pod in a CANCEL.
 */
export function withGatewayAddress(message: SipMessage, written: string, own: LegHop): string {
  const edit = editWithContact(message, written, own.contact);
  const [via = ''] = message.vias;
  if (message.isRequest) edit.set(H.Via, via.replace(` ${written};`, ` ${own.sentBy};`));
  return edit.toString();
}

/** A message for a gateway. It names the writer in place of its listener's `contact`, which may mean nothing in that site. */
export function withWriterAddress(message: SipMessage, { contact, sentBy }: LegHop): string {
  return editWithContact(message, contact, sentBy).toString();
}

function editWithContact(message: SipMessage, former: string, hostPort: string): MessageEdit {
  const edit = new MessageEdit(message);
  const contacts = message.list(H.Contact);
  const [contact = ''] = contacts;
  const uri = uriOf(contact);
  if (contacts.length === 1 && withHostPort(uri, former) === uri)
    edit.set(H.Contact, withUri(contact, withHostPort(uri, hostPort)));
  return edit;
}
