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

describe('the recorded harm of the simulation', () => {
  const { drops, storm } = JSON.parse(readFile('test/sim/calls/all/harm-rates.json'));

  test('is in README.md for a lost machine with own addresses', () => {
    const header = drops[0].split(' | ');
    const row = drops.find((line) => line.startsWith('| a node is lost')).split(' | ');
    const shareOf = (kind: string): number => {
      const [udp, tcp] = ['UDP without `contact`', 'TCP on a side'].map((column) =>
        row[header.indexOf(`${kind}, ${column}`)].split(' of ').map(Number),
      );
      return (udp[0] + tcp[0]) / (udp[1] + tcp[1]);
    };
    expect(shareOf('quiet')).toBe(0);
    expect(readFile('README.md')).toContain(`about ${Math.round(10 * shareOf('busy'))} in 10 of its calls`);
  });

  test('is in the README of the simulation for many failures', () => {
    const dropped = 'call dropped or half up';
    const rate = ((10_000 * storm.harmedCalls[dropped]) / storm.calls).toFixed(0);
    expect(figuresOf('test/sim/README.md', dropped)).toEqual([rate]);
  });
});
