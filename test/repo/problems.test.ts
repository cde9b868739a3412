import { expect, test } from '@jest/globals';
import { CONDITION_REASONS } from '../../src/schema/status/reasons.ts';
import { AT_REST, SAME_FAULT, writtenTextOf } from '../../scripts/generate/problems-page.ts';
import { readFile } from '../../scripts/repository.ts';

const page = readFile('docs/reference/problems.md');

test('docs/reference/problems.md has a solution for every reason that needs action', () => {
  const unexplained = Object.keys(CONDITION_REASONS).filter(
    (reason) => writtenTextOf(page, SAME_FAULT[reason] ?? reason) === '',
  );
  expect(unexplained.toSorted()).toEqual(AT_REST.toSorted());
});

test('no two headings of docs/reference/problems.md have the same anchor', () => {
  const headings = page.toLowerCase().match(/(?<=^#+ ).+/gm);
  expect(headings).toEqual([...new Set(headings)]);
});
