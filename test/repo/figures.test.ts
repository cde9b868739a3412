import { describe, expect, test } from '@jest/globals';
import { readFile } from '../../scripts/repository.ts';

/** The numbers in the second cell of the table row that begins with this text. */
function figuresOf(page: string, begin: string): string[] {
  const row = readFile(page)
    .split('\n')
    .find((line) => line.startsWith(`| ${begin}`));
  return row?.split('|')[2]?.match(/\d+(?:[.,]\d+)*/g) ?? [];
}

describe('the recorded harm of the simulation', () => {
  const { storm } = JSON.parse(readFile('test/sim/calls/all/harm-rates.json'));

  test('is in the README of the simulation for many failures', () => {
    const dropped = 'call dropped or half up';
    const rate = ((10_000 * storm.harmedCalls[dropped]) / storm.calls).toFixed(0);
    expect(figuresOf('test/sim/README.md', dropped)).toEqual([rate]);
  });
});
