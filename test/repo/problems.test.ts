import { expect, test } from '@jest/globals';
import { OTHER_REASONS } from '../../src/schema/status/reasons.ts';
import { writtenTextOf } from '../../scripts/generate/problems-page.ts';
import { readFile } from '../../scripts/repository.ts';

const page = readFile('docs/reference/problems.md');

test('docs/reference/problems.md has a solution for every reason that needs action', () => {
  expect(Object.keys(OTHER_REASONS).filter((reason) => writtenTextOf(page, reason) === '')).toEqual([]);
});

test('no two headings of docs/reference/problems.md have the same anchor', () => {
  const headings = page.toLowerCase().match(/(?<=^#+ ).+/gm);
  expect(headings).toEqual([...new Set(headings)]);
});
