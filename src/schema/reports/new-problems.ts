import type { PodNote, PodProblem } from './listed-problem.ts';
import { PROBLEM_KINDS, type KindOfProblem } from './problem-kinds.ts';

/**
 * How long the first new pod of a rollout must be ready before an old one stops. A pod lists some problems only after 5
 * s, and checks for them every 2 s.
 */
export const TRIAL_MS = 10_000;

const KINDS: ReadonlyMap<string, KindOfProblem> = new Map(Object.entries(PROBLEM_KINDS));

/** A problem or a note. */
export type Listed = PodProblem | PodNote;

/** The problems and the notes of a pod. */
export function listedBy(
  status: { problems?: readonly PodProblem[]; notes?: readonly PodNote[] } | undefined,
): Listed[] {
  return [...(status?.problems ?? []), ...(status?.notes ?? [])];
}

/**
 * The keys of the entries that halt a rollout. A key is the same whichever pod reports the problem, and in whatever
 * words.
 */
export function haltingKeys(entries: readonly Listed[]): string[] {
  return [...new Set(newProblems(entries, []).map(keyOf))];
}

/** The entries that halt a rollout, and are not among the `known` results of `haltingKeys`. */
export function newProblems<Entry extends Listed>(
  entries: readonly Entry[],
  known: readonly string[],
): Entry[] {
  return entries.filter((entry) => halts(entry) && !known.includes(keyOf(entry)));
}

/**
 * Whether an entry halts a rollout. Two critical kinds do not. PeerNotFollowing is no fault of a new pod. CallsBroken
 * need not be either, and old pods may not diagnose their calls for comparison.
 */
function halts({ kind, severity }: Listed): boolean {
  if (KINDS.get(kind)?.alwaysHalts) return true;
  return severity === 'critical' && kind !== 'PeerNotFollowing' && kind !== 'CallsBroken';
}

/** An entry as `haltingKeys` identifies it. */
export function keyOf({ kind, subject }: Pick<Listed, 'kind' | 'subject'>): string {
  return `${kind} ${subject}`.trim();
}
