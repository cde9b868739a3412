import { beforeEach, expect, jest, test } from '@jest/globals';
import { EPOCH, POD, proxyConfig } from '../fakes.ts';
import { CALLER, requestText, TestPod } from '../test-pod.ts';

const PBX = '10.0.0.9';
const RELAYS = ['10.0.0.31', '10.0.0.32', '10.0.0.33', '10.0.0.34'];
const SDP = 'v=0\r\no=- 1 1 IN IP4 h\r\ns=-\r\nc=IN IP4 h\r\nt=0 0\r\nm=audio 1000 RTP/AVP 0\r\n';
const FATAL = `${SDP}a=fatal\r\n`;
const QUALITY = { callerPackets: 0, calleePackets: 0, mos: 0 };

let pod: TestPod;
let dead: Set<string>;

beforeEach(async () => {
  const targets = [
    { name: 'pbx', addresses: [PBX] },
    { name: 'relays', addresses: RELAYS.map((address) => `${address}:2223`), mediaRelays: {} },
  ];
  pod = new TestPod(
    proxyConfig({ targets, routes: [{ from: 'public', to: 'pbx', via: 'trunk', media: 'relays' }] }),
  );
  dead = new Set();
  await pod.pod.start();
});

/** Lets time pass. A relay dies of a fatal description, and makes `reply` of any other. */
function pass(ms: number, reply: object = {}): void {
  for (let left = ms; left > 0; left -= 50) {
    pod.clock.advance(50);
    for (let next = pod.relayed.shift(); next; next = pod.relayed.shift()) {
      const { command, relay, settled } = next;
      const wasWorking = !dead.has(relay.address);
      if (command['sdp'] === FATAL) dead.add(relay.address);
      if (dead.has(relay.address)) settled(undefined, wasWorking);
      else settled({ result: 'ok', sdp: SDP, quality: QUALITY, ...reply });
    }
  }
}

function invite(sdp: string): void {
  const text = requestText('INVITE', 'sip:c@203.0.113.1');
  const head = text.slice(0, text.indexOf('Content-Length'));
  pod.receive(`${head}Content-Type: application/sdp\r\nContent-Length: ${sdp.length}\r\n\r\n${sdp}`, CALLER);
}

test('a new call whose description crashes a relay gets 503, and the other relays go on', async () => {
  invite(FATAL);
  pass(100);
  expect(dead.size).toBe(1);
  expect(pod.sentTo(CALLER.address, 'SIP/2.0 503')).toHaveLength(1);
  expect(await pod.runtime.metrics.text()).toContain('rehome_drops_total{reason="suspect_sdp"} 1');
});

test('a new call passes over relays that were dead before it came', () => {
  dead = new Set(RELAYS.slice(1));
  invite(SDP);
  pass(100);
  expect(pod.sentTo(PBX, 'INVITE')).toHaveLength(1);
});

test('a call that has to move, and whose description crashes a relay, is given to no further one', () => {
  const call = pod.addCall({ media: { target: 'relays', relay: { address: '10.0.0.99', port: 2223 } } });
  for (const leg of call.record.legs)
    Object.assign(leg, { sdpOriginal: FATAL, home: { pod: POD, epoch: EPOCH } });
  pass(120_000);
  expect(dead.size).toBe(1);
});

test.each([{ sdp: '' }, { sdp: 'v=0\r\n' }, { sdp: 'done' }, { result: '' }])(
  'a relay whose reply has %j has failed',
  (reply) => {
    invite(SDP);
    pass(100, reply);
    expect(pod.sentTo(PBX, 'INVITE')).toEqual([]);
    expect(pod.sentTo(CALLER.address, 'SIP/2.0 503')).toHaveLength(1);
  },
);

test('the log has the reason that a relay gives for an error', () => {
  const warn = jest.spyOn(pod.runtime.log, 'warn');
  invite(SDP);
  pass(100, { result: 'error', reason: 'Ran out of ports' });
  expect(warn.mock.calls).toContainEqual([
    'media relay failed',
    expect.objectContaining({ result: 'error: Ran out of ports' }),
  ]);
});
