import { expect, test } from '@jest/globals';
import { median } from '../../bench/median.ts';

test.each([
  [[7], 7],
  [[10, 2, 9], 9],
  [[10, 1, 2, 4], 3],
  [[1, 2, Infinity], 2],
  [[], Number.NaN],
])('the median of %p is %p', (values, expected) => {
  expect(median(values)).toBe(expected);
});
