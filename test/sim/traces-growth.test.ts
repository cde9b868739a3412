import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { IS_NIGHTLY, nightlyTest } from '../nightly.ts';
import { runChaos } from './chaos.ts';
import { CostMeter, numbered, type Costs } from './costs.ts';
import { RELIABLE } from './network.ts';
import { cutBoth, expectSettled } from './settled-world.ts';
import { World } from './world.ts';

/** The fewest pods that probe sparingly, and ten times the usual three. */
const LARGE = IS_NIGHTLY ? 30 : 9;
const REST_INTERVAL_MS = 480;

afterEach(() => {
  jest.restoreAllMocks();
});

function cluster(pods: number, shards: number): { world: World; meter: CostMeter } {
  const world = new World(1, { pods: numbered('p', pods), shards: numbered('s', shards) });
  return { world, meter: new CostMeter(world) };
}

function start(world: World): void {
  world.startAll();
  world.run(2500);
  expectSettled(world, 1500);
}

/** Lost leases, and pods that were taken for dead. */
function troubles(world: World): unknown[] {
  return world.log.filter(
    ({ effect }) => (effect.kind === 'lease' && !effect.held) || (effect.kind === 'member' && !effect.alive),
  );
}

function shardsOf(world: World, pod: string): string[] {
  return world.shards.filter((shard) => world.actor(shard) === pod);
}

function drain(world: World, pod: string): void {
  for (const shard of shardsOf(world, pod))
    world.node(pod).call((mesh, nowMs) => {
      mesh.handOver(shard, mesh.report(nowMs, shard).shards[0]?.standbys[0] ?? '', nowMs);
    });
}

describe('Trace 32: three pods have many shards', () => {
  it('a start, a drain and a failover with 1,024 shards take a bounded amount of work for each shard', () => {
    const { world, meter } = cluster(3, 1024);
    const expectLinear = ({ datagrams, streamBytes, visits }: Costs): void => {
      expect(datagrams / 1024).toBeLessThan(2);
      expect(streamBytes / 1024).toBeLessThan(10_000);
      expect(visits / 1024).toBeLessThan(500);
    };
    const after = (change: () => void): Costs =>
      meter.measure(() => {
        change();
        world.run(1000);
        expectSettled(world, 500);
      });
    expectLinear(meter.measure(start.bind(undefined, world)));
    expectLinear(after(drain.bind(undefined, world, 'p1')));
    expect(shardsOf(world, 'p1')).toEqual([]);
    expect(troubles(world)).toEqual([]);
    expectLinear(after(() => world.node('p0').crash()));
    expect(Math.max(...world.shards.map((shard) => world.epoch(shard)))).toBe(3);
  }, 60_000);

  it('a pod that no voter answers sends hardly more for 1,024 shards than for 32', () => {
    const [few = 0, many = 0] = [32, 1024].map((shards) => {
      const { world, meter } = cluster(3, shards);
      world.node('p0').start();
      world.run(5000);
      return meter.measure(() => world.run(3000)).datagrams;
    });
    expect(many).toBeLessThan(1.2 * few);
    expect(many).toBeLessThan(300);
  });

  it('the leases of all shards outlive lost probes, although the other probes of their round arrive', () => {
    const { world } = cluster(3, 300);
    start(world);
    world.network.conditions = { ...RELIABLE, loss: 0.1 };
    world.run(10_000);
    expect(troubles(world)).toEqual([]);
  }, 60_000);
});

describe('Trace 33: a large cluster rests', () => {
  function resting(shards = LARGE): { world: World; meter: CostMeter } {
    const { world, meter } = cluster(LARGE, shards);
    start(world);
    world.run(2000);
    return { world, meter };
  }

  it.each([3, 4 * LARGE])(
    'with %d shards, each pair of pods exchanges one probe and one answer in a round, and only standbys get heartbeats',
    (shards) => {
      const { world, meter } = resting(shards);
      const rounds = 20;
      const { datagrams, frames } = meter.measure(() => world.run(rounds * REST_INTERVAL_MS));
      expect(datagrams / rounds / (LARGE * (LARGE - 1))).toBeLessThan(1.2);
      // Two standbys for each shard, and a heartbeat in every third round.
      expect(frames / rounds / shards).toBeLessThan(0.75);
      expect(troubles(world)).toEqual([]);
    },
    60_000,
  );

  it('a silent pod is dead for all others after suspectAfter, and they keep their leases', () => {
    const { world } = resting();
    const [shard = ''] = shardsOf(world, 'p1');
    world.node('p1').crash(true);
    world.run(1010);
    expect(troubles(world)).toHaveLength(LARGE - 1);
    expect(world.actsWithin(300, undefined, shard)).toBeLessThan(300);
    world.run(2000);
    expect(troubles(world)).toHaveLength(LARGE - 1);
  }, 60_000);

  it('an owner that is cut off from all pods that it probes keeps its lease with the help of the others', () => {
    const { world } = resting();
    const following = [...world.nodes.keys()].sort().slice(1, Math.ceil(LARGE / 2));
    for (const pod of following) cutBoth(world, 'p0', pod);
    world.run(3000);
    expect(world.effects('p0', 'lease')).toEqual([]);
    expect(shardsOf(world, 'p0')).toHaveLength(1);
  }, 60_000);

  it('a pod that was deaf tells all voters when that is over, also those that it does not probe at rest', () => {
    const { world } = resting();
    const others = [...world.nodes.keys()].slice(1);
    for (const pod of others) world.network.cut(pod, 'p0');
    world.run(1300);
    world.network.healAll();
    world.run(4000);
    expectSettled(world, 1000);
    expect(world.notes('claim-refused').filter(({ pod }) => pod !== 'p0')).toEqual([]);
  }, 60_000);

  it('pods whose answers take longer than a round do not probe more often than each 240 ms', () => {
    const { world, meter } = resting();
    world.network.conditions = { ...RELIABLE, delayMs: [100, 200] };
    world.run(3000);
    const { datagrams } = meter.measure(() => world.run(2400));
    expect(datagrams / 10 / (2 * LARGE * (LARGE - 1))).toBeLessThan(1.4);
  }, 60_000);

  nightlyTest(
    'lost packets cost no lease and no pod its life',
    () => {
      const { world } = resting();
      world.network.conditions = { ...RELIABLE, loss: 0.05 };
      world.run(20_000);
      expect(troubles(world)).toEqual([]);
    },
    120_000,
  );
});

describe('A large cluster that starts with slow disks', () => {
  it('sends at most four times the probes of a busy one in any second', () => {
    const { world, meter } = cluster(LARGE, 12);
    world.network.conditions = { ...RELIABLE, delayMs: [10, 150], diskMs: [2000, 4000] };
    world.startAll();
    const perSecond = Array.from({ length: 14 }, () => meter.measure(() => world.run(1000)).datagrams);
    expect(Math.max(...perSecond)).toBeLessThan((4 * 2 * LARGE * (LARGE - 1)) / 0.24);
    expectSettled(world, 15_000);
  }, 60_000);
});

describe('Random faults violate no guarantee', () => {
  const seeds = IS_NIGHTLY ? [1, 2, 3, 4, 5, 6, 7, 8] : [2];

  it.each(seeds)(
    'among nine pods at rest, with seed %d',
    (seed) => {
      const size = { pods: numbered('p', 9), shards: numbered('s', 9), hasRecords: false };
      expect(runChaos(seed, size).takenOver).toBeGreaterThanOrEqual(9);
    },
    60_000,
  );

  it.each(seeds)(
    'with 200 shards, with seed %d',
    (seed) => {
      const size = { pods: numbered('p', 3), shards: numbered('s', 200), hasRecords: false };
      expect(runChaos(seed, size).takenOver).toBeGreaterThanOrEqual(200);
    },
    60_000,
  );
});
