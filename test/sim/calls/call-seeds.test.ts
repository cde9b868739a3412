import { describe, expect, it } from '@jest/globals';
import { IS_NIGHTLY } from '../../nightly.ts';
import { runCallChaos } from './call-chaos.ts';

const SEEDS = IS_NIGHTLY ? 12 : 4;
const BLOCK = 4;

describe('Calls that move between real pods with random faults', () => {
  for (let from = 1; from <= SEEDS; from += BLOCK)
    it(`seeds ${String(from)} to ${String(from + BLOCK - 1)} lose no call and no message`, () => {
      const faults: string[] = [];
      let moved = 0;
      for (let seed = from; seed < from + BLOCK; seed++) {
        const outcome = runCallChaos(seed);
        moved += outcome.moved;
        faults.push(...outcome.faults.map((fault) => `seed ${String(seed)}: ${fault}`));
      }
      expect(faults).toEqual([]);
      expect(moved).toBeGreaterThan(BLOCK * 5);
    }, 120_000);
});
