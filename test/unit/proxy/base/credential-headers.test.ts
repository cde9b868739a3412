import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { maskForExport } from '../../../../src/proxy/base/credential-headers.ts';
import { namedTexts } from '../../../../src/proxy/cdr/cdr-extras.ts';

const JWT = 'eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.c2lnbmF0dXJl';
const PASSPORT = `${Buffer.from('{"alg":"ES256","typ":"passport"}').toString('base64url')}.e30.c2ln`;
const KEY = 'Zk3vQ9xLm2Tt8RwPq7Hs1Nn4';
const messageWith = (line: string) => `INVITE sip:a@b SIP/2.0\r\n${line}\r\nCSeq: 1 INVITE\r\n\r\n`;

test.each([
  'X-Bearer',
  'X-Access-Code',
  'x_accesscode',
  'X-Security-Code',
  'P-Verification-Code',
  'X-Meeting-Code',
  'X-Conf-Code',
  'X-OAuth',
  'X-HMAC-SHA256',
  'X-Client-Assertion',
  'X-Service-Ticket',
  'X-Creds',
  'X-TOTP',
  'X-CVV',
])('the value of %s is masked, also if it is folded, or a field of JSON', (name) => {
  for (const line of [`${name}: 7777`, `${name} :\r\n 7777`, `X-Data: {"${name}": "7777"}`])
    expect(maskForExport(messageWith(line))).toBe(messageWith(line.replace('7777', 'xxxx')));
});

test('a value with the form of a credential is masked under any name, in traces and in CDRs', () => {
  const forms = fc.constantFrom(
    ['Bearer ', 'abc123'],
    ['bearer ', 'opaque'],
    ['tenant=7, Bearer ', 'a.b-c_d'],
    ['<https://crm.test/?h=Bearer%20', 'abc123'],
    ['Basic ', 'dXNlcjpwYXNz'],
    ['Token ', '0a1b2c3d'],
    ['', JWT],
    ['context=', JWT],
  );
  fc.assert(
    fc.property(fc.stringMatching(/^[A-Z][a-z]{0,8}-[A-Z][a-z]{2,8}$/), forms, (name, [before, secret]) => {
      const message = messageWith(`${name}: ${before}${secret}`);
      const masked = maskForExport(message);
      expect(masked + JSON.stringify(namedTexts([{ name, value: before + secret }]))).not.toContain(secret);
      expect([masked.length, maskForExport(masked)]).toEqual([message.length, masked]);
    }),
  );
});

test('a generated key in a private header is masked', () => {
  expect(maskForExport(messageWith(`X-Tenant: acme ${KEY}`))).toContain(`acme ${'x'.repeat(KEY.length)}\r`);
});

test.each([
  'Reason: Q.850;cause=65;text="Bearer capability not implemented"',
  'From: "Token Smith" <sip:basic@example.com>',
  'Subject: Basic support',
  'X-Account-Code: 4711',
  'X-Area-Code: 030',
  'X-Asterisk-HangupCauseCode: 16',
  'X-Ticket: 4711',
  'X-Call: 123e4567-e89b-12d3-a456-426614174000',
  'X-Twilio-CallSid: CA0123456789abcdef0123456789abcdef',
  `X-Conversation-Id: ${KEY}`,
  `Call-ID: ${KEY}`,
  `Identity: ${PASSPORT};info=<https://example.com/cert.pem>;alg=ES256`,
])('%s stays readable', (line) => {
  expect(maskForExport(messageWith(line))).toBe(messageWith(line));
});
