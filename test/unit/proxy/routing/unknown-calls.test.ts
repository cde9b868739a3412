import { beforeEach, describe, expect, test } from '@jest/globals';
import { proxyConfig, SHARD } from '../fakes.ts';
import { CALLER, callersRequest, requestText, TestPod } from '../test-pod.ts';

const LIMIT = 1_000;

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod(proxyConfig({ limits: { heldMessages: LIMIT } }));
});

function unknownRequest(branch: string, padding = 0): string {
  const request = requestText('INFO', 'sip:c@203.0.113.1', { toTag: '2', branch });
  return (
    request.replace('Length: 0', `Length: ${String(padding)}\r\nContent-Type: text/plain`) +
    'x'.repeat(padding)
  );
}

function flood(count: number, padding: number): void {
  for (let index = 0; index < count; index++) pod.receive(unknownRequest(String(index), padding));
}

describe.each([
  { name: 'many', count: LIMIT, padding: 0, held: LIMIT / 2 },
  { name: 'long', count: 300, padding: 60_000, held: 279 },
])('$name requests for unknown calls during a takeover', ({ count, held, padding }) => {
  beforeEach(() => {
    pod.mesh.lose(SHARD, 'dead');
    flood(count, padding);
  });

  test('leave room for a request with a token', () => {
    pod.clock.advance(300);
    expect(pod.pod.routing.held.size).toBe(held);
    pod.receive(callersRequest({ record: pod.newRecord() }, 'BYE', 200));
    expect(pod.pod.routing.held.take(SHARD, 0).at(-1)?.request.method).toBe('BYE');
  });

  test('get no 481, which might end a live call', () => {
    pod.clock.advance(1_000);
    expect(pod.finalStatuses).toEqual([]);
  });

  test('do not make the pod decline an offer', () => {
    const flow = { ...CALLER, via: 'b' };
    expect(pod.pod.routing.dispatcher.hasPlaceFor(unknownRequest('offered'), flow)).toBeUndefined();
  });
});

test('requests that were offered to a silent pod take only half of the room, too', () => {
  pod = new TestPod(proxyConfig({ limits: { heldMessages: 100 } }));
  pod.mesh.setAlive('b');
  flood(100, 0);
  pod.clock.advance(520);
  expect(pod.pod.routing.held.size).toBe(50);
});

describe('an offered request that another pod accepts', () => {
  beforeEach(() => {
    pod.mesh.setAlive('b');
    pod.receive(unknownRequest('1'));
    pod.pod.transport.peers.accepted('b', 1);
  });

  test('is forwarded, and awaits its response', () => {
    expect(pod.mesh.sent.map(({ message }) => message.kind)).toEqual(['offer', 'handle']);
    expect(pod.pod.routing.forwarded.isAwaited(pod.clock.nowMs())).toBe(true);
  });

  test('is offered again if that pod dies, because nobody repeats it over TCP', () => {
    pod.pod.routing.dispatcher.retryForwarded('b');
    expect(pod.mesh.sent.at(-1)?.message.kind).toBe('offer');
  });
});
