import { expect, test } from '@jest/globals';
import { decode, encode } from '../../../../../src/proxy/media/engines/bencode.ts';
import fc from 'fast-check';

test('dictionaries are written with sorted keys', () => {
  expect(encode({ sdp: 'é', flags: ['a', ''], delay: -1 })).toBe('d5:delayi-1e5:flagsl1:a0:e3:sdp1:ée');
});

test('a repeated key is read with all its values', () => {
  expect(decode('d1:ai1e1:bi2e1:ai3ee')).toEqual({ a: [1, 3], b: 2 });
});

test('any bytes are read as they were written', () => {
  const bytes = fc.string({
    unit: fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code)),
  });
  fc.assert(
    fc.property(fc.array(fc.tuple(bytes, fc.oneof(bytes, fc.integer(), fc.array(bytes)))), (entries) => {
      const value = Object.fromEntries(entries);
      expect(decode(encode(value))).toEqual(value);
    }),
  );
});

test.each([
  ['is empty', ''],
  ['is JSON', '{"result":"ok"}'],
  ['has a negative length', 'l-3:'],
  ['ends within a string', '5:abc'],
  ['ends within a list', 'l1:a'],
  ['has a key without a value', 'd1:ae'],
  ['has a number as a key', 'di1e1:ae'],
  ['has a number without digits', 'ie'],
  ['has 30,000 levels', 'l'.repeat(30_000) + 'e'.repeat(30_000)],
])('a text that %s is refused', (_what, text) => {
  expect(decode(text)).toBeUndefined();
});
