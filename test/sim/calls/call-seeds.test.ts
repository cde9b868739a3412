import { describe, expect, it } from '@jest/globals';
import { describeViolations, runCallChaos } from './call-chaos.ts';

/** `.ci/nightly` plays 10,000. */
const SEEDS = 60;
const BLOCK = 10;

describe('Calls through real pods that stall, crash, drain and are cut off at random', () => {
  for (let from = 1; from <= SEEDS; from += BLOCK)
    it(`seeds ${String(from)} to ${String(from + BLOCK - 1)} harm no call`, async () => {
      const harm: string[] = [];
      let rehomed = 0;
      for (let seed = from; seed < from + BLOCK; seed++) {
        const outcome = await runCallChaos(seed);
        harm.push(...describeViolations(outcome).map((text) => `seed ${String(seed)}: ${text}`));
        rehomed += outcome.run.cdrs.filter(({ pods }) => pods.length > 1).length;
      }
      expect(harm).toEqual([]);
      expect(rehomed).toBeGreaterThan(0);
    }, 120_000);
});
