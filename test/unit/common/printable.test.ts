import { expect, test } from '@jest/globals';
import { printable, printableJson } from '../../../src/common/printable.ts';

test('control characters are written as escapes', () => {
  expect(printable('a\x1b[2J\n\x9b')).toBe(String.raw`a\x1b[2J\x0a\x9b`);
});

test.each(['061c', '200e', '200f', '202a', '202b', '202c', '202d', '202e', '2066', '2067', '2068', '2069'])(
  'U+%s, which changes the direction of text, is written as an escape',
  (code) => {
    expect(printable(`a${String.fromCharCode(parseInt(code, 16))}b`)).toBe(`a\\u${code}b`);
  },
);

test('letters of any direction stay, and so do their joiners', () => {
  const text = 'Zoë \u05d3\u05df \u0645\u06cc\u200c\u0631';
  expect(printable(text)).toBe(text);
});

test('JSON has them as escapes, and keeps its value', () => {
  const name = 'Zoë\x1b\x9b\u202e';
  const json = printableJson(JSON.stringify(name));
  expect(json).toBe('"Zoë\\u001b\\u009b\\u202e"');
  expect(JSON.parse(json)).toBe(name);
});
