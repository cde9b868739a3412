import { expect, test } from '@jest/globals';
import { relayedDescription } from '../../../../../src/proxy/media/engines/rtpproxy-description.ts';
import { parseStreams } from '../../../../../src/sip/index.ts';

const OWN = 'IN IP4 192.0.2.1';
const RELAY = 'IN IP4 203.0.113.9';
const AUDIO = 'm=audio 4000 RTP/AVP 8';
const RELAYED = 'm=audio 30000 RTP/AVP 8';

function sdp(address: string, ...lines: string[]): string {
  return ['v=0', `o=a 1 1 ${address}`, 's=-', ...lines, ''].join('\r\n');
}

/** The relay has ports for the streams with these indexes. */
function relayed(text: string, indexes = [0], address = '203.0.113.9'): string {
  const ports = new Map(indexes.map((index) => [index, { address, port: 30_000 + 2 * index }]));
  return relayedDescription(parseStreams(text), ports);
}

test('each stream gets its port, and every address is that of the relay', () => {
  const given = sdp(OWN, `c=${OWN}`, AUDIO, 'a=sendonly', 'm=video 4002/2 RTP/AVP 97', 'c=IN IP4 192.0.2.2');
  expect(relayed(given, [0, 1])).toBe(
    sdp(RELAY, `c=${RELAY}`, RELAYED, 'a=sendonly', 'm=video 30002 RTP/AVP 97', `c=${RELAY}`),
  );
});

test.each([
  ['IN IP6 2001:db8::1', '203.0.113.9', RELAY],
  [OWN, '2001:db8::9', 'IN IP6 2001:db8::9'],
])('the type of the address %s changes with it, in the origin too', (own, address, field) => {
  expect(relayed(sdp(own, AUDIO, `c=${own}`), [0], address)).toBe(sdp(field, RELAYED, `c=${field}`));
});

test('a stream that is held with 0.0.0.0 stays so, and the others do not', () => {
  const given = sdp(OWN, 'c=IN IP4 0.0.0.0', AUDIO, 'i=speech', 'a=ptime:20', AUDIO, `c=${OWN}`);
  const held = [RELAYED, 'i=speech', 'c=IN IP4 0.0.0.0', 'a=ptime:20'];
  expect(relayed(given, [0, 1])).toBe(
    sdp(RELAY, `c=${RELAY}`, ...held, 'm=audio 30002 RTP/AVP 8', `c=${RELAY}`),
  );
});

test('a stream over TCP keeps its address and port', () => {
  const chat = 'm=message 7394 TCP/MSRP *';
  expect(relayed(sdp(OWN, `c=${OWN}`, AUDIO, chat))).toBe(
    sdp(RELAY, `c=${RELAY}`, RELAYED, chat, `c=${OWN}`),
  );
});

test('a stream without a port at the relay is refused', () => {
  expect(relayed(sdp(OWN, `c=${OWN}`, AUDIO, 'm=video 4002 RTP/AVP 97'))).toBe(
    sdp(RELAY, `c=${RELAY}`, RELAYED, 'm=video 0 RTP/AVP 97'),
  );
});

test('ICE, BUNDLE and other addresses are removed, and what the endpoints agree on between them stays', () => {
  const kept = ['a=mid:0', 'a=rtcp-mux', 'a=rtcp-fb:* nack', 'a=setup:actpass'];
  const removed = [
    `a=rtcp:4001 ${OWN}`,
    'a=ice-ufrag:abcd',
    'a=candidate:1 1 UDP 1 192.0.2.1 4000 typ host',
    'a=altc:1 IP6 2001:db8::1 4000',
  ];
  const given = sdp(OWN, `c=${OWN}`, 'a=group:BUNDLE 0', 'a=ice-lite', AUDIO, ...removed, ...kept);
  expect(relayed(given)).toBe(sdp(RELAY, `c=${RELAY}`, RELAYED, ...kept));
});

test('lines that end with a line feed alone are understood', () => {
  const bare = (text: string): string => text.replaceAll('\r', '');
  expect(relayed(bare(sdp(OWN, `c=${OWN}`, AUDIO, 'a=rtcp:4001')))).toBe(
    bare(sdp(RELAY, `c=${RELAY}`, RELAYED)),
  );
});
