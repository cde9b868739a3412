import { describe, expect, it } from '@jest/globals';
import { granted, settled } from '../../../sim/settled-world.ts';
import type { World } from '../../../sim/world.ts';

/** Asks a pod to hand a shard over; returns its reason if it does not. */
function handOver(world: World, pod: string, shard: string, to: string): string | undefined {
  let reason: string | undefined;
  world.node(pod).call((mesh, nowMs) => {
    reason = mesh.handOver(shard, to, nowMs);
  });
  return reason;
}

describe('Handover', () => {
  it('does not begin without ownership and a standby in sync', () => {
    const world = settled();
    expect(handOver(world, 'B', 'T', 'C')).toMatch(/does not own/);
    expect(handOver(world, 'A', 'nothing', 'C')).toMatch(/no such shard/);
    expect(handOver(world, 'A', 'T', 'nobody')).toMatch(/not in sync/);
    expect(handOver(world, 'A', 'T', 'B')).toBeUndefined();
    expect(handOver(world, 'A', 'T', 'C')).toMatch(/paused/);
  });

  it('informs the programs of both pods', () => {
    const world = settled();
    expect(handOver(world, 'A', 'T', 'B')).toBeUndefined();
    world.actsWithin(1000, 'B');
    expect(world.effects('A', 'paused')).toMatchObject([{ shard: 'T', epoch: 1, to: 'B' }]);
    expect(world.effects('A', 'lost')).toMatchObject([{ epoch: 1, owner: { epoch: 2, pod: 'B' } }]);
    expect(world.effects('B', 'takenOver')).toMatchObject([
      { epoch: 2, reason: 'handover', inSync: true, previous: { epoch: 1, pod: 'A' } },
    ]);
  });

  it('gives the receiver 2 s to claim the shard, and twice as long at the next try', () => {
    const world = settled();
    const waits = [1, 2].map(() => {
      expect(handOver(world, 'A', 'T', 'B')).toBeUndefined();
      // The release is lost, and the receiver is alive.
      world.network.breakStream('A', 'B');
      const waitedMs = world.actsWithin(10_000, 'A');
      world.run(2000);
      return Math.floor(waitedMs / 1000);
    });
    expect(waits).toEqual([2, 4]);
  });

  it('ends early when the receiver dies', () => {
    const world = settled();
    world.node('B').pause();
    expect(handOver(world, 'A', 'T', 'B')).toBeUndefined();
    expect(world.actsWithin(5000, 'A')).toBeLessThan(1500);
  });

  it('waits for a receiver that falls asleep in the middle of its claim', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const world = settled({}, seed);
      expect(handOver(world, 'A', 'T', 'B')).toBeUndefined();
      world.runUntil(() => granted(world.node('C')) > 1, 1000);
      world.node('B').pause();
      world.run(700);
      world.node('B').resume();
      expect(world.actsWithin(1000, 'B')).toBeLessThan(1000);
      world.run(3000);
      expect(world.effects('A', 'takenOver')).toHaveLength(1);
      expect(world.effects('B', 'takenOver')).toHaveLength(1);
    }
  });
});
