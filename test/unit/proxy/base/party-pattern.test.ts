import { describe, expect, test } from '@jest/globals';
import { PartyPattern } from '../../../../src/proxy/base/party-pattern.ts';
import { SAMPLE_ID } from '../../dialog/sample-record.ts';

const TYPED = [
  '+4930123456',
  '004930123456',
  '0114930123456',
  '4930123456',
  '030123456',
  '30123456',
  '+49 30 123456',
  '+49 (0)30 123456',
  '(030) 123-456',
  '030/12 34 56',
  '+49.30.123.456',
  '\u202a+49\u00a030\u2011123456\u202c',
  'tel:+49-30-123456',
  'tel:030123456;phone-context=+49',
  'sip:030123456@example.com',
  '"Bob" <sip:004930123456@EXAMPLE.com;user=phone>',
  '030123456@example.com',
];
const SENT = [
  '"Alice" <sip:+4930123456@example.com;user=phone>',
  '<sips:004930123456@example.com:5061>',
  'sip:030123456@example.com',
  '<sip:4930123456;npdi@example.com>',
  '<sip:%2B49-30-123456@example.com>',
  '<sip:alice@example.com>, <sip:+49(30)123456@example.com>',
];

describe.each(['part', 'whole'] as const)('a pattern for the %s of a number', (extent) => {
  test.each(TYPED)('finds each spelling of %s', (typed) => {
    const pattern = new PartyPattern(typed, extent);
    expect(SENT.filter((value) => !pattern.matches(value))).toEqual([]);
  });

  test.each([
    ['(212) 555-0123', '<tel:+12125550123>'],
    ['1-212-555-0123', '<sip:2125550123@example.com>'],
    ['06 1234 5678', '<tel:+390612345678>'],
    ['0113 496 0123', '<tel:+441134960123>'],
    ['01.23.45.67.89', '<tel:+33123456789>'],
    ['alice', '<sip:alice@example.com>'],
    ['Müller', Buffer.from('"Müller" <sip:m@example.com>').toString('latin1')],
  ])('finds %s in %s', (typed, value) => {
    expect(new PartyPattern(typed, extent).matches(value)).toBe(true);
  });

  test.each([
    ['+49 30 123456', '<tel:+3130123456>'],
    ['030 123456', '<tel:+494130123456>'],
    ['030 123456', '<sip:123456@example.com>'],
    ['0100', '<sip:100@example.com>'],
    ['100@a.example', '<sip:100@b.example>'],
    ['10.0.0.1', '<sip:10001@example.com>'],
    ['10001', '<sip:10.0.0.1>'],
    ['( )', '<sip:100@example.com>'],
  ])('does not find %s in %s', (typed, value) => {
    expect(new PartyPattern(typed, extent).matches(value)).toBe(false);
  });
});

test.each(['030', '030 123', '0049', '+49 30', '123-456', 'sip:030123456@other.example'])(
  '%s finds +4930123456 in a search, but does not select it for an action',
  (typed) => {
    const value = '<sip:+4930123456@example.com>';
    expect(new PartyPattern(typed, 'part').matches(value)).toBe(true);
    expect(new PartyPattern(typed, 'whole').matches(value)).toBe(false);
  },
);

describe('an exact pattern', () => {
  const isExact = (typed: string, value: string): boolean => new PartyPattern(typed, 'exact').matches(value);

  test.each(TYPED.filter((typed) => typed !== '30123456'))('finds each spelling of %s', (typed) => {
    expect(SENT.filter((value) => !isExact(typed, value))).toEqual([]);
  });

  test.each([
    ['37', '"Desk" <sip:37@a.example>;tag=1'],
    ['37', '37'],
    ['37@A.example', '<sip:37@a.example:5060>'],
    ['37@a.example', '37@a.example'],
    ['*97', '<sip:*97@a.example>'],
    ['alice', '<sip:alice@a.example>'],
    ['alice@A.example', '<sips:alice@a.example;transport=tls>'],
    ['<sip:alice@a.example>', '<tel:+4930123456>, <sip:alice@a.example>'],
    ['+4930123456', '<sip:%2B4930123456@a.example>'],
    ['10.0.0.1', '<sip:10.0.0.1:5060>'],
    ['(212) 555-0123', '<tel:+12125550123>'],
    ['1-212-555-0123', '<sip:2125550123@a.example>'],
    ['06 1234 5678', '<tel:+390612345678>'],
    ['tel:+4930123456;ext=7', '<sip:+4930123456;ext=7@a.example>'],
  ])('finds %s in %s, as an action does', (typed, value) => {
    expect([isExact(typed, value), new PartyPattern(typed, 'whole').matches(value)]).toEqual([true, true]);
  });

  test.each([
    ['37', '<sip:+4930555037@a.example>'],
    ['37', '<sip:370@a.example>'],
    ['37', '"37" <sip:38@a.example>'],
    ['37', '"x, <sip:37@a.example>" <sip:38@a.example>'],
    ['37', '<sip:38@10.0.0.37>'],
    ['37', '<sip:38@a.example;line=37>'],
    ['37', '030555,37'],
    ['37@a.example', '<sip:137@a.example>'],
    ['37@a.example', '<sip:37@a.example.org>'],
    ['+493012345', '<tel:+4930123456>'],
    ['+4930123456', '"+4930123456" <sip:anonymous@a.example>'],
    ['+4930123456', '<tel:+4930123456;ext=7>'],
    ['tel:+4930123456;ext=7', '<tel:+4930123456;ext=71>'],
    ['tel:37;phone-context=a.example', '<tel:37;phone-context=b.example>'],
    ['30123456', '<tel:+4930123456>'],
    ['5550123', '<sip:2125550123@a.example>'],
    ['2125550123', '<sip:5550123@a.example>'],
    ['alice', '<sip:malice@a.example>'],
    ['Alice', '"Alice" <sip:37@a.example>'],
    ['a.example', '<sip:alice@a.example>'],
    ['10.0.0.1', '<sip:10.0.0.12>'],
    ['sip:', '<sip:37@a.example>'],
    ['@', ''],
  ])('does not find %s in %s', (typed, value) => {
    expect(isExact(typed, value)).toBe(false);
  });
});

test.each([
  ['tag=5e', '<sip:a@b>;tag=5ec2e7'],
  [SAMPLE_ID.slice(-8), `<sip:a@b;rh=${SAMPLE_ID}a>`],
  [SAMPLE_ID.slice(-8), `${SAMPLE_ID}c`],
  [':5e', '<sip:a:5ec2e7@b>'],
])('a search for %s does not reveal the secret in %s', (typed, value) => {
  expect(value).toContain(typed);
  expect(new PartyPattern(typed).matches(value)).toBe(false);
});

test.each([
  ['kunde', '"Kunde" <sip:1@example.com>'],
  ['jürgen', '<sip:j%C3%BCrgen@example.com>'],
  ['j%c3%bcrgen', '<sip:j%C3%BCrgen@example.com>'],
  ['MÜLLER', '"M\xc3\xbcller" <sip:1@example.com>'],
  ['müller', '"M\xdcLLER" <sip:1@example.com>'],
])('a search for %s finds %s, but an action does not take it', (text, value) => {
  expect(['part', 'whole'].map((extent) => new PartyPattern(text, extent).matches(value))).toEqual([
    true,
    false,
  ]);
});
