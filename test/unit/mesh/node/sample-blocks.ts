import type { Block } from '../../../../src/mesh/node/call-file-format.ts';
import { hashText } from '../../../../src/mesh/protocol/digest.ts';
import { EndedKeys } from '../../../../src/mesh/protocol/ended-keys.ts';

/** The voter id of test/wire/call-files/v1.hex. */
export const SAMPLE_VOTER = 'voter-of-the-sample';

const NONE = new Uint8Array();
const ended = new EndedKeys();
ended.add(hashText('gone'), 600_000, 0);
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

/** The content of that file: every field, with the records "kept", "gone" and "other" at first, and without "gone" at last. */
export const SAMPLE_BLOCKS: readonly Block[] = [
  {
    wallMs: 1_700_000_000_000,
    parts: [
      {
        shard: 'T',
        atMs: 1000,
        records: [
          { key: 'kept', epoch: 3, version: 1, bytes: bytesOf('first') },
          { key: 'gone', epoch: 3, version: 4, bytes: bytesOf('über') },
        ],
        removed: [],
        ends: NONE,
        history: { complete: { epoch: 3, sequence: 20 }, forgotten: { epoch: 2, sequence: 7 } },
      },
      {
        shard: 'U',
        atMs: 1000,
        records: [{ key: 'other', epoch: 1_000_000_001, version: 2, bytes: bytesOf('other') }],
        removed: [],
        ends: NONE,
        history: undefined,
      },
    ],
  },
  {
    wallMs: 1_700_000_000_500,
    parts: [
      {
        shard: 'T',
        atMs: 1500,
        records: [],
        removed: ['gone'],
        ends: ended.encodeSome([hashText('gone')], 0),
        history: undefined,
      },
    ],
  },
  {
    wallMs: 1_700_000_001_000,
    parts: [
      {
        shard: 'T',
        atMs: 2000,
        records: [{ key: 'kept', epoch: 3, version: 2, bytes: bytesOf('second') }],
        removed: [],
        ends: NONE,
        history: { complete: { epoch: 3, sequence: 22 }, forgotten: { epoch: 2, sequence: 7 } },
      },
    ],
  },
];
