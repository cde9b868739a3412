import { beforeEach, expect, jest, test } from '@jest/globals';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import type { RehomeObserver } from '../../../../../src/proxy/calls/rehoming/rehome-observer.ts';
import { buildResponse, type SipMessage } from '../../../../../src/sip/index.ts';
import { EPOCH, POD, SHARD, takenOver } from '../../fakes.ts';
import { ALICE, BOB, CALLER, callersRequest, TestPod } from '../../test-pod.ts';

/** Longer than a 491 keeps a leg waiting (RFC 3261 §14.1). */
const GLARE_MS = 5_000;

let pod: TestPod;
let call: Call;
/** What the observer of the takeover has seen. */
let results: string[];

const observer: RehomeObserver = {
  requestSent: () => results.push('request'),
  leg: (_call, { type }) => results.push(type),
  ended: () => results.push('ended'),
  settled: (_call, result) => results.push(result),
};

beforeEach(() => {
  pod = new TestPod();
  call = pod.addCall();
  results = [];
});

function begin(epoch: number): void {
  const owner = { pod: POD, epoch, homeSince: epoch, inSync: true, isStale: false };
  expect(pod.pod.rehoming.begin(call, owner, observer)).toBe(true);
  pod.clock.advance(100);
}

/** The re-INVITEs to both ends, without retransmissions. */
function invites(): SipMessage[] {
  return [...pod.sentTo(ALICE, 'INVITE'), ...pod.sentTo(BOB, 'INVITE')];
}

test('a call is re-homed when both ends have accepted a re-INVITE', () => {
  begin(EPOCH);
  expect(call.slot.offers?.isAsking()).toBe(true);
  const areRehoming = invites().map((invite) => {
    pod.answer(invite, 200);
    return ([0, 1] as const).map((leg) => call.slot.offers?.isDue(leg) ?? false);
  });
  expect(areRehoming).toEqual([
    [false, true],
    [false, false],
  ]);
  expect(results).toEqual(['request', 'request', 'home', 'home', 'rehomed']);
});

test('a malformed 200 to a re-INVITE also makes its leg home', () => {
  begin(EPOCH);
  for (const invite of invites()) {
    const malformed = buildResponse(invite, 200).replace('Content-Length: 0', 'Content-Length: 9');
    pod.receive(malformed);
  }
  expect(pod.sentTo(BOB, 'ACK')).toHaveLength(1);
  expect(results).toEqual(['request', 'request', 'home', 'home', 'rehomed']);
});

test('a leg is asked again after a 491, though a 2xx of an earlier re-home is repeated meanwhile', () => {
  begin(EPOCH);
  const first = invites();
  expect(first).toHaveLength(2);
  for (const invite of first) pod.answer(invite, 200);

  begin(EPOCH + 1);
  const second = invites().filter(({ branch }) => first.every((invite) => invite.branch !== branch));
  expect(second).toHaveLength(2);
  for (const invite of second) pod.answer(invite, 491);
  pod.answer(first[0], 200);
  pod.clock.advance(GLARE_MS);
  expect(invites()).toHaveLength(6);
});

test('a re-INVITE that an endpoint never answers for good is forgotten when another pod has the call', () => {
  begin(EPOCH);
  for (const invite of invites()) pod.answer(invite, 100);
  call.slot.clear();
  pod.clock.advance(300_000);
  expect(pod.pod.transactions.count).toBe(0);
});

test('a late request to this address, from before another pod had the call, does not prove where its endpoint sends now', () => {
  pod.mesh.hasLease = false;
  begin(EPOCH);
  pod.mesh.hasLease = true;
  pod.receive(callersRequest(call, 'INFO', 200));
  pod.clock.advance(200);
  expect(results).toEqual(['request', 'request']);
});

test('a leg whose endpoint acknowledges a 2xx at the new address gets no further re-INVITE', () => {
  begin(EPOCH);
  for (const invite of invites()) pod.answer(invite, 491);
  pod.receive(callersRequest(call, 'ACK', 102));
  pod.clock.advance(GLARE_MS);
  expect(pod.sentTo(ALICE, 'INVITE')).toHaveLength(1);
  expect(pod.sentTo(BOB, 'INVITE').length).toBeGreaterThan(1);
});

test('a 2xx to a relayed UPDATE does not prove where its endpoint sends', () => {
  pod.mesh.hasLease = false;
  begin(EPOCH);
  pod.receive(callersRequest(call, 'UPDATE', 200));
  pod.answer(pod.sentTo(BOB, 'UPDATE')[0], 200);
  pod.mesh.hasLease = true;
  pod.clock.advance(1_000);
  expect(pod.sentTo(BOB, 'INVITE')).toHaveLength(1);
});

test('a call whose endpoint hangs up while it is re-homed is not lost', () => {
  begin(EPOCH);
  const [toAlice] = pod.sentTo(ALICE, 'INVITE');
  pod.receive(callersRequest(call, 'BYE', 200));
  pod.answer(toAlice, 481);
  pod.answer(pod.sentTo(BOB, 'BYE')[0], 200);
  pod.clock.advance(1_000);
  expect(results).not.toContain('ended');
  expect(call.phase.name).toBe('ended');
});

test('sockets and timers are served while many requests are sent', () => {
  const { legService } = pod.pod;
  const rehoming = pod.pod.rehoming;
  const open = legService.open.bind(legService);
  jest.spyOn(legService, 'open').mockImplementation((...request) => {
    pod.clock.sleep(2);
    open(...request);
  });
  const owner = { pod: POD, epoch: EPOCH, homeSince: EPOCH, inSync: true, isStale: false };
  for (let count = 0; count < 20; count++) rehoming.begin(pod.addCall(), owner, observer);
  const sent: number[] = [];
  const look = (): void => {
    sent.push(invites().length);
    if (sent.length < 30) pod.runtime.wheel.set(0, look);
  };
  look();
  pod.clock.advance(1000);
  expect(sent.at(-1)).toBe(40);
  expect(Math.max(...sent.map((count, index) => count - (sent[index - 1] ?? 0)))).toBe(8);
});

test('a 2xx that is repeated after the re-home gets the same ACK again, also at its source', () => {
  begin(EPOCH);
  const sent = invites();
  for (const invite of sent) pod.answer(invite, 200);
  const acks = pod.sent.slice(-2);
  pod.clock.advance(20_000);
  pod.sent.length = 0;
  for (const invite of sent) pod.answer(invite, 200);
  expect(pod.sent.map(({ flow, text }) => [flow.address, text])).toEqual(
    acks.flatMap(({ flow, text }) => [
      [flow.address, text],
      [CALLER.address, text],
    ]),
  );
});

test('a 481 does not end a call whose BYE is held until the takeover of the shard is over', () => {
  begin(EPOCH);
  pod.mesh.view.update(takenOver([]));
  pod.receive(callersRequest(call, 'BYE', 200));
  pod.answer(pod.sentTo(ALICE, 'INVITE')[0], 481);
  pod.clock.advance(2_000);
  pod.mesh.view.setReady(SHARD);
  pod.clock.advance(200);
  pod.answer(pod.sentTo(BOB, 'BYE')[0], 200);
  pod.clock.advance(1_000);
  expect(pod.finalStatuses).toEqual(['200']);
  expect(results).not.toContain('ended');
});
