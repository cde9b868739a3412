import { expect, test } from '@jest/globals';
import { UNDER_ANY_LOAD } from './all/harms.ts';
import { describeViolations } from './judge.ts';
import { playSaturatedStalls } from './saturated-stalls.ts';

test.each([
  [8, 1],
  [8, 2],
  [8, 3],
  [15, 1],
  [15, 6],
  [15, 27],
])(
  'slow pods that stall in turn keep requests in order, and double nothing, at %i ms a message with seed %i',
  async (messageMs, seed) => {
    const run = await playSaturatedStalls(seed, messageMs);
    const found = await run.finish();
    const violations = found.filter(({ rule }) => UNDER_ANY_LOAD.includes(rule));
    expect(describeViolations({ violations })).toEqual([]);
  },
);
