import { describe, expect, it } from '@jest/globals';
import { nightlyTest } from '../nightly.ts';
import { FIVE, THREE, expectSettled, settled } from './settled-world.ts';
import { World } from './world.ts';

/** Cuts the connections from other pods to A, but not those from A to them. */
function deafen(world: World, others: readonly string[]): void {
  for (const pod of others) world.network.cut(pod, 'A');
}

/** From now on, the process alternates between running for some tens of ms and waiting for the CPU, for up to 0.7 s. */
function starve(world: World, pod: string): void {
  const { events } = world.network;
  const node = world.node(pod);
  const run = (): void => {
    node.resume();
    events.put(world.nowMs + 20 + 100 * world.random(), () => {
      node.pause();
      events.put(world.nowMs + 700 * world.random() ** 2, run);
    });
  };
  run();
}

describe('Trace 17: an owner whose probes arrive, but who receives no responses', () => {
  it('the deaf owner stops, and another pod takes over', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const world = settled({}, seed);
      world.put('A', 'call');
      world.run(50);
      deafen(world, ['B', 'C']);
      world.run(900);
      expect(world.actor()).toBeUndefined();
      expect(world.actsWithin(6000)).toBeLessThan(4500);
      expect(world.actor()).not.toBe('A');
      expect(
        world
          .node(world.actor() ?? '')
          .records.get('T')
          ?.has('call'),
      ).toBe(true);
      world.run(3000);
      world.network.healAll();
      expectSettled(world);
      expect(world.actor()).not.toBe('A');
    }
  });

  it('a deaf owner that hears again while its voters withhold goes on alone in a new epoch', () => {
    const epochs = new Set<number>();
    for (let seed = 1; seed <= 20; seed++) {
      const world = settled({}, seed);
      deafen(world, ['B', 'C']);
      world.run(1250 + 60 * seed);
      world.network.healAll();
      expectSettled(world);
      epochs.add(world.epoch());
    }
    expect(epochs.has(2)).toBe(true);
  });

  it('an owner that was deaf for a moment keeps its epoch', () => {
    const world = settled();
    deafen(world, ['B', 'C']);
    world.run(900);
    expect(world.actor()).toBeUndefined();
    world.network.healAll();
    expect(world.actsWithin(500, 'A')).toBeLessThan(400);
    expect(world.epoch()).toBe(1);
  });

  it('an owner that does not hear a minority keeps its lease', () => {
    const world = settled({ pods: FIVE });
    deafen(world, ['D', 'E']);
    for (let ms = 0; ms < 6000; ms += 100) {
      world.run(100);
      expect(world.actor()).toBe('A');
    }
    expect(world.epoch()).toBe(1);
  });

  it('an owner whose voters were away renews its lease in the same epoch', () => {
    const world = settled();
    for (const pod of ['B', 'C']) world.node(pod).crash();
    world.run(8000);
    expect(world.actor()).toBeUndefined();
    for (const pod of THREE.slice(1)) world.node(pod).start();
    expect(world.actsWithin(2500, 'A')).toBeLessThan(2000);
    expect(world.epoch()).toBe(1);
  });

  nightlyTest('owners that are short of CPU time are not deaf, and nearly always keep their epochs', () => {
    const changedSeeds: number[] = [];
    for (let seed = 1; seed <= 100; seed++) {
      const shards = ['T', 'U', 'V'];
      const world = new World(seed, { pods: THREE, shards });
      world.startAll();
      world.run(6000);
      const epochs = shards.map((shard) => world.epoch(shard));
      for (const pod of THREE) starve(world, pod);
      world.run(60_000);
      const elections = THREE.flatMap((pod) => world.effects(pod, 'takenOver'));
      expect(elections).not.toContainEqual(
        expect.objectContaining({ why: expect.stringContaining('no probe responses') }),
      );
      if (shards.some((shard, index) => world.epoch(shard) !== epochs[index])) changedSeeds.push(seed);
    }
    // In about one run of 150, the pauses add up so that a pod is silent for a whole suspectAfter.
    expect(changedSeeds.length).toBeLessThanOrEqual(3);
  });
});
