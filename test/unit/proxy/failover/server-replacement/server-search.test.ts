import { describe, expect, test } from '@jest/globals';
import { CALLER } from '../../test-pod.ts';
import { ONE, ReplacingPod, sdpAt, STATE, takingCalls, THREE, TWO } from './replacing-pod.ts';

let pod: ReplacingPod;

const counts = (): number[] => [ONE, TWO, THREE].map((address) => pod.callsAt(address).length);

describe('a new server with the description of the old one', () => {
  test.each([
    ['kill', 'Ordered'],
    ['kill', 'LeastCalls'],
    ['drain', 'Ordered'],
  ] as const)('lets the caller hold after a %s, with the balance %s', (event, balance) => {
    pod = new ReplacingPod({ balance });
    const same = takingCalls({ status: 200, headers: [[STATE, 'key']], sdp: sdpAt(ONE) });
    for (const address of [ONE, TWO, THREE]) pod.behaviours.set(address, same);
    const answer = pod.talk();
    pod[event](pod.call.record.legs[1].peer.address);
    pod.run(500);
    expect([counts().sort(), pod.sentTo(CALLER.address, 'INVITE')]).toEqual([[0, 1, 1], []]);
    pod.callerSends('INVITE', answer, { sdp: sdpAt(CALLER.address, 'a=sendonly') });
    pod.run(100);
    expect(pod.sentTo(CALLER.address, 'SIP/2.0').at(-1)?.status).toBe(200);
  });
});

test.each([
  ['closes its ports for a lost server', 'kill', ['callee']],
  ['keeps its ports for a draining server, where the call may stay', 'drain', []],
] as const)('the media relay %s', (_what, event, deleted) => {
  pod = new ReplacingPod({}, true);
  pod.talk();
  pod[event](ONE);
  pod.run(500);
  expect([counts(), pod.relay.deleted]).toEqual([[1, 1, 0], deleted]);
});
