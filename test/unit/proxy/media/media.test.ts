import { beforeEach, describe, expect, test } from '@jest/globals';
import type { RelayReply } from '../../../../src/proxy/media/relay-client.ts';
import { buildResponse, sdpOf, type SipMessage } from '../../../../src/sip/index.ts';
import { copyOfRecord, EPOCH, proxyConfig, takenOver } from '../fakes.ts';
import { CALLER, callersRequest, TestPod, type RelayRequest } from '../test-pod.ts';

const PBX = '10.0.0.9';
const RELAYS = ['10.0.0.31', '10.0.0.32'];
const SILENCE_MS = 2_000;

let pod: TestPod;

/** A session description; only its media port and its version matter here. */
function sdp(port: number, version = 1): string {
  return `v=0\r\no=- 1 ${version} IN IP4 h\r\ns=-\r\nc=IN IP4 h\r\nt=0 0\r\nm=audio ${port} RTP/AVP 0\r\n`;
}

function withBody(text: string, body: string): string {
  const headers = text.slice(0, text.indexOf('Content-Length'));
  return `${headers}Content-Type: application/sdp\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
}

const INVITE =
  'INVITE sip:c@203.0.113.1 SIP/2.0\r\nVia: SIP/2.0/UDP 192.0.2.1;branch=z9hG4bKi\r\nMax-Forwards: 70\r\n' +
  'From: <sip:a@b>;tag=1\r\nTo: <sip:c@d>\r\nCall-ID: x\r\nCSeq: 1 INVITE\r\nContact: <sip:a@192.0.2.1>\r\n' +
  'Content-Length: 0\r\n\r\n';

async function start(mediaRelays: object = {}): Promise<void> {
  pod = new TestPod(
    proxyConfig({
      routes: [{ from: 'public', to: 'pbx', via: 'trunk', media: 'relays' }],
      targets: [
        { name: 'pbx', addresses: [PBX] },
        { name: 'relays', addresses: RELAYS.map((address) => `${address}:2223`), mediaRelays },
      ],
    }),
  );
  await pod.pod.start();
}

const QUESTIONS = ['ping', 'query'];

/** The commands that change something so far; each is returned once. */
function commands(): RelayRequest[] {
  return pod.relayed.splice(0).filter(({ command }) => !QUESTIONS.includes(command.command));
}

function onlyCommand(): RelayRequest {
  const [only, ...others] = commands();
  if (!only || others.length > 0) throw new Error('not exactly one command');
  return only;
}

/** The relays answer pings, but for the silent one, and questions for sessions by `session`. */
function pass(ms: number, silent = '', session = 'ok'): void {
  const rest: RelayRequest[] = [];
  for (let left = ms; left > 0; left -= 50) {
    pod.clock.advance(50);
    for (const request of pod.relayed.splice(0)) {
      const { command } = request.command;
      if (!QUESTIONS.includes(command)) rest.push(request);
      else if (request.relay.address !== silent)
        request.settled(reply(command === 'ping' ? 'pong' : session));
    }
  }
  pod.relayed.push(...rest);
}

function onlyCall(): ReturnType<TestPod['addCall']> {
  const [call] = pod.pod.calls.table.values();
  if (!call) throw new Error('no call');
  return call;
}

/** The only offer among the commands so far. */
function nextOffer(): RelayRequest {
  const [only, ...others] = commands().filter(({ command }) => command.command === 'offer');
  if (!only || others.length > 0) throw new Error('not exactly one offer');
  return only;
}

const NOTHING_MEASURED = { callerPackets: 0, calleePackets: 0, mos: 0 };
const reply = (result: string, text = ''): RelayReply => ({ result, sdp: text, quality: NOTHING_MEASURED });
const ok = (port: number): RelayReply => reply('ok', sdp(port));

function answer(request: SipMessage | undefined, port: number): void {
  if (!request) throw new Error('there is no request');
  const body = { type: 'application/sdp', text: sdp(port) };
  const headers: [string, string][] = [['Contact', `<sip:c@${PBX}>`]];
  pod.receive(buildResponse(request, 200, { toTag: 'far', headers, body }), {
    ...CALLER,
    listener: 'trunk',
    address: PBX,
  });
}

/** Sets a call up: the caller has port 1000, the callee 2000; the relay shows 3000 to the callee and 4000 to the caller. */
function setUp(): { relay: string } {
  // At 0, a call would count as unanswered.
  pass(100);
  pod.receive(withBody(INVITE, sdp(1000)));
  const offer = onlyCommand();
  offer.settled(ok(3000));
  answer(pod.sentTo(PBX, 'INVITE')[0], 2000);
  onlyCommand().settled(ok(4000));
  const [success] = pod.sentTo(CALLER.address, 'SIP/2.0 200');
  expect(success && sdpOf(success)).toBe(sdp(4000));
  const call = onlyCall();
  pod.receive(callersRequest(call, 'ACK', 1));
  return { relay: offer.relay.address };
}

/** The pod dies, and another one takes its calls over. */
async function takeOver(): Promise<void> {
  const copies = [...pod.pod.calls.table.values()].map(({ record }) => {
    for (const leg of record.legs) leg.home = { pod: 'b', epoch: EPOCH - 1 };
    return copyOfRecord(record);
  });
  await start();
  pass(100);
  pod.events.dispatch(takenOver(copies, { reason: 'dead' }));
}

/** What the next pod has offered caller and callee. */
function reinvites(): string[][] {
  return [CALLER.address, PBX].map((address) => pod.sentTo(address, 'INVITE').map(sdpOf));
}

beforeEach(async () => {
  await start();
});

describe('a call with a media relay', () => {
  test('shows each endpoint the description of the relay', () => {
    pod.receive(withBody(INVITE, sdp(1000)));
    const offer = onlyCommand();
    expect(offer.command).toMatchObject({ command: 'offer', 'from-tag': 'caller', sdp: sdp(1000) });
    expect(pod.sentTo(PBX)).toEqual([]);
    offer.settled(ok(3000));
    const [invite] = pod.sentTo(PBX, 'INVITE');
    expect(invite && sdpOf(invite)).toBe(sdp(3000));
    answer(invite, 2000);
    const reply = onlyCommand();
    expect(reply.command).toMatchObject({ command: 'answer', 'from-tag': 'caller', 'to-tag': 'callee' });
    expect(reply.relay).toEqual(offer.relay);
    reply.settled(ok(4000));
    const [success] = pod.sentTo(CALLER.address, 'SIP/2.0 200');
    expect(success && sdpOf(success)).toBe(sdp(4000));
  });

  test('has the external address of the relay for endpoints that get the external address of the pod', () => {
    const { config } = pod;
    const listeners = config.listeners.map((each) =>
      each.name === 'public' ? { ...each, fromOperator: true as const } : each,
    );
    const targets = config.targets.map((target) => ({
      ...target,
      addresses: target.addresses.map((each) => ({ ...each, external: '203.0.113.7' })),
    }));
    pod = new TestPod({ ...config, listeners, targets });
    pod.pod.media.relays.replace(targets);
    pod.receive(withBody(INVITE, sdp(1000)));
    const offer = onlyCommand();
    expect(offer.command).not.toHaveProperty('media-address');
    offer.settled(ok(3000));
    answer(pod.sentTo(PBX, 'INVITE')[0], 2000);
    expect(onlyCommand().command).toMatchObject({ command: 'answer', 'media-address': '203.0.113.7' });
  });

  test('has the offer of the callee and the answer of the caller translated if the INVITE has none', () => {
    pod.receive(INVITE);
    expect(commands()).toEqual([]);
    answer(pod.sentTo(PBX, 'INVITE')[0], 2000);
    const offer = onlyCommand();
    expect(offer.command).toMatchObject({ command: 'offer', 'from-tag': 'callee', sdp: sdp(2000) });
    offer.settled(ok(4000));
    const call = onlyCall();
    pod.receive(withBody(callersRequest(call, 'ACK', 1), sdp(1000)));
    const reply = onlyCommand();
    expect(reply.command).toMatchObject({ command: 'answer', 'from-tag': 'callee', 'to-tag': 'caller' });
    reply.settled(ok(3000));
    expect(pod.sentTo(PBX, 'ACK').map(sdpOf)).toEqual([sdp(3000)]);
  });

  test('has an IPv4 description for a PBX that uses IPv4, though the caller uses IPv6', () => {
    pod.receive(withBody(INVITE, sdp(1000)), { ...CALLER, address: '2001:db8::1' });
    expect(onlyCommand().command).toMatchObject({ command: 'offer', 'address-family': 'IP4' });
  });

  test('goes to the next relay if one has too many, and gets 503 if all have', () => {
    pod.receive(withBody(INVITE, sdp(1000)));
    const first = onlyCommand();
    first.settled(reply('load limit'));
    const second = nextOffer();
    expect([first.relay.address, second.relay.address].sort()).toEqual(RELAYS);
    second.settled(undefined);
    expect(pod.sentTo(CALLER.address, 'SIP/2.0 503')).toHaveLength(1);
    expect(pod.sentTo(PBX)).toEqual([]);
  });

  test('goes on without a relay if the config says so', async () => {
    await start({ whenUnavailable: 'Bypass' });
    pod.receive(withBody(INVITE, sdp(1000)));
    for (const result of ['load limit', 'error']) nextOffer().settled(reply(result));
    commands();
    const [invite] = pod.sentTo(PBX, 'INVITE');
    expect(invite && sdpOf(invite)).toBe(sdp(1000));
    answer(invite, 2000);
    expect(commands()).toEqual([]);
  });

  test('is not set up if its caller gives up while the relay is asked', () => {
    pod.receive(withBody(INVITE, sdp(1000)));
    const offer = onlyCommand();
    pod.receive(INVITE.replaceAll('INVITE', 'CANCEL'));
    offer.settled(ok(3000));
    expect(pod.sentTo(PBX)).toEqual([]);
    expect(pod.sentTo(CALLER.address, 'SIP/2.0 487')).toHaveLength(1);
    expect(commands().every(({ command }) => command.command === 'delete')).toBe(true);
  });

  test('gives the relay back the old descriptions when a new offer is refused', () => {
    setUp();
    const call = onlyCall();
    pod.receive(withBody(callersRequest(call, 'INVITE', 2), sdp(1002)));
    onlyCommand().settled(ok(3002));
    pod.answer(pod.sentTo(PBX, 'INVITE')[1], 488);
    const offer = onlyCommand();
    expect(offer.command).toMatchObject({ command: 'offer', sdp: sdp(1000) });
    offer.settled(ok(3000));
    expect(onlyCommand().command).toMatchObject({ command: 'answer', sdp: sdp(2000) });
  });

  test('counts what the endpoints sent among the memory of the call', () => {
    setUp();
    const [call] = pod.pod.calls.table.values();
    const before = call?.bytes ?? 0;
    for (const leg of call?.record.legs ?? []) leg.sdpOriginal = '';
    call?.measure();
    expect(before - (call?.bytes ?? 0)).toBe(sdp(1000).length + sdp(2000).length);
  });

  test('moves to another relay, with a re-INVITE to both endpoints, when its own is silent', () => {
    const { relay } = setUp();
    pass(SILENCE_MS, relay);
    const offer = onlyCommand();
    expect(offer.relay.address).not.toBe(relay);
    expect(offer.command).toMatchObject({ command: 'offer', sdp: sdp(1000) });
    offer.settled(ok(5000));
    const reply = onlyCommand();
    expect(reply.command).toMatchObject({ command: 'answer', sdp: sdp(2000) });
    reply.settled(ok(6000));
    pass(100, relay);
    expect(pod.sentTo(CALLER.address, 'INVITE').map(sdpOf)).toEqual([sdp(6000, 2)]);
    expect(pod.sentTo(PBX, 'INVITE').map(sdpOf)).toEqual([sdp(3000), sdp(5000, 2)]);
  });

  test('moves with what the endpoints have agreed on meanwhile', () => {
    const { relay } = setUp();
    const call = onlyCall();
    pass(SILENCE_MS, relay);
    const offer = onlyCommand();
    pod.receive(withBody(callersRequest(call, 'UPDATE', 2), sdp(1002, 2)));
    answer(pod.sentTo(PBX, 'UPDATE')[0], 2000);
    offer.settled(ok(5000));
    onlyCommand().settled(ok(6000));
    pass(300, relay);
    expect(pod.sentTo(CALLER.address, 'INVITE')).toEqual([]);
    expect(nextOffer().command).toMatchObject({ command: 'offer', sdp: sdp(1002, 2) });
  });

  test.each(['is gone', 'does not answer in time'])(
    'shows its caller the description of another relay if its own %s while it rings, and moves there',
    (what) => {
      pass(100);
      pod.receive(withBody(INVITE, sdp(1000)));
      const { relay, settled } = onlyCommand();
      settled(ok(3000));
      if (what === 'is gone') pass(SILENCE_MS, relay.address);
      answer(pod.sentTo(PBX, 'INVITE')[0], 2000);
      if (what !== 'is gone') onlyCommand().settled(undefined);
      const offer = onlyCommand();
      expect(offer.relay.address).not.toBe(relay.address);
      expect(offer.command).toMatchObject({ command: 'offer', sdp: sdp(1000) });
      offer.settled(ok(5000));
      onlyCommand().settled(ok(6000));
      expect(onlyCommand()).toMatchObject({ relay: offer.relay, command: { command: 'delete' } });
      expect(pod.sentTo(CALLER.address, 'SIP/2.0 200').map(sdpOf)).toEqual([sdp(6000)]);
      const call = onlyCall();
      pod.receive(callersRequest(call, 'ACK', 1));
      pass(300, what === 'is gone' ? relay.address : '');
      nextOffer().settled(ok(5000));
      onlyCommand().settled(ok(6000));
      pass(100);
      expect(pod.sentTo(PBX, 'INVITE').map(sdpOf)).toEqual([sdp(3000), sdp(5000, 2)]);
    },
  );

  test('leaves no session at a relay that takes it too late', () => {
    pod.receive(withBody(INVITE, sdp(1000)));
    const late = onlyCommand();
    late.settled(undefined);
    expect(commands()).toMatchObject([
      { relay: late.relay, command: { command: 'delete' } },
      { command: { command: 'offer' } },
    ]);
  });

  test('is re-homed at once if its pod dies and its relay answers', async () => {
    setUp();
    await takeOver();
    pass(200);
    expect(reinvites()).toEqual([[sdp(4000)], [sdp(3000)]]);
  });

  test('is re-homed with another relay if its own has died with its pod', async () => {
    const { relay } = setUp();
    await takeOver();
    pass(1_500, relay);
    expect(reinvites()).toEqual([[], []]);
    nextOffer().settled(ok(5000));
    onlyCommand().settled(ok(6000));
    pass(1_000, relay);
    expect(reinvites()).toEqual([[sdp(6000, 2)], [sdp(5000, 2)]]);
  });

  test('leaves a relay that is being removed to the next owner if its pod is going, too, but not for long', () => {
    const { relay } = setUp();
    const { cluster, media } = pod.pod;
    pod.mesh.setAlive('b');
    const targets = pod.config.targets.map((target) => ({
      ...target,
      addresses: target.addresses.filter(({ address }) => address !== relay),
    }));
    cluster.placement.isCordoned = true;
    media.relays.replace(targets);
    pass(6_000);
    expect(commands()).toEqual([]);
    pass(2_000);
    expect(nextOffer().relay.address).not.toBe(relay);
  });

  test('waits for its turn if many others have to move, too', () => {
    const [silent = ''] = RELAYS;
    for (let calls = 0; calls < 30; calls++) {
      const call = pod.addCall({ media: { target: 'relays', relay: { address: silent, port: 2223 } } });
      for (const leg of call.record.legs) leg.sdpOriginal = sdp(1000);
    }
    pass(SILENCE_MS, silent);
    const offers = commands();
    expect(offers).toHaveLength(20);
    offers[0]?.settled(ok(5000));
    onlyCommand().settled(ok(6000));
    const next = onlyCommand().command;
    expect(next.command).toBe('offer');
    expect(offers.map(({ command }) => command['call-id'])).not.toContain(next['call-id']);
  });

  test('leaves no session at the relay that it is moving to when it ends', () => {
    const { relay } = setUp();
    const call = onlyCall();
    pass(SILENCE_MS, relay);
    const offer = onlyCommand();
    pod.receive(callersRequest(call, 'BYE', 2));
    pod.answer(pod.sentTo(PBX, 'BYE')[0], 200);
    expect(onlyCommand()).toMatchObject({ relay: { address: relay }, command: { command: 'delete' } });
    offer.settled(ok(5000));
    onlyCommand().settled(ok(6000));
    expect(onlyCommand()).toMatchObject({ relay: offer.relay, command: { command: 'delete' } });
  });

  test('goes to another relay, if there is one, when its own has lost its session', () => {
    const { relay } = setUp();
    pass(SILENCE_MS);
    expect(commands()).toEqual([]);
    pass(600, '', 'error');
    const offer = onlyCommand();
    expect(offer.relay.address).not.toBe(relay);
    expect(offer.command).toMatchObject({ command: 'offer', sdp: sdp(1000) });
    offer.settled(ok(5000));
    onlyCommand().settled(ok(6000));
    pass(100);
    expect(pod.sentTo(CALLER.address, 'INVITE').map(sdpOf)).toEqual([sdp(6000, 2)]);
    answer(pod.sentTo(PBX, 'INVITE').at(-1), 2000);
    pod.answer(pod.sentTo(CALLER.address, 'INVITE')[0], 200);
    pass(40_000);
    expect(onlyCommand()).toMatchObject({ relay: { address: relay }, command: { command: 'delete' } });
  });

  test('ends its session with the call, and has in its CDR what the relay has measured', () => {
    setUp();
    const call = onlyCall();
    pod.receive(callersRequest(call, 'BYE', 2));
    pod.answer(pod.sentTo(PBX, 'BYE')[0], 200);
    const end = onlyCommand();
    expect(end.command.command).toBe('delete');
    expect(pod.cdrs).toEqual([]);
    const quality = { callerPackets: 3000, calleePackets: 2990, mos: 4.3 };
    end.settled({ ...reply('ok'), quality });
    expect(pod.cdrs).toMatchObject([{ cause: 'bye', mediaRelay: `${end.relay.address}:2223`, ...quality }]);
  });
});
