import { readdirSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { ROOT, readFile } from '../../scripts/repository.ts';

/** A citation: `protocol §3`, `design §7 and §8`, `promise 2`, `trace 14`. */
interface Citation {
  readonly file: string;
  readonly what: string;
  readonly number: string;
}

const CITATION = /\b(protocol|design|promise|trace)s? ((?:§?\d+(?:, | and )?)+)/gi;

const files = [
  ...['src', 'workbench', 'test', 'scripts', 'docs'].flatMap(filesUnder),
  'README.md',
  'ARCHITECTURE.md',
  'CONTRIBUTING.md',
];
const citations = files.flatMap(citationsIn);

function filesUnder(folder: string): string[] {
  return readdirSync(ROOT + folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(ts|mjs|md)$/.test(file))
    .map((file) => `${folder}/${file}`);
}

function citationsIn(file: string): Citation[] {
  // A citation may continue on the next line of a comment.
  const text = readFile(file).replace(/\n\s*(?:\*|\/\/)?\s*/g, ' ');
  return [...text.matchAll(CITATION)].flatMap(([, what = '', numbers = '']) =>
    (numbers.match(/\d+/g) ?? []).map((number) => ({ file, what: what.toLowerCase(), number })),
  );
}

/** The numbers of a page's sections, of a list, or of the traces in a test file. */
function numbersIn(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, number = '']) => number);
}

describe.each([
  [
    'protocol',
    'docs/internals/protocol.md',
    numbersIn(readFile('docs/internals/protocol.md'), /^## (\d+)\. /gm),
  ],
  ['design', 'docs/reference/design.md', numbersIn(readFile('docs/reference/design.md'), /^## (\d+)\. /gm)],
  ['promise', 'docs/start/guarantees.md', numbersIn(readFile('docs/start/guarantees.md'), /^(\d+)\. /gm)],
])('citations of a %s', (what, page, numbers) => {
  test(`lead to a number that ${page} has`, () => {
    const found = citations.filter((citation) => citation.what === what);
    expect(found).not.toEqual([]);
    expect(found.filter(({ number }) => !numbers.includes(number))).toEqual([]);
  });

  test(`are unambiguous: ${page} counts from 1 without a gap`, () => {
    expect(numbers).toEqual(numbers.map((_, index) => String(index + 1)));
  });
});

test('citations of a trace lead to a test with that number in its title', () => {
  const played = files
    .filter((file) => file.endsWith('.test.ts'))
    .flatMap((file) => numbersIn(readFile(file), /['"`]Trace (\d+):/g));
  const found = citations.filter(({ what }) => what === 'trace');
  expect(found).not.toEqual([]);
  expect(found.filter(({ number }) => !played.includes(number))).toEqual([]);
});
