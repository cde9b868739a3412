import { describe, expect, it } from '@jest/globals';
import { RELIABLE } from './network.ts';
import { THREE, settled } from './settled-world.ts';
import { World } from './world.ts';

describe('Timing', () => {
  it('every shard has an owner within 3 s of a clean start, and each pod owns as many', () => {
    const shards = ['T', 'U', 'V', 'W', 'X', 'Y'];
    const world = new World(3, { pods: THREE, shards });
    world.startAll();
    world.runUntil(() => shards.every((shard) => world.actor(shard) !== undefined), 10_000);
    expect(world.nowMs).toBeLessThan(3000);
    const owned = THREE.map((pod) => shards.filter((shard) => world.actor(shard) === pod).length);
    expect(owned).toEqual([2, 2, 2]);
  });

  it('a killed owner is replaced within 100 ms, and a silent one within suspectAfter + 200 ms', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const killed = settled({}, seed);
      killed.node('A').crash();
      expect(killed.actsWithin(2000)).toBeLessThan(100);
      const silent = settled({}, seed);
      silent.node('A').crash(true);
      expect(silent.actsWithin(3000)).toBeLessThan(1200);
    }
  });

  it('a killed owner is replaced by the first claim or the second as a rule, also where messages and disks take hundreds of ms', () => {
    const epochs: number[] = [];
    for (let seed = 1; seed <= 20; seed++) {
      const shards = ['T', 'U', 'V', 'W', 'X', 'Y'];
      const world = new World(seed, { pods: THREE, shards });
      world.startAll();
      world.run(5000);
      const orphans = shards.filter((shard) => world.actor(shard) === 'A');
      world.network.conditions = { ...RELIABLE, delayMs: [1, 200], diskMs: [20, 300] };
      world.node('A').crash();
      const isOver = (): boolean =>
        orphans.every((shard) => world.epoch(shard) > 1 && world.actor(shard) !== undefined);
      expect(world.runUntil(isOver, 10_000)).toBeLessThan(3000);
      epochs.push(Math.max(...orphans.map((shard) => world.epoch(shard))));
    }
    // About one seed in a hundred takes a third claim.
    expect(epochs.filter((epoch) => epoch > 3).length).toBeLessThanOrEqual(1);
    expect(Math.max(...epochs)).toBeLessThanOrEqual(4);
  });
});
