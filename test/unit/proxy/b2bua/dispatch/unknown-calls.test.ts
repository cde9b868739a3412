import { beforeEach, describe, expect, test } from '@jest/globals';
import { proxyConfig, SHARD } from '../../fakes.ts';
import { CALLER, callersRequest, requestText, TestPod } from '../../test-pod.ts';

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
  { name: 'long', count: 300, padding: 60_000, held: 140 },
])('$name requests for unknown calls during a takeover', ({ count, held, padding }) => {
  beforeEach(() => {
    pod.mesh.lose(SHARD, 'dead');
    flood(count, padding);
  });

  test('leave room for a request with a token', () => {
    pod.receive(callersRequest({ record: pod.newRecord() }, 'BYE', 200));
    expect(pod.pod.held.size).toBe(held + 1);
  });

  test('get no 481, which might end a live call', () => {
    pod.clock.advance(1_000);
    expect(pod.finalStatuses).toEqual([]);
  });

  test('do not make the pod decline an offer', () => {
    const flow = { ...CALLER, via: 'b' };
    expect(pod.pod.dispatcher.hasPlaceFor(unknownRequest('offered'), flow)).toBeUndefined();
  });
});

test('requests that were offered to a silent pod take only half of the room, too', () => {
  pod.mesh.setAlive('b');
  flood(300, 60_000);
  pod.clock.advance(520);
  expect(pod.pod.held.size).toBe(140);
});
