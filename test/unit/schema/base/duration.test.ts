import { expect, test } from '@jest/globals';
import { DURATION, formatDuration, parseDuration } from '../../../../src/schema/base/duration.ts';

test.each([
  ['0s', 0],
  ['0.5ms', 1],
  ['1.25s', 1_250],
  ['2h', 7_200_000],
  ['1h0m0s', 3_600_000],
  ['1m30s', 90_000],
  ['1s500ms', 1_500],
  ['60', 60_000],
  ['0', 0],
  ['1.5', 1_500],
  ['.5s', 500],
  ['32S', 32_000],
  ['30 s', 30_000],
  ['1 min', 60_000],
  ['5 Minutes', 300_000],
  ['1 hour 30 min', 5_400_000],
  ['1d', 86_400_000],
  ['2 weeks', 1_209_600_000],
])('%s is read as %i ms', (text, ms) => {
  expect(parseDuration(text)).toBe(ms);
  expect(text).toMatch(new RegExp(DURATION));
});

test.each(['', 's', '1.s', '1.2.3s', '1,5s', '1:30', '1m30', '-1s', '1M', '1 month'])(
  '%j is not a duration',
  (text) => {
    expect(parseDuration(text)).toBeUndefined();
  },
);

test.each([0, 1, 50, 1_000, 1_500, 60_000, 90_000, 3_600_000])('%i ms can be written and read back', (ms) => {
  expect(parseDuration(formatDuration(ms))).toBe(ms);
});

test('a duration is written in the largest unit that gives a whole number', () => {
  expect([1_500, 60_000, 0].map(formatDuration)).toEqual(['1500ms', '1m', '0s']);
});
