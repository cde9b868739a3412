// Judges from the outcomes of re-homing whether a peer follows moved calls. The status, the brake and drills use these
// verdicts.

import { groupBy } from '../../../common/group-by.ts';
import { DAY_MS, SECOND_MS } from '../../../common/time-units.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import {
  deedOf,
  remedyFor,
  type PeerReport,
  type RehomeOutcome,
} from '../../../schema/reports/rehome-outcome.ts';
import type { DatedOutcome, PeerOutcomes } from './peer-outcomes.ts';

/** Re-homes with a longer pause between them belong to different rounds, in ms. Only the last round counts, so a drill shows a repair. */
const PAUSE_MS = 10_000;
/** For how long a failed round is reported as a problem, in ms. */
export const REMEMBERED_MS: number = DAY_MS;
/** A failure this recent stops a planned move without new canary calls, in ms. */
export const RECENT_MS = 600_000;
/**
 * The number of calls of each peer that move first, as canary calls. Two of them decide, so one odd call neither stops
 * nor delays the others.
 */
export const CANARY_CALLS = 3;
export const DECIDING_CALLS = 2;
/** The time within which a re-home has a result, in ms. A re-INVITE without a response has timed out by then. */
export const RESULT_WITHIN_MS = 40_000;

/** Why a peer counts as one that does not follow. */
export interface Fault {
  /** The last bad outcome. */
  readonly example: RehomeOutcome;
  /** `failed` is the number of calls with a bad outcome, and `tried` the number of calls with any outcome. */
  readonly failed: number;
  readonly tried: number;
}

/** The peers that a config has. */
export function peersIn({ listeners, targets }: ProxyConfig): string[] {
  return [
    ...targets.filter(({ mediaRelays }) => mediaRelays === undefined).map(({ name }) => `target ${name}`),
    ...listeners.map(({ name }) => `listener ${name}`),
  ];
}

export function peerReports(config: ProxyConfig, outcomes: PeerOutcomes, nowMs: number): PeerReport[] {
  return peersIn(config).map((peer) => {
    const all = outcomes.of(peer);
    const last = all.at(-1);
    const results: PeerReport['results'] = {};
    for (const { result } of lastRound(all, -Infinity)) results[result] = (results[result] ?? 0) + 1;
    return { peer, results, ...(last && { ageSeconds: Math.round((nowMs - last.beganMs) / SECOND_MS) }) };
  });
}

/** Whether the endpoint has not accepted its re-home. */
export function hasFailed({ result }: RehomeOutcome): boolean {
  return result !== 'followed' && result !== 'stale';
}

/** Finds out whether a peer has failed at least half of its last round since `sinceMs`, at all pods or relays, or at one. */
export function failureIn(all: readonly DatedOutcome[], sinceMs: number): Fault | undefined {
  return suspicionIn(all.filter(isCertain), sinceMs);
}

/** Like `failureIn`, but the failures of calls that may already have been dead count, too. */
export function suspicionIn(all: readonly DatedOutcome[], sinceMs: number): Fault | undefined {
  const round = lastRound(all, sinceMs);
  return [round, ...groupBy(round, ({ pod, relay }) => relay ?? pod).values()]
    .map((outcomes) => faultOf(outcomes, hasFailed))
    .find((fault) => fault && fault.failed >= fewestFailures(fault.example, round));
}

/**
 * When a peer that has failed may get canary calls again, by the monotonic clock. The wait is twice as long as the peer
 * has been failing, and at least `leastMs`, because each canary may cost calls.
 */
export function nextCanaryMs(all: readonly DatedOutcome[], leastMs: number): number {
  const failures = all.filter((each) => isCertain(each) && hasFailed(each.outcome));
  const lastMs = failures.at(-1)?.beganMs ?? -Infinity;
  const firstMs = failures.find(({ beganMs }) => beganMs > lastMs - REMEMBERED_MS)?.beganMs;
  return firstMs === undefined ? -Infinity : lastMs + Math.max(leastMs, 2 * (lastMs - firstMs));
}

/** Finds out whether a peer sends to former pods. BYEs are also judged apart from other requests: some stacks misdirect only their BYE. */
export function stalenessIn(all: readonly DatedOutcome[], sinceMs: number): Fault | undefined {
  const isStale = ({ result }: RehomeOutcome): boolean => result === 'stale';
  const roundOf = (isTelling: (outcome: RehomeOutcome) => boolean): RehomeOutcome[] =>
    lastRound(
      all.filter(
        ({ outcome }) => isTelling(outcome) || outcome.hasStableContact || outcome.byeTo === outcome.pod,
      ),
      sinceMs,
    );
  const isByeAstray = (outcome: RehomeOutcome): boolean =>
    isStale(outcome) &&
    (outcome.byeTo !== '' ? outcome.byeTo !== outcome.pod : [outcome.pod, ''].includes(outcome.requestTo));
  return (
    faultOf(
      roundOf((outcome) => isStale(outcome) || outcome.requestTo === outcome.pod),
      isStale,
    ) ?? faultOf(roundOf(isByeAstray), isByeAstray)
  );
}

/** Names the peer, what it has done, and the remedy. */
export function faultText({ example, failed, tried }: Fault): string {
  const { address, peer } = example;
  const who = peer.startsWith('target') ? peer : `an endpoint of ${peer}, last ${address},`;
  return `in ${failed} of ${tried} calls, ${who} ${deedOf(example)}. ${remedyFor(example)}`;
}

/** The number of calls that these outcomes belong to. */
export function callsIn(outcomes: readonly RehomeOutcome[]): number {
  return new Set(outcomes.map(({ call }) => call)).size;
}

/**
 * How many calls must fail before a peer is blamed. One failed call may simply have ended, and during an outage more
 * than one. One odd phone among good ones may have two calls.
 */
function fewestFailures(
  { address, isPlanned, peer }: RehomeOutcome,
  round: readonly RehomeOutcome[],
): number {
  const isTarget = peer.startsWith('target');
  const others = round.filter((each) => each.address !== address);
  if (others.length > 0 && !others.some(hasFailed)) return 3;
  if (!isPlanned) return 3;
  return isTarget && round.every(hasFailed) ? 1 : 2;
}

function isCertain({ outcome }: DatedOutcome): boolean {
  return outcome.doubt === undefined;
}

function faultOf(
  outcomes: readonly RehomeOutcome[],
  isBad: (outcome: RehomeOutcome) => boolean,
): Fault | undefined {
  const bad = outcomes.filter(isBad);
  const [example, failed, tried] = [bad.at(-1), callsIn(bad), callsIn(outcomes)];
  return example && 2 * failed >= tried ? { example, failed, tried } : undefined;
}

function lastRound(all: readonly DatedOutcome[], sinceMs: number): RehomeOutcome[] {
  const recent = all.filter(({ beganMs, outcome }) => beganMs >= sinceMs && !outcome.isReturn);
  const first = recent.findLastIndex(
    ({ beganMs }, index) => beganMs - (recent[index - 1]?.beganMs ?? -Infinity) > PAUSE_MS,
  );
  return recent.slice(first).map(({ outcome }) => outcome);
}
