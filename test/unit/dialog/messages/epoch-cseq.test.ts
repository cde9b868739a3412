import { describe, expect, test } from '@jest/globals';
import {
  changeShard,
  firstCSeq,
  initialCSeq,
  mayUseCSeq,
  nextCSeq,
  takeCSeq,
  takeOverRecord,
} from '../../../../src/dialog/messages/epoch-cseq.ts';
import { EPOCHS_PER_RESET } from '../../../../src/common/epoch.ts';
import { sampleRecord } from '../sample-record.ts';

describe('CSeq numbers of an epoch', () => {
  test.each([
    { to: 3, inSync: true, first: 103 },
    { to: 4, inSync: true, first: 1_102 },
    { to: 6, inSync: true, first: 3_102 },
    { to: 4, inSync: false, first: 1_001_102 },
    { to: 2, inSync: true, first: 103 },
  ])('after 102 in epoch 3, epoch $to starts at $first (in sync: $inSync)', ({ to, inSync, first }) => {
    expect(firstCSeq(102, 3, to, inSync)).toBe(first);
  });

  test('after a reset of the roster, start above those of an old roster that went on with outdated copies', () => {
    const reset = firstCSeq(102, 3, EPOCHS_PER_RESET + 1, true);
    expect(reset).toBe(10_001_102);
    const abandoned = firstCSeq(firstCSeq(102, 3, 40, false), 40, 900, false);
    expect(abandoned).toBeLessThan(reset);
    expect(firstCSeq(reset, EPOCHS_PER_RESET + 1, EPOCHS_PER_RESET + 2, true)).toBe(reset + 1_000);
  });

  test('increase by one within the epoch', () => {
    const record = sampleRecord();
    const [, callee] = record.legs;
    expect([takeCSeq(callee, 4), takeCSeq(callee, 4), takeCSeq(callee, 5)]).toEqual([1_102, 1_103, 2_103]);
  });

  test('stay below the first number of the next epoch while a standby is listed, and are unlimited without one', () => {
    const copy = { last: 102, epoch: 3 };
    expect(mayUseCSeq(1_101, 3, copy)).toBe(true);
    expect(mayUseCSeq(1_102, 3, copy)).toBe(false);
    expect(mayUseCSeq(1_102, 3, undefined)).toBe(true);
  });

  test('trace 16: three epochs in a row, each from the oldest copy allowed, use no number twice', () => {
    const used = new Set<number>();
    let copy = { last: 102, epoch: 3 };
    for (const epoch of [4, 5, 6]) {
      let cseq = firstCSeq(copy.last, copy.epoch, epoch, true);
      const first = cseq;
      for (; mayUseCSeq(cseq, epoch, copy); cseq++) {
        expect(used.has(cseq)).toBe(false);
        used.add(cseq);
      }
      expect(cseq - first).toBeGreaterThan(0);
      if (epoch === 5) copy = { last: first, epoch };
    }
  });

  test('skip a million once after a takeover that was not in sync', () => {
    const record = sampleRecord();
    takeOverRecord(record, 4, false);
    takeOverRecord(record, 4, false);
    expect(record.epoch).toBe(4);
    expect(record.legs[1].localCSeq).toBe(1_001_102);
    expect(takeCSeq(record.legs[1], 4)).toBe(1_001_103);
  });

  test('give the record a new version after a takeover, so that it is replicated', () => {
    const record = sampleRecord();
    takeOverRecord(record, 4, true);
    expect(record.version).toBe(10);
    expect(record.legs[1].localCSeq).toBe(102);
  });

  test.each([
    [1, 1],
    [2 ** 30, 2 ** 30],
    [2 ** 30 + 1, 1],
    [2 ** 31 - 1, 2 ** 30 - 1],
    [0, 1],
  ])('start with the number of the caller if there is enough room: %i becomes %i', (callers, expected) => {
    expect(initialCSeq(callers)).toBe(expected);
  });
});

describe('changeShard', () => {
  test('gives the new shard numbers above all that an owner of the former one could use, even if it was not in sync', () => {
    const record = sampleRecord();
    const moved = changeShard(record, 'edge-08', 7);
    expect(moved).toMatchObject({ shard: 'edge-08', version: 10, formerShards: ['edge-07'] });
    takeOverRecord(moved, 7, true);
    takeOverRecord(record, record.epoch + 900, false);
    for (const leg of [0, 1] as const)
      expect(nextCSeq(moved.legs[leg], 7)).toBeGreaterThan(nextCSeq(record.legs[leg], record.epoch));
  });
});
