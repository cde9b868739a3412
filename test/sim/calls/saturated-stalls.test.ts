import { expect, test } from '@jest/globals';
import { UNDER_ANY_LOAD } from './all/harms.ts';
import { describeViolations } from './judge.ts';
import { finishUnderLoad, playSaturatedStalls } from './saturated-stalls.ts';

test.each([1, 2, 3])(
  'slow pods that stall in turn keep requests in order, and double nothing, with seed %i',
  async (seed) => {
    const found = await finishUnderLoad(await playSaturatedStalls(seed, 8));
    const violations = found.filter(({ rule }) => UNDER_ANY_LOAD.includes(rule));
    expect(describeViolations({ violations })).toEqual([]);
  },
);
