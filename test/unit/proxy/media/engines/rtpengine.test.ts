import { describe, expect, test } from '@jest/globals';
import { Rtpengine } from '../../../../../src/proxy/media/engines/rtpengine.ts';

const KEYS = 'a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:key\r\n';
const DTLS = 'a=fingerprint:sha-256 00\r\n';

function sdp(profile = 'RTP/AVP', more = '', formats = '0'): string {
  return `v=0\r\nc=IN IP4 192.0.2.1\r\nm=audio 4000 ${profile} ${formats}\r\n${more}`;
}

/** The command for a description of the caller. */
function commandFor(caller: object, callee: object, description: object = {}) {
  const commands = [];
  const side = { sdp: '', sdpSent: '', media: 'RTP', family: 4 };
  const sides = [caller, callee].map((given) => ({ ...side, ...given }));
  new Rtpengine({ ask: (_relay, _protocol, command) => commands.push(command) }).translate(
    { id: 'call', sides, flags: [] },
    { from: 0, role: 'offer', sdp: sdp(), ...description },
    () => undefined,
  );
  return commands[0];
}

describe('an offer', () => {
  test.each([
    ['RTP', sdp('RTP/SAVP', KEYS), { 'transport-protocol': 'RTP/SAVP', DTLS: 'off' }],
    ['RTP', sdp('RTP/AVPF'), { 'transport-protocol': 'RTP/AVPF' }],
    ['RTP', sdp('RTP/AVP', KEYS), { 'transport-protocol': 'RTP/SAVP' }],
    ['SRTP', sdp(), { 'transport-protocol': 'RTP/AVP' }],
    ['SRTP', sdp('UDP/TLS/RTP/SAVP', DTLS), { 'transport-protocol': 'UDP/TLS/RTP/SAVP', SDES: ['off'] }],
    ['WebRTC', sdp('RTP/SAVPF', DTLS), { 'transport-protocol': 'RTP/SAVPF', SDES: ['off'] }],
  ])('to an endpoint with the setting %s keeps what it has negotiated: %j', (media, agreed, expected) => {
    expect(commandFor({}, { media, sdp: agreed, sdpSent: agreed })).toMatchObject(expected);
  });

  test('follows the stream that was accepted, and the keys that were answered', () => {
    const both = `${sdp('RTP/SAVP', KEYS)}m=audio 4002 RTP/AVP 0\r\n`;
    const offers = [
      { sdp: both, sdpSent: both.replace('4000', '0') },
      { sdp: sdp('RTP/AVP', KEYS), sdpSent: sdp() },
    ].map((callee) => commandFor({}, { media: 'SRTP', ...callee })['transport-protocol']);
    expect(offers).toEqual(['RTP/AVP', 'RTP/AVP']);
  });
});

describe("a target's codec flags", () => {
  const EVENTS = 'a=rtpmap:101 telephone-event/8000\r\n';
  const applied = (ofCaller: string, ofCallee: string, formats: string, role = 'offer'): string => {
    const [caller, callee] = [ofCaller, ofCallee].map((names) => ({
      flags: names.split(' ').flatMap((name) => (name ? `codec-${name}` : [])),
    }));
    const { flags } = commandFor(caller, callee, { role, sdp: sdp('RTP/AVP', EVENTS, `${formats} 101`) });
    return flags.slice(1).join(' ').replaceAll('codec-', '');
  };

  test.each([
    ['strip-G729', 'strip-G729'],
    ['mask-G729', 'strip-G729'],
    ['strip-all offer-PCMA', 'strip-all except-PCMA'],
    ['mask-all transcode-PCMA', 'except-PCMA'],
    ['transcode-opus', ''],
  ])('%s apply to its own offer as "%s"', (flags, expected) => {
    expect(applied(flags, '', '18 8')).toBe(expected);
  });

  test('never remove the last codec of an offer', () => {
    expect(applied('strip-G729', '', '18')).toBe('');
    expect(applied('', 'strip-g729/8000', '18')).toBe('');
    expect(applied('strip-G729', 'strip-PCMA', '18 8')).toBe('strip-PCMA');
  });

  test('remove all codecs of an offer if the relay transcodes to another', () => {
    expect(applied('', 'mask-all transcode-opus', '8')).toBe('mask-all transcode-opus');
  });

  test('remove nothing from an answer', () => {
    expect(applied('strip-PCMA', 'strip-G729', '18 8', 'answer')).toBe('');
  });
});
