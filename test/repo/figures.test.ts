import { expect, test } from '@jest/globals';
import { readFile } from './repository.ts';

/** The rows of README.md's table of figures, and those of docs/internals/benchmarks.md that they are taken from, by how they begin. */
const FROM: Readonly<Record<string, string>> = {
  'CPU of a call': '`standby`: CPU per call',
  'memory of a live call': '`memory`: per held dialog',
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
