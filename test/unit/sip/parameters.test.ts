import { describe, expect, test } from '@jest/globals';
import { headerParam, withoutParam, withParam } from '../../../src/sip/index.ts';
import { parseParameters } from '../../../src/sip/parameters.ts';

describe('parseParameters', () => {
  test('finds parameters by name in upper or lower case, with unquoted values', () => {
    const params = parseParameters(' ;Tag = a1 ; q="0;\\"5" ;lr;ttl=1', 0);
    expect(['tag', 'q', 'LR', 'ttl', 'absent'].map((name) => params?.get(name))).toEqual([
      'a1',
      '0;"5',
      '',
      '1',
      undefined,
    ]);
  });

  test.each([';', ';;a', ';a;', ';=b', 'a', ';a b', ';a=b c', ';a="b', ';a="b"c', ';a,b', ';a=<b>'])(
    'rejects %j',
    (text) => {
      expect(parseParameters(text, 0)).toBeUndefined();
    },
  );

  test('accepts a value without parameters', () => {
    expect(parseParameters('x  ', 1)).toBeDefined();
  });
});

describe('headerParam', () => {
  test.each([
    ['<sip:a@b;tag=uri>;tag=header', 'header'],
    ['sip:a@b;tag=header', 'header'],
    ['"x;tag=name" <sip:a@b>;tag=header', 'header'],
    ['"x\\";tag=name<" <sip:a@b>;x=y;TAG = header', 'header'],
    ['<sip:a@b>;xtag=1;tag=header;tag=second', 'header'],
    ['<sip:a@b>;x="y;tag=quoted";tag=header', 'header'],
    ['<sip:a@b;tag=uri>', undefined],
    ['<sip:a@b>;tagged=1', undefined],
    ['', undefined],
    ['<sip:a@b', undefined],
  ])('finds in %j the tag %j', (value, tag) => {
    expect(headerParam(value, 'tag')).toBe(tag);
  });
});

describe('withParam', () => {
  test('replaces a parameter in place and adds a new one at the end', () => {
    expect(withParam('<sip:a@b>;tag=1;x', 'tag', '2')).toBe('<sip:a@b>;tag=2;x');
    expect(withParam('<sip:a@b;tag=1>', 'tag', '2')).toBe('<sip:a@b;tag=1>;tag=2');
    expect(withParam('SIP/2.0/UDP h;rport;branch=b', 'rport', '5060')).toBe(
      'SIP/2.0/UDP h;rport=5060;branch=b',
    );
  });
});

describe('withoutParam', () => {
  test.each([
    ['"A;tag=0" <sip:a@b;tag=1> ; tag = 2 ;x="tag=3";tag=4', '"A;tag=0" <sip:a@b;tag=1>;x="tag=3"'],
    ['sip:a@b;tag=1', 'sip:a@b'],
    ['"\\";tag=no" <sip:a@x>;tag=1', '"\\";tag=no" <sip:a@x>'],
    ['sip:a@b', 'sip:a@b'],
    ['\r\n;tag=1;tag=2', ''],
  ])('removes every tag parameter of %j and nothing else', (value, rest) => {
    expect(withoutParam(value, 'tag')).toBe(rest);
  });
});
