import { decode, list, record, struct, text, uint, type MessageType } from '../../common/codec.ts';
import { decodeFirstLayout, isFirstLayout } from '../../compat/stored/first-voter-file.ts';
import { contentOf, encodeCheckedFile } from './checked-file.ts';
import type { LostMember, ShardEpoch } from './message.ts';
import { lostMember, rosterMember, shardEpoch, type RosterFrameMember } from './message-codec.ts';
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

/** "RHVF" */
const MAGIC = 0x5248_5646;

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
  return encodeCheckedFile(MAGIC, voterState, state);
}

/** Decodes a voter file; undefined if it is damaged or of a later version. */
export function decodeVoterFile(file: Uint8Array): VoterState | undefined {
  const content = contentOf(MAGIC, file);
  if (content === undefined) return undefined;
  const state = isFirstLayout(content) ? decodeFirstLayout(content) : decode(voterState, content);
  return typeof state === 'object' && state.voterId !== '' ? state : undefined;
}
