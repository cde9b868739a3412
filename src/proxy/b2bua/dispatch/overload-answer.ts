import { fnv1a } from '../../../common/fnv.ts';
import { H, type SipMessage } from '../../../sip/index.ts';
import type { Answer } from '../requests/responder.ts';
import { overloaded } from './request-location.ts';

const OVERLOADED = overloaded('overload');
/** The Retry-After of a REGISTER, in seconds. */
const RETRY = { least: 5, most: 30 };

/**
 * The refusal of a pod without CPU time. REGISTERs get different values of Retry-After, so that phones which have
 * registered at the same time do not all return at the same time.
 */
export function overloadAnswer({ branch = '', method }: SipMessage): Answer {
  if (method !== 'REGISTER') return OVERLOADED;
  const seconds = RETRY.least + (fnv1a(branch) % (RETRY.most - RETRY.least + 1));
  return { ...OVERLOADED, headers: [[H.RetryAfter, String(seconds)]] };
}
