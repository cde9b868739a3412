import { describe, expect, test } from '@jest/globals';
import { emptyLeg } from '../../../../src/dialog/record/empty-record.ts';
import type { Leg } from '../../../../src/dialog/record/record.ts';
import { isSkipped, noteRemoteCSeq, skipAgain } from '../../../../src/dialog/messages/skipped-cseqs.ts';

function legAfter(first: number, ...cseqs: number[]): Leg {
  const leg = { ...emptyLeg(), remoteCSeq: first };
  for (const cseq of cseqs) noteRemoteCSeq(leg, cseq);
  return leg;
}

function skippedOf(leg: Leg, cseqs: number[]): number[] {
  return cseqs.filter((cseq) => isSkipped(leg, cseq));
}

describe('the skipped CSeqs of a leg', () => {
  test('are the numbers between two requests, until they come', () => {
    expect(skippedOf(legAfter(15, 19, 17, 20, 22), [15, 16, 17, 18, 19, 20, 21, 22, 23])).toEqual([
      16, 18, 21,
    ]);
  });

  test('are none after consecutive numbers', () => {
    expect(legAfter(15, 16, 17).skippedCSeqs).toBe(0);
  });

  test('are the latest 30, however large the gap', () => {
    const last = 2 ** 31 - 1;
    expect(skippedOf(legAfter(1, 4, last), [2, last - 31, last - 30, last - 1])).toEqual([
      last - 30,
      last - 1,
    ]);
  });

  test('include a request again that has not reached the other end', () => {
    const leg = legAfter(15, 16, 17);
    skipAgain(leg, 16);
    expect(skippedOf(leg, [15, 16, 17])).toEqual([16]);
  });
});
