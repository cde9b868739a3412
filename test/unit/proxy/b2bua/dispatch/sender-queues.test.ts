import { beforeEach, expect, test } from '@jest/globals';
import type { PendingRequest } from '../../../../../src/proxy/b2bua/dispatch/pending-request.ts';
import { UNTIL_EARLIER, type Hold } from '../../../../../src/proxy/b2bua/dispatch/request-location.ts';
import { SenderQueues } from '../../../../../src/proxy/b2bua/dispatch/sender-queues.ts';
import type { SipMessage } from '../../../../../src/sip/index.ts';
import { CALLER as flow, message, requestText, TestPod } from '../../test-pod.ts';

const FOR_SHARD: Hold = { kind: 'hold', shard: 'ownerless' };

let pod: TestPod;
let queues: SenderQueues;
/** The CSeq numbers of the requests that cannot go on. */
let stuck: Set<number>;
let passed: number[];
let refused: number[];
let turns: number;

function take(request: SipMessage): void {
  turns++;
  if (stuck.has(request.cseq)) queues.hold({ request, flow }, FOR_SHARD);
  else if (queues.hasEarlier(request)) queues.hold({ request, flow }, UNTIL_EARLIER);
  else passed.push(request.cseq);
}

function pending(cseq: number, method = 'INFO', toTag = '2'): PendingRequest {
  const text = requestText(method, 'sip:c@d', { toTag }).replace(/CSeq: \d+/, `CSeq: ${cseq}`);
  return { request: message(text), flow };
}

beforeEach(() => {
  pod = new TestPod();
  queues = new SenderQueues(pod.pod, { take, refuse: ({ cseq }) => refused.push(cseq) });
  stuck = new Set([1]);
  passed = [];
  refused = [];
  turns = 0;
});

test('the requests of a sender leave by CSeq, in whatever order they were held', () => {
  for (const cseq of [4, 2, 5, 3]) queues.hold(pending(cseq), FOR_SHARD);
  queues.wakeShard('another');
  expect(passed).toEqual([]);
  queues.wakeShard('ownerless');
  expect([passed, pod.pod.held.size]).toEqual([[2, 3, 4, 5], 0]);
});

test('a held request holds up neither an ACK, nor a CANCEL, nor another sender', () => {
  const all = [pending(1), pending(2), pending(3, 'ACK'), pending(4, 'CANCEL'), pending(5, 'INFO', 'other')];
  for (const each of all) queues.awaitBacklog(each);
  expect(passed).toEqual([3, 4, 5]);
});

test('a request keeps its place when it leaves an outbox to be held', () => {
  const wakes = [];
  for (const cseq of [1, 2]) queues.awaitOutbox(pending(cseq), (wake) => wakes.push(wake) > 0);
  queues.awaitBacklog(pending(3));
  for (const wake of wakes) wake();
  expect(passed).toEqual([]);
  stuck.clear();
  queues.wakeShard('ownerless');
  expect(passed).toEqual([1, 2, 3]);
});

test('a request for which an outbox has no room holds up no later one', () => {
  queues.awaitOutbox(pending(2), () => false);
  queues.awaitBacklog(pending(3));
  expect(passed).toEqual([3]);
});

test('each request of a burst takes two turns, however long the first one is held', () => {
  for (let cseq = 1; cseq <= 1_000; cseq++) queues.awaitBacklog(pending(cseq));
  pod.clock.advance(5_000);
  stuck.clear();
  queues.wakeShard('ownerless');
  expect(passed).toHaveLength(1_000);
  expect(turns).toBeLessThanOrEqual(2 * 1_000 + 50);
});

test('a request is refused after 20 s even behind a BYE, which is dropped after 32 s', async () => {
  for (const each of [pending(1, 'BYE'), pending(2)]) queues.awaitBacklog(each);
  pod.clock.advance(20_200);
  expect([refused, pod.pod.held.size]).toEqual([[2], 1]);
  pod.clock.advance(12_000);
  expect([passed, pod.pod.held.size]).toEqual([[], 0]);
  expect(await pod.metric('rehome_drops_total{reason="held_too_long"}')).toBe(1);
});
