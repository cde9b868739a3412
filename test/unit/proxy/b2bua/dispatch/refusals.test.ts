import { beforeEach, expect, test } from '@jest/globals';
import { CALLER, callersRequest, message, requestText, TestPod } from '../../test-pod.ts';

const INVITE = requestText('INVITE', 'sip:c@203.0.113.1');

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
  pod.mesh.setAlive('b');
  pod.pod.placement.isClosed = true;
});

function forward(changes = {}): void {
  pod.pod.inbox.deliver('b', { kind: 'handle', flow: CALLER, text: INVITE, ...changes });
}

function emitted(): number[] {
  return pod.mesh.sent.flatMap(({ message: sent }) =>
    sent.kind === 'emit' ? message(sent.text).status : [],
  );
}

test('a retransmission gets the same refusal, though the pod has room by then', () => {
  pod.receive(INVITE);
  pod.pod.placement.isClosed = false;
  pod.clock.advance(20_000);
  pod.receive(INVITE);
  const [first, second] = pod.sent;
  expect([second.text, pod.pod.calls.size, pod.pod.transactions.count]).toEqual([first.text, 0, 0]);
});

test.each(['UDP', 'TCP'])(
  'a second copy of a forwarded INVITE over %s begins no call after a refusal',
  (transport) => {
    forward({ flow: { ...CALLER, transport } });
    pod.pod.placement.isClosed = false;
    forward({ flow: { ...CALLER, transport }, isLate: true });
    pod.grantClaims();
    expect([emitted(), pod.pod.calls.size, pod.cdrs.length]).toEqual([[503, 503], 0, 1]);
  },
);

test('the refusal of a forwarded INVITE is repeated, since its caller has had a 100', () => {
  forward();
  pod.clock.advance(600);
  expect(emitted()).toEqual([503, 503]);
});

test.each([
  [true, []],
  [false, [503]],
])('a late INVITE is refused only if no other pod has it (taken: %s)', (isTaken, statuses) => {
  forward({ isLate: true });
  pod.grantClaims(isTaken);
  expect([emitted(), pod.cdrs.map(({ status }) => status)]).toEqual([statuses, statuses]);
});

test('a forwarding pod that has stalled gets the final response, too, and so does not start the call again', () => {
  pod.mesh.silent = ['b'];
  pod.events.dispatch({ kind: 'member', pod: 'b', alive: false, reason: '' });
  forward();
  expect([pod.finalStatuses, emitted()]).toEqual([['503'], [503]]);
});

test.each([
  [true, '481'],
  [false, '503'],
])('only a pod with the lease says that a call does not exist (lease returns: %s)', (hasLease, status) => {
  pod.mesh.hasLease = false;
  pod.receive(callersRequest({ record: pod.newRecord() }, 'INFO', 200));
  expect(pod.finalStatuses).toEqual([]);
  pod.mesh.hasLease = hasLease;
  pod.clock.advance(8_200);
  expect(pod.finalStatuses).toEqual([status]);
});
