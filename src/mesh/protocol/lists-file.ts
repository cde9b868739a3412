import { decode, list, record, shape, text, type Decoded } from '../../common/codec.ts';
import { contentOf, encodeCheckedFile } from './checked-file.ts';
import { siteList } from './site-list.ts';

/** "RHSL". The message after it has the version of the codec. */
const MAGIC = 0x5248_534c;

/** Where this process reaches a fixed voter. */
const voterAddress = shape({ pod: [1, text], mesh: [2, text] });
export type VoterAddress = Decoded<typeof voterAddress>;

/** What a process needs to find all others without an operator. */
const storedLists = record({ lists: [1, list(siteList)], voters: [2, list(voterAddress)] });
type StoredLists = Decoded<typeof storedLists>;

/** Encodes the content of a lists file. */
export function encodeListsFile(stored: StoredLists): Uint8Array {
  return encodeCheckedFile(MAGIC, storedLists, stored);
}

/** Decodes a lists file; undefined if it is damaged or of a later version. */
export function decodeListsFile(file: Uint8Array): StoredLists | undefined {
  const content = contentOf(MAGIC, file);
  const stored = content && decode(storedLists, content);
  return typeof stored === 'object' ? stored : undefined;
}
