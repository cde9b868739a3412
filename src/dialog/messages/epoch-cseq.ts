// The CSeq numbers that the pod sends grow with the epoch of the call's shard. An endpoint that has got a request from
// the new owner therefore rejects the requests of a former owner (protocol §8).

import { EPOCHS_PER_RESET, resetsOf } from '../../common/epoch.ts';
import type { EditableLeg, EditableRecord, Leg } from '../record/record.ts';

/** Size of the range of CSeq numbers that each epoch has for itself (protocol §8). */
const CSEQ_PER_EPOCH = 1_000;

/** Extra distance for a new owner that was not in sync, because its copy may be outdated. */
const CSEQ_OUT_OF_SYNC = 1_000_000;

/**
 * Distance between the ranges before and after a reset of the roster. The pods of the old roster may have gone on for a while, some of
 * them with outdated copies.
 */
const CSEQ_PER_RESET = 10_000_000;

/**
 * Distance between the ranges of a call's former shard and its new shard. An owner of the former shard that has not
 * heard of the move stays below the new range, even if it was not in sync.
 */
const CSEQ_PER_SHARD = 2_000_000;

/** Higher initial numbers start again from 1, so that later epochs stay below 2^31 (RFC 3261 §8.1.1.5). */
const CSEQ_INITIAL_LIMIT = 2 ** 30;

/** The first CSeq number of epoch `toEpoch`, given a copy whose last number was sent in `fromEpoch`. */
export function firstCSeq(last: number, fromEpoch: number, toEpoch: number, inSync: boolean): number {
  const own = toEpoch <= fromEpoch ? 1 : distance(fromEpoch, toEpoch);
  return last + own + (inSync ? 0 : CSEQ_OUT_OF_SYNC);
}

/** Distance between the ranges of two epochs. */
function distance(fromEpoch: number, toEpoch: number): number {
  const resets = resetsOf(toEpoch) - resetsOf(fromEpoch);
  if (resets === 0) return CSEQ_PER_EPOCH * (toEpoch - fromEpoch);
  return CSEQ_PER_RESET * resets + CSEQ_PER_EPOCH * (toEpoch % EPOCHS_PER_RESET);
}

/**
 * Whether an owner may send a CSeq number while the oldest copy of the leg on a listed standby is `copy`: the number must
 * stay below the first one that a new owner would derive from that copy. `copy` is undefined without a listed standby.
 */
export function mayUseCSeq(
  cseq: number,
  epoch: number,
  copy: { last: number; epoch: number } | undefined,
): boolean {
  return copy === undefined || cseq < firstCSeq(copy.last, copy.epoch, epoch + 1, true);
}

/** The next CSeq number of a leg in this epoch. */
export function nextCSeq({ localCSeq, localCSeqEpoch }: Leg, epoch: number): number {
  return firstCSeq(localCSeq, localCSeqEpoch, epoch, true);
}

/** Allocates the next CSeq number of a leg in this epoch. */
export function takeCSeq(leg: EditableLeg, epoch: number): number {
  leg.localCSeq = nextCSeq(leg, epoch);
  leg.localCSeqEpoch = epoch;
  return leg.localCSeq;
}

/** Raises the CSeq number of the callee's leg, so that the next initial request is not taken for a retransmission. */
export function skipCalleeCSeq({ epoch, legs }: EditableRecord): void {
  takeCSeq(legs[1], epoch);
}

/**
 * Moves a record to a new epoch; required before its new owner sends anything. An owner that was not in sync also skips
 * the numbers that are missing from its outdated copy. Has no effect on a record of this epoch.
 */
export function takeOverRecord(record: EditableRecord, epoch: number, inSync: boolean): void {
  if (record.epoch >= epoch) return;
  record.epoch = epoch;
  record.version++;
  if (inSync) return;
  for (const leg of record.legs) {
    leg.localCSeq = firstCSeq(leg.localCSeq, leg.localCSeqEpoch, epoch, false);
    leg.localCSeqEpoch = epoch;
  }
}

/**
 * The next version of a record for its move to another shard, whose owner is in `epoch`. The record gets the epoch
 * before that, so that this owner takes it over like the record of a former owner.
 */
export function changeShard(record: EditableRecord, shard: string, epoch: number): EditableRecord {
  const former = epoch - 1;
  return {
    ...record,
    shard,
    epoch: former,
    version: record.version + 1,
    legs: [legInOtherShard(record.legs[0], former), legInOtherShard(record.legs[1], former)],
    formerShards: [...record.formerShards, record.shard],
  };
}

/**
 * A leg as if it had last been used in this epoch of another shard. Its endpoint then rejects the former owner's CSeqs.
 */
export function legInOtherShard(leg: Leg, epoch: number): EditableLeg {
  return {
    ...leg,
    localCSeq: leg.localCSeq + CSEQ_PER_SHARD,
    localCSeqEpoch: epoch,
    // An epoch of the former shard proves nothing in this one.
    home: { ...leg.home, epoch: 0 },
  };
}

/**
 * Skips the CSeq numbers that a pod may have used after a move of which no copy has survived. The jump is smaller than
 * `CSEQ_PER_RESET`.
 */
export function skipLostMove(leg: EditableLeg): void {
  if (leg.localCSeq < 1.5 * CSEQ_INITIAL_LIMIT) leg.localCSeq += CSEQ_PER_SHARD + 2 * CSEQ_OUT_OF_SYNC;
}

/** Distance between the requests of a sender to a target that may challenge each of them up to three times. */
const CSEQ_PER_LOG_IN = 4;

/**
 * CSeq number of a request to a new dialog: the sender's, unless that leaves too little room for later epochs. With
 * `mayRepeat`, the pod may send it again with credentials and the numbers after this one. The sender's next request with the
 * same Call-ID must not reuse those numbers, or it counts as a loop (RFC 3261 §8.2.2.2).
 */
export function initialCSeq(senders: number, mayRepeat = false): number {
  const cseq = Math.max(senders, 1) * (mayRepeat ? CSEQ_PER_LOG_IN : 1);
  return ((cseq - 1) % CSEQ_INITIAL_LIMIT) + 1;
}
