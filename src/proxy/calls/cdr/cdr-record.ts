import { decode, encode, list, record, struct, text, uint } from '../../../common/codec.ts';

const LAYOUT = 1;
const NO_LEGS = [{}, {}];

/** A CDR as a record of a shard. */
export interface CdrRecord {
  readonly key: string;
  readonly shard: string;
  readonly line: string;
}

/** The low ids are those of a call's record. So 0.2 and 0.3 read an unanswered call, which they keep and ignore. */
const cdrRecord = record<CdrRecord & { legs: object[]; layout: number }>({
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
  return typeof value === 'string' || value.layout !== LAYOUT ? undefined : value;
}
