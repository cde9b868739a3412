import { describe, expect, it } from '@jest/globals';
import { PLANTED_FAULTS } from './planted-faults.ts';
import { sourcesWith } from './planted-search.ts';
import { playSeries } from './series.ts';

/** `.ci/run` and `.ci/nightly` play more. */
const SEEDS = [1, 2, 3];

describe('calls through real pods, with features, endpoints and faults drawn at random,', () => {
  it.each(['one', 'storm'] as const)(
    'keep the safety rules and the recorded rates of harm with --fault %s',
    async (faults) => {
      const lines: string[] = [];
      const isWell = await playSeries({ seeds: SEEDS, faults }, (line) => lines.push(line));
      expect(isWell ? '' : lines.join('\n')).toBe('');
    },
    300_000,
  );
});

it.each(Object.entries(PLANTED_FAULTS))('the source has the place to plant that %s', (_name, fault) => {
  expect(sourcesWith(fault).size).toBeGreaterThan(0);
});
