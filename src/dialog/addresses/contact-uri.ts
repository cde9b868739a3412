import { flat, type SipMessage } from '../../sip/index.ts';

/** The URI of a message's first Contact, as written; `known` if it is the same, or without a valid Contact. */
export function contactUri({ contact }: SipMessage, known: string): string {
  return contact === undefined || contact.uri === known ? known : flat(contact.uri);
}

/** The user part of a message's first Contact, '' when it has none; undefined without a valid Contact. */
export function contactUser(message: SipMessage): string | undefined {
  const { contact } = message;
  if (contact === undefined) return undefined;
  return contact.sipUri === undefined || contact.sipUri.scheme === 'tel' ? '' : flat(contact.sipUri.user);
}
