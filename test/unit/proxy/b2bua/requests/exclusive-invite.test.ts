import { beforeEach, describe, expect, test } from '@jest/globals';
import { serverKey } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, message, requestText, TestPod } from '../../test-pod.ts';

const URI = 'sip:c@203.0.113.1';
const INVITE = requestText('INVITE', URI);
const KEY = serverKey(message(INVITE)) ?? '';
const PBX = '10.0.0.9';

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
});

function rings(): number {
  return pod.sentTo(PBX, 'INVITE').length;
}

/** Whether the pod keeps the INVITE when another one claims it. */
function isKeptFrom(other: string): unknown {
  pod.pod.inbox.deliver(other, { kind: 'claim', key: KEY, isRinging: false });
  return pod.mesh.sent.findLast((sent) => sent.message.kind === 'claimed')?.message.isTaken;
}

test('a pod that is on time asks nobody for a new INVITE, and keeps it', () => {
  pod.receive(INVITE);
  expect([rings(), pod.mesh.sent]).toEqual([1, []]);
  expect(isKeptFrom('b')).toBe(true);
});

test('a pod keeps an INVITE that was rejected, after the end of its transaction', () => {
  pod.receive(INVITE);
  pod.answer(pod.sentTo(PBX, 'INVITE')[0], 486);
  pod.receive(requestText('ACK', URI, { branch: 'INVITE', toTag: 'far' }));
  pod.clock.advance(10_000);
  expect(isKeptFrom('b')).toBe(true);
});

test('a pod that has left an INVITE to another sends its retransmission there', () => {
  expect(isKeptFrom('b')).toBe(false);
  pod.receive(INVITE);
  expect([rings(), pod.mesh.sent.at(-1)]).toMatchObject([0, { pod: 'b', message: { kind: 'handle' } }]);
});

test('a pod that loses a forwarded INVITE tells the pod that forwarded it not to start it again', () => {
  pod.mesh.isFreshlyAwake = true;
  pod.pod.dispatcher.receiveForwarded('b', INVITE, { ...CALLER, via: 'b' });
  pod.grantClaims(true);
  expect(pod.mesh.sent.at(-1)).toMatchObject({ pod: 'b', message: { kind: 'copied' } });
});

describe('an INVITE that a pod reads after a stall', () => {
  beforeEach(() => {
    pod.mesh.isFreshlyAwake = true;
    pod.receive(INVITE);
  });

  test('gets its 100 and reaches the callee when no other pod has it', () => {
    expect([pod.lines, rings()]).toEqual([[], 0]);
    pod.grantClaims();
    expect([pod.lines[0], rings()]).toEqual(['SIP/2.0 100 Trying', 1]);
  });

  test('leaves no call and no CDR if another pod has it, and its CANCEL goes there', async () => {
    pod.receive(requestText('CANCEL', URI, { branch: 'INVITE' }));
    pod.grantClaims(true);
    expect([rings(), pod.pod.calls.size, pod.cdrs]).toEqual([0, 0, []]);
    expect(pod.mesh.sent.at(-1)).toMatchObject({
      pod: 'b',
      message: { text: expect.stringMatching(/^CANCEL/) },
    });
    expect(await pod.metric('rehome_drops_total{reason="taken_elsewhere"}')).toBe(1);
  });

  test('goes to the first pod by name if two claim it at once', () => {
    expect([isKeptFrom('b'), isKeptFrom('A')]).toEqual([true, false]);
    expect(pod.pod.calls.size).toBe(0);
  });

  test('reaches the callee after 5 s if a living pod never answers', () => {
    pod.clock.advance(4_900);
    expect(rings()).toBe(0);
    pod.clock.advance(300);
    expect(rings()).toBe(1);
  });
});

describe('the answer of a call that has rung, which no standby acknowledges,', () => {
  beforeEach(() => {
    pod = new TestPod(proxyConfig({ replication: {} }));
    pod.mesh.setAlive('b');
    pod.mesh.setStandbys(1);
    pod.receive(INVITE);
    pod.clock.advance(600);
    pod.answer(pod.sentTo(PBX, 'INVITE')[0], 200);
  });

  test.each([
    [true, ['200']],
    [false, []],
  ])('goes out after a second if the lease has held: %s', (hasLease, statuses) => {
    pod.clock.advance(800);
    expect(pod.finalStatuses).toEqual([]);
    pod.mesh.hasLease = hasLease;
    pod.clock.advance(500);
    expect(pod.finalStatuses).toEqual(statuses);
  });

  test('never goes out if another pod has taken the call over', () => {
    pod.clock.advance(100);
    pod.grantClaims(true);
    expect([pod.finalStatuses, pod.pod.calls.size, pod.cdrs]).toEqual([[], 0, []]);
  });
});

test('a callee whose answer waits for the other pods does not count as silent', () => {
  pod.mesh.hasLease = false;
  pod.pod.dispatcher.receiveForwarded('b', INVITE, { ...CALLER, via: 'b' });
  pod.answer(pod.sentTo(PBX, 'INVITE')[0], 200);
  pod.clock.advance(6_000);
  pod.grantClaims();
  expect(pod.mesh.sent.at(-1)?.message.text).toMatch(/^SIP\/2.0 200/);
});

test('a pod that stays cut off passes an answer on only if the callee still repeats it after 8 s', () => {
  pod.receive(INVITE);
  const [invite] = pod.sentTo(PBX, 'INVITE');
  pod.answer(invite, 180);
  pod.clock.advance(600);
  pod.mesh.setAlive('b', false);
  Object.assign(pod.mesh, { hasLease: false, silent: ['b', 'c'] });
  pod.answer(invite, 200);
  pod.clock.advance(9_000);
  expect(pod.finalStatuses).toEqual([]);
  pod.answer(invite, 200);
  expect(pod.finalStatuses).toEqual(['200', '200']);
});
