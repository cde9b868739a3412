import { isEarlierVersion, sdpOf, type SipMessage } from '../../sip/index.ts';
import type { DialogRecord, Leg, LegIndex, OpenRequest } from '../record/record.ts';

/** What a session description is in the exchange that it belongs to (RFC 3264). */
export type DescriptionRole = 'offer' | 'answer';

/**
 * Whether a session description in this message can be an offer or an answer (RFC 6337 §2.2). In others, such as a 200 to OPTIONS or a 488,
 * it lists capabilities (RFC 3264 §9).
 */
export function mayNegotiate({ isRequest, method, status }: SipMessage): boolean {
  if (method === 'INVITE') return isRequest || status < 300;
  if (method === 'UPDATE' || method === 'PRACK') return isRequest || (status >= 200 && status < 300);
  return method === 'ACK';
}

/**
 * Whether the session description in a message from the endpoint of leg `from`, which {@link mayNegotiate}, is an offer or an answer.
 * Undefined if it stands where only an answer can, and nothing was offered, or if it repeats an exchange that is over.
 * `offerer` is the leg whose offer is unanswered, if that is known.
 */
export function descriptionRole(
  { legs, open }: DialogRecord,
  from: LegIndex,
  message: SipMessage,
  offerer: LegIndex | undefined,
): DescriptionRole | undefined {
  if (message.isRequest) return roleInRequest(open, from, message);
  const { cseq, method } = message;
  const request = open.find((each) => each.from !== from && each.cseqOut === cseq && each.method === method);
  if (method === 'INVITE' && request?.settled) return roleAfterAnswer(message, legs[from], offerer);
  // The first description in the responses to an INVITE without one is an offer, and so are its repeats.
  if (method === 'INVITE') return request?.lateOffer ? 'offer' : 'answer';
  const wasOffered = request ? request.offer !== '' : offerer !== undefined && offerer !== from;
  return wasOffered ? 'answer' : undefined;
}

/**
 * The role of a description in a response that follows a reliable answer. RFC 6337 §3.1.1 says to ignore it, but some
 * callees do move their media with the 2xx. So it counts as an answer, unless it is outdated or another offer is open.
 */
function roleAfterAnswer(
  response: SipMessage,
  leg: Leg,
  offerer: LegIndex | undefined,
): 'answer' | undefined {
  const isRepeat = offerer !== undefined || isEarlierVersion(sdpOf(response), leg.sdpOriginal);
  return isRepeat ? undefined : 'answer';
}

function roleInRequest(
  open: readonly OpenRequest[],
  from: LegIndex,
  { method }: SipMessage,
): DescriptionRole | undefined {
  if (method === 'INVITE' || method === 'UPDATE') return 'offer';
  const unanswered = open.filter((each) => each.from === from && each.lateOffer && !each.settled);
  if (method === 'ACK') return unanswered.length > 0 ? 'answer' : undefined;
  return unanswered.some(({ offer }) => offer !== '') ? 'answer' : 'offer';
}
