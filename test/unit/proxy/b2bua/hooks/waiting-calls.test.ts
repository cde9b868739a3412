import { beforeEach, describe, expect, test } from '@jest/globals';
import { decodeRingingCall, encodeRingingCall } from '../../../../../src/proxy/calls/ringing/ringing-call.ts';
import { serverKey } from '../../../../../src/sip/index.ts';
import { SHARD, takenOver } from '../../fakes.ts';
import { CALLER, message, requestText } from '../../test-pod.ts';
import { AskingPod, HOOK, PBX } from './asking-pod.ts';

const INVITE = requestText('INVITE', 'sip:c@203.0.113.1');

let first: AskingPod;
let next: AskingPod;

beforeEach(() => {
  first = new AskingPod({ hook: HOOK });
  next = new AskingPod({ hook: HOOK });
});

function takeOver(changes = {}, isStale = false): void {
  const [id] = first.mesh.records.flatMap((entry) => entry.split('put ')[1] ?? []);
  const call = decodeRingingCall(first.pod.records.read(SHARD, id));
  // Both pods of the test have one name.
  call.record.legs[0].home.pod = 'b';
  const event = takenOver([{ shard: SHARD, id, epoch: 1, version: 1, bytes: encodeRingingCall(call) }], {
    reason: 'dead',
    ...changes,
  });
  next.events.dispatch({ ...event, records: event.records.map((record) => ({ ...record, isStale })) });
  next.clock.advance(20);
}

describe('a call whose pod dies while it waits for a hook', () => {
  test('goes on at the next owner, which asks again', () => {
    first.receive(INVITE);
    takeOver();
    next.posted[0].answer({});
    next.answer(next.inviteAt(PBX), 200);
    expect([next.statuses, next.sentTo(PBX, 'CANCEL')]).toEqual([[100, 200], []]);
  });

  test('gets 503 and a CDR if its connection has ended with the pod, and its caller does not come back', () => {
    first.receive(INVITE.replace('/UDP', '/TCP'), { ...CALLER, transport: 'TCP' });
    takeOver();
    expect(next.statuses).toEqual([]);
    next.clock.advance(6_500);
    expect([next.statuses, next.posted]).toEqual([[503], []]);
    expect(next.cdrs).toContainEqual(expect.objectContaining({ cause: 'lost', status: 503 }));
  });

  test('gets 503 if all pods have died', () => {
    first.receive(INVITE);
    takeOver({ restored: true }, true);
    expect([next.statuses, next.posted]).toEqual([[503], []]);
  });
});

test.each([
  ['an answer', () => first.posted[0].answer({ reject: { status: 403 } })],
  ['a CANCEL', () => first.receive(requestText('CANCEL', 'sip:c@203.0.113.1', { branch: 'INVITE' }))],
])('the copy of a waiting call gets the refusal after %s, and ends with its ACK', (_what, end) => {
  const changes = () => first.mesh.records.map((entry) => entry.split(':')[0]);
  first.receive(INVITE);
  end();
  first.clock.advance(200);
  expect(changes()).toEqual(['put ringing', 'put ringing']);
  first.receive(
    requestText('ACK', 'sip:c@203.0.113.1', {
      branch: 'INVITE',
      toTag: first.sentTo('192.0.2.1', 'SIP/2.0 4')[0].toTag,
    }),
  );
  first.clock.advance(200);
  expect(changes().slice(2)).toEqual(['end ringing']);
});

test.each([
  [true, [100]],
  [false, [100, 403]],
])(
  'a pod that was counted as dead asks the others before it acts on the answer (taken: %s)',
  (isTaken, statuses) => {
    first.mesh.setAlive('b');
    first.receive(INVITE);
    first.pod.ringing.lost(SHARD);
    first.posted[0].answer({ reject: { status: 403 } });
    expect(first.statuses).toEqual([100]);
    first.grantClaims(isTaken);
    expect([first.statuses, first.pod.choices.waiting]).toEqual([statuses, 0]);
  },
);

test('a call that comes during a lapse of the lease is copied, too, and goes on without the other pods', () => {
  first.mesh.hasLease = false;
  first.mesh.silent = ['b', 'c'];
  first.receive(INVITE);
  expect(first.mesh.records).toEqual([expect.stringMatching(/^put ringing:/)]);
  first.posted[0].answer({});
  expect(first.inviteAt(PBX)).toBeDefined();
});

test('a pod that has kept a waiting INVITE does not yield to a repeat of the same claim', () => {
  const claim = { kind: 'claim', key: serverKey(message(INVITE)), isRinging: false };
  first.mesh.setAlive('b');
  first.pod.inbox.deliver('b', { kind: 'handle', flow: CALLER, text: INVITE, isLate: true });
  // By its name, the claimant would win.
  first.pod.inbox.deliver('A', claim);
  first.posted[0].answer({});
  first.pod.inbox.deliver('A', claim);
  first.grantClaims();
  expect(first.inviteAt(PBX)).toBeDefined();
});
