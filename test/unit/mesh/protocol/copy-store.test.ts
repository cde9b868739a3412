import { describe, expect, it } from '@jest/globals';
import { CopyStore, STALE_AFTER_MS } from '../../../../src/mesh/protocol/copy-store.ts';

const item = (key: string, epoch: number, version: number, text = `${key} ${String(version)}`) => ({
  key,
  epoch,
  version,
  ended: false,
  keepMs: 0,
  isStale: false,
  bytes: new TextEncoder().encode(text),
});

describe('CopyStore', () => {
  it('keeps the record with the higher epoch, and within an epoch the higher version', () => {
    const store = new CopyStore();
    expect(store.merge(item('a', 2, 1), 0)).toBe('newer');
    expect(store.merge(item('a', 1, 9), 0)).toBe('older');
    expect(store.merge(item('a', 2, 1), 0)).toBe('older');
    expect(store.merge(item('a', 2, 2), 0)).toBe('newer');
    expect(store.merge(item('a', 3, 1), 0)).toBe('newer');
    expect(store.version('a')).toEqual({ key: 'a', epoch: 3, version: 1 });
  });

  it('does not keep the Buffer that a record arrived in, which holds many other records', () => {
    const store = new CopyStore();
    store.merge({ ...item('a', 1, 1), bytes: Buffer.alloc(16_384).subarray(100, 200) }, 0);
    expect(store.bytes('a')?.buffer.byteLength).toBe(100);
  });

  it('lets an end win over every live version, older or newer', () => {
    const store = new CopyStore();
    store.merge(item('a', 1, 1), 0);
    expect(store.merge({ ...item('a', 1, 0), ended: true, keepMs: 600_000 }, 0)).toBe('ended');
    expect(store.merge(item('a', 9, 9), 0)).toBe('older');
    expect(store.merge({ ...item('a', 1, 0), ended: true, keepMs: 600_000 }, 0)).toBe('older');
    expect(store.put('a', 9, 9, 0)).toBe(false);
    expect([store.size, store.isEnded('a')]).toEqual([0, true]);
  });

  it('copies the bytes, so that the packet can be reused', () => {
    const store = new CopyStore();
    const given = item('a', 1, 1, 'abc');
    store.merge(given, 0);
    given.bytes.fill(0);
    expect(new TextDecoder().decode(store.bytes('a'))).toBe('abc');
  });

  it('has the same digest as another store with the same records, whatever happened before', () => {
    const [a, b] = [new CopyStore(), new CopyStore()];
    for (const key of ['x', 'y', 'z']) a.merge(item(key, 1, 1), 0);
    a.put('y', 2, 1, 0);
    a.end('x', 0);
    b.merge(item('y', 2, 1), 0);
    b.merge(item('z', 1, 1), 0);
    expect(a.differing(b.digest()).empty).toBe(false);
    expect(b.endAll(a.ended.encode(a.differing(b.digest()), 0), 0)).toEqual([]);
    expect(a.differing(b.digest()).empty).toBe(true);
    b.clear();
    a.clear();
    expect(a.differing(b.digest()).empty).toBe(true);
  });

  it('ends the live record behind a hash and returns its key', () => {
    const store = new CopyStore();
    store.merge(item('a', 1, 1), 0);
    const other = new CopyStore();
    other.end('a', 0);
    const ends = other.ended.encode(other.differing(store.digest()), 0);
    expect(store.endAll(ends, 0)).toEqual(['a']);
    expect(store.endAll(ends, 0)).toEqual([]);
    expect(store.size).toBe(0);
  });

  it('keeps only what its own pod changed after the copy became stale, and marks it as doubtful', () => {
    const store = new CopyStore();
    store.merge(item('copy', 1, 1), 5000);
    store.put('before', 1, 1, 9000);
    store.currentAtMs = 10_000;
    store.put('after', 1, 1, 11_000);
    expect(store.isCurrent(10_000 + STALE_AFTER_MS)).toBe(true);
    expect(store.isCurrent(10_001 + STALE_AFTER_MS)).toBe(false);
    store.keepOwnChanges();
    expect(store.keys()).toEqual(['after']);
    expect(store.isStale('after')).toBe(true);
  });

  it('loads the bytes that only the program had, and drops records that are gone', () => {
    const store = new CopyStore();
    store.put('a', 1, 1, 0);
    store.put('gone', 1, 1, 0);
    store.loadMissingBytes((key) => (key === 'a' ? Uint8Array.of(1) : undefined));
    expect(store.keys()).toEqual(['a']);
    expect(store.bytes('a')).toEqual(Uint8Array.of(1));
  });

  it('removes old ends from the digest, too', () => {
    const [a, b] = [new CopyStore(), new CopyStore()];
    a.end('x', 0);
    expect(a.differing(b.digest()).empty).toBe(false);
    a.expire(720_000);
    expect(a.differing(b.digest()).empty).toBe(true);
  });
});
