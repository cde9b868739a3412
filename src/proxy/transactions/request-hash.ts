import { fnv1a } from '../../common/fnv.ts';
import { hex32 } from '../../common/hex.ts';
import { serverKey, type SipMessage } from '../../sip/index.ts';

/** Length of a request hash. */
export const HASH_DIGITS = 16;

/**
 * A hash of 16 hex digits that is the same for each retransmission of a request, and for the ACK of a rejected INVITE.
 * Tags and branches that are made from it need not be stored (RFC 3261 §8.2.7, §16.11).
 */
export function requestHash(request: SipMessage): string {
  const key = [request.callId, serverKey(request) ?? ''].join('\n');
  const hash = fnv1a(key);
  return hex32(hash) + hex32(fnv1a(key, hash));
}
