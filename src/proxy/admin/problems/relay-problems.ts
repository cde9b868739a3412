import { podNameOf } from '../../../schema/base/member-id.ts';
import type { Call } from '../../calls/call.ts';
import type { Core } from '../../calls/core.ts';
import { failureIn, faultText, peersIn, REMEMBERED_MS } from '../../calls/rehoming/peer-verdicts.ts';
import type { RelayMovesServices } from '../../failover/relays/services.ts';
import { nameOfRelay } from '../../media/relay-client.ts';
import { cordonAdvice } from './example-command.ts';
import type { Finding } from './problem-list.ts';

const BYPASSED = {
  severity: 'warning',
  advice: {
    cost: 'New calls with plain RTP go without a relay, and others get 503. Live calls have no audio while their relay is down.',
  },
} as const;

const UNMOVED = {
  afterMs: 5_000,
  advice: {
    cost: 'These calls have no audio while their relay is down.',
    action:
      'Start that relay. "rehome calls" lists the calls, and "rehome trace" shows what their moves wait for.',
  },
} as const;

/** Packet loss on the way to media relays, and what has gone wrong in moves between them. */
export function relayProblems({
  config,
  diagnoses,
  monotonicMs,
  muteCalls,
  plannedMoves,
  relayOutcomes,
}: Pick<Core, 'config' | 'diagnoses' | 'monotonicMs'> & Omit<RelayMovesServices, 'mediaMoves'>): Finding[] {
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
    ...diagnoses.losses.lasting.map(({ calls, kind, lost, name, sent }): Finding => {
      const way = kind === 'peer' ? `from ${name} to the media relays` : `to media relay ${name}`;
      return {
        kind: 'PacketsLost',
        subject: name,
        what: `${Math.round((100 * lost) / sent)} % of the RTP packets ${way} were lost, as sampled in ${callsOf(calls)}`,
        ...(kind === 'relay' && {
          advice: { action: `Check the load and the network of its machine. ${cordonAdvice(name)}` },
        }),
      };
    }),
    ...plannedMoves.unemptied.map(({ calls, relay, why }): Finding => ({
      kind: 'RelayNotEmpty',
      subject: `${pod} ${relay}`,
      what: `media relay ${relay} is to be emptied, but keeps ${callsOf(calls)}: ${why}`,
    })),
  ];
}

/** The targets of which no relay answers, and the calls that have stayed at a dead relay although another one works. */
export function deadRelayProblems({
  calls,
  live,
  mesh,
  relays,
  sites,
}: Pick<Core, 'calls' | 'live' | 'mesh' | 'relays' | 'sites'>): Finding[] {
  const { reports, unavailable } = relays;
  const works = (name: string): boolean => reports.some(({ target, up }) => up && target === name);
  const empty = live.current.targets.flatMap(({ name }): Finding[] => {
    const settings = relays.settingsOf(name);
    // With sites, all relays of a target may be meant for the pods of another site.
    const isUsedHere = !sites.exist || reports.some(({ target }) => target === name);
    if (!settings || !isUsedHere || works(name)) return [];
    const finding = {
      kind: 'NoRelay',
      subject: name,
      what: `no media relay of target ${name} answers`,
    } as const;
    return [settings.whenUnavailable === 'Bypass' ? { ...finding, ...BYPASSED } : finding];
  });
  const dead = new Set(unavailable);
  const isLeft = ({ phase, record: { media } }: Call): boolean =>
    phase.name === 'up' && media !== undefined && dead.has(nameOfRelay(media.relay)) && works(media.target);
  const left = dead.size === 0 ? 0 : [...calls.values()].filter(isLeft).length;
  const pod = podNameOf(mesh.pod);
  const what = `${pod} has calls that have not moved away from a media relay that does not answer: ${left}`;
  return left === 0 ? empty : [...empty, { kind: 'CallsMute', subject: `${pod} unmoved`, what, ...UNMOVED }];
}
