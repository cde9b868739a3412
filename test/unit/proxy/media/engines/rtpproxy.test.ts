import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { CONTROL } from '../../../../../src/proxy/media/engines/rtpproxy-protocol.ts';
import { sdpOf } from '../../../../../src/sip/index.ts';
import { CALLER, callersRequest, type RelayRequest } from '../../test-pod.ts';
import { answer, INVITE, onlyCall, PBX, pod, RELAYS, sdp, start, withBody } from '../media-pod.ts';

type Replies = (command: string, relay: string) => string | undefined;

const WORKING: Readonly<Record<string, string>> = {
  V: '20040107',
  U: '30000 203.0.113.9',
  L: '30002 203.0.113.9',
  Q: '58 300 290 590 0',
  D: '0',
};

/** The commands so far but pings, with ID for the id of the call. */
let commands: string[];

/** The relays answer what they were asked, as working ones do unless `replies` says otherwise. */
function serve(replies: Replies = () => undefined): void {
  const requests = pod.relayed as unknown as RelayRequest<string, string>[];
  for (let next = requests.shift(); next; next = requests.shift()) {
    const { command, relay, settled } = next;
    if (command !== 'V') commands.push(command.replace(/ [0-9a-f]+ /, ' ID '));
    settled(replies(command, relay.address) ?? WORKING[command.charAt(0)]);
  }
}

function pass(ms: number, replies?: Replies): void {
  for (let left = ms; left > 0; left -= 50) {
    pod.clock.advance(50);
    serve(replies);
  }
}

function invite(offer: string, replies?: Replies): void {
  pod.receive(withBody(INVITE, offer));
  serve(replies);
}

function offerAt(connection: string, port = 4000): string {
  return sdp(port).replace('c=IN IP4 h', `c=${connection}`);
}

function setUp(replies?: Replies): void {
  invite(offerAt('IN IP4 192.0.2.1'));
  answer(pod.sentTo(PBX, 'INVITE')[0], 5000);
  serve(replies);
  pod.receive(callersRequest(onlyCall(), 'ACK', 1));
}

beforeEach(async () => {
  commands = [];
  await start({ engine: 'RTPProxy' });
  pass(100);
});

test('a call takes an update and a lookup, and its CDR has the packets that were counted before the deletion', () => {
  setUp();
  pod.receive(callersRequest(onlyCall(), 'BYE', 2));
  pod.answer(pod.sentTo(PBX, 'BYE')[0], 200);
  serve();
  expect(commands).toEqual([
    'U ID 192.0.2.1 4000 caller;1-44 callee;1-44',
    'L ID 0 0 caller;1-44 callee;1-44',
    'Q ID caller;1-44 callee;1-44',
    'D ID caller callee',
  ]);
  expect(pod.cdrs).toMatchObject([{ callerPackets: 300, calleePackets: 290 }]);
  expect(pod.cdrs[0]).not.toHaveProperty('mos');
});

test('a call whose session has expired while it rang gets a new one, and both endpoints a re-INVITE', () => {
  setUp((command) => (command.startsWith('L') ? '0' : undefined));
  pass(1_000);
  const offers = [pod.sentTo(CALLER.address, 'INVITE')[0], pod.sentTo(PBX, 'INVITE')[1]];
  expect(offers.map((offer) => offer && /m=audio (\d+)/.exec(sdpOf(offer))?.[1])).toEqual(['30002', '30000']);
});

describe('no command has an address', () => {
  test.each([
    ['with further words', 'IN IP4 192.0.2.1&&X', 4000],
    ['with a zone', 'IN IP4 fe80::1%eth0', 4000],
    ['with a NUL', 'IN IP4 192.0.2.1\0X', 4000],
    ['that is a name', 'IN IP4 phone.example', 4000],
    ['with the port on which the relay takes commands', 'IN IP4 192.0.2.1', 2223],
    ['whose RTCP would go to that port', 'IN IP4 192.0.2.1', 2222],
  ])('%s', (_, connection, port) => {
    invite(offerAt(connection, port));
    expect(commands).toEqual(['U ID 0 0 caller;1-44 callee;1-44']);
  });
});

test('only the first 16 streams of an offer get ports, and the others are refused', () => {
  invite(sdp(4000) + 'm=audio 4002 RTP/AVP 0\r\n'.repeat(99));
  const [offer = ''] = pod.sentTo(PBX, 'INVITE').map(sdpOf);
  expect(commands).toHaveLength(16);
  expect(offer.match(/^m=audio 0 /gm)).toHaveLength(84);
});

test('a relay that names no address is reached at that of its control socket', () => {
  invite(sdp(4000), () => '30000');
  const [offer] = pod.sentTo(PBX, 'INVITE').map(sdpOf);
  expect(offer).toContain(`c=IN IP4 ${onlyCall().record.media?.relay.address ?? ''}\r\n`);
});

test.each([
  ['E72', 'E72: no free port'],
  ['E36', 'E36: no interface has the IP version of the endpoint'],
  ['E5', 'no port and IP address in the reply: E5'],
  ['70000 203.0.113.9', 'no port and IP address in the reply: 70000 203.0.113.9'],
  ['30000 a=x', 'no port and IP address in the reply: 30000 a=x'],
])('a call gets 503 if all relays reply %s, and the log has the reason', (reply, result) => {
  const warn = jest.spyOn(pod.runtime.log, 'warn');
  invite(sdp(4000), () => reply);
  expect(pod.sentTo(CALLER.address, 'SIP/2.0 503')).toHaveLength(1);
  expect(warn).toHaveBeenCalledWith(
    'media relay failed',
    expect.objectContaining({ command: 'offer', result }),
  );
});

test('a relay whose reply to a ping is not that of RTPProxy is unavailable', () => {
  pass(2_000, (_, relay) => (relay === RELAYS[0] ? 'd6:result5:errore' : undefined));
  expect(pod.pod.relays.unavailable).toEqual([`${RELAYS[0] ?? ''}:2223`]);
});

test.each([
  ['30000 203.0.113.9\n', '30000 203.0.113.9'],
  ['30000 203.0.113.9\r\na=x\r\n', undefined],
  ['3'.repeat(201), undefined],
  ['', undefined],
])('the datagram %j is read as %j', (text, reply) => {
  expect(CONTROL.read(text)).toBe(reply);
});
