import { describe, expect, test } from '@jest/globals';
import { glareWaitMs, refusedWaitMs, unreachedWaitMs } from '../../../../src/policy/rehoming/back-off.ts';

describe('the wait before the next attempt', () => {
  test.each([
    [true, 0, 0],
    [true, 0.999_999, 2_000],
    [false, 0, 2_100],
    [false, 0.999_999, 4_000],
  ])(
    'after a 491 depends on who chose the Call-ID (endpoint: %s, random value %f: %i ms)',
    (endpoint, chance, wait) => {
      expect(glareWaitMs(endpoint, false, () => chance)).toBe(wait);
    },
  );

  test('after several refusals is in the upper half of the range for a 491', () => {
    const waits = [true, false].map((endpoint) =>
      [0, 0.999_999].map((chance) => glareWaitMs(endpoint, true, () => chance)),
    );
    expect(waits).toEqual([
      [1_000, 2_000],
      [3_050, 4_000],
    ]);
  });

  test('after a 491 is a multiple of 10 ms', () => {
    for (let chance = 0; chance < 1; chance += 0.013) {
      expect(glareWaitMs(true, false, () => chance) % 10).toBe(0);
      expect(glareWaitMs(false, true, () => chance) % 10).toBe(0);
    }
  });

  test('after a rejection or without a response grows up to a limit', () => {
    expect([1, 2, 3, 9].map(refusedWaitMs)).toEqual([33_000, 66_000, 132_000, 600_000]);
    expect([1, 2, 3, 9].map(unreachedWaitMs)).toEqual([5_000, 10_000, 20_000, 60_000]);
  });
});
