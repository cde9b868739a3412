import type { PodNote, PodProblem } from './listed-problem.ts';
import { KINDS } from './problem-kinds.ts';

/**
 * How long the first new pod of a rollout must be ready before an old one stops. A pod lists some problems only after 5
 * s, and checks for them every 2 s.
 */
export const TRIAL_MS = 10_000;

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

function halts({ kind, severity }: Listed): boolean {
  const { alwaysHalts = false, neverHalts = false } = KINDS.get(kind) ?? {};
  return alwaysHalts || (severity === 'critical' && !neverHalts);
}

/** An entry as `haltingKeys` identifies it. */
export function keyOf({ kind, subject }: Pick<Listed, 'kind' | 'subject'>): string {
  return `${kind} ${subject}`.trim();
}
