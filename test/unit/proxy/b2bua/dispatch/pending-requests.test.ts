import { beforeEach, describe, expect, test } from '@jest/globals';
import { RemoteTransactions } from '../../../../../src/proxy/cluster/remote-transactions.ts';
import { ForwardedRequests } from '../../../../../src/proxy/b2bua/dispatch/forwarded-requests.ts';
import { HeldRequests } from '../../../../../src/proxy/b2bua/dispatch/held-requests.ts';
import type { PendingRequest } from '../../../../../src/proxy/b2bua/dispatch/pending-request.ts';
import { UNTIL_PODS } from '../../../../../src/proxy/b2bua/dispatch/request-location.ts';
import { buildResponse, clientKey } from '../../../../../src/sip/index.ts';
import { CALLER as flow, message, requestText } from '../../test-pod.ts';

const TIMEOUT_MS = 32_000;

function pending(branch: string, method = 'INFO', toTag = '2'): PendingRequest {
  return { request: message(requestText(method, 'sip:c@d', { toTag, branch })), flow };
}

/** A request of 60 kB. */
function long(branch: string): PendingRequest {
  const text = requestText('INFO', 'sip:c@d', { toTag: '2', branch });
  const body = 'x'.repeat(60_000);
  return { request: message(`${text.replace('Content-Length: 0', 'Content-Length: 60000')}${body}`), flow };
}

describe('HeldRequests', () => {
  let dropped: number;
  let held: HeldRequests;

  beforeEach(() => {
    dropped = 0;
    held = new HeldRequests(3, () => {
      dropped++;
    });
  });

  test('holds a request once, however often its sender repeats it', () => {
    const [first, repeat] = [pending('1').request, pending('1').request];
    expect(held.add(first, UNTIL_PODS, 0)).toEqual([]);
    expect(held.add(repeat, UNTIL_PODS, 0)[0]).toBe(repeat);
    held.delete(repeat);
    expect([held.size, dropped]).toEqual([1, 0]);
  });

  test('drops what exceeds 16 MiB, until others have left', () => {
    held.limit = 1_000;
    const requests = Array.from({ length: 300 }, (_, index) => long(String(index)).request);
    for (const request of requests) held.add(request, UNTIL_PODS, 0);
    expect([held.size, dropped]).toEqual([279, 21]);
    held.delete(requests[0]);
    expect(held.add(long('next').request, UNTIL_PODS, 1)).toEqual([]);
  });

  test('drops what exceeds its limit', () => {
    for (const branch of ['1', '2', '3', '4']) held.add(pending(branch).request, UNTIL_PODS, 0);
    expect([held.size, dropped]).toEqual([3, 1]);
  });

  test('knows how long a request has waited since it was first held', () => {
    const { request } = pending('1');
    expect([held.wasHeld(request), held.waitedMs(request, 500)]).toEqual([false, 0]);
    held.add(request, UNTIL_PODS, 100);
    held.delete(request);
    held.add(request, UNTIL_PODS, 200);
    expect([held.wasHeld(request), held.waitedMs(request, 500)]).toEqual([true, 400]);
  });
});

describe('ForwardedRequests', () => {
  let forwarded: ForwardedRequests;

  beforeEach(() => {
    forwarded = new ForwardedRequests(3, new RemoteTransactions(() => 0, { bootOf: () => '' }));
  });

  test('forgets the oldest beyond 16 MiB', () => {
    forwarded = new ForwardedRequests(1_000, new RemoteTransactions(() => 0, { bootOf: () => '' }));
    for (let time = 0; time < 300; time++) forwarded.add('b', long(String(time)), 0, { stream: 0, frame: 1 });
    expect(forwarded.size).toBe(278);
    expect(forwarded.podOf(long('0').request)).toBeUndefined();
    forwarded.take('b', 1);
    forwarded.add('b', long('next'), 1, { stream: 0, frame: 1 });
    expect(forwarded.size).toBe(1);
  });

  test('keeps a later request from another pod until the first pod has caught up, and the sender repeats no more', () => {
    const first = pending('1');
    const later = message(pending('2').request.text.replace(/CSeq: \d+/, `CSeq: ${first.request.cseq + 1}`));
    const waits = [];
    const stalled = { wait: (_pod, done) => waits.push(done) } as never;
    const isHeldAt = (nowMs: number): boolean =>
      forwarded.hasEarlierElsewhere(later, 'c', nowMs, {
        mesh: { isAlive: () => true, isStuck: () => false },
        stalled,
      });
    forwarded.add('b', first, 0, { stream: 0, frame: 1 });
    expect([1_000, 10_000, 11_000].map(isHeldAt)).toEqual([true, true, true]);
    expect(waits).toHaveLength(1);
    waits[0](true);
    expect(isHeldAt(12_000)).toBe(false);
    forwarded.noteRepeat(first.request, 12_000);
    expect([13_000, 22_000].map(isHeldAt)).toEqual([true, false]);
  });

  test('sends a repeated request to the same pod', () => {
    forwarded.add('b', pending('1'), 0, { stream: 0, frame: 1 });
    expect(forwarded.podOf(pending('1').request)).toBe('b');
    expect(forwarded.podOf(pending('2').request)).toBeUndefined();
  });

  test('keeps an INVITE whose call has been copied, but leaves it to the next owner when that pod dies', () => {
    const request = message(requestText('INVITE', 'sip:c@d'));
    forwarded.add('b', { request, flow }, 0, { stream: 0, frame: 1 });
    forwarded.answered(message(buildResponse(request, 180, { toTag: '3' })), 'b');
    expect(forwarded.take('b', 10)).toHaveLength(1);
    forwarded.add('b', { request, flow }, 10, { stream: 0, frame: 1 });
    forwarded.copied(clientKey(request) ?? '');
    expect([forwarded.isAwaited(20), forwarded.take('b', 20)]).toEqual([true, []]);
  });

  test('returns the unanswered requests of a pod when it dies', () => {
    const entry = pending('1');
    forwarded.add('b', entry, 0, { stream: 0, frame: 1 });
    forwarded.add('c', pending('2'), 0, { stream: 0, frame: 1 });
    expect(forwarded.take('b', 10)).toMatchObject([entry]);
    expect(forwarded.take('b', 10)).toEqual([]);
    expect(forwarded.take('c', TIMEOUT_MS)).toEqual([]);
  });

  test('forgets a request with its final response', () => {
    const { request } = pending('1');
    forwarded.add('b', { request, flow }, 0, { stream: 0, frame: 1 });
    forwarded.answered(message(request.text.replace(/^.*\r\n/, 'SIP/2.0 180 Ringing\r\n')), 'b');
    expect(forwarded.size).toBe(1);
    forwarded.answered(message(request.text.replace(/^.*\r\n/, 'SIP/2.0 200 OK\r\n')), 'b');
    expect(forwarded.size).toBe(0);
  });

  test('awaits a response until the sender of the request has given up', () => {
    forwarded.add('b', pending('1'), 0, { stream: 0, frame: 1 });
    expect([forwarded.isAwaited(TIMEOUT_MS - 1), forwarded.isAwaited(TIMEOUT_MS)]).toEqual([true, false]);
  });

  test('adds no ACK, and forgets the oldest beyond its limit', () => {
    forwarded.add('b', pending('1', 'ACK'), 0, { stream: 0, frame: 1 });
    expect(forwarded.size).toBe(0);
    for (const branch of ['1', '2', '3', '4'])
      forwarded.add('b', pending(branch), 0, { stream: 0, frame: 1 });
    expect([forwarded.size, forwarded.podOf(pending('1').request)]).toEqual([3, undefined]);
  });
});
