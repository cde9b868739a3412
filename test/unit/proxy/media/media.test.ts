import { beforeEach, describe, expect, test } from '@jest/globals';
import { sdpOf } from '../../../../src/sip/index.ts';
import { CALLER, callersRequest, TestPod } from '../test-pod.ts';
import {
  INVITE,
  PBX,
  RELAYS,
  answer,
  commands,
  nextOffer,
  ok,
  onlyCall,
  onlyCommand,
  pod,
  reply,
  sdp,
  setUp,
  start,
  usePod,
  withBody,
} from './media-pod.ts';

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
    usePod(new TestPod({ ...config, listeners, targets }));
    pod.pod.relays.replace(targets);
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

  test.each([
    ['a fax', (text: string) => text.replace(/m=audio[^]*/, 'm=image 1002 udptl t38\r\n'), 488],
    ['a further stream', (text: string) => `${text}m=video 1002 RTP/AVP 31\r\n`, 488],
    ['another codec', (text: string) => text.replace(/AVP .*/, 'AVP 18'), 488],
    ['a hold', (text: string) => `${text}a=sendonly\r\n`, undefined],
  ])('that has no working relay treats the offer of %s by its streams', (_what, change, status) => {
    setUp();
    pod.receive(withBody(callersRequest(onlyCall(), 'INVITE', 2), change(sdp(1000))));
    onlyCommand().settled(reply('error'));
    expect(pod.sentTo(CALLER.address, 'SIP/2.0 4')[0]?.status).toBe(status);
    expect(pod.sentTo(PBX, 'INVITE')).toHaveLength(status ? 1 : 2);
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

  test.each([
    [3000, false],
    [3004, true],
  ])('after a refused offer, with the port %i for the old one, needs a new session: %s', (port, isLost) => {
    setUp();
    const call = onlyCall();
    pod.receive(withBody(callersRequest(call, 'INVITE', 2), sdp(1002)));
    onlyCommand().settled(ok(3002));
    pod.answer(pod.sentTo(PBX, 'INVITE')[1], 488);
    onlyCommand().settled(ok(port));
    onlyCommand().settled(ok(4000));
    expect(call.hasLostMedia).toBe(isLost);
  });

  test('counts what the endpoints sent among the memory of the call', () => {
    setUp();
    const [call] = pod.pod.calls.values();
    const before = call?.bytes ?? 0;
    for (const leg of call?.record.legs ?? []) leg.sdpOriginal = '';
    call?.measure();
    expect(before - (call?.bytes ?? 0)).toBe(sdp(1000).length + sdp(2000).length);
  });

  test('ends its session with the call, and has in its CDR what the relay has measured', () => {
    setUp();
    const call = onlyCall();
    pod.receive(callersRequest(call, 'BYE', 2));
    pod.answer(pod.sentTo(PBX, 'BYE')[0], 200);
    const end = onlyCommand();
    expect(end.command.command).toBe('delete');
    // rtpengine 10.5 reports no counts without the tag, and 12.5 none without the delay.
    expect(end.command).toMatchObject({ 'from-tag': 'caller', 'delete-delay': 1 });
    expect(pod.cdrs).toEqual([]);
    const quality = { callerPackets: 3000, calleePackets: 2990, mos: 4.3 };
    end.settled({ ...reply('ok'), quality });
    expect(pod.cdrs).toMatchObject([{ cause: 'bye', mediaRelay: `${end.relay.address}:2223`, ...quality }]);
  });
});
