import { describe, expect, test } from '@jest/globals';
import { parseNameAddr, uriOf, withUri, withTag } from '../../../src/sip/index.ts';

const VALID: readonly (readonly [value: string, uri: string])[] = [
  ['<sip:a@b>', 'sip:a@b'],
  ['Alice Liddell <sip:a@b>;tag=1', 'sip:a@b'],
  ['Alice<sip:a@b>', 'sip:a@b'],
  ['"Alice, \\"A\\" <x>" <sip:a@b;lr> ;q=0.3', 'sip:a@b;lr'],
  ['"" <sip:a@b>', 'sip:a@b'],
  ['""Alice A."" <sip:a@b>', 'sip:a@b'],
  ['<sip:a@b>;tag=', 'sip:a@b'],
  ['sip:a@b;expires=60', 'sip:a@b'],
  ['sip:a@b ; tag = 1', 'sip:a@b'],
  ['sip:a@b;+sip.instance="<urn:uuid:1>"', 'sip:a@b'],
  ['<http://example.org/?x=1,2>;tag=1', 'http://example.org/?x=1,2'],
  ['isbn:2983792873', 'isbn:2983792873'],
  ['*', '*'],
  ['J\xfcrgen <sip:a@b>', 'sip:a@b'],
];

describe('parseNameAddr', () => {
  test.each(VALID)('finds the URI in %s', (value, uri) => {
    expect(parseNameAddr(value)?.uri).toBe(uri);
  });

  test('parses the URI when its scheme is sip, sips or tel', () => {
    expect(parseNameAddr('Bob <sip:bob@example.org>')?.sipUri?.host).toBe('example.org');
    expect(parseNameAddr('<http://example.org>')?.sipUri).toBeUndefined();
  });

  test.each([
    '',
    'alice',
    'alice@b',
    'sip:',
    '<>',
    '<sip:a@b',
    '< sip:a@b >',
    'sip:a b@c',
    'Bell, Alexander <sip:a@b>',
    '"Alice <sip:a@b>',
    '"Alice" x <sip:a@b>',
    '<sip:a@b> x',
    '<sip:a@b>;',
    '<sip:a@b>;;tag=1',
    'sip:a@b?Route=x',
    'sip:a,b@c',
    '<sip:a@b>>',
  ])('rejects %j', (value) => {
    expect(parseNameAddr(value)).toBeUndefined();
  });
});

describe('uriOf', () => {
  test.each(VALID)('finds the URI in %s', (value, uri) => {
    expect(uriOf(value)).toBe(uri);
  });

  test('finds the URI in a value that is malformed elsewhere', () => {
    expect(uriOf('<sip:a@b;lr>;')).toBe('sip:a@b;lr');
    expect(uriOf('<sip:a@b')).toBe('');
  });
});

describe('withTag', () => {
  test('adds a tag, and nothing for an empty one', () => {
    expect(withTag('<sip:a@x>', '1')).toBe('<sip:a@x>;tag=1');
    expect(withTag('<sip:a@x>', '')).toBe('<sip:a@x>');
    expect(withTag('<sip:a@x>;tag=', '1')).toBe('<sip:a@x>;tag=1');
  });
});

test.each([
  ['"<sip:a@b>" <sip:a@b>;x="<sip:a@b>"', '"<sip:a@b>" <sip:c@d;lr>;x="<sip:a@b>"'],
  ['"\\" <sip:a@b>" <sip:a@b>', '"\\" <sip:a@b>" <sip:c@d;lr>'],
  ['sip:a@b <sip:a@b>', 'sip:a@b <sip:c@d;lr>'],
  ['sip:a@b ;x="<sip:a@b>"', '<sip:c@d;lr>;x="<sip:a@b>"'],
  ['sip:a@b', '<sip:c@d;lr>'],
])('withUri replaces only the URI of %s', (value, expected) => {
  expect(withUri(value, 'sip:c@d;lr')).toBe(expected);
});
