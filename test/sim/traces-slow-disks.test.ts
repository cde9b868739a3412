import { describe, expect, it } from '@jest/globals';
import { IS_NIGHTLY } from '../nightly.ts';
import { RELIABLE } from './network.ts';
import { cutBoth, FIVE, granted, settled, standbys, THREE } from './settled-world.ts';
import { World } from './world.ts';

/* Protocol §9 lists the traces and their tests. */

const SHARDS = ['T', 'U', 'V', 'W'];
const SEEDS = IS_NIGHTLY ? 10 : 3;
/** The simulated disks write each version of the voter file, one after the other. */
const DECIDED_WITHIN_MS = 30_000;
/** The epoch after that of A. */
const NEXT_EPOCH = 2;

/** A cluster in which A owns all shards, and each write to a disk takes several attempts' time from now on. */
function withSlowDisks(pods: string[], seed: number): World {
  const preferred = new Map(SHARDS.map((shard) => [shard, 'A']));
  const world = settled({ pods, shards: SHARDS, preferred }, seed);
  world.network.conditions = { ...RELIABLE, diskMs: [1000, 3000] };
  return world;
}

/** The highest epoch in which a shard is owned once somebody acts for each; Infinity if that does not happen. */
function epochOfDecision(world: World): number {
  const isDecided = (): boolean => SHARDS.every((shard) => world.actor(shard) !== undefined);
  if (world.runUntil(isDecided, DECIDED_WITHIN_MS) === Infinity) return Infinity;
  const epochOf = (shard: string): number =>
    world.node(world.actor(shard) ?? '').mesh?.ownerOf(shard)?.epoch ?? Infinity;
  return Math.max(...SHARDS.map(epochOf));
}

describe.each([{ pods: THREE }, { pods: FIVE }])('Trace 29: slow disks, $pods.length pods', ({ pods }) => {
  it('the receiver of a handover and the owner do not outbid each other', () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const world = withSlowDisks(pods, seed);
      world.node('A').call((mesh, nowMs) => {
        for (const { shard, standbys } of mesh.report(nowMs).shards)
          expect(mesh.handOver(shard, standbys[0] ?? '', nowMs)).toBeUndefined();
      });
      expect(epochOfDecision(world)).toBe(NEXT_EPOCH);
    }
  });

  it('the standbys of a dead owner do not outbid each other', () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const world = withSlowDisks(pods, seed);
      world.node('A').crash(true);
      expect(epochOfDecision(world)).toBe(NEXT_EPOCH);
    }
  });
});

/** Gives a pod a disk of its own, and returns the function that makes it hang for good. */
function withFailingDisk(world: World, pod: string): () => void {
  let hangs = false;
  world.add(pod, world.node(pod).options, {
    role: 'proxy',
    store: (_, saved) => {
      if (!hangs) world.network.events.put(world.nowMs + 1, saved);
    },
  });
  return () => {
    hangs = true;
  };
}

/** Makes the datagrams from and to a pod take a millisecond longer, so that its answers come last. */
function moveAway({ network }: World, pod: string): void {
  const send = network.sendDatagram.bind(network);
  network.sendDatagram = (from, to, bytes) => {
    const sendNow = (): void => {
      send(from, to, bytes);
    };
    if (from === pod || to === pod) network.after(1, sendNow);
    else sendNow();
  };
}

describe('Trace 29: a disk that hangs for good', () => {
  it('a claimant that cannot write its own grant does not hold up a majority without it', () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const world = new World(seed, { pods: ['A', 'B'], witnesses: ['W'], preferred: new Map([['T', 'A']]) });
      const hang = withFailingDisk(world, 'B');
      world.startAll();
      world.run(10_000);
      moveAway(world, 'W');
      cutBoth(world, 'B', 'W');
      world.run(3000);
      hang();
      world.node('A').call((mesh, nowMs) => {
        expect(mesh.handOver('T', 'B', nowMs)).toBeUndefined();
      });
      expect(world.actsWithin(5000, 'A')).toBeLessThan(5000);
    }
  });

  it('a voter that cannot write its grant to a dead claimant does not hold up the next one', () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const world = new World(seed, { pods: FIVE, preferred: new Map([['T', 'A']]) });
      const hang = withFailingDisk(world, 'C');
      world.startAll();
      world.run(10_000);
      hang();
      const [receiver = ''] = standbys(world).filter((pod) => pod !== 'C');
      world.node('A').call((mesh, nowMs) => mesh.handOver('T', receiver, nowMs));
      world.runUntil(() => granted(world.node('C')) === NEXT_EPOCH, 1000);
      world.node(receiver).crash(true);
      // Only with the answer of C is there a majority for the pre-vote.
      const [silent = '', other = ''] = ['B', 'D', 'E'].filter((pod) => pod !== receiver);
      world.node(silent).pause();
      expect(world.runUntil(() => granted(world.node(other)) > NEXT_EPOCH, 5000)).toBeLessThan(5000);
    }
  });
});
