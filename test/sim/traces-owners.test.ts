import { describe, expect, it } from '@jest/globals';
import { RELIABLE } from './network.ts';
import { THREE, settled, standbys, cutBoth, granted, expectSettled } from './settled-world.ts';
import { World } from './world.ts';

/* Protocol §9 lists the traces and their tests. */

describe('Trace 2: a voter that has granted an epoch rejects frames of older ones', () => {
  it('a change by a superseded owner is not acknowledged, and is merged after healing', () => {
    const world = settled();
    world.node('A').pause();
    for (const pod of ['B', 'C']) world.network.cut(pod, 'A');
    world.actsWithin(3000);
    const owner = world.actor() ?? '';
    world.node('A').resume();
    world.put('A', 'late');
    world.run(50);
    expect(world.ledger.protected.has('T late')).toBe(false);
    world.network.healAll();
    expectSettled(world);
    expect(world.actor()).toBe(owner);
    expect(world.node(owner).records.get('T')?.has('late')).toBe(true);
  });
});

describe('Trace 6: an owner that does not reach its voters', () => {
  it('an owner whose packets are lost in one direction stops before another pod takes over', () => {
    const world = settled();
    for (const pod of ['B', 'C']) world.network.cut('A', pod);
    while (world.actor() === 'A') world.run(10);
    expect(world.actor()).toBeUndefined();
    expect(world.actsWithin(1500)).toBeLessThan(700);
    expect(world.actor()).not.toBe('A');
    world.network.healAll();
    expectSettled(world);
  });

  it('an owner that wakes from a pause does not act on its overdue timers', () => {
    const world = settled();
    world.node('A').pause();
    world.run(3000);
    expect(['B', 'C']).toContain(world.actor());
    world.node('A').resume();
    expectSettled(world);
    expect(world.actor()).not.toBe('A');
  });
});

describe('Trace 7: a grant ends the lease of the former owner', () => {
  it('voters that granted a higher epoch do not renew the lease, and the owner claims a still higher one', () => {
    const world = settled();
    for (const pod of ['B', 'C']) world.network.cut('A', pod);
    const voted = (): boolean => ['B', 'C'].every((pod) => granted(world.node(pod)) === 2);
    expect(world.runUntil(voted, 3000)).toBeLessThan(3000);
    cutBoth(world, 'B', 'C');
    for (const pod of ['B', 'C']) world.network.heal('A', pod);
    world.run(150);
    expect(world.actor()).toBeUndefined();
    expect(world.actsWithin(3000, 'A')).toBeLessThan(3000);
    expect(world.node('A').mesh?.ownerOf('T')?.epoch).toBeGreaterThan(2);
    world.network.healAll();
    expectSettled(world);
  });

  it('a successor that claims a higher epoch before it has acted still reports the death of the former owner', () => {
    const shards = ['T', 'U', 'V', 'W'];
    let reelections = 0;
    for (let seed = 1; seed <= 40; seed++) {
      const world = settled({ shards, preferred: new Map(shards.map((shard) => [shard, 'A'])) }, seed);
      world.network.conditions = { ...RELIABLE, delayMs: [0.1, 500], diskMs: [1, 400], loss: 0.25 };
      world.node('A').crash(true);
      world.run(8000);
      for (const shard of shards) {
        const log = world.log.filter(
          ({ pod, effect }) => pod !== 'A' && 'shard' in effect && effect.shard === shard,
        );
        const at = log.findIndex(({ effect }) => effect.kind === 'takenOver');
        const first = log[at];
        if (first === undefined) continue;
        expect(first.effect).not.toMatchObject({ reason: 'renew' });
        expect(first.effect).not.toMatchObject({ previous: { pod: first.pod } });
        const elections = log
          .slice(0, at)
          .filter(
            ({ pod, effect }) =>
              pod === first.pod && effect.kind === 'note' && effect.code === 'claim-elected',
          );
        if (elections.length > 1) reelections++;
        const firstEpoch = Number(/epoch (\d+)/.exec(JSON.stringify(elections[0]))?.[1]);
        expect(first.effect).toMatchObject({ firstEpoch });
      }
    }
    expect(reelections).toBeGreaterThan(0);
  });
});

describe('Trace 8: a restart that nobody has noticed', () => {
  it('an owner that restarts at once loses its shards to a pod that holds the copies', () => {
    const world = settled();
    for (let call = 0; call < 20; call++) world.put('A', `call ${String(call)}`);
    world.run(50);
    world.node('A').crash(true);
    world.run(5);
    world.node('A').start();
    world.actsWithin(5000);
    expect(['B', 'C']).toContain(world.actor());
    expect(world.node(world.actor() ?? '').records.get('T')?.size).toBe(20);
  });

  it('a voter that restarts grants nothing until suspectAfter has passed', () => {
    const world = settled();
    cutBoth(world, 'A', 'B');
    world.run(2000);
    expect(world.actor()).toBe('A');
    world.node('C').crash();
    world.run(20);
    world.node('C').start();
    const startedMs = world.nowMs;
    world.node('A').crash();
    world.node('B').refused('A');
    world.actsWithin(5000);
    expect(world.nowMs - startedMs).toBeGreaterThanOrEqual(1000);
  });
});

describe('Trace 9: all pods restart at once', () => {
  it('every shard has an owner again within 5 s', () => {
    const world = settled();
    for (const node of world.nodes.values()) node.crash();
    world.run(500);
    world.startAll();
    expect(world.actsWithin(10_000)).toBeLessThan(5000);
    expectSettled(world);
  });
});

describe('Trace 10: a handover', () => {
  it('the old owner goes on alone when the receiver dies after its claim was granted', () => {
    const world = settled();
    const [to = '', other = ''] = standbys(world);
    world.put('A', 'call');
    world.run(50);
    world.node('A').call((mesh, nowMs) => {
      expect(mesh.handOver('T', to, nowMs)).toBeUndefined();
    });
    expect(world.actor()).toBeUndefined();
    world.runUntil(() => granted(world.node(other)) === 2, 1000);
    world.node(to).crash();
    expect(world.actsWithin(4000, 'A')).toBeLessThan(4000);
    expect(world.node('A').mesh?.ownerOf('T')?.epoch).toBeGreaterThan(2);
    world.run(2000);
    expect(world.actor()).toBe('A');
    expect(world.node('A').records.get('T')?.has('call')).toBe(true);
  });

  it('a handover takes less than 100 ms and loses no record', () => {
    const world = settled();
    const [to = ''] = standbys(world);
    for (let call = 0; call < 50; call++) world.put('A', `call ${String(call)}`);
    world.node('A').call((mesh, nowMs) => mesh.handOver('T', to, nowMs));
    expect(world.actsWithin(1000, to)).toBeLessThan(100);
    expect(world.node(to).records.get('T')?.size).toBe(50);
    expectSettled(world);
  });
});

describe('Trace 11: two claimants on a slow and lossy network', () => {
  it('one of them is elected within 1.1 s in 99 % of the runs, with few epochs used', () => {
    const SEEDS = 200;
    const conditions = {
      delayMs: [25, 35] as [number, number],
      loss: 0.1,
      duplicate: 0,
      reorder: 0,
      diskMs: [1, 5] as [number, number],
    };
    let late = 0;
    let epochs = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const world = new World(seed, { pods: THREE, preferred: new Map([['T', 'A']]), conditions });
      world.startAll();
      world.actsWithin(8000, 'A');
      world.run(2000);
      world.node('A').crash(true);
      const dead = () =>
        world.log.filter(({ effect }) => effect.kind === 'member' && effect.pod === 'A' && !effect.alive)
          .length;
      world.runUntil(() => dead() === 2, 3000);
      const startMs = world.nowMs;
      world.runUntil(() => world.epoch() > 1, 5000);
      if (world.nowMs - startMs > 1100) late++;
      epochs += world.epoch() - 1;
    }
    expect(late).toBeLessThanOrEqual(SEEDS / 100);
    expect(epochs / SEEDS).toBeLessThan(1.2);
  });
});
