import { performance } from 'node:perf_hooks';
import { afterEach, expect, jest, test } from '@jest/globals';
import { sharedClock, systemClock } from '../../../src/runtime/clock.ts';

afterEach(() => {
  jest.restoreAllMocks();
});

function dueMs(nowMs: number, delayMs: number): number {
  jest.spyOn(performance, 'now').mockReturnValue(nowMs);
  const after = jest.spyOn(systemClock, 'after').mockReturnValue();
  sharedClock.after(delayMs, () => undefined);
  return nowMs + after.mock.lastCall[0];
}

test('checks that begin at different times wake the process together', () => {
  expect([9_760, 10_000, 10_003, 10_240].map((nowMs) => dueMs(nowMs, 1_000))).toEqual(Array(4).fill(11_000));
});

test('a delay that is shorter than the grid stays as it is', () => {
  expect(dueMs(10_003, 100)).toBe(10_103);
});
