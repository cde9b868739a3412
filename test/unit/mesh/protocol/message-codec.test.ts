import { describe, expect, it } from '@jest/globals';
import { decode, encode } from '../../../../src/common/codec.ts';
import { meshMessage } from '../../../../src/mesh/protocol/message-codec.ts';
import type { Message } from '../../../../src/mesh/protocol/message.ts';

const owner = { epoch: 7, pod: 'edge-1', boot: 'b00t' };
const bytes = Uint8Array.of(1, 2, 3);
const position = { shard: 'T', epoch: 2, sequence: 12, synced: true };
const item = { key: 'k', epoch: 3, version: 4, ended: false, keepMs: 0, isStale: true, bytes };
const base = { shard: 'T', epoch: 2 };
const named = { boot: 'b', voterId: 'v', roster: 3 };
const digests = { rosterDigest: 2 ** 40, resets: 2, tableDigest: 5 };

const MESSAGES: Message[] = [
  { kind: 'hello', boot: 'b', voterId: 'v', positions: [position], guest: true },
  {
    kind: 'roster',
    number: 4,
    resets: 2,
    members: [
      { pod: 'A', role: 'proxy', mesh: '10.0.0.1:7000', voterId: 'v', replaced: true },
      { pod: 'W', role: 'witness', mesh: '10.0.0.1:7000', voterId: '', replaced: false },
    ],
    floor: [{ shard: 'T', epoch: 9 }],
    granted: [],
    lost: [{ pod: 'L', mesh: '10.0.0.9:7000' }],
  },
  { kind: 'table', owners: [{ shard: 'T', owner }] },
  { kind: 'compare', ...base, sequence: 9, mode: 'attach', round: 4, digest: new Uint8Array(2048).fill(3) },
  {
    kind: 'inventory',
    ...base,
    round: 4,
    items: [{ key: 'k', epoch: 1, version: 2 }],
    ended: bytes,
    buckets: bytes,
    last: true,
  },
  { kind: 'bulkRead' },
  { kind: 'forgotten', positions: [{ shard: 'T', epoch: 3, sequence: 9, synced: false }] },
  { kind: 'fetch', ...base, round: 4, keys: ['a', '', 'c'] },
  { kind: 'records', ...base, round: 4, items: [item], ended: bytes, done: true },
  { kind: 'synced', ...base, sequence: 5 },
  {
    kind: 'changes',
    ...base,
    from: 4,
    to: 5,
    prompt: true,
    items: [item, { ...item, ended: true, keepMs: 600_000 }],
  },
  { kind: 'ack', positions: [position] },
  { kind: 'reject', ...base, granted: 5, owner },
  { kind: 'resync', ...base },
  { kind: 'heartbeat', shards: [{ ...base, sequence: 3, standbys: ['B', 'C'] }] },
  { kind: 'release', ...base, to: 'B', sequence: 8 },
  { kind: 'dropCopy', ...base },
  { kind: 'payload', bytes },
  { kind: 'probe', ...named, nonce: 9, ...digests, owned: [{ ...base, deaf: true }] },
  {
    kind: 'probeResponse',
    ...named,
    nonce: 9,
    ...digests,
    leases: [{ ...base, renewed: true, granted: 1, owner: undefined }],
  },
  {
    kind: 'voteRequest',
    ...named,
    rosterDigest: 6,
    claims: [{ ...base, reason: 'vacant', preVote: true, rank: 201, attempt: 3, owner }],
  },
  {
    kind: 'voteResponse',
    boot: 'b',
    voterId: 'v',
    claimantBoot: 'c',
    roster: 3,
    votes: [{ ...base, preVote: false, attempt: 3, answer: 'yield', granted: owner, owner: undefined }],
  },
];

describe('meshMessage', () => {
  it.each(MESSAGES.map((message) => [message.kind, message] as const))(
    'encodes and decodes a message of kind %s',
    (_, message) => {
      expect(decode(meshMessage, encode(meshMessage, message))).toEqual(message);
    },
  );

  it('has not changed its encoding', () => {
    const hex = (message: Message): string => Buffer.from(encode(meshMessage, message)).toString('hex');
    expect(hex({ kind: 'resync', shard: 'T', epoch: 2 })).toBe('01000000060000000' + '10d0901100200' + '54');
    expect(hex({ kind: 'payload', bytes })).toBe('0100000004000000001' + '10c0300' + '010203');
  });
});
