import { describe, expect, test } from '@jest/globals';
import { asAnswer, asOffer, changesSession, nextDescription } from '../../../src/sip/index.ts';

const SDP = 'v=0\r\no=a 1 1 IN IP4 192.0.2.1\r\ns=-\r\n';

describe('nextDescription', () => {
  const sdp = (origin: string, port = 4000): string =>
    `v=0\r\no=${origin}\r\ns=-\r\nm=audio ${port} RTP/AVP 8\r\n`;
  const last = sdp('a 7 18446744073709551614 IN IP4 192.0.2.1');

  test.each([
    ['the same version', 'a 7 18446744073709551614 IN IP4 192.0.2.1', '18446744073709551615'],
    ['another origin', '- 1 1 IN IP4 192.0.2.2', '18446744073709551615'],
    ['a much higher version', 'a 7 18446744073709551700 IN IP4 192.0.2.1', '18446744073709551700'],
  ])('has the origin of the last one and a higher version if it came with %s', (_, origin, version) => {
    expect(nextDescription(sdp(origin, 4002), last)).toBe(sdp(`a 7 ${version} IN IP4 192.0.2.1`, 4002));
  });

  test('is the last one if nothing else has changed', () => {
    expect(nextDescription(sdp('- 1 1 IN IP4 192.0.2.2'), last)).toBe(last);
  });

  test('is left alone if it is the first one', () => {
    expect(nextDescription(last, '')).toBe(last);
  });
});

describe('changesSession', () => {
  const audio = `${SDP}c=IN IP4 192.0.2.1\r\nt=0 0\r\nm=audio 4000 RTP/AVP 96 0 8 101\r\n`;
  const maps = 'a=rtpmap:96 opus/48000/2\r\na=rtpmap:0 PCMU/8000\r\na=rtpmap:101 telephone-event/8000\r\n';
  const last = `${audio}b=TIAS:96000\r\n${maps}a=ice-ufrag:x\r\n`;

  test.each([
    ['the version in its o= line', last.replace('1 1', '1 2')],
    ['its line breaks', last.replaceAll('\r\n', '\n')],
    [
      'a codec less, and so another bandwidth',
      last.replace(' 96 0 8 101', ' 0 101').replace('96000', '64000'),
    ],
    ['the usual direction, which it names', `${last}a=sendrecv\r\n`],
  ])('is false if an answer differs in %s', (_, answer) => {
    expect(changesSession(answer, last)).toBe(false);
  });

  test.each([
    ['its port', last.replace('4000', '4002')],
    ['its address', last.replace('c=IN IP4 192.0.2.1', 'c=IN IP4 192.0.2.2')],
    ['the address of a stream', `${last}c=IN IP4 192.0.2.2\r\n`],
    ['its direction', `${last}a=sendonly\r\n`],
    ['the direction of all streams', last.replace('t=0 0', 't=0 0\r\na=inactive')],
    ['a new codec', last.replace(' 8 ', ' 8 9 ')],
    ['the meaning of a payload type', last.replace('96 opus', '96 speex')],
    ['its key', `${last}a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:x\r\n`],
    ['its ICE credentials', last.replace('ufrag:x', 'ufrag:y')],
    ['a new stream', `${last}m=video 4010 RTP/AVP 97\r\n`],
  ])('is true if an answer differs in %s', (_, answer) => {
    expect(changesSession(answer, last)).toBe(true);
  });
});

test('an answer that becomes an offer leaves the roles in DTLS to the other side', () => {
  expect(asOffer('v=0\r\na=setup:active\r\nm=audio 9 x 0\r\na=setup:passive\r\n')).toBe(
    'v=0\r\na=setup:actpass\r\nm=audio 9 x 0\r\na=setup:actpass\r\n',
  );
});

test('a description that answers a new offer refuses its additional streams and takes a role in DTLS', () => {
  const known = 'v=0\r\nm=audio 4000 RTP/AVP 0\r\na=setup:actpass\r\n';
  const offer = 'v=0\r\nm=audio 9000 RTP/AVP 8 0\r\nm=video 9002 RTP/AVP 97\r\na=rtpmap:97 H264/90000\r\n';
  expect(asAnswer(known, offer)).toBe(
    'v=0\r\nm=audio 4000 RTP/AVP 0\r\na=setup:passive\r\nm=video 0 RTP/AVP 97\r\n',
  );
});
