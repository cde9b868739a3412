import { describe, expect, test } from '@jest/globals';
import { readFile } from '../../scripts/repository.ts';

/** The rows of README.md's table of figures, and those of docs/internals/benchmarks.md that they are taken from, by how they begin. */
const FROM: Readonly<Record<string, string>> = {
  'CPU of a call': '`real`: CPU per call',
  'memory of the pod': '`real`: memory',
  'kill -9 of a pod': '`kill`: 1,000 calls',
  'drain of a pod': '`drain`: 1,000 calls',
};

/** The numbers in the second cell of the table row that begins with this text. */
function figuresOf(page: string, begin: string): string[] {
  const row = readFile(page)
    .split('\n')
    .find((line) => line.startsWith(`| ${begin}`));
  return row?.split('|')[2]?.match(/\d+(?:[.,]\d+)*/g) ?? [];
}

test.each(Object.entries(FROM))(
  'README.md and docs/internals/benchmarks.md have the same figures for "%s"',
  (begin, source) => {
    const figures = figuresOf('README.md', begin);
    expect(figures).not.toEqual([]);
    expect(figures).toEqual(figuresOf('docs/internals/benchmarks.md', source));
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

  test.each([
    ['quiet', 0],
    ['busy', 3],
  ])('is in README.md for %s calls', (kind, first) => {
    const cells = [...drops.at(-1).matchAll(/(\d+) of (\d+)/g)].slice(first, first + 3);
    const sumOf = (group) => cells.reduce((sum, cell) => sum + Number(cell[group]), 0).toLocaleString('en');
    expect(readFile('README.md')).toContain(`${sumOf(1)} of ${sumOf(2)} ${kind} calls`);
  });
});
