import { expect, test } from '@jest/globals';
import { buildResponse, sdpOf } from '../../../../src/sip/index.ts';
import { proxyConfig } from '../fakes.ts';
import { CALLER, TestPod } from '../test-pod.ts';
import {
  answer,
  commands,
  INVITE,
  ok,
  onlyCommand,
  pass,
  PBX,
  pod,
  RELAYS,
  sdp,
  usePod,
  withBody,
} from './media-pod.ts';

const AGENT = '10.0.0.8';
const SECURE = { media: 'SRTP', mediaInterface: 'public', mediaFlags: ['codec-strip-G729', 'strict-source'] };
const LEARNING = 'endpoint-learning-heuristic';
const FOR_SRTP = ['SDES-pad', 'SDES-no-NULL_HMAC_SHA1_80', 'SDES-no-NULL_HMAC_SHA1_32'];

async function start({ agent = SECURE, carrier = undefined, route = {} } = {}): Promise<void> {
  const config = proxyConfig({
    routes: [{ from: 'public', to: 'agent', overflow: ['pbx'], via: 'trunk', media: 'relays', ...route }],
    targets: [
      { name: 'agent', addresses: [AGENT], endpoints: agent },
      { name: 'pbx', addresses: [PBX] },
      { name: 'carrier', addresses: [CALLER.address], ...(carrier && { endpoints: carrier }) },
      { name: 'relays', addresses: RELAYS.map((address) => `${address}:2223`), mediaRelays: {} },
    ],
  });
  usePod(new TestPod(config));
  await pod.pod.start();
  pass(100);
  pod.receive(withBody(INVITE, sdp(1000)));
}

/** The agent gets its offer, and refuses the call. Returns its relay. */
function refuseAtAgent() {
  const { relay, settled } = onlyCommand();
  settled(ok(3000));
  pod.answer(pod.sentTo(AGENT, 'INVITE')[0], 503);
  return relay;
}

test('each target of a route gets an offer with its own settings, from the same relay', async () => {
  await start();
  expect(pod.relayed.at(-1).command).toMatchObject({
    'transport-protocol': 'RTP/SAVP',
    direction: ['default', 'public'],
    flags: [LEARNING, ...FOR_SRTP, 'codec-strip-G729'],
  });
  const relay = refuseAtAgent();
  const deletion = onlyCommand();
  deletion.settled(ok(0));
  const offer = onlyCommand();
  offer.settled(ok(5000));
  expect([deletion, offer]).toMatchObject([
    { relay, command: { command: 'delete' } },
    {
      relay,
      command: { command: 'offer', sdp: sdp(1000), 'transport-protocol': 'RTP/AVP', flags: [LEARNING] },
    },
  ]);
  answer(pod.sentTo(PBX, 'INVITE')[0], 2000);
  onlyCommand().settled(ok(4000));
  expect([pod.sentTo(PBX, 'INVITE'), pod.sentTo(CALLER.address, 'SIP/2.0 200')].flat().map(sdpOf)).toEqual([
    sdp(5000),
    sdp(4000),
  ]);
  expect(await pod.metric('rehome_media_sessions_total{result="relayed"}')).toBe(1);
});

test('a target with the same settings gets the same offer, without a command to the relay', async () => {
  await start({ agent: { media: 'RTP' } });
  refuseAtAgent();
  expect([commands(), pod.sentTo(PBX, 'INVITE').map(sdpOf)]).toEqual([[], [sdp(3000)]]);
});

test('a call that is cancelled while the next offer is made rings nobody, and leaves no session', async () => {
  await start();
  refuseAtAgent();
  onlyCommand().settled(ok(0));
  const offer = onlyCommand();
  pod.receive(INVITE.replaceAll('INVITE', 'CANCEL'));
  offer.settled(ok(5000));
  pass(100);
  expect([commands().at(-1).command.command, pod.sentTo(PBX, 'INVITE')]).toEqual(['delete', []]);
  expect(pod.sentTo(CALLER.address, 'SIP/2.0 487')).toHaveLength(1);
});

test('the call gets 503 if no relay makes the next offer', async () => {
  await start();
  refuseAtAgent();
  for (let open = commands(); open.length > 0; open = commands())
    for (const { settled } of open) settled(undefined);
  expect([pod.sentTo(PBX, 'INVITE'), pod.sentTo(CALLER.address, 'SIP/2.0 503').length]).toEqual([[], 1]);
});

test('the settings of a target apply to its own calls', async () => {
  await start({ agent: {}, carrier: SECURE });
  const offer = onlyCommand();
  offer.settled(ok(3000));
  answer(pod.sentTo(AGENT, 'INVITE')[0], 2000);
  expect([offer.command, onlyCommand().command]).toMatchObject([
    {
      'transport-protocol': 'RTP/AVP',
      direction: ['public', 'default'],
      flags: [LEARNING, 'strict-source', 'codec-strip-G729'],
    },
    { flags: [LEARNING, 'SDES-pad'] },
  ]);
});

test('flags override the defaults for SRTP', async () => {
  const mediaFlags = ['SDES-no-pad', 'SDES-only-NULL_HMAC_SHA1_80'];
  await start({ agent: { media: 'SRTP', mediaFlags } });
  expect(onlyCommand().command.flags).toEqual([LEARNING, 'SDES-no-NULL_HMAC_SHA1_32', ...mediaFlags]);
});

test('the early media of one callee does not choose the profile of the next', async () => {
  await start({ route: { nextOn: ['503'] } });
  onlyCommand().settled(ok(3000));
  const [invite] = pod.sentTo(AGENT, 'INVITE');
  const body = {
    type: 'application/sdp',
    text: `${sdp(2000).replace('AVP', 'SAVP')}a=crypto:1 A inline:k\r\n`,
  };
  pod.receive(buildResponse(invite, 183, { toTag: 'far', body }), {
    ...CALLER,
    listener: 'trunk',
    address: AGENT,
  });
  onlyCommand().settled(ok(4000));
  pod.answer(invite, 503);
  onlyCommand().settled(ok(0));
  expect(onlyCommand().command['transport-protocol']).toBe('RTP/AVP');
});
