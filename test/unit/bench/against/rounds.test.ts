import { expect, test } from '@jest/globals';
import { ALLOWANCE, compareRounds, inTurns } from '../../../bench/against/rounds.ts';
import { keeps } from '../../../bench/figure.ts';

const VERSIONS = { commit: { name: 'abc123' }, tree: { name: 'working tree' } };
const TIME = { name: 'failover', unit: 's' };

test('the versions take turns at going first, and each keeps its own result', async () => {
  const order = [];
  const results = [];
  for (const round of [0, 1, 2])
    results.push(await inTurns(round, (side) => Promise.resolve(order.push(side))));
  expect(order).toEqual(['commit', 'tree', 'tree', 'commit', 'commit', 'tree']);
  expect(results).toEqual([
    { commit: 1, tree: 2 },
    { commit: 4, tree: 3 },
    { commit: 5, tree: 6 },
  ]);
});

test('a comparison shows median and spread of both versions, and of the ratios within the rounds', () => {
  const { sides, ratio } = compareRounds(TIME, VERSIONS, [
    { commit: 1, tree: 1.5 },
    { commit: 2, tree: 8 },
    { commit: 4, tree: 5 },
  ]);
  expect([...sides, ratio]).toEqual([
    { name: 'failover, abc123', value: 2, unit: 's', note: 'median of 3, from 1 to 4' },
    { name: 'failover, working tree', value: 5, unit: 's', note: 'median of 3, from 1.5 to 8' },
    { name: 'failover, working tree over abc123', value: 1.5, unit: '', note: 'median of 3, from 1.25 to 4' },
  ]);
});

test.each([
  [0.5, true],
  [1.1, true],
  [1.11, false],
  [Infinity, false],
])('a working tree that takes %p times as long is within the allowance: %p', (tree, expected) => {
  const { ratio } = compareRounds(TIME, VERSIONS, [{ commit: 1, tree }]);
  expect(keeps({ ...ratio, ...ALLOWANCE })).toBe(expected);
});
