import { replacementAt } from '../../dialog/record/either-leg.ts';
import type { DialogRecord, LegIndex, ReplacementCause } from '../../dialog/record/record.ts';
import { canMediaMove } from '../../dialog/sdp/server-offer.ts';
import { hasConsent, type ConsentRule } from './consent.ts';

/** The settings of a target for the replacement of its servers. */
export interface ReplacementPolicy {
  readonly calls: ConsentRule;
  /** Header names. A name that ends with an asterisk matches as a prefix. */
  readonly keepHeaders: readonly string[];
  readonly giveUpAfterMs: number;
  readonly maxPerCall: number;
}

/** Why a call gets no new server, as words in metrics and as text in traces and in the Reason of a BYE. */
export const FAILURES = {
  no_consent: 'the server has not consented',
  limit: 'the call has reached maxPerCall',
  media: 'the media cannot move without a relay',
  no_server: 'no other server took the call',
  caller_refused: 'the caller refused the new server',
} as const;

export type Failure = keyof typeof FAILURES;

/** What keeps a call from getting another server, however long it waits; undefined if nothing does. */
export function obstacleTo(
  record: DialogRecord,
  leg: LegIndex,
  policy: ReplacementPolicy,
  cause: ReplacementCause,
): Failure | undefined {
  const replacement = replacementAt(record, leg);
  if (!hasConsent(replacement, policy.calls)) return 'no_consent';
  if (cause !== 'move' && (replacement?.serversUsed ?? 0) >= policy.maxPerCall) return 'limit';
  return canMediaMove(record, leg) ? undefined : 'media';
}
