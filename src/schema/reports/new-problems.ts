import type { PodNote, PodProblem } from './listed-problem.ts';
import { PROBLEM_KINDS, type KindOfProblem } from './problem-kinds.ts';

/** How long the first new pod must be ready before an old one stops. A pod lists some problems only after 5 s, and looks every 2 s. */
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

/** Identifies those of these entries that halt a rollout, whichever pod reports them and in whatever words. */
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

/** A peer that does not follow is no fault of a new pod. Nor need the calls be that have just ended there, and old pods may not diagnose theirs. */
function halts({ kind, severity }: Listed): boolean {
  if (KINDS.get(kind)?.alwaysHalts) return true;
  return severity === 'critical' && kind !== 'PeerNotFollowing' && kind !== 'CallsBroken';
}

/** An entry as `haltingKeys` identifies it. */
export function keyOf({ kind, subject }: Pick<Listed, 'kind' | 'subject'>): string {
  return `${kind} ${subject}`.trim();
}
