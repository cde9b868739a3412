// Decides, from the pods' counts of calls by peer and step, whether a fault is frequent enough to be a problem. A
// fault's `namedAt` says whether `most` calls or `all` calls must fail for that.

import { groupBy } from '../../../common/group-by.ts';
import { sortedBy } from '../../../common/order.ts';
import { sumOf } from '../../../common/sum.ts';
import { faultOf, isRepeated, type Fault } from '../../../schema/reports/diagnoses.ts';
import type { StepFacts } from '../../cluster/facts-message.ts';
import { LONG_RUN, PASSES_TO_END } from '../../cdr/diagnosis/step-count.ts';

/** The fewest faults that make a problem, for each `namedAt`. Fewer may be bad luck. */
export const MIN_FAULTS = { most: 3, all: 10 };
/**
 * The share of calls that must fail at a single pod, server or relay. It is high, since one among many may have bad
 * luck.
 */
export const SHARE_OF_PART = 0.75;

/** A count of one pod, with its times by the clock of this pod. */
export interface PodCount extends StepFacts {
  readonly pod: string;
  readonly isOwn: boolean;
}

/** Whether calls still pass a step at one pod. */
type Progress = Pick<StepFacts, 'hasPaused' | 'isWorking' | 'run'>;

/** A fault that dominates some calls of one peer at one step. */
export interface DominantFault {
  /** The most frequent diagnosis among the failed calls. */
  readonly diagnosis: string;
  readonly faults: number;
  readonly calls: number;
  /** The counts that show the fault. */
  readonly counts: readonly PodCount[];
  /** The server, relay or method to which the fault is confined; '' for none. */
  readonly part: string;
}

/**
 * The fault that dominates the counts of one peer and step: on all pods, on this pod, or at one part of the peer. Undefined unless the calls
 * of this pod have it, so that a rollout can tell whether its new pods are to blame.
 */
export function dominantFault(all: readonly PodCount[]): DominantFault | undefined {
  const own = all.filter(({ isOwn }) => isOwn);
  if (!own.some((count) => faultsIn(count, 'most') + faultsIn(count, 'all') > 0)) return undefined;
  if (hasEnded(all.filter(isAfflicted))) return amongAll(all);
  const parts = [...groupBy(all, ({ part }) => part)].filter(([part]) => part !== '');
  return (
    amongMost(all, 1 / 2) ??
    amongMost(own, SHARE_OF_PART) ??
    parts.map(([part, counts]) => amongMost(counts, SHARE_OF_PART, part)).find(Boolean) ??
    amongAll(all)
  );
}

/** Whether most calls in a count had failed, up to the last one that did. */
function isAfflicted(count: PodCount): boolean {
  return 2 * faultsIn(count, 'most') > Math.max(0, callsIn(count) - count.streak);
}

/**
 * Whether enough calls have passed since the last failure. Only passes where the fault was count, at most two for each
 * fault, since the other pods and servers may have worked all along.
 */
function hasEnded(afflicted: readonly PodCount[]): boolean {
  const lastMs = Math.max(...afflicted.map(({ failedMs }) => failedMs));
  const proofsIn = (count: PodCount): number =>
    Math.min(2 * faultsIn(count, 'most'), count.passesMs.filter((ms) => ms > lastMs).length);
  return sumOf(afflicted, proofsIn) >= PASSES_TO_END;
}

function amongMost(counts: readonly PodCount[], share: number, part = ''): DominantFault | undefined {
  const faults = sumOf(counts, (count) => faultsIn(count, 'most'));
  const calls = sumOf(counts, callsIn);
  const isHere = counts.some((count) => count.isOwn && isAfflicted(count));
  if (faults < MIN_FAULTS.most || faults <= share * calls || !isHere) return undefined;
  return { diagnosis: mostFrequent(counts, 'most'), faults, calls, counts, part };
}

function amongAll(counts: readonly PodCount[]): DominantFault | undefined {
  const faults = sumOf(counts, (count) => faultsIn(count, 'all'));
  if (faults < MIN_FAULTS.all || isWorking(counts)) return undefined;
  const calls = sumOf(
    counts.flatMap((count) => count.counts),
    (each) => each.calls,
  );
  return { diagnosis: mostFrequent(counts, 'all'), faults, calls, counts, part: '' };
}

/** Whether the counts of one peer and step show that it works: a call has lately passed, and it has not stopped since. */
export function isWorking(counts: readonly StepFacts[]): boolean {
  return counts.some((count) => count.isWorking) && !hasStopped(counts);
}

/**
 * Whether a long run of calls has failed, and none has passed for a minute. The minute rules out a dialler's burst of
 * wrong numbers.
 */
export function hasStopped(counts: readonly Progress[]): boolean {
  return sumOf(counts, ({ run }) => run) >= LONG_RUN && hasPaused(counts);
}

/** Whether no call in these counts has passed in the last minute. */
export function hasPaused(counts: readonly Progress[]): boolean {
  return counts.every((count) => count.hasPaused || !count.isWorking);
}

/** The calls in a count whose diagnosis is a fault of this class. */
export function faultsIn({ counts }: StepFacts, namedAt: Fault['namedAt']): number {
  return sumOf(counts, ({ calls, diagnosis }) => (faultOf(diagnosis)?.namedAt === namedAt ? calls : 0));
}

/** All calls in a count. */
export function callsIn({ counts }: StepFacts): number {
  return sumOf(counts, ({ calls, diagnosis }) => (isRepeated(diagnosis) ? 0 : calls));
}

function mostFrequent(counts: readonly PodCount[], namedAt: Fault['namedAt']): string {
  const faults = counts
    .flatMap((count) => count.counts)
    .filter((each) => faultOf(each.diagnosis)?.namedAt === namedAt);
  const [first] = sortedBy(
    groupBy(faults, ({ diagnosis }) => diagnosis),
    ([diagnosis, own]) => [-sumOf(own, ({ calls }) => calls), diagnosis],
  );
  return first?.[0] ?? '';
}
