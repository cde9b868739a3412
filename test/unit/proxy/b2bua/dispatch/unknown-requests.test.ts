import { beforeEach, describe, expect, test } from '@jest/globals';
import { requestText, TestPod } from '../../test-pod.ts';

const OWN_URI = 'sip:c@203.0.113.1';

/** Longer than between two attempts to locate a held request. */
const RETRIED_MS = 110;

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
});

describe('a request that no pod knows', () => {
  test('gets 481 when all other pods have declined it', () => {
    pod.mesh.setAlive('b');
    pod.receive(requestText('INFO', OWN_URI, { toTag: '2' }));
    const [offered] = pod.mesh.sent;
    if (offered?.message.kind !== 'offer') throw new Error('nothing was offered');
    expect(pod.finalStatuses).toEqual([]);
    pod.pod.messenger.declined('b', offered.message.offerId);
    expect(pod.finalStatuses).toEqual(['481']);
  });

  test('is dropped if there are more than 500 in a second', async () => {
    pod.mesh.setAlive('b');
    const ask = (count: number): void => {
      for (let index = 0; index < count; index++) pod.receive(requestText('INFO', OWN_URI, { toTag: '2' }));
    };
    ask(600);
    expect(pod.mesh.sent).toHaveLength(500);
    expect(await pod.metric('rehome_drops_total{reason="offer_limit"}')).toBe(100);
    pod.clock.advance(1_100);
    expect(pod.finalStatuses).toEqual([]);
    ask(1);
    expect(pod.mesh.sent.filter(({ message }) => message.kind === 'offer')).toHaveLength(501);
  });

  test('is dropped if its Call-ID is too long to ask other pods for it, and gets 481 if there are none', () => {
    const text = requestText('INFO', OWN_URI, { toTag: '2' }).replace(
      'Call-ID: x',
      `Call-ID: ${'x'.repeat(3000)}`,
    );
    pod.receive(text);
    expect(pod.finalStatuses).toEqual(['481']);
    pod.mesh.setAlive('b');
    pod.receive(text);
    pod.clock.advance(1_000);
    expect([pod.mesh.sent, pod.finalStatuses]).toEqual([[], ['481']]);
  });

  test('is held and offered again if another pod says nothing for 500 ms', () => {
    const { held } = pod.pod;
    pod.mesh.setAlive('b');
    pod.receive(requestText('INFO', OWN_URI, { toTag: '2' }));
    pod.clock.advance(510);
    expect([held.size, pod.finalStatuses, pod.mesh.sent.length]).toEqual([1, [], 1]);
    pod.clock.advance(RETRIED_MS);
    expect([held.size, pod.finalStatuses, pod.mesh.sent.length]).toEqual([0, [], 2]);
  });

  test.each(['BYE', 'CANCEL'])('waits for a pod that is alive, but not connected yet: %s', (method) => {
    pod.mesh.setAlive('b');
    pod.mesh.isLinked = false;
    pod.receive(requestText(method, OWN_URI, { toTag: '2' }));
    pod.mesh.isLinked = true;
    pod.clock.advance(510 + RETRIED_MS);
    expect(pod.finalStatuses).toEqual([]);
    expect(pod.mesh.sent.map(({ message }) => message.kind)).toEqual(['offer']);
  });
});
