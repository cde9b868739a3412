import { describe, expect, it } from '@jest/globals';
import type { ShardReport } from '../../src/mesh/protocol/index.ts';
import { FIVE, cutBoth, expectSettled, settled, standbys } from './settled-world.ts';
import type { World } from './world.ts';

/* Gaps that a simpler protocol would have, each as the shortest sequence of events that shows it. */

function copyOf(world: World, pod: string): ShardReport | undefined {
  const node = world.node(pod);
  return node.mesh?.report(node.clockMs).shards.find(({ shard }) => shard === 'T');
}

/** Cuts a pod off from all others. */
function isolate(world: World, isolated: string): void {
  for (const pod of world.nodes.keys()) if (pod !== isolated) cutBoth(world, isolated, pod);
}

describe('Trace 18: a standby is paused for 3 s', () => {
  it('a standby that slept for 3 s is not in sync, whatever heartbeats wait in its sockets', () => {
    const world = settled();
    const [first = ''] = standbys(world);
    expect(copyOf(world, first)?.inSync).toBe(true);
    const node = world.node(first);
    node.pause();
    world.run(700);
    node.resume();
    expect(copyOf(world, first)?.inSync).toBe(true);
    node.pause();
    world.run(3100);
    world.node('A').pause();
    node.resume();
    expect(copyOf(world, first)?.inSync).toBe(false);
    world.node('A').resume();
    expectSettled(world);
  });
});

describe('Trace 19: the only copy is on a pod that is cut off', () => {
  it('an owner fetches a record from a pod that was unreachable when it was elected', () => {
    const world = settled({ pods: FIVE, replicationFactor: 1 });
    world.put('A', 'call');
    world.run(200);
    const [holder = ''] = standbys(world);
    isolate(world, holder);
    world.node('A').crash();
    expect(world.actsWithin(8000)).toBeLessThan(8000);
    const owner = world.node(world.actor() ?? '');
    expect(owner.name).not.toBe(holder);
    expect(owner.records.get('T')?.has('call') ?? false).toBe(false);
    world.network.healAll();
    expect(world.runUntil(() => owner.records.get('T')?.has('call') === true, 8000)).toBeLessThan(8000);
  });
});

describe('Trace 20: a standby misses the end of a call', () => {
  it('a comparison shows a standby the end of a call that the owner has forgotten', () => {
    const world = settled();
    world.put('A', 'call');
    world.run(200);
    const [first = ''] = standbys(world);
    isolate(world, first);
    world.run(2500);
    world.end('A', 'call');
    world.run(2500);
    expect(copyOf(world, first)).toMatchObject({ records: 1, ended: 0 });
    world.network.healAll();
    expectSettled(world);
    expect(copyOf(world, first)).toMatchObject({ records: 0, ended: 1 });
  });
});

describe('Trace 21: a comparison is interrupted', () => {
  it('an interrupted comparison leaves nothing that the next one could mistake for its own', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const world = settled({}, seed);
      world.network.conditions = { ...world.network.conditions, delayMs: [1, 12] };
      world.node('A').padding = 4000;
      for (let time = 0; time < 40; time++) {
        world.put('A', `call ${String(time)}`);
        if (time % 3 === 2) world.end('A', `call ${String(time - 2)}`);
        world.network.breakStream('A', time % 2 === 0 ? 'B' : 'C');
        world.run(world.random() * 120);
      }
      expectSettled(world);
      expect(copyOf(world, 'A')?.records).toBe(27);
    }
  });
});

describe('Trace 22: the receiver of a handover never hears of it', () => {
  it('the owner claims the shard again when the receiver never hears of the release', () => {
    const world = settled();
    world.node('A').call((mesh, nowMs) => {
      expect(mesh.handOver('T', 'B', nowMs)).toBeUndefined();
    });
    cutBoth(world, 'A', 'B');
    world.run(500);
    expect(world.actor()).toBeUndefined();
    expect(world.actsWithin(4000, 'A')).toBeLessThan(2500);
    expect(world.epoch()).toBe(2);
    world.network.healAll();
    expectSettled(world);
    expect(world.actor()).toBe('A');
  });
});
