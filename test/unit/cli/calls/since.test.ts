import { expect, test } from '@jest/globals';
import { sinceMs } from '../../../../src/cli/calls/since.ts';

const NOW_MS = new Date(2026, 11, 24, 15, 0).getTime();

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
  expect(sinceMs(text, NOW_MS)).toBe(time.getTime());
});

test.each(['', '10', '10x', '-5m', '24:00', '2026-13-01', 'yesterday'])('--since "%s" is refused', (text) => {
  expect(() => sinceMs(text, NOW_MS)).toThrow('--since must be like 10m');
});
