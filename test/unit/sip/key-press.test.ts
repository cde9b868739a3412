import { expect, test } from '@jest/globals';
import { keyPressIn } from '../../../src/sip/key-press.ts';
import { message, requestText } from '../proxy/test-pod.ts';

test.each([
  ['application/dtmf-relay', 'd=5\r\n', { event: 5, durationMs: 250 }],
  ['audio/telephone-event', '\x0b\x8a\x03\x20', { event: 11, durationMs: 100 }],
  ['audio/telephone-event', '\x10\x8a\x03\x20', undefined],
])('the key in %s %j is read', (type, body, key) => {
  const end = `Content-Type: ${type}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  expect(
    keyPressIn(message(requestText('INFO', 'sip:a@b').replace('Content-Length: 0\r\n\r\n', end))),
  ).toEqual(key);
});
