import { beforeEach, describe, expect, test } from '@jest/globals';
import { sdpOf } from '../../../../../src/sip/index.ts';
import {
  INVITE,
  PBX,
  RELAYS,
  SILENCE_MS,
  answer,
  commands,
  nextOffer,
  ok,
  onlyCall,
  onlyCommand,
  pass,
  pod,
  reinvites,
  sdp,
  setUp,
  speech,
  start,
  takeOver,
  withBody,
} from '../../media/media-pod.ts';
import { CALLER, callersRequest } from '../../test-pod.ts';

beforeEach(async () => {
  await start();
});

describe('a call with a media relay', () => {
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
    const { placement, relays } = pod.pod;
    pod.mesh.setAlive('b');
    const targets = pod.config.targets.map((target) => ({
      ...target,
      addresses: target.addresses.filter(({ address }) => address !== relay),
    }));
    placement.isCordoned = true;
    relays.replace(targets);
    pass(6_000);
    expect(commands()).toEqual([]);
    pass(2_000, '', 'ok', speech);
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
});
