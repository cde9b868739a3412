import { describe, expect, test } from '@jest/globals';
import { agreedCodec, audioStreamOf } from '../../../src/sip/index.ts';

const sdp = (...lines: string[]): string => ['v=0', 'c=IN IP4 192.0.2.1', ...lines, ''].join('\r\n');

describe('audioStreamOf', () => {
  test.each([
    [
      sdp('m=audio 4000 RTP/AVP 101 8 13', 'a=rtpmap:101 telephone-event/8000'),
      '192.0.2.1:4000',
      ['PCMA/8000'],
    ],
    [
      sdp('m=video 6000 RTP/AVP 96', 'm=audio 4000 RTP/AVP 96', 'c=IN IP6 ::1', 'a=rtpmap:96 opus/48000/2'),
      '[::1]:4000',
      ['opus/48000'],
    ],
    [sdp('m=audio 0 RTP/AVP 0', 'm=image 4002 udptl t38'), '192.0.2.1:4002', ['t38']],
    ['no description', '', []],
  ])('reads %j', (text, address, codecs) => {
    expect(audioStreamOf(text)).toEqual({ address, codecs });
  });
});

describe('agreedCodec', () => {
  test.each([
    [['PCMU/8000', 'PCMA/8000'], ['PCMA/8000', 'PCMU/8000'], 'PCMA/8000'],
    [['G722/8000', 'PCMU/8000'], ['PCMA/8000', 'PCMU/8000', 'G722/8000'], 'G722/8000'],
    [['OPUS/48000'], ['opus/48000'], 'opus/48000'],
    [['PCMU/8000'], ['G729/8000'], ''],
  ])('of %j and %j is %j', (caller, callee, codec) => {
    expect(agreedCodec({ address: '', codecs: caller }, { address: '', codecs: callee })).toBe(codec);
  });
});
