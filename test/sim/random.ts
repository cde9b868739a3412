import { hash } from 'node:crypto';
import { MAX_SUSPECT_AFTER_MS } from '../../src/common/mesh-limits.ts';

/** A seeded random number generator (Mulberry32) with results in [0, 1). */
export function seededRandom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000;
  };
}

/** A `suspectAfter` from `leastMs` to the longest one, in whole ms. Each order of magnitude is equally likely. */
export function drawSuspectAfterMs(seed: number, leastMs = 100): number {
  return Math.round(leastMs * (MAX_SUSPECT_AFTER_MS / leastMs) ** streamOf(seed, 'suspectAfter')());
}

/** The random numbers of one part of a run. What it draws changes those of no other part. */
export function streamOf(seed: number, name: string): () => number {
  return seededRandom(hash('sha256', `${seed} ${name}`, 'buffer').readUInt32BE());
}
