import { H, MessageEdit, parseMessage, SipMessage } from '../../sip/index.ts';

const UNAVAILABLE = 503;
const SERVER_ERROR = 500;

/**
 * The status that is passed on in place of `status`: 503 becomes 500. A 503 is about the server that sends it: passed
 * on, it would keep the sender from using this pod for any request (RFC 3261 §16.7 step 6, §21.5.4).
 */
export function relayedStatus(status: number): number {
  return status === UNAVAILABLE ? SERVER_ERROR : status;
}

/** A response with its {@link relayedStatus}. A 503 loses its Retry-After, and keeps its reason phrase. */
export function asRelayed(response: SipMessage): SipMessage {
  if (response.status !== UNAVAILABLE) return response;
  const edit = new MessageEdit(response).statusLine(SERVER_ERROR, response.reason).remove(H.RetryAfter);
  const relayed = parseMessage(edit.toString());
  return relayed instanceof SipMessage ? relayed : response;
}
