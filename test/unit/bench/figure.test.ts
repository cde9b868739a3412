import { describe, expect, test } from '@jest/globals';
import { keeps, missedOf, mustBeZero, ofShortRun, type Figure } from '../../bench/figure.ts';

const RATIO: Figure = {
  name: 'ours over theirs',
  value: 0.9,
  unit: '',
  bar: { atMost: 0.5 },
  shortRunBar: 1,
};
const MEMORY: Figure = { name: 'memory per call', value: 9, unit: 'kB', bar: { atMost: 3.5 } };
const TIME: Figure = { name: 'last answer', value: 9, unit: 's' };

test('a full run fails for each figure above its bar, and for no figure without one', () => {
  const figures = [RATIO, TIME, { ...MEMORY, value: 3.5 }, mustBeZero('calls lost', 0)];
  expect(missedOf(figures)).toEqual([RATIO]);
});

describe('a short run', () => {
  test('has limits of its own for ratios', () => {
    expect(keeps(ofShortRun(RATIO))).toBe(true);
    expect(keeps(ofShortRun({ ...RATIO, value: 1.1 }))).toBe(false);
    expect(keeps(ofShortRun({ ...RATIO, value: Number.NaN }))).toBe(false);
  });

  test('fails for a lost message, but not for a bar that is made for a full run', () => {
    const lost = mustBeZero('messages lost', 1);
    expect(missedOf([MEMORY, TIME, lost].map(ofShortRun))).toEqual([lost]);
  });
});
