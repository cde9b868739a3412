import type { Core } from '../../calls/core.ts';
import {
  failureIn,
  faultText,
  peersIn,
  REMEMBERED_MS,
  stalenessIn,
} from '../../calls/rehoming/peer-verdicts.ts';
import type { RehomingServices } from '../../calls/rehoming/services.ts';
import type { Finding } from './problem-list.ts';

/** The peers that have not followed their latest re-homes. */
export function peerProblems({
  config,
  monotonicMs,
  outcomes,
}: Pick<Core & RehomingServices, 'config' | 'monotonicMs' | 'outcomes'>): Finding[] {
  const sinceMs = monotonicMs() - REMEMBERED_MS;
  return peersIn(config).flatMap((subject): Finding[] => {
    const failure = failureIn(outcomes.of(subject), sinceMs);
    if (failure) return [{ kind: 'PeerNotFollowing', subject, what: faultText(failure) }];
    const staleness = stalenessIn(outcomes.of(subject), sinceMs);
    return staleness ? [{ kind: 'ContactIgnored', subject, what: faultText(staleness) }] : [];
  });
}
