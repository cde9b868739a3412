import { describe, expect, it } from '@jest/globals';
import { IS_NIGHTLY } from '../../nightly.ts';
import { runOperatorChaos } from './operator-chaos.ts';

const SEEDS = IS_NIGHTLY ? 24 : 6;
const BLOCK = 6;

describe('A cluster with its operator and random faults', () => {
  for (let from = 1; from <= SEEDS; from += BLOCK)
    it(`seeds ${String(from)} to ${String(from + BLOCK - 1)} violate no guarantee, and the cluster ends as specified`, () => {
      const failures: string[] = [];
      let takenOver = 0;
      let rosters = 0;
      let operators = 0;
      for (let seed = from; seed < from + BLOCK; seed++)
        try {
          const outcome = runOperatorChaos(seed);
          takenOver += outcome.takenOver;
          rosters += outcome.rosters;
          operators += outcome.operators;
        } catch (error) {
          failures.push(`seed ${String(seed)}: ${String(error)}`);
        }
      expect(failures).toEqual([]);
      expect(takenOver).toBeGreaterThan(BLOCK * 5);
      expect(rosters).toBeGreaterThan(BLOCK * 3);
      expect(operators).toBeGreaterThan(BLOCK);
    }, 120_000);
});
