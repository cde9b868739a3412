import { expect, test } from '@jest/globals';
import { proxyConfig } from '../fakes.ts';
import { callersRequest, TestPod } from '../test-pod.ts';
import {
  INVITE,
  PBX,
  RELAYS,
  SILENCE_MS,
  answer,
  nextOffer,
  onlyCall,
  pass,
  pod,
  sdp,
  setUp,
  takeOver,
  usePod,
  withBody,
} from './media-pod.ts';

async function start(outside: string | undefined, inside: string | undefined): Promise<void> {
  const listeners = [
    { name: 'public', bind: '203.0.113.1', sources: ['any'], endpoints: { mediaInterface: outside } },
    { name: 'trunk', bind: '10.0.0.1', endpoints: { mediaInterface: inside } },
  ];
  const targets = [
    { name: 'pbx', addresses: [PBX] },
    { name: 'relays', addresses: RELAYS.map((address) => `${address}:2223`), mediaRelays: {} },
  ];
  const routes = [{ from: 'public', to: 'pbx', via: 'trunk', media: 'relays' }];
  usePod(new TestPod(proxyConfig({ listeners, routes, targets })));
  await pod.pod.start();
}

test.each([
  ['outside', 'inside', ['outside', 'inside']],
  ['outside', undefined, ['outside', 'default']],
  [undefined, undefined, undefined],
])('an offer from the interface %s to %s has the direction %j', async (outside, inside, direction) => {
  await start(outside, inside);
  pod.receive(withBody(INVITE, sdp(1000)));
  expect(nextOffer().command['direction']).toEqual(direction);
});

test('an offer of the callee has the opposite direction', async () => {
  await start('outside', 'inside');
  setUp();
  pod.receive(callersRequest(onlyCall(), 'INVITE', 2));
  answer(pod.sentTo(PBX, 'INVITE')[1], 2002);
  expect(nextOffer().command).toMatchObject({ 'from-tag': 'callee', direction: ['inside', 'outside'] });
});

test.each(['its pod', 'the pod that has taken it over'])(
  'the relay to which %s moves a call gets its interfaces',
  async (mover) => {
    await start('outside', 'inside');
    const { relay } = setUp();
    if (mover !== 'its pod') await takeOver(() => start('outside', 'inside'));
    pass(SILENCE_MS, relay);
    const offer = nextOffer();
    expect(offer.relay.address).not.toBe(relay);
    expect(offer.command).toMatchObject({ 'from-tag': 'caller', direction: ['outside', 'inside'] });
  },
);
