import { expect, test } from '@jest/globals';
import { CopyStore } from '../../../../src/mesh/protocol/copy-store.ts';
import { CHUNK_BYTES, readChunk } from '../../../../src/mesh/protocol/record-reader.ts';

test('the end of a call is in no earlier frame than its CDR', () => {
  const store = new CopyStore();
  const read = (_shard: string, key: string): Uint8Array => new Uint8Array(key === 'large' ? CHUNK_BYTES : 1);
  const keys = ['call', 'large', 'cdr'];
  for (const key of keys) store.put(key, 1, 1, 0);
  store.end('call', 0);
  const next = (): string[] =>
    readChunk({ nowMs: 0, settings: { source: { read } } }, { store }, keys).map(({ key }) => key);
  expect([next(), next(), keys]).toEqual([['large'], ['cdr', 'call'], []]);
});
