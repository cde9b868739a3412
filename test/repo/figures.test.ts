import { describe, expect, test } from '@jest/globals';
import { readFile } from '../../scripts/repository.ts';

/** Each row of README.md's figures, the row of docs/internals/benchmarks.md that it is taken from, and its position there. */
const FROM = [
  ['CPU per call, Rehome', '`real`: CPU per call', 0],
  ['CPU per call, Kamailio', '`real`: CPU per call', 1],
  ['memory of the pod that carries', '`real`: memory', 0],
  ['memory of the pod that keeps', '`real`: memory', 1],
  ['time to move 1,000 calls after a kill', '`kill`: 1,000 calls', 1],
  ['time to move 1,000 calls in a drain', '`drain`: 1,000 calls', 0],
  ['short calls per second', '`overload`', 0],
  ['concurrent calls', '`sizing`', 0],
] as const;

/** The numbers in the second cell of the table row that begins with this text. */
function figuresOf(page: string, begin: string): string[] {
  const row = readFile(page)
    .split('\n')
    .find((line) => line.startsWith(`| ${begin}`));
  return row?.split('|')[2]?.match(/\d+(?:[.,]\d+)*/g) ?? [];
}

test.each(FROM)(
  'README.md and docs/internals/benchmarks.md have the same figures for "%s"',
  (begin, source, at) => {
    const figures = figuresOf('README.md', begin);
    expect(figures).not.toEqual([]);
    expect(figures).toEqual([figuresOf('docs/internals/benchmarks.md', source)[at]]);
  },
);

describe('the recorded harm of the simulation', () => {
  const { drops, storm } = JSON.parse(readFile('test/sim/calls/all/harm-rates.json'));

  test('is in the reference for one failure', () => {
    expect(readFile('docs/reference/promise-limits.md')).toContain(drops.join('\n'));
  });

  test('is in the reference for many failures', () => {
    const dropped = 'call dropped or half up';
    const rate = ((10_000 * storm.harmedCalls[dropped]) / storm.calls).toFixed(0);
    expect(figuresOf('docs/reference/promise-limits.md', dropped)).toEqual([rate]);
  });
});
