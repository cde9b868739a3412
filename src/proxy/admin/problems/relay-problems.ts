import { podNameOf } from '../../../schema/base/member-id.ts';
import type { Core } from '../../calls/core.ts';
import { failureIn, faultText, peersIn, REMEMBERED_MS } from '../../calls/rehoming/peer-verdicts.ts';
import type { RelayMovesServices } from '../../failover/relays/services.ts';
import type { Finding } from './problem-list.ts';

/** What has gone wrong in moves between media relays. */
export function relayProblems({
  config,
  monotonicMs,
  muteCalls,
  plannedMoves,
  relayOutcomes,
}: Pick<Core, 'config' | 'monotonicMs'> & Omit<RelayMovesServices, 'mediaMoves'>): Finding[] {
  const pod = podNameOf(config.pod);
  const callsOf = (count: number): string => `${count} ${count === 1 ? 'call' : 'calls'} of ${pod}`;
  return [
    ...peersIn(config).flatMap((peer): Finding[] => {
      const failure = failureIn(relayOutcomes.of(peer), monotonicMs() - REMEMBERED_MS);
      return failure
        ? [{ kind: 'PeerNotFollowing', subject: `${peer} media`, what: faultText(failure) }]
        : [];
    }),
    ...muteCalls.reports.map(({ calls, cause, peer }): Finding => ({
      kind: 'CallsMute',
      subject: `${pod} ${peer} ${cause}`,
      what: `audio is missing in ${callsOf(calls)} since the loss of a media relay: ${peer} ${cause}`,
    })),
    ...plannedMoves.unemptied.map(({ calls, relay, why }): Finding => ({
      kind: 'RelayNotEmpty',
      subject: `${pod} ${relay}`,
      what: `media relay ${relay} is to be emptied, but keeps ${callsOf(calls)}: ${why}`,
    })),
  ];
}
