import { describe, expect, test } from '@jest/globals';
import { resetsOf } from '../../src/common/epoch.ts';
import { IS_NIGHTLY } from '../nightly.ts';
import { runResetChaos } from './reset-chaos.ts';
import { addNewPod, cutOff, giveUp, harmful } from './roster-reset.ts';
import { cutBoth, settled } from './settled-world.ts';
import type { World } from './world.ts';

/** A probe reaches a pod of the new roster, and its answer comes back. */
const FIRST_CONTACT_MS = 150;
/** Pods of the new roster probe those that were given up once a second. */
const UNKNOWN_CONTACT_MS = 1200;

/** A owns T. A and B are cut off and given up, and C goes on with the new pods D and E. */
function divided(seed = 1): World {
  const world = settled({}, seed);
  for (const call of ['old 1', 'old 2']) world.put('A', call);
  world.run(100);
  for (const pod of ['D', 'E']) addNewPod(world, pod);
  cutOff(world, ['A', 'B']);
  world.run(3000);
  giveUp(world, ['A', 'B']);
  expect(world.actsWithin(10_000)).toBeLessThan(10_000);
  world.run(2000);
  return world;
}

describe('Trace 25: a majority is given up while it is cut off, and comes back', () => {
  test('the pods of the old roster stop with the first answer from a pod of the new one', () => {
    const world = divided();
    expect(harmful(world)).toEqual(['A']);
    world.network.healAll();
    world.run(FIRST_CONTACT_MS);
    expect(harmful(world)).toEqual([]);
    for (let second = 0; second < 20; second++) {
      world.run(1000);
      expect(harmful(world)).toEqual([]);
    }
    for (const pod of ['A', 'B']) expect(world.effects(pod, 'removed')).toHaveLength(1);
  });

  test('no epoch of the old roster reaches those of the new one, however many it uses', () => {
    const world = divided();
    for (let round = 0; round < 10; round++) {
      const owner = harmful(world)[0] === 'A' ? 'A' : 'B';
      world.node(owner).call((mesh, nowMs) => {
        mesh.handOver('T', owner === 'A' ? 'B' : 'A', nowMs);
      });
      world.run(2500);
    }
    const owner = (pod: string): number => world.node(pod).mesh?.ownerOf('T')?.epoch ?? 0;
    expect(owner('A')).toBeGreaterThan(5);
    expect([owner('A'), owner('C')].map(resetsOf)).toEqual([0, 1]);
    world.network.healAll();
    world.run(2000);
    expect(owner('A')).toBe(owner('C'));
  });

  test('a pod that reaches only another given-up pod learns of the reset from it', () => {
    const world = divided();
    cutBoth(world, 'A', 'C');
    for (const pod of ['C', 'D', 'E']) {
      world.network.heal('B', pod);
      world.network.heal(pod, 'B');
    }
    world.run(2 * FIRST_CONTACT_MS);
    expect(harmful(world)).toEqual([]);
  });

  test('pods that know nobody in the new roster learn of the reset from pods that they do not know', () => {
    const world = divided();
    cutOff(world, ['C']);
    for (const lost of ['A', 'B']) {
      world.network.heal(lost, 'D');
      world.network.heal('D', lost);
    }
    world.run(UNKNOWN_CONTACT_MS);
    expect(harmful(world)).toEqual([]);
  });

  test('the new owner gets the calls that only the old one has, and asks the endpoints of those that it ended', () => {
    const world = divided();
    const owner = world.actor() ?? '';
    expect([...(world.node(owner).records.get('T')?.keys() ?? [])].sort()).toEqual(['old 1', 'old 2']);
    world.put('A', 'new');
    world.end('A', 'old 1');
    world.run(1000);
    world.network.healAll();
    world.run(5000);
    expect(world.actor()).toBe(owner);
    const records = world.node(owner).records.get('T');
    expect([...(records?.keys() ?? [])].sort()).toEqual(['new', 'old 1', 'old 2']);
    expect(records?.get('old 1')?.isStale).toBe(true);
    expect(records?.get('old 2')?.isStale).toBe(false);
  });

  test('the new owner asks the endpoints of a call that both have changed, since the old one may have re-homed it last', () => {
    const world = divided();
    const owner = world.actor() ?? '';
    for (const pod of ['A', owner]) world.put(pod, 'old 1');
    world.run(1000);
    world.network.healAll();
    world.run(5000);
    const records = world.node(owner).records.get('T');
    expect(['old 1', 'old 2'].map((key) => records?.get(key)?.isStale)).toEqual([true, false]);
  });

  test('a given-up pod that restarts acts for no shard, and is not removed a second time', () => {
    const world = divided();
    world.network.healAll();
    world.run(1000);
    world.node('A').crash();
    world.run(100);
    world.node('A').start();
    world.run(10_000);
    expect(harmful(world)).toEqual([]);
    expect(world.effects('A', 'removed')).toHaveLength(1);
  });

  test('a new pod that its peers do not know yet is not removed', () => {
    const world = settled();
    const { options } = world.node('A');
    world.add('D', options).start();
    world.run(3000);
    expect(world.effects('D', 'removed')).toEqual([]);
  });
});

describe('A reset of the roster without any subset of pods', () => {
  test('no pod that was given up acts once it has heard of the reset, and the new roster settles', () => {
    const failures: string[] = [];
    for (let seed = 1; seed <= (IS_NIGHTLY ? 60 : 15); seed++)
      try {
        runResetChaos(seed);
      } catch (error) {
        failures.push(`seed ${String(seed)}: ${String(error)}`);
      }
    expect(failures).toEqual([]);
  }, 60_000);
});
