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
  const { one, storm } = JSON.parse(readFile('test/sim/calls/all/harm-rates.json'));
  const rateOf = ({ calls, harmedCalls }, name: string): string =>
    ((10_000 * harmedCalls[name]) / calls).toFixed(0);

  test.each(Object.keys(one.harmedCalls))('is in the reference for "%s"', (name) => {
    expect(figuresOf('docs/reference/promise-limits.md', name)).toEqual([rateOf(one, name)]);
  });

  test('is in the reference for many failures, and in README.md for one', () => {
    const dropped = 'call dropped or half up';
    expect(readFile('docs/reference/promise-limits.md')).toContain(
      `| ${rateOf(one, dropped)} | ${rateOf(storm, dropped)} |`,
    );
    const hungUp = 'the sender of such a request hung up';
    const died = Object.keys(one.harmedCalls).filter((name) => name.startsWith('a call died'));
    const all = [dropped, hungUp, ...died].reduce((sum, name) => sum + one.harmedCalls[name], 0);
    expect(readFile('README.md')).toContain(
      `${all} of ${one.calls.toLocaleString('en')} calls dropped, ${one.harmedCalls[hungUp]} of them`,
    );
  });
});
