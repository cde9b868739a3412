import { describe, expect, it } from '@jest/globals';
import { IS_NIGHTLY } from '../nightly.ts';
import { runChaos, runChaosWithAnyTimeout } from './chaos.ts';

const SEEDS = IS_NIGHTLY ? 200 : 60;
const BLOCK = 20;

describe.each([
  ['the default', runChaos],
  ['any', runChaosWithAnyTimeout],
])('A cluster with random faults and %s suspectAfter', (_, run) => {
  for (let from = 1; from <= SEEDS; from += BLOCK)
    it(`seeds ${String(from)} to ${String(from + BLOCK - 1)} violate no guarantee`, () => {
      const failures: string[] = [];
      let takenOver = 0;
      let protectedRecords = 0;
      for (let seed = from; seed < from + BLOCK; seed++)
        try {
          const outcome = run(seed);
          takenOver += outcome.takenOver;
          protectedRecords += outcome.protectedRecords;
        } catch (error) {
          failures.push(`seed ${String(seed)}: ${String(error)}`);
        }
      expect(failures).toEqual([]);
      expect(takenOver).toBeGreaterThan(BLOCK);
      expect(protectedRecords).toBeGreaterThan(BLOCK * 10);
    }, 60_000);
});
