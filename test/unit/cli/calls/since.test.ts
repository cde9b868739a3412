import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { periodFilters } from '../../../../src/cli/calls/since.ts';
import { localTimeText } from '../../../../src/cli/output/list-text.ts';
import { timeText } from '../../../../src/cli/trace/ladder-text.ts';
import { dayAndTime, localTime, utcTime } from '../../../../src/cli/ui/page/wording.ts';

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
  ['20 Dec 14:03:20', new Date(2026, 11, 20, 14, 3, 20)],
  ['8 Sept', new Date(2026, 8, 8)],
  ['31 Dec 14:03', new Date(2025, 11, 31, 14, 3)],
  ['12-20 14:03:20', new Date(2026, 11, 20, 14, 3, 20)],
  ['2026-12-20 14:03:20.784 UTC+01:00', new Date(Date.UTC(2026, 11, 20, 13, 3, 20, 784))],
  ['2026-12-20 14:03:20.784 -03:30', new Date(Date.UTC(2026, 11, 20, 17, 33, 20, 784))],
  ['2026-12-20 14:03:20.784 UTC', new Date(Date.UTC(2026, 11, 20, 14, 3, 20, 784))],
])('--since %s is understood', (text, time) => {
  expect(periodOf({ since: text })).toEqual({ since: String(time.getTime()) });
});

test.each(['', '10', '10x', '-5m', '24:00', '2026-13-01', '2026-02-30', '8 Foo', '8 Jan noon', 'yesterday'])(
  '--since "%s" is refused',
  (text) => {
    expect(() => periodOf({ since: text })).toThrow('--since must be like 10m');
  },
);

test.each([
  [{ until: 'now' }, new Date(NOW_MS)],
  [{ until: '15:02' }, new Date(2026, 11, 24, 15, 2, 59, 999)],
  [{ until: '14:50:14' }, new Date(2026, 11, 24, 14, 50, 14, 999)],
  [{ until: '23:00' }, new Date(2026, 11, 23, 23, 0, 59, 999)],
  [{ until: '2026-12-20' }, new Date(2026, 11, 20, 23, 59, 59, 999)],
  [{ since: '14:00', until: '18:00' }, new Date(2026, 11, 24, 18, 0, 59, 999)],
  [{ since: '14:00:30', until: '14:00' }, new Date(2026, 11, 24, 14, 0, 59, 999)],
  [{ since: '23:50', until: '0:10' }, new Date(2026, 11, 24, 0, 10, 59, 999)],
  [{ since: '2026-12-20 14:03', until: '14:05' }, new Date(2026, 11, 20, 14, 5, 59, 999)],
  [{ since: '2h', until: '1h' }, new Date(2026, 11, 24, 14, 0)],
])('the period %j ends with the last moment of the time that it names', (typed, time) => {
  expect(periodOf(typed).until).toBe(String(time.getTime()));
});

test('each time that a command or the page writes names a period which includes that time', () => {
  const writers = [
    dayAndTime,
    localTime,
    utcTime,
    timeText,
    (ms) => localTimeText(new Date(ms), new Date(NOW_MS)),
  ];
  const times = fc.integer({ min: NOW_MS - 50 * 86_400_000, max: NOW_MS });
  fc.assert(
    fc.property(times, fc.constantFrom(...writers), (ms, write) => {
      const { since, until } = periodOf({ since: write(ms), until: write(ms) });
      expect([since <= ms, ms <= until, until - since < 1_000]).toEqual([true, true, true]);
    }),
  );
});

test('an error calls the field by its label', () => {
  const labels = { since: 'Since', until: 'Until' };
  expect(() => periodFilters(new URLSearchParams({ until: 'noon' }), NOW_MS, labels)).toThrow(
    /^Until must be/,
  );
});
