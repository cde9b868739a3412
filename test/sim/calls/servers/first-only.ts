import type { Habits } from '../endpoints/phone-dialog.ts';
import { addressIn, uriIn, type SipText } from '../endpoints/sip-text.ts';

/**
 * What a server with `offers: FirstOnly` cannot take. It accepts a re-INVITE only if that brings another relay, or if it
 * may lack one of the `lastingContacts`, and a NOTIFY because it sends REFERs.
 */
export function beyondFirstOffer(lastingContacts: ReadonlySet<string>): NonNullable<Habits['refuses']> {
  return (message, earlier) => {
    const { body, isRequest, method } = message;
    if (/^(?:RSeq|Session-Expires|Require):/m.test(message.text)) return 'an extension';
    if (!isRequest) return undefined;
    if (method === 'ACK') return body === '' ? undefined : 'a description in an ACK';
    if (method !== 'INVITE') return ['BYE', 'CANCEL', 'NOTIFY'].includes(method) ? undefined : method;
    return flawOfInvite(message, earlier, lastingContacts);
  };
}

function flawOfInvite(
  message: SipText,
  earlier: readonly SipText[],
  lastingContacts: ReadonlySet<string>,
): string | undefined {
  const { body, isInitial } = message;
  if (body === '') return 'an INVITE without an offer';
  if (/^a=(?:sendonly|inactive)/m.test(body)) return 'a hold';
  const isSame = (other: SipText): boolean =>
    contactOf(other) === contactOf(message) && relayOf(other) === relayOf(message);
  const isNeedless =
    !isInitial && lastingContacts.has(contactOf(message)) && earlier.length > 0 && earlier.every(isSame);
  return isNeedless ? 'a needless re-INVITE' : undefined;
}

function contactOf(message: SipText): string {
  return addressIn(uriIn(message.get('Contact')));
}

function relayOf({ body }: SipText): string | undefined {
  return /^c=.*/m.exec(body)?.[0];
}
