import { decode, encode, list, record, struct, text, uint } from '../../common/codec.ts';
import type { DiskRank } from '../../mesh/node/held-back-records.ts';
import type { KindKey } from '../cluster/record-kinds.ts';

/** How the keys of these records start. */
export const CDR_PREFIX = 'cdr:';
const LAYOUT = 1;
/** No text of an endpoint can look like this, since JSON escapes its quotes. */
const UNANSWERED = '"answer":""';
const NO_LEGS = [{}, {}];

/** A CDR as a record of a shard. */
export interface CdrRecord {
  readonly key: KindKey;
  readonly shard: string;
  readonly line: string;
}

/** Such a record as the mesh has it. */
export interface CdrCopy {
  readonly key: string;
  readonly shard: string;
  readonly bytes: Uint8Array;
}

/** The low ids are those of a call's record. So 0.2 and 0.3 read an unanswered call, which they keep and ignore. */
const cdrRecord = record<Record<keyof CdrRecord, string> & { legs: object[]; layout: number }>({
  key: [1, text],
  shard: [2, text],
  legs: [8, list(struct<object>({}))],
  layout: [100, uint],
  line: [101, text],
});

/** The bytes have memory of their own, since they may wait for hours. */
export function encodeCdr({ key, line, shard }: CdrRecord): Uint8Array {
  return new Uint8Array(encode(cdrRecord, { key, shard, legs: NO_LEGS, layout: LAYOUT, line }));
}

/** Undefined if the bytes are malformed, or have another layout. */
export function decodeCdr(bytes: Uint8Array): CdrRecord | undefined {
  const value = decode(cdrRecord, bytes);
  if (typeof value === 'string' || value.layout !== LAYOUT) return undefined;
  const { key, line, shard } = value;
  return isCdrKey(key) ? { key, line, shard } : undefined;
}

function isCdrKey(key: string): key is KindKey {
  return key.startsWith(CDR_PREFIX);
}

/** Whether a CDR can be billed, by its line or the bytes of its record. Anyone can cause the others. */
export function isOfAnsweredCall(cdr: string | Uint8Array): boolean {
  const text = typeof cdr === 'string' ? cdr : Buffer.from(cdr.buffer, cdr.byteOffset, cdr.length);
  return !text.includes(UNANSWERED);
}

/** On a small disk, CDRs give way to calls, and those of unanswered calls give way first. */
export function rankOnDisk(key: string, bytes: Uint8Array): DiskRank {
  if (!isCdrKey(key)) return 'needed';
  return isOfAnsweredCall(bytes) ? 'wanted' : 'spare';
}
