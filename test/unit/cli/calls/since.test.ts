import { expect, test } from '@jest/globals';
import { periodFilters } from '../../../../src/cli/calls/since.ts';

const NOW_MS = new Date(2026, 11, 24, 15, 0).getTime();
const periodOf = (typed) => Object.fromEntries(periodFilters(new URLSearchParams(typed), NOW_MS));

test.each([
  ['90s', new Date(2026, 11, 24, 14, 58, 30)],
  ['1h30m', new Date(2026, 11, 24, 13, 30)],
  ['2d', new Date(2026, 11, 22, 15, 0)],
  ['14:03', new Date(2026, 11, 24, 14, 3)],
  ['9:03:20', new Date(2026, 11, 24, 9, 3, 20)],
  ['23:50', new Date(2026, 11, 23, 23, 50)],
  ['2026-12-20', new Date(2026, 11, 20)],
  ['2026-12-20 14:03', new Date(2026, 11, 20, 14, 3)],
  ['2026-12-20T14:03:00+01:00', new Date(Date.UTC(2026, 11, 20, 13, 3))],
])('--since %s is understood', (text, time) => {
  expect(periodOf({ since: text })).toEqual({ since: String(time.getTime()) });
});

test.each(['', '10', '10x', '-5m', '24:00', '2026-13-01', 'yesterday'])('--since "%s" is refused', (text) => {
  expect(() => periodOf({ since: text })).toThrow('--since must be like 10m');
});

test.each([
  [{ until: 'now' }, new Date(NOW_MS)],
  [{ until: '15:02' }, new Date(2026, 11, 24, 15, 2)],
  [{ until: '23:00' }, new Date(2026, 11, 23, 23, 0)],
  [{ since: '14:00', until: '18:00' }, new Date(2026, 11, 24, 18, 0)],
  [{ since: '14:00', until: '14:00' }, new Date(2026, 11, 24, 14, 0)],
  [{ since: '23:50', until: '0:10' }, new Date(2026, 11, 24, 0, 10)],
  [{ since: '2026-12-20 14:03', until: '14:05' }, new Date(2026, 11, 20, 14, 5)],
  [{ since: '2h', until: '1h' }, new Date(2026, 11, 24, 14, 0)],
])('the period %j ends at the time that is meant', (typed, time) => {
  expect(periodOf(typed).until).toBe(String(time.getTime()));
});
