import { expect, test } from '@jest/globals';
import { mayLoseSrtp } from '../../../../../src/proxy/failover/relays/srtp-rollover.ts';

const MINUTE_MS = 60_000;
const PLAIN = 'v=0\r\nm=audio 1 RTP/AVP 0\r\n';
const BROWSER = 'v=0\r\nm=audio 1 UDP/TLS/RTP/SAVPF 0\r\na=fingerprint:sha-256 AA\r\n';

const keyed = (key, more = '') =>
  `v=0\r\nm=audio 1 RTP/SAVP 0\r\n${more}a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:${key}\r\n`;
const leg = (sdpOriginal, sdpSent = sdpOriginal) => ({ sdpOriginal, sdpSent });
const CONVERTED = [leg(keyed('own'), keyed('relay')), leg(PLAIN)];
const PASSED = [leg(keyed('one=='), keyed('two')), leg(keyed('two=='), keyed('one'))];
const REENCRYPTED = [leg(keyed('one'), keyed('former')), leg(keyed('two'), keyed('one'))];

test.each([
  ['a young call between SRTP and RTP', false, { legs: CONVERTED }, { ageMs: 21 * MINUTE_MS }],
  ['that call after 22 minutes', true, { legs: CONVERTED }, { ageMs: 22 * MINUTE_MS }],
  ['that call with SRTP at the callee', true, { legs: CONVERTED.toReversed() }, { ageMs: 22 * MINUTE_MS }],
  ['a young call with many SRTP packets', true, { legs: CONVERTED }, { packets: [65_000, 0] }],
  ['a young call with many RTP packets', false, { legs: CONVERTED }, { packets: [0, 65_000] }],
  [
    'a call with packets of 10 ms after 11 minutes',
    true,
    { legs: [leg(keyed('own'), keyed('relay', 'a=ptime:10\r\n')), leg(PLAIN)] },
    { ageMs: 11 * MINUTE_MS },
  ],
  ['a long call without SRTP', false, { legs: [leg(PLAIN), leg(PLAIN)] }, { ageMs: Infinity }],
  ['a long call of a browser', false, { legs: [leg(BROWSER), leg(PLAIN)] }, { ageMs: Infinity }],
  ['a long call whose SRTP passes through', false, { legs: PASSED }, { ageMs: Infinity }],
  ['that call with transcoding', true, { legs: PASSED }, { ageMs: Infinity, mayRewrite: true }],
  ['a young SRTP call with a new SRTP server', true, { legs: REENCRYPTED, continuedSession: {} }, {}],
  ['a young SRTP call with a new RTP server', false, { legs: CONVERTED, continuedSession: {} }, {}],
])('the move of %s endangers its audio: %s', (_call, isEndangered, record, streams) => {
  expect(mayLoseSrtp(record, { ageMs: 1_000, mayRewrite: false, packets: [50, 50], ...streams })).toBe(
    isEndangered,
  );
});
