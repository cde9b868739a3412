import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { ONSET_MS } from '../../../../../src/proxy/b2bua/admission/load-control.ts';
import { BUSY_MS } from '../../../../../src/proxy/b2bua/dispatch/intake.ts';
import { PASSES } from '../../../../../src/proxy/routing/location/awaited-phones.ts';
import { loadProblems } from '../../../../../src/proxy/admin/problems/load-problems.ts';
import { READS_PER_TURN } from '../../../../../src/runtime/lag.ts';
import { proxyConfig } from '../../fakes.ts';
import { BOB, CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

const PBX = '10.0.0.9';
const ROUTE = { from: 'public', to: 'pbx', via: 'trunk' };
const REFUSALS = 'rehome_drops_total{reason="overload"}';

let pod: TestPod;
let turns: (() => void)[];

function textOf(number: number, method = 'INVITE'): string {
  const text = requestText(method, `sip:${number}@203.0.113.1`, { branch: `n${number}` });
  return text.replace('Call-ID: x', `Call-ID: ${number}`);
}

/** Ends a turn of the event loop in which the sockets have read so many messages. */
function endTurn(read = 0): void {
  pod.messagesRead += read;
  for (const turn of turns.splice(0)) turn();
}

function catchUp(): void {
  while (turns.length > 0) endTurn();
}

function called(): number[] {
  return pod.sentTo(PBX, 'INVITE').map(({ callId }) => Number(callId));
}

beforeEach(() => {
  const routes = [{ ...ROUTE, match: { requestUri: '112' }, admitFirst: true }, ROUTE];
  pod = new TestPod(proxyConfig({ routes, targets: [{ name: 'pbx', addresses: [PBX] }] }));
  turns = [];
  Object.assign(pod.runtime.loop, { idleMs: () => 0, afterTurn: (run) => turns.push(run) });
  pod.receive(requestText('OPTIONS', 'sip:203.0.113.1'));
  pod.clock.advance(BUSY_MS);
  pod.sent.length = 0;
});

describe('a busy pod', () => {
  test('passes on the request of an existing call before an earlier new call', () => {
    pod.receive(textOf(1));
    pod.receive(callersRequest(pod.addCall(), 'INFO', 200));
    endTurn();
    endTurn(READS_PER_TURN);
    expect([pod.sentTo(BOB, 'INFO').length, called()]).toEqual([1, []]);
    endTurn();
    expect(called()).toEqual([1]);
  });

  test('takes some calls during a flood that never lets its sockets run empty', () => {
    for (const number of [1, 2, 3]) pod.receive(textOf(number));
    for (let count = 0; count < 10; count++) endTurn(READS_PER_TURN);
    expect(called()).toEqual([1, 2]);
  });

  test.each([0, 600])('rings nobody for an INVITE that is cancelled after %i ms in the queue', (waitMs) => {
    pod.mesh.setAlive('b');
    pod.receive(textOf(1));
    pod.clock.advance(waitMs);
    expect(pod.pod.dispatcher.hasPlaceFor(textOf(1, 'CANCEL'), CALLER)).toBe(true);
    pod.receive(textOf(1, 'CANCEL'));
    catchUp();
    pod.grantClaims();
    expect([pod.finalStatuses.sort(), called()]).toEqual([['200', '487'], []]);
  });

  test('rings nobody for an INVITE that has timed out in the queue', () => {
    pod.receive(textOf(1));
    pod.clock.advance(32_000);
    catchUp();
    expect(called()).toEqual([]);
  });

  test('takes the queued calls before it stops', async () => {
    pod.receive(textOf(1));
    await pod.pod.stop();
    expect(called()).toEqual([1]);
  });
});

describe('an overloaded pod', () => {
  beforeEach(() => {
    for (let number = 1; number <= 20; number++) pod.receive(textOf(number));
    pod.clock.advance(ONSET_MS);
    endTurn();
    pod.sent.length = 0;
  });

  test('refuses a call without routing it, and keeps no transaction', () => {
    const find = jest.spyOn(pod.pod.routes, 'find');
    pod.receive(textOf(21));
    expect(pod.finalStatuses).toEqual(['503']);
    expect([find.mock.calls, pod.pod.transactions.count, pod.mesh.sent]).toEqual([[], 0, []]);
  });

  test('counts a refusal once, and starts no call for its retransmission', async () => {
    pod.receive(textOf(20));
    catchUp();
    pod.receive(textOf(20));
    expect([pod.finalStatuses, called()]).toEqual([
      ['503', '503'],
      [1, 2, 3, 4],
    ]);
    expect(await pod.metric(REFUSALS)).toBe(16);
  });

  test('does not refuse the retransmission of a queued INVITE, nor an OPTIONS', () => {
    pod.receive(textOf(1));
    pod.receive(requestText('OPTIONS', 'sip:203.0.113.1'));
    expect(pod.finalStatuses).toEqual(['200']);
  });

  test('takes the call of a route with admitFirst before all others', () => {
    pod.receive(textOf(112));
    catchUp();
    expect(called()).toEqual([112, 1, 2, 3, 4]);
  });

  test('shows in the status until a minute after its last refusal', () => {
    const problems = () => loadProblems('a', pod.pod.overloadRefusals.recent);
    expect(problems()).toEqual([{ kind: 'Overloaded', subject: 'a', what: expect.stringMatching(/: 16$/) }]);
    pod.clock.advance(60_000);
    expect(problems()).toEqual([]);
  });
});

describe('a pod that is overloaded by registrations', () => {
  beforeEach(() => {
    for (let number = 1; number <= 20; number++) pod.receive(textOf(number, 'REGISTER'));
    pod.clock.advance(ONSET_MS);
    endTurn();
  });

  test('tells the phones different times to return', () => {
    const seconds = pod.sent.map(({ text }) => Number(/Retry-After: (\d+)/.exec(text)[1]));
    expect(new Set(seconds).size).toBeGreaterThan(8);
    expect(seconds.filter((each) => each < 5 || each > 30)).toEqual([]);
  });

  function admitOnlyThePbx(): void {
    const listeners = [
      { name: 'public', bind: '203.0.113.1', sources: [PBX] },
      { name: 'trunk', bind: '10.0.0.1' },
    ];
    pod.pod.live.replace(proxyConfig({ listeners }));
  }

  /** Another pod asks for the phone of one of its calls, and that phone registers. Returns whether the REGISTER is refused. */
  function isRefusedInCall(aor: string, flow: object): boolean {
    pod.pod.flowSearch.answer('b', { aor, contact: 'sip:a@192.0.2.1', flow: { ...CALLER, ...flow } });
    pod.sent.length = 0;
    pod.receive(textOf(21, 'REGISTER'));
    return pod.finalStatuses.includes('503');
  }

  test.each([
    ['takes the REGISTER of an account whose call has lost its flow', 'c', { via: 'dead' }, false],
    ['does so for the phone of another registrar', 'c@d', { transport: 'TCP' }, false],
    ['refuses the REGISTER of another phone meanwhile', 'e', { via: 'dead' }, true],
    ['refuses the REGISTER of a phone whose call has lost no flow', 'c', {}, true],
  ])('%s', (_title, aor, flow, isRefused) => {
    expect(isRefusedInCall(aor, flow)).toBe(isRefused);
  });

  test('looks at only a few REGISTERs of a stranger in the name of an awaited phone', () => {
    admitOnlyThePbx();
    isRefusedInCall('c', { via: 'dead' });
    for (let count = 1; count <= PASSES; count++) pod.receive(textOf(21 + count, 'REGISTER'));
    expect(pod.finalStatuses).toEqual([...Array(PASSES).fill('403'), '503']);
  });

  test('looks at the REGISTER of a stranger only when it has room again', () => {
    admitOnlyThePbx();
    pod.receive(textOf(21, 'REGISTER'));
    expect(pod.finalStatuses.at(-1)).toBe('503');
    catchUp();
    pod.receive(textOf(22, 'REGISTER'));
    expect(pod.finalStatuses.at(-1)).toBe('403');
  });
});
