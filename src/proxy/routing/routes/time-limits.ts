/** By when an address has to ring, and to answer: as durations, or as times of some clock. */
export interface TimeLimits {
  readonly ringingMs?: number | undefined;
  readonly answerMs?: number | undefined;
}

/** The limits by a clock that is `ms` ahead. One that is before the start of that clock becomes 0. */
export function shiftedLimits<Limits extends TimeLimits>(limits: Limits, ms: number): Limits {
  const shifted = (limitMs: number | undefined): number | undefined =>
    limitMs === undefined ? undefined : Math.max(0, Math.floor(limitMs + ms));
  return { ...limits, ringingMs: shifted(limits.ringingMs), answerMs: shifted(limits.answerMs) };
}

/** The limit that comes first; Infinity without any. */
export function firstLimit({ answerMs = Infinity, ringingMs = Infinity }: TimeLimits): number {
  return Math.min(answerMs, ringingMs);
}
