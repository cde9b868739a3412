import { createHmac } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import {
  mintToken,
  parseToken,
  publicPartOf,
  shardHash,
  tokenOfUri,
  verifyToken,
} from '../../../../src/dialog/addresses/token.ts';

const sign = (text: string): string => createHmac('sha256', 'key').update(text).digest('hex');
const id = mintToken(shardHash('edge-07'), '00112233445566778899aabb', sign);

describe('a token', () => {
  test('names its shard and its endpoint, in upper or lower case', () => {
    const common = { id, shardHash: shardHash('edge-07') };
    expect(parseToken(`${id}a`)).toEqual({ ...common, side: 'a', secret: '' });
    expect(parseToken(`${id}b12345abc`.toUpperCase())).toEqual({ ...common, side: 'b', secret: '12345abc' });
  });

  test('is found in the rh parameter of a URI', () => {
    expect(tokenOfUri(`sip:bob@192.0.2.1:5060;transport=tcp;rh=${id}b`)?.side).toBe('b');
    expect(tokenOfUri(`<SIP:192.0.2.1;RH=${id.toUpperCase()}A;lr>;expires=3`)?.id).toBe(id);
    expect(tokenOfUri(`sip:192.0.2.1;rh=${id}a?Replaces=x`)?.id).toBe(id);
    expect(tokenOfUri('sip:bob@192.0.2.1:5060')).toBeUndefined();
  });

  test.each([
    ['', 'empty'],
    [id, 'no side'],
    [`${id}d`, 'another side'],
    [`2${id.slice(1)}a`, 'another version'],
    [`${id.slice(0, -1)}ga`, 'no hex'],
    [`${id}aa`, 'too long'],
  ])('is not parsed from "%s" (%s)', (text) => {
    expect(parseToken(text)).toBeUndefined();
  });

  test('is invalid under another key or after the change of a single digit', () => {
    expect(verifyToken(id, sign)).toBe(true);
    expect(verifyToken(id, (text) => sign(`${text} `))).toBe(false);
    for (let at = 0; at < id.length; at++) {
      const digit = id[at] === '0' ? '1' : '0';
      expect(verifyToken(id.slice(0, at) + digit + id.slice(at + 1), sign)).toBe(false);
    }
    expect(verifyToken('', sign)).toBe(false);
  });

  test('has a public part that names the dialog, but is not a valid token', () => {
    const part = publicPartOf(id);
    expect(id.startsWith(part)).toBe(true);
    expect([part.length, parseToken(`${part}a`)]).toEqual([27, undefined]);
  });

  test('has a different hash for each shard of a cluster', () => {
    const hashes = Array.from({ length: 1_000 }, (_, index) => shardHash(`edge-${String(index)}`));
    expect(new Set(hashes).size).toBe(1_000);
    expect(hashes.every((hash) => /^[0-9a-f]{8}$/.test(hash))).toBe(true);
  });
});
