import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Call } from '../../../../src/proxy/calls/call.ts';
import { FinalByes } from '../../../../src/proxy/failover/handover/final-byes.ts';
import type { Cdr } from '../../../../src/schema/reports/cdr.ts';
import { buildResponse } from '../../../../src/sip/index.ts';
import { copyOfRecord, proxyConfig, SHARD, takenOver } from '../fakes.ts';
import { ALICE, BOB, CALLER, callersRequest, requestText, TestPod } from '../test-pod.ts';

const TARGET = '10.0.0.9';
const REASON = 'Q.850;cause=16;text="Normal"';
const INVITE = requestText('INVITE', 'sip:c@203.0.113.1');

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
});

function withReason(request: string): string {
  return request.replace('Content-Length', `Reason: ${REASON}\r\nContent-Length`);
}

/** The target answers the INVITE. */
function answer(status: number): void {
  pod.answer(pod.sentTo(TARGET, 'INVITE')[0], status);
}

/** What the only CDR says about the end of its call. */
function ends(): Partial<Cdr>[] {
  return pod.cdrs.map(({ cause, endedBy, reason, status }) => ({ cause, endedBy, reason, status }));
}

describe('the CDR of a call without an answer', () => {
  test('says that the caller cancelled it', () => {
    pod.receive(INVITE);
    pod.clock.advance(1_000);
    answer(180);
    pod.clock.advance(2_000);
    pod.receive(withReason(requestText('CANCEL', 'sip:c@203.0.113.1', { branch: 'INVITE' })));
    answer(487);
    expect(ends()).toEqual([{ cause: 'cancelled', endedBy: 'caller', reason: REASON, status: 487 }]);
    expect(pod.cdrs).toMatchObject([
      {
        start: '1970-01-01T00:00:00.000Z',
        ring: '1970-01-01T00:00:01.000Z',
        answer: '',
        end: '1970-01-01T00:00:03.000Z',
        durationMs: 0,
        from: '<sip:a@b>',
        to: '<sip:c@d>',
        requestUri: 'sip:c@203.0.113.1',
        source: '192.0.2.1:5060',
        destination: '10.0.0.9:5060',
        listener: 'public',
        target: 'pbx',
        via: 'trunk',
        shard: SHARD,
        pods: ['a'],
      },
    ]);
  });

  test('says that the callee rejected it', () => {
    pod.receive(INVITE);
    answer(486);
    expect(ends()).toEqual([{ cause: 'rejected', endedBy: 'callee', reason: '', status: 486 }]);
  });

  test('says that no target answered', () => {
    pod.receive(INVITE);
    pod.clock.advance(33_000);
    expect(ends()).toEqual([{ cause: 'unanswered', endedBy: 'pod', reason: '', status: 408 }]);
  });

  test('says that the pod was stopping', () => {
    pod.receive(INVITE);
    const [call] = pod.pod.calls.values();
    if (call?.phase.name === 'ringing') call.phase.setup.giveUp({ status: 503, cause: 'shutdown' });
    expect(ends()).toEqual([{ cause: 'shutdown', endedBy: 'pod', reason: '', status: 503 }]);
  });

  test('says that the pod refused it, once for all repeats', () => {
    pod = new TestPod(proxyConfig({ routes: [{ from: 'trunk', to: 'pbx', via: 'trunk' }] }));
    for (let times = 0; times < 3; times++) pod.receive(INVITE);
    expect(ends()).toEqual([{ cause: 'refused', endedBy: 'pod', reason: '', status: 404 }]);
    expect(pod.cdrs).toMatchObject([
      { from: '<sip:a@b>', to: '<sip:c@d>', source: '192.0.2.1:5060', listener: 'public', shard: '' },
    ]);
    expect(pod.cdrs).toMatchObject([
      { statusLine: '404 Not Found', rule: 'no_route', sourceTransport: 'UDP' },
    ]);
  });
});

describe('the CDR of an answered call', () => {
  let call: Call;

  beforeEach(() => {
    call = pod.addCall({ createdMs: 0, ringMs: 500, answeredMs: 1_000 });
    pod.clock.advance(61_000);
  });

  test('says that an endpoint hung up, when and why', () => {
    pod.receive(withReason(callersRequest(call, 'BYE', 200)));
    pod.clock.advance(100);
    pod.answer(pod.sentTo(BOB, 'BYE')[0], 200);
    expect(ends()).toEqual([{ cause: 'bye', endedBy: 'caller', reason: REASON, status: 200 }]);
    expect(pod.cdrs).toMatchObject([
      {
        ring: '1970-01-01T00:00:00.500Z',
        answer: '1970-01-01T00:00:01.000Z',
        end: '1970-01-01T00:01:01.000Z',
        durationMs: 60_000,
        // The endpoint has sent from elsewhere since.
        source: '192.0.2.10:5062',
      },
    ]);
  });

  test('says that the other endpoint did not respond to the BYE', () => {
    pod.receive(callersRequest(call, 'BYE', 200));
    pod.clock.advance(33_000);
    expect(ends()).toEqual([{ cause: 'unreachable', endedBy: 'caller', reason: '', status: 200 }]);
  });

  test('does not count a challenged BYE as the end', () => {
    pod.receive(callersRequest(call, 'BYE', 200));
    pod.answer(pod.sentTo(BOB, 'BYE')[0], 407);
    expect(pod.cdrs).toEqual([]);
    pod.pod.closer.close(call, 'lost', 'SIP;cause=481');
    expect(ends()).toEqual([{ cause: 'lost', endedBy: 'pod', reason: 'SIP;cause=481', status: 200 }]);
  });

  test.each([
    ['is malformed', (text: string) => text.replace('Length: 0', 'Length: 9'), 200, 502, 'lost', 'pod'],
    ['is a 481', (text: string) => text, 481, 481, 'left', 'callee'],
  ])('says that an answer %s', (_what, ...[change, status, code, cause, endedBy]) => {
    pod.receive(callersRequest(call, 'INVITE', 200));
    const [invite] = pod.sentTo(BOB, 'INVITE');
    if (invite) pod.receive(change(buildResponse(invite, status)), { ...CALLER, listener: 'trunk' });
    pod.clock.advance(1_000);
    expect(ends()).toEqual([
      { cause, endedBy, reason: expect.stringContaining(`SIP;cause=${String(code)}`), status: 200 },
    ]);
  });

  test('says that the last pod ended the call', () => {
    const byes = new FinalByes(pod.pod);
    byes.add(call);
    pod.clock.advance(10);
    for (const address of [ALICE, BOB]) pod.answer(pod.sentTo(address, 'BYE')[0], 200);
    expect(ends()).toEqual([
      { cause: 'shutdown', endedBy: 'pod', reason: 'SIP;cause=503;text="Service Unavailable"', status: 200 },
    ]);
  });
});

describe('the CDR of a call whose owner died', () => {
  const HUNG_UP = { by: 1, atMs: 30_000, reason: '' } as const;

  function takeOver(hangUp?: typeof HUNG_UP): void {
    const record = pod.newRecord({ createdMs: 0, answeredMs: 1_000, hangUp });
    for (const leg of record.legs) leg.home = { pod: 'b', epoch: 3 };
    pod.events.dispatch(takenOver([copyOfRecord(record)], { reason: 'dead' }));
    pod.clock.advance(31_000);
  }

  /** Both endpoints no longer know the call. */
  function refuse(): void {
    for (const address of [ALICE, BOB]) pod.answer(pod.sentTo(address, 'INVITE')[0], 481);
    pod.clock.advance(1_000);
  }

  test('names both pods', () => {
    takeOver();
    const [call] = pod.pod.calls.values();
    if (call) pod.pod.closer.close(call, 'bye');
    expect(pod.cdrs).toMatchObject([{ pods: ['b', 'a'] }]);
  });

  test('says that the endpoints no longer know the call', () => {
    takeOver();
    refuse();
    expect(ends()).toEqual([
      { cause: 'left', endedBy: 'caller', reason: 'SIP;cause=481;text="Re-home refused"', status: 200 },
    ]);
  });

  test('says who hung up if the dead pod still relayed the BYE', () => {
    takeOver(HUNG_UP);
    refuse();
    expect(ends()).toEqual([{ cause: 'bye', endedBy: 'callee', reason: '', status: 200 }]);
    expect(pod.cdrs).toMatchObject([{ end: '1970-01-01T00:00:30.000Z', durationMs: 29_000 }]);
  });
});
