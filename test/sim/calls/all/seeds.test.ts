import { describe, expect, it } from '@jest/globals';
import { PLANTED_FAULTS } from './planted-faults.ts';
import { sourcesWith } from './planted-search.ts';
import { playSeeds } from './seeds.ts';

/** `.ci/run` and `.ci/nightly` play more. */
const SEEDS = Array.from({ length: 4 }, (_, index) => index + 1);

describe('calls through real pods, with features, endpoints and faults drawn at random,', () => {
  it('meet nothing but stated limits and known faults', async () => {
    const lines: string[] = [];
    const isWell = await playSeeds(SEEDS, (line) => lines.push(line));
    expect(isWell ? '' : lines.join('\n')).toBe('');
  }, 300_000);
});

it.each(Object.entries(PLANTED_FAULTS))('the source has the place to plant that %s', (_name, fault) => {
  expect(sourcesWith(fault).size).toBeGreaterThan(0);
});
