import { decode, encode, list, record, struct, text, uint, type MessageType } from '../../common/codec.ts';
import { decodeFirstLayout, isFirstLayout } from '../../compat/stored/first-voter-file.ts';
import type { LostMember, RosterFrameMember, ShardEpoch } from './message.ts';
import { lostMember, rosterMember, shardEpoch } from './message-codec.ts';
import type { Owner } from './owner.ts';

/** What a voter must not forget (protocol §1). */
export interface VoterState {
  /** Random, created together with the file: a voter that has lost its file is a new voter. */
  voterId: string;
  roster: StoredRoster;
  /** The highest grant for each shard. */
  grants: ShardGrant[];
  /** For each shard, the epoch up to which nothing may be granted. */
  floor: ShardEpoch[];
}

/** A roster with its bindings of voter ids to names. */
export interface StoredRoster {
  number: number;
  resets: number;
  members: StoredMember[];
  lost: LostMember[];
}

/** A member with its voter ids. */
export interface StoredMember extends RosterFrameMember {
  /** The voter id that an older roster has bound to this name; '' if none. */
  formerId: string;
}

/** The process that a shard's epoch was granted to. */
export interface ShardGrant extends Owner {
  shard: string;
}

/** "RHVF": the file starts with this and ends with a checksum. */
const MAGIC = 0x5248_5646;
const MAGIC_LENGTH = 4;
const CHECKSUM_LENGTH = 4;

const voterState: MessageType<VoterState> = record<VoterState>({
  voterId: [1, text],
  roster: [
    2,
    struct<StoredRoster>({
      number: [1, uint],
      members: [2, list(struct<StoredMember>({ ...rosterMember, formerId: [6, text] }))],
      resets: [3, uint],
      lost: [4, list(lostMember)],
    }),
  ],
  grants: [
    3,
    list(struct<ShardGrant>({ shard: [1, text], epoch: [2, uint], pod: [3, text], boot: [4, text] })),
  ],
  floor: [4, list(shardEpoch)],
});

/** Encodes the content of a voter file. */
export function encodeVoterFile(state: VoterState): Uint8Array {
  const message = encode(voterState, state, MAGIC_LENGTH);
  const file = new Uint8Array(message.length + CHECKSUM_LENGTH);
  file.set(message);
  const view = new DataView(file.buffer);
  view.setUint32(0, MAGIC);
  view.setUint32(message.length, checksum(file.subarray(0, message.length)));
  return file;
}

/** Decodes a voter file; undefined if it is damaged or of a later version. */
export function decodeVoterFile(file: Uint8Array): VoterState | undefined {
  const end = file.length - CHECKSUM_LENGTH;
  if (end < MAGIC_LENGTH) return undefined;
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  if (view.getUint32(0) !== MAGIC || view.getUint32(end) !== checksum(file.subarray(0, end)))
    return undefined;
  const content = file.subarray(MAGIC_LENGTH, end);
  const state = isFirstLayout(content) ? decodeFirstLayout(content) : decode(voterState, content);
  return typeof state === 'object' && state.voterId !== '' ? state : undefined;
}

/** CRC-32 as in gzip (RFC 1952 §8). */
function checksum(bytes: Uint8Array): number {
  let crc = 0xffff_ffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb8_8320 : 0);
  }
  return ~crc >>> 0;
}
