import { beforeEach, describe, expect, test } from '@jest/globals';
import { encodePodMessage } from '../../../../src/proxy/cluster/pod-message.ts';
import { parseUri } from '../../../../src/sip/index.ts';
import { SHARD } from '../fakes.ts';
import { ALICE, BOB, CALLER, callersRequest, requestText, TestPod } from '../test-pod.ts';

const TARGET = '10.0.0.9';
const OTHER_POD = '203.0.113.2';

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
  learn([`${OTHER_POD}:5060`]);
});

/** Another pod sends its addresses, and those that it knows. */
function learn(addresses: string[], others = []): void {
  const bytes = encodePodMessage({ kind: 'addresses', addresses, others });
  pod.events.dispatch({ kind: 'payload', from: 'b', bytes });
}

describe('the address of another pod', () => {
  test('in the Request-URI of a new call is replaced by that of the target', () => {
    pod.receive(requestText('INVITE', `sip:bob@${OTHER_POD}`), { ...CALLER, via: 'b' });
    expect(pod.sentTo(TARGET).map(({ requestUri }) => requestUri)).toEqual([`sip:bob@${TARGET}:5060`]);
  });

  test('may be that of another host a minute after that pod last sent it, but URIs name the pod for an hour', () => {
    const { addresses } = pod.pod;
    const isKnown = (): boolean[] => [
      addresses.has(OTHER_POD, 5060),
      addresses.isNamedBy(parseUri(`sip:${OTHER_POD}`)),
    ];
    pod.clock.advance(59_000);
    expect(isKnown()).toEqual([true, true]);
    pod.clock.advance(1_000);
    expect(isKnown()).toEqual([false, true]);
    pod.clock.advance(59 * 60_000);
    expect(isKnown()).toEqual([false, false]);
  });

  test('is known to a pod that has started after that one died, and lives no longer by being passed on', () => {
    const { addresses } = pod.pod;
    const [dead, forgotten] = ['203.0.113.7', '203.0.113.8'];
    learn([], [{ address: `${dead}:5060`, ageMs: 50_000 }]);
    learn([], [{ address: `${forgotten}:5060`, ageMs: 3_600_000 }]);
    expect([addresses.has(dead, 5060), addresses.has(forgotten, 5060)]).toEqual([true, false]);
    pod.clock.advance(10_000);
    pod.mesh.setAlive('c');
    addresses.announce();
    expect(pod.mesh.sent.at(-1)?.message).toMatchObject({
      others: [
        { address: `${OTHER_POD}:5060`, ageMs: 10_000 },
        { address: `${dead}:5060`, ageMs: 60_000 },
      ],
    });
  });
});

test('a pod sends its addresses before it forwards a new call', () => {
  pod.mesh.setAlive('b');
  pod.mesh.lose(SHARD, 'b');
  pod.receive(requestText('INVITE', 'sip:bob@203.0.113.1'));
  expect(pod.mesh.sent.map(({ message }) => message)).toEqual([
    { kind: 'addresses', addresses: ['203.0.113.1:5060', '10.0.0.1:5060'], others: [], level: 7 },
    expect.objectContaining({ kind: 'handle' }),
  ]);
});

describe('a Contact that names a pod', () => {
  function statusFor(uri: string): string | undefined {
    const invite = requestText('INVITE', 'sip:bob@203.0.113.1').replace('<sip:a@192.0.2.1>', `<${uri}>`);
    pod.receive(invite);
    return pod.lines.find((line) => line.startsWith('SIP/2.0'));
  }

  test.each(['sip:a@203.0.113.1', `sip:a@${OTHER_POD}:5060`, 'sip:a@10.0.0.1;rh=1234'])(
    'is refused if no call is there: %s',
    (uri) => {
      expect(statusFor(uri)).toMatch(/ 400 /);
    },
  );

  test('is accepted with the token of a call', () => {
    expect(statusFor(`sip:a@${OTHER_POD};rh=${pod.newToken()}a`)).toMatch(/ 100 /);
  });
});

describe('a request to an endpoint', () => {
  test.each([
    ['without a token', ''],
    ['with the token of the same call', 'own'],
  ])('is not sent to a pod %s', (_case, token) => {
    const call = pod.addCall();
    const parameter = token && `;rh=${call.record.id}a`;
    call.record.legs[1].remoteTarget = `sip:bob@${OTHER_POD}${parameter}`;
    pod.receive(callersRequest(call, 'INFO', 200));
    expect(pod.sentTo(OTHER_POD)).toEqual([]);
  });

  test('that is another call of the cluster goes to the pod that took the first one over', () => {
    const { record } = pod.addCall();
    const other = pod.newToken();
    record.legs[0].remoteTarget = `sip:alice@${OTHER_POD}:5070;transport=udp;rh=${other}b`;
    pod.pod.addresses.redirect(record);
    expect(record.legs[0].remoteTarget).toBe(`sip:alice@203.0.113.1:5060;transport=udp;rh=${other}b`);
    expect(record.legs[1].remoteTarget).toBe(`sip:bob@${BOB}:5070`);
    expect(pod.sentTo(ALICE)).toEqual([]);
  });
});

test('a relayed request has at most 70 hops left', () => {
  const call = pod.addCall();
  pod.receive(callersRequest(call, 'INFO', 200).replace('Max-Forwards: 70', 'Max-Forwards: 255'));
  expect(pod.sentTo(BOB).map(({ maxForwards }) => maxForwards)).toEqual([70]);
});
