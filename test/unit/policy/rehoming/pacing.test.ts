import { describe, expect, test } from '@jest/globals';
import { Pacing } from '../../../../src/policy/rehoming/pacing.ts';

function leg(id: string, address: string, rank = 0) {
  return { id, peers: [{ address, port: 5060 }], rank, isCounted: true };
}

function fill(pacing: Pacing<ReturnType<typeof leg>>, count: number, address: string): void {
  for (let index = 0; index < count; index++) pacing.queue(leg(`${address}-${String(index)}`, address));
}

/** Takes legs every 10 ms until `untilMs` and releases their slots immediately. */
function drain(pacing: Pacing<ReturnType<typeof leg>>, untilMs: number): number[] {
  const times: number[] = [];
  for (let nowMs = 0; nowMs <= untilMs; nowMs += 10) {
    for (const taken of pacing.take(nowMs)) {
      times.push(nowMs);
      pacing.release(taken.peers[0]);
    }
  }
  return times;
}

describe('Pacing', () => {
  test('limits the rate of the whole pod', () => {
    const pacing = new Pacing({ legsPerSecond: 100, perPeer: { legsPerSecond: 1_000, maxInFlight: 10 } }, 0);
    for (let peer = 0; peer < 300; peer++) fill(pacing, 1, `192.0.2.${String(peer)}`);
    const times = drain(pacing, 2_000);
    expect(times.length).toBeGreaterThanOrEqual(200);
    expect(times.length).toBeLessThanOrEqual(206);
  });

  test('limits the rate of one peer without delaying others', () => {
    const pacing = new Pacing({ legsPerSecond: 10_000, perPeer: { legsPerSecond: 50, maxInFlight: 10 } }, 0);
    fill(pacing, 500, 'trunk');
    fill(pacing, 1, 'phone');
    const first = pacing.take(0).map(({ peers: [peer] }) => peer.address);
    expect(first.filter((address) => address === 'trunk')).toHaveLength(2);
    expect(first).toContain('phone');
    pacing.release({ address: 'trunk', port: 1 });
    pacing.release({ address: 'trunk', port: 1 });
    expect(drain(pacing, 1_000).length).toBeLessThanOrEqual(52);
  });

  test('limits the rate of a peer that answers each request before the next one starts', () => {
    const pacing = new Pacing(
      { legsPerSecond: 4_000, perPeer: { legsPerSecond: 1_000, maxInFlight: 200 } },
      0,
    );
    fill(pacing, 5_000, 'trunk');
    let sent = 0;
    for (let nowMs = 0; nowMs <= 1_000; nowMs += 5)
      for (const {
        peers: [peer],
      } of pacing.take(nowMs, 32)) {
        pacing.release(peer);
        sent++;
      }
    // One second at its rate, and a burst of 50 ms.
    expect(sent).toBe(1_050);
  });

  test('limits the legs in flight at one peer until slots are released', () => {
    const pacing = new Pacing(
      { legsPerSecond: 10_000, perPeer: { legsPerSecond: 10_000, maxInFlight: 3 } },
      0,
    );
    fill(pacing, 10, 'trunk');
    expect(pacing.take(0)).toHaveLength(3);
    expect(pacing.take(100)).toHaveLength(0);
    expect(pacing.nextTakeMs(100)).toBe(Infinity);
    pacing.release({ address: 'trunk', port: 5061 });
    expect(pacing.nextTakeMs(100)).toBe(100);
    expect(pacing.take(100)).toHaveLength(1);
  });

  test('lets the most urgent leg go first, also at a peer that is at its limit', () => {
    const pacing = new Pacing(
      { legsPerSecond: 10_000, perPeer: { legsPerSecond: 10_000, maxInFlight: 1 } },
      0,
    );
    for (const dueAtMs of [Infinity, 300, 100, 200]) pacing.queue(leg(String(dueAtMs), 'trunk', dueAtMs));
    const order: string[] = [];
    for (let step = 0; step < 4; step++) {
      for (const taken of pacing.take(step)) {
        order.push(taken.id);
        pacing.release(taken.peers[0]);
      }
    }
    expect(order).toEqual(['100', '200', '300', 'Infinity']);
  });

  test('counts requests that leave together at each of their peers', () => {
    const pacing = new Pacing({ legsPerSecond: 1_000, perPeer: { legsPerSecond: 10, maxInFlight: 9 } }, 0);
    for (const phone of ['a', 'b'])
      pacing.queue({ peers: [{ address: phone }, { address: 'trunk' }], rank: 0 });
    expect([0, 99, 100].map((nowMs) => pacing.take(nowMs).length)).toEqual([1, 0, 1]);
  });

  test('lets what is not counted pass a peer that does not respond', () => {
    const pacing = new Pacing({ legsPerSecond: 1_000, perPeer: { legsPerSecond: 10, maxInFlight: 1 } }, 0);
    fill(pacing, 3, 'dead');
    pacing.queue({ ...leg('BYE', 'dead', 1), isCounted: false });
    expect(pacing.take(0)).toHaveLength(1);
    expect(pacing.take(pacing.nextTakeMs(0)).map(({ id }) => id)).toEqual(['BYE']);
  });

  test('predicts the time of the next leg correctly', () => {
    const pacing = new Pacing({ legsPerSecond: 4, perPeer: { legsPerSecond: 3, maxInFlight: 9 } }, 0);
    fill(pacing, 3, 'trunk');
    expect(pacing.take(0)).toHaveLength(1);
    const nextMs = pacing.nextTakeMs(0);
    expect(nextMs).toBe(250);
    expect(pacing.take(nextMs)).toEqual([]);
    const held = pacing.nextTakeMs(nextMs);
    expect(held).toBe(334);
    expect(pacing.take(held)).toHaveLength(1);
  });

  test('queues twenty thousand legs of one trunk in linear time', () => {
    const pacing = new Pacing(
      { legsPerSecond: 4_000, perPeer: { legsPerSecond: 1_000, maxInFlight: 200 } },
      0,
    );
    fill(pacing, 20_000, 'trunk');
    expect(drain(pacing, 20_000)).toHaveLength(20_000);
  });
});
