import { describe, expect, test } from '@jest/globals';
import { readFile } from '../../scripts/repository.ts';

const BENCHMARKS = 'docs/reference/benchmarks.md';
const SIZING = 'docs/start/concepts.md';

/** Each row of README.md's figures, the page and row that it is taken from, and its position there. */
const FROM = [
  ['new calls per second, for each pod with a whole core', SIZING, 'new calls per second', 0],
  ["new calls per second, for each pod with the chart's", SIZING, 'new calls per second', 1],
  ['concurrent calls', SIZING, 'concurrent calls', 0],
  ['time to move 1,000 calls after a kill', BENCHMARKS, '`kill`: 1,000 calls', 1],
  ['time to move 1,000 calls in a drain', BENCHMARKS, '`drain`: 1,000 calls', 0],
] as const;

/** The numbers in the second cell of the table row that begins with this text. */
function figuresOf(page: string, begin: string): string[] {
  const row = readFile(page)
    .split('\n')
    .find((line) => line.startsWith(`| ${begin}`));
  return row?.split('|')[2]?.match(/\d+(?:[.,]\d+)*/g) ?? [];
}

test.each(FROM)('README.md takes "%s" from %s', (begin, page, source, at) => {
  const figures = figuresOf('README.md', begin);
  expect(figures).not.toEqual([]);
  expect(figures).toEqual([figuresOf(page, source)[at]]);
});

test('README.md has the ratio to Kamailio that the benchmarks have measured', () => {
  const [rehome, kamailio] = figuresOf(BENCHMARKS, '`real`: CPU per call').map(Number);
  expect(readFile('README.md')).toContain(`about ${Math.round(rehome / kamailio)} times the CPU time`);
});

test.each([
  ['a session refresh every 15 minutes', 900],
  ['a hold and a resume in three minutes', 90],
  ['a session refresh every 45 s', 45],
  ['a DTMF digit by INFO every 5 s', 5],
])('the share for "%s" is the chance of a request within 1.3 s', (row, everySeconds) => {
  const percent = (100 * (1 - Math.exp(-1.3 / everySeconds))).toPrecision(2);
  for (const page of ['README.md', 'docs/start/guarantees.md'])
    expect(figuresOf(page, row)).toEqual([percent]);
});

describe('the recorded harm of the simulation', () => {
  const { storm } = JSON.parse(readFile('test/sim/calls/all/harm-rates.json'));

  test('is in the README of the simulation for many failures', () => {
    const dropped = 'call dropped or half up';
    const rate = ((10_000 * storm.harmedCalls[dropped]) / storm.calls).toFixed(0);
    expect(figuresOf('test/sim/README.md', dropped)).toEqual([rate]);
  });
});
