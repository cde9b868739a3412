import type { CallEnd } from '../../cdr/cdr.ts';
import type { Destination } from '../../routing/next-hop/next-hop.ts';

// The ways in which the pod gives up a new call.

export const CANCELLED: CallEnd = { status: 487, cause: 'cancelled' };
export const CREDENTIALS_REJECTED: CallEnd = {
  status: 403,
  cause: 'unauthorized',
  rule: 'credentials_rejected',
};
export const NO_MEDIA_RELAY: CallEnd = { status: 503, cause: 'refused', rule: 'no_media_relay' };
export const UNREGISTERED_ACCOUNT: CallEnd = { status: 480, cause: 'refused', rule: 'unregistered' };
export const SERVERS_FULL: CallEnd = { status: 503, cause: 'refused', rule: 'server_call_limit' };

/** How a call ends if no address has taken it. */
export function unanswered(status: number): CallEnd {
  return { status, cause: 'unanswered' };
}

/** How a call ends if its target has no address to try. */
export function withoutAddress({ isAccount, refusal }: Destination): CallEnd {
  if (isAccount) return UNREGISTERED_ACCOUNT;
  if (refusal === undefined) return { status: 503, cause: 'unanswered', rule: 'no_address' };
  return { status: refusal, cause: 'refused', rule: refusal === 400 ? 'unrewritable' : 'insecure_target' };
}
