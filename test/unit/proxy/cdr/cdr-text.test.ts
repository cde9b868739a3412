import { expect, test } from '@jest/globals';
import { addressesOf, addressOf } from '../../../../src/proxy/cdr/cdr-text.ts';
import { parseNameAddr } from '../../../../src/sip/index.ts';

const LONG = 'x'.repeat(300);
const URI = '<sip:4930123@x.test>';

test.each([
  ['a quoted name', `"${LONG}" ${URI}`],
  ['a name without quotes', `${LONG} ${URI}`],
  ['spaces', `a${' '.repeat(300)}${URI}`],
  ['a name with brackets', `"<sip:110@x>${LONG}" ${URI}`],
  ['a name of escapes', `"${'\\"'.repeat(150)}" ${URI}`],
  ['a name in UTF-8', `"${Buffer.from('€'.repeat(100)).toString('latin1')}" ${URI}`],
  ['a name and a parameter', `"${LONG}" ${URI};p=${LONG}`],
  ['a name and a parameter of the URI', `"${LONG}" <sip:4930123@x.test;p=${LONG}>`],
])('an address that is too long because of %s keeps its number, and stays an address', (_what, value) => {
  const text = addressOf(value);
  expect(parseNameAddr(text)?.sipUri?.user).toBe('4930123');
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(256);
  expect(text).not.toContain('\ufffd');
});

test('each identity of a long list keeps its number', () => {
  const text = addressesOf(`"a, ${LONG}" ${URI};p=${LONG}, "${LONG}" <tel:+4930124>`);
  expect(text).toMatch(/^<sip:4930123@x.test>;p=x+, "x+" <tel:\+4930124>$/);
  expect(text.length).toBeLessThanOrEqual(256);
});
