import { expect, test } from '@jest/globals';
import { CONDITION_REASONS } from '../../src/schema/status/reasons.ts';
import { headingsUnder } from '../../scripts/generate/markdown.ts';
import { readFile } from '../../scripts/repository.ts';

const page = readFile('docs/operate/troubleshooting.md');

/** Reasons that need no action. */
const AT_REST = [
  'AsDesired',
  'MovingShards',
  'RehomingCalls',
  'NothingMoves',
  'RollingOut',
  'SiteInService',
  'OwnedAbroad',
];

test('docs/operate/troubleshooting.md has a solution for every reason that needs action', () => {
  const explained = headingsUnder(page, 'Reasons');
  expect([...explained, ...AT_REST].sort()).toEqual(Object.keys(CONDITION_REASONS).sort());
});
