import { beforeEach, expect, test } from '@jest/globals';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { H } from '../../../../../src/sip/index.ts';
import { EPOCH, POD, proxyConfig } from '../../fakes.ts';
import { refuseToMove } from '../rehoming/refusing-caller.ts';
import { ALICE, BOB, CALLER, callersRequest, TestPod } from '../../test-pod.ts';

const EVERY_MS = 10_000;
/** A request without a response is given up after 64*T1. */
const SILENCE_MS = 32_000;
const ROUND_MS = 1_100;

let pod: TestPod;
let call: Call;
/** Addresses whose phones answer OPTIONS, and how. */
let phones: Map<string, number>;
/** Addresses whose phones answer re-INVITEs. */
let living: Set<string>;
/** The requests that have their response. */
let answered: Set<string>;

beforeEach(() => {
  pod = new TestPod(proxyConfig({ calls: { keepAlive: { every: '10s', misses: 2 } } }));
  call = pod.addCall({ answeredMs: 1 });
  for (const leg of call.record.legs)
    Object.assign(leg, { session: undefined, home: { pod: POD, epoch: EPOCH } });
  phones = new Map([ALICE, BOB].map((address) => [address, 200]));
  living = new Set([CALLER.address, ...phones.keys()]);
  answered = new Set();
  pod.pod.timers.start();
});

/** Lets time pass while the phones answer each request within a second. */
function pass(ms: number): void {
  const answer = (address: string, method: string, status: number): void => {
    for (const request of pod.sentTo(address, method).filter(({ text }) => !answered.has(text))) {
      answered.add(request.text);
      pod.answer(request, status);
    }
  };
  for (let passed = 0; passed < ms; passed += 1_000) {
    pod.clock.advance(1_000);
    for (const [address, status] of phones) answer(address, 'OPTIONS', status);
    for (const address of living) answer(address, 'INVITE', 200);
  }
}

/** The phone at this address is gone. */
function die(address: string): void {
  phones.delete(address);
  living.delete(address);
}

function asked(address: string): number {
  return pod.sentTo(address, 'OPTIONS').length;
}

test('silent endpoints that answer OPTIONS keep their call', () => {
  pass(10 * EVERY_MS);
  for (const address of [ALICE, BOB]) {
    expect(asked(address)).toBeGreaterThanOrEqual(8);
    expect(asked(address)).toBeLessThanOrEqual(10);
  }
  expect(pod.pod.calls.size).toBe(1);
});

test('an endpoint that does not answer two OPTIONS in a row ends the call', async () => {
  pass(EVERY_MS);
  die(BOB);
  pass(EVERY_MS + SILENCE_MS + ROUND_MS);
  expect(pod.pod.calls.size).toBe(1);
  pass(SILENCE_MS + ROUND_MS);
  expect(pod.pod.calls.size).toBe(0);
  const byes = [ALICE, BOB].flatMap((address) => pod.sentTo(address, 'BYE'));
  const reason = 'SIP;cause=408;text="Endpoint gone"';
  expect(byes.map((bye) => bye.get(H.Reason))).toEqual([reason, reason]);
  expect(await pod.metric('rehome_calls_ended_total{cause="keep_alive"}')).toBe(1);
});

test('a 481 after an accepted OPTIONS ends the call at once, and only the other endpoint gets a BYE', () => {
  pass(EVERY_MS + ROUND_MS);
  phones.set(BOB, 481);
  pass(EVERY_MS + ROUND_MS);
  expect(pod.pod.calls.size).toBe(0);
  expect([pod.sentTo(ALICE, 'BYE').length, pod.sentTo(BOB, 'BYE').length]).toEqual([1, 0]);
});

test('an endpoint that sends requests gets no OPTIONS', () => {
  pass(EVERY_MS);
  const before = asked(ALICE);
  for (let cseq = 200; cseq < 220; cseq++) {
    pod.receive(callersRequest(call, 'INFO', cseq));
    pod.answer(pod.sentTo(BOB, 'INFO').at(-1), 200);
    pass(EVERY_MS / 2);
  }
  // Its response to an INFO shows that the other endpoint is there, too.
  expect([asked(ALICE), asked(BOB)]).toEqual([before, before]);
});

test('an endpoint that ignores every OPTIONS but sends something else gets no more of them', () => {
  phones.delete(ALICE);
  pass(EVERY_MS + SILENCE_MS);
  pod.receive(callersRequest(call, 'INFO', 200));
  pass(2 * SILENCE_MS);
  const before = asked(ALICE);
  pass(3 * SILENCE_MS);
  expect([asked(ALICE), pod.pod.calls.size]).toEqual([before, 1]);
});

test('an endpoint that ignores every OPTIONS gets re-INVITEs instead, and keeps its call until it is gone', () => {
  phones.delete(BOB);
  pass(EVERY_MS + 2 * SILENCE_MS + 2 * ROUND_MS);
  const options = asked(BOB);
  pass(4 * SILENCE_MS);
  expect([asked(BOB), pod.pod.calls.size]).toEqual([options, 1]);
  expect(pod.sentTo(BOB, 'INVITE').length).toBeGreaterThan(2);
  die(BOB);
  pass(3 * SILENCE_MS);
  expect(pod.pod.calls.size).toBe(0);
});

test('an endpoint that answers neither OPTIONS nor a re-INVITE ends the call', () => {
  die(BOB);
  pass(10 * SILENCE_MS);
  expect(pod.pod.calls.size).toBe(0);
});

test('an endpoint that is gone ends the call though the other one refuses to be re-homed', () => {
  pass(2 * EVERY_MS);
  refuseToMove(pod, call);
  die(BOB);
  pass(EVERY_MS + 2 * SILENCE_MS + 2 * ROUND_MS);
  expect(pod.pod.calls.size).toBe(0);
});

test('an endpoint that has ignored every OPTIONS, and is gone before its ACK, ends the call', () => {
  for (const address of [ALICE, BOB]) die(address);
  pod.receive(callersRequest(call, 'INVITE', 200));
  pod.answer(pod.sentTo(BOB, 'INVITE')[0], 200);
  pass(10 * SILENCE_MS);
  expect(pod.pod.calls.size).toBe(0);
});

test('silence towards a pod that may not act for the call does not count', () => {
  for (const address of [ALICE, BOB]) die(address);
  pass(EVERY_MS + ROUND_MS);
  pod.mesh.hasLease = false;
  pass(3 * SILENCE_MS);
  pod.mesh.hasLease = true;
  pass(SILENCE_MS);
  expect(pod.pod.calls.size).toBe(1);
});

test('a pod sends no OPTIONS while it may not act for the call', () => {
  pod.mesh.hasLease = false;
  pass(2 * EVERY_MS);
  expect(asked(BOB)).toBe(0);
  pod.mesh.hasLease = true;
  pass(2 * ROUND_MS);
  expect(asked(BOB)).toBe(1);
});
