import type { DialogRecord } from '../../dialog/record/record.ts';

/**
 * The revisions of a CDR. A higher one means that its pod knew more about the call. So pods that cannot reach each
 * other agree on which CDR of a call counts, in whatever order they write.
 */
export const REVISIONS = {
  /** The call was last known to be ringing, and may even have been answered since. */
  lostRinging: 0,
  guess: 1,
  /** The end is known, but the response to the BYE or the statistics of the relay are still to come. */
  draft: 2,
  final: 3,
} as const;

/** The revision of a CDR that is no draft. */
export function revisionFor({ answeredMs }: DialogRecord, isGuess: boolean): number {
  if (!isGuess) return REVISIONS.final;
  return answeredMs === 0 ? REVISIONS.lostRinging : REVISIONS.guess;
}

/** The revision in the line of a CDR. A stored CDR without one counts as a guess. */
export function revisionIn(line: string): number {
  return Number(/,"revision":(\d+)/.exec(line)?.[1] ?? REVISIONS.guess);
}
