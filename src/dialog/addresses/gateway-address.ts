import { H, MessageEdit, parseMessage, SipMessage, uriOf, withHostPort, withUri } from '../../sip/index.ts';
import type { LegHop } from './hop.ts';

/** A placeholder in the Contact of a message. The gateway that sends the message replaces it by its own address. */
export const GATEWAY_HOST = 'gateway.invalid:5060';

/**
 * Runs at a gateway, on a message that another pod has written. Replaces the `host:port` in `written` by the gateway's
 * own addresses: in the Via of a request, in the Contact, and in the Path of a REGISTER (protocol §11). Other addresses
 * stay, such as the Contact configured for a target, or the Via of a dead pod in a CANCEL.
 */
export function withGatewayAddress(message: SipMessage, written: string, own: LegHop): string {
  const edit = editWithContact(message, written, own.contact);
  const [via = ''] = message.vias;
  if (message.isRequest) edit.set(H.Via, via.replace(` ${written};`, ` ${own.sentBy};`));
  const paths = message.list(H.Path).map((path) => path.replace(`@${written};`, `@${own.contact};`));
  if (message.isRequest && paths.length > 0) edit.setAll(H.Path, paths);
  return edit.toString();
}

/**
 * Prepares a message for a gateway in this pod's own site, and returns the `host:port` that the gateway has to replace.
 * Only the Contact gets that placeholder, so the Via still names this pod. A REGISTER is the exception: there the
 * gateway replaces this pod's address everywhere, since Path has it too. The `contact` of a listener stays.
 */
export function withGatewayContact(
  text: string,
  hop: LegHop | undefined,
): { text: string; hostPort: string } {
  const message = parseMessage(text);
  if (!hop || !(message instanceof SipMessage)) return { text, hostPort: GATEWAY_HOST };
  if (message.method === 'REGISTER') return { text, hostPort: hop.sentBy };
  return { text: editWithContact(message, hop.sentBy, GATEWAY_HOST).toString(), hostPort: GATEWAY_HOST };
}

/**
 * Prepares a message for a gateway in another site. The Contact gets this pod's address, for the gateway to replace,
 * instead of the listener's `contact`, which may mean nothing in that site.
 */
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
