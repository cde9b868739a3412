import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { ROOT, readFile } from '../../scripts/repository.ts';

// People read the manual, and look things up in docs/reference. When a group is full, move its corner cases there.

const MAX_WORDS = 48_000;

/** A page counts in the first group that matches it. Not all groups can be full at once. */
const GROUPS: [name: string, maxWords: number, pages: RegExp][] = [
  ['the front pages', 3200, /^(README|SECURITY|CONTRIBUTING|CHANGELOG)\./],
  ['the recipes', 5300, /\/recipes\//],
  ['the decisions', 3600, /\/decisions\//],
  ['architecture and design', 5500, /(^ARCHITECTURE|\/design)\./],
  ['the protocol', 7400, /\/protocol\./],
  ['the promises', 1000, /\/promises\./],
  ['installing and upgrading', 4200, /\/(install|local|package|upgrading|by-hand|tutorial)\./],
  ['operating', 6500, /\/(operations|static-mode|troubleshooting)\./],
  ['the features', 5800, /\/(routing|servers|media|tracing|interop)\./],
  ['sites', 2200, /\/sites\./],
  ['measuring and testing', 2200, /\/(benchmarks|tuning|testing)\./],
  ['all other pages', 2600, /./],
];

const docs = readdirSync(`${ROOT}docs`, { recursive: true, encoding: 'utf8' }).map((file) => `docs/${file}`);
const manual = [...readdirSync(ROOT), ...docs].filter(
  (file) => file.endsWith('.md') && !file.startsWith('docs/reference/'),
);

/** Counts as `wc -w` does. */
function wordsIn(pages: readonly string[]): number {
  return pages.reduce((sum, page) => sum + (readFile(page).match(/\S+/g)?.length ?? 0), 0);
}

test(`the manual has at most ${String(MAX_WORDS)} words outside the reference`, () => {
  expect(wordsIn(manual)).toBeLessThanOrEqual(MAX_WORDS);
});

test.each(GROUPS)('the words of %s are at most %d', (name, maxWords) => {
  const pages = manual.filter((page) => GROUPS.find(([, , pattern]) => pattern.test(page))?.[0] === name);
  expect(pages).not.toEqual([]);
  expect(wordsIn(pages)).toBeLessThanOrEqual(maxWords);
});
