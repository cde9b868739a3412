import { bytes, decode, list, record, shape, text, uint, type Decoded } from '../../common/codec.ts';
import { decodeFirstLayout, isFirstLayout } from '../../migrations/first-voter-file.ts';
import { contentOf, encodeCheckedFile } from './checked-file.ts';
import { lostMember, rosterMember, shardEpoch } from './message-codec.ts';

/** "RHVF" */
const MAGIC = 0x5248_5646;
/** The most that one item of padding adds to a file: a byte each for its id and its length, and 127 zeros. */
const PADDING_ITEM = { headerBytes: 2, mostBytes: 129 };

/** A member with its voter ids. `formerId` is the one that an older roster has bound to this name; '' if none. */
const storedMember = shape({ ...rosterMember, formerId: [6, text] });
export type StoredMember = Decoded<typeof storedMember>;

/** A roster with its bindings of voter ids to names. */
const storedRoster = shape({
  number: [1, uint],
  members: [2, list(storedMember)],
  resets: [3, uint],
  lost: [4, list(lostMember)],
});
export type StoredRoster = Decoded<typeof storedRoster>;

const voterFields = {
  /** Random, created together with the file: a voter that has lost its file is a new voter. */
  voterId: [1, text],
  roster: [2, storedRoster],
  /** The highest grant for each shard, and the process that got it. */
  grants: [3, list(shape({ shard: [1, text], epoch: [2, uint], pod: [3, text], boot: [4, text] }))],
  /** For each shard, the epoch up to which nothing may be granted. */
  floor: [4, list(shardEpoch)],
} as const;

/** What a voter must not forget (protocol §1). */
const voterState = record(voterFields);
export type VoterState = Decoded<typeof voterState>;

/** Readers skip the padding, like any field that they do not know. */
const paddedState = record({ ...voterFields, padding: [5, list(bytes)] });

/** Encodes the content of a voter file. */
export function encodeVoterFile(state: VoterState): Uint8Array {
  return encodeCheckedFile(MAGIC, voterState, state);
}

/** The same voter file with exactly this length, by default without padding. Undefined if it is damaged, or does not fit. */
export function padVoterFile(file: Uint8Array, length?: number): Uint8Array | undefined {
  const state = decodeVoterFile(file);
  if (state === undefined) return undefined;
  const plain = encodeVoterFile(state);
  const missing = (length ?? plain.length) - plain.length;
  if (missing < PADDING_ITEM.headerBytes) return missing === 0 ? plain : undefined;
  const items = Math.ceil(missing / PADDING_ITEM.mostBytes);
  const padding = Array.from(
    { length: items },
    (_, item) => new Uint8Array(Math.floor((missing + item) / items) - PADDING_ITEM.headerBytes),
  );
  return encodeCheckedFile(MAGIC, paddedState, { ...state, padding });
}

/** Decodes a voter file; undefined if it is damaged or of a later version. */
export function decodeVoterFile(file: Uint8Array): VoterState | undefined {
  const content = contentOf(MAGIC, file);
  if (content === undefined) return undefined;
  const state = isFirstLayout(content) ? decodeFirstLayout(content) : decode(voterState, content);
  return typeof state === 'object' && state.voterId !== '' ? state : undefined;
}
