import type { Call } from '../../calls/call.ts';

/** A pause grows to this length at most, in ms. */
const LONGEST_MS = 60_000;
/** How long after a pause a further failure counts as the first one again, in ms. */
const FORGOTTEN_MS = 10_000;

/** Pauses the moves of a call that have this name: for `firstMs`, and twice as long after each further failure. */
export function pauseLonger({ slot }: Call, name: string, nowMs: number, firstMs: number): void {
  const last = slot.lastPause(name);
  const isFurther = last !== undefined && nowMs < last.untilMs + FORGOTTEN_MS;
  slot.pause(name, nowMs, Math.max(firstMs, isFurther ? Math.min(LONGEST_MS, 2 * last.lengthMs) : 0));
}
