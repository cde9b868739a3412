import { describe, expect, test } from '@jest/globals';
import { SkippedCSeqs } from '../../../src/dialog/skipped-cseqs.ts';

describe('SkippedCSeqs', () => {
  test('accepts each skipped number once', () => {
    const skipped = new SkippedCSeqs();
    skipped.note(15, 19);
    expect([16, 17, 18].map((cseq) => skipped.take(cseq))).toEqual([true, true, true]);
    expect([16, 15, 19, 20].map((cseq) => skipped.take(cseq))).toEqual([false, false, false, false]);
  });

  test('is empty after consecutive numbers', () => {
    const skipped = new SkippedCSeqs();
    skipped.note(15, 16);
    expect([15, 16].some((cseq) => skipped.take(cseq))).toBe(false);
  });

  test('keeps the latest 32 numbers, however large the gap', () => {
    const skipped = new SkippedCSeqs();
    skipped.note(1, 4);
    skipped.note(4, 2 ** 31 - 1);
    expect(skipped.take(2)).toBe(false);
    expect(skipped.take(2 ** 31 - 2)).toBe(true);
    expect(skipped.take(2 ** 31 - 33)).toBe(true);
    expect(skipped.take(2 ** 31 - 34)).toBe(false);
  });
});
