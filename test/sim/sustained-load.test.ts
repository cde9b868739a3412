import { describe, expect, it } from '@jest/globals';
import { nightlyTest } from '../nightly.ts';
import { RELIABLE } from './network.ts';
import { cutBoth, expectSettled, settled, standbys } from './settled-world.ts';
import type { World } from './world.ts';

/** Lets A end this many records each second. Returns the bytes that were sent on streams meanwhile. */
function endCalls(world: World, perSecond: number, seconds: number): number {
  const before = world.network.streamBytes;
  for (let second = 0; second < seconds; second++) {
    world.node('A').call((mesh, nowMs) => {
      for (let call = 0; call < perSecond; call++)
        mesh.end('T', `${nowMs.toFixed(0)} ${String(call)}`, nowMs);
    });
    world.run(1000);
  }
  return world.network.streamBytes - before;
}

function endsAt(world: World, pod: string): number | undefined {
  const node = world.node(pod);
  return node.mesh?.report(node.clockMs).shards[0]?.ended;
}

describe('a shard that has been busy for longer than ends are remembered', () => {
  it.each([1, 2])(
    'costs no more than before, and is taken over without listing its ends (seed %d)',
    (seed) => {
      const world = settled({}, seed);
      const firstBytes = endCalls(world, 50, 180);
      endCalls(world, 50, 540);
      expect(endCalls(world, 50, 180)).toBeLessThan(1.2 * firstBytes);
      const before = world.network.streamBytes;
      world.node('A').crash();
      expectSettled(world);
      expect(world.network.streamBytes - before).toBeLessThan(20_000);
    },
  );

  nightlyTest('compares 500,000 ends with a standby that missed some, without filling the stream', () => {
    const world = settled();
    const [standby = ''] = standbys(world);
    endCalls(world, 5000, 80);
    cutBoth(world, 'A', standby);
    endCalls(world, 5000, 20);
    world.network.healAll();
    expectSettled(world);
    expect(['A', 'B', 'C'].map((pod) => endsAt(world, pod))).toEqual([500_000, 500_000, 500_000]);
    expect(world.notes('frame-broken')).toEqual([]);
    expect(world.network.peakBytesInTransit).toBeLessThan(2_000_000);
  });

  it('passes 300,000 ends of a former owner on to the other standby, without filling the stream', () => {
    const world = settled();
    for (const pod of ['B', 'C']) cutBoth(world, 'A', pod);
    endCalls(world, 30_000, 10);
    world.network.healAll();
    expectSettled(world);
    expect(['A', 'B', 'C'].map((pod) => endsAt(world, pod))).toEqual([300_000, 300_000, 300_000]);
    expect(world.network.peakBytesInTransit).toBeLessThan(2_000_000);
  });
});

describe('a standby that lacks 11 MB of records in 36 shards gets them without filling the stream', () => {
  const shards = ['T', ...Array.from({ length: 35 }, (_, index) => `S${String(index)}`)];

  function busyWithout(standby: string): World {
    const world = settled({ shards, preferred: new Map(shards.map((shard) => [shard, 'A'])) });
    world.node('A').padding = 3000;
    if (standby === 'B') cutBoth(world, 'A', 'B');
    else world.node(standby).crash();
    for (let call = 0; call < 100; call++) {
      for (const shard of shards) world.put('A', `call ${String(call)}`, shard);
      world.run(4);
    }
    world.run(100);
    world.network.peakBytesInTransit = 0;
    return world;
  }

  it('when it reconnects', () => {
    const world = busyWithout('B');
    world.network.breakStream('A', 'B');
    world.network.healAll();
    expectSettled(world);
    expect(world.network.peakBytesInTransit).toBeLessThan(2_000_000);
  });

  it('when it has restarted', () => {
    const world = busyWithout('C');
    world.node('C').start();
    expectSettled(world);
    expect(world.network.peakBytesInTransit).toBeLessThan(2_000_000);
  });
});

it('a pod that wins dozens of shards over a slow network fetches what it lacks of each in time', () => {
  const shards = ['T', ...Array.from({ length: 71 }, (_, index) => `S${String(index)}`)];
  const world = settled({ shards, preferred: new Map(shards.map((shard) => [shard, 'A'])) });
  world.network.cut('A', 'B');
  for (const shard of shards) world.put('A', 'call', shard);
  world.run(50);
  world.network.conditions = { ...RELIABLE, delayMs: [200, 200] };
  world.node('A').crash(true);
  world.run(10_000);
  expect(world.effects('B', 'takenOver').length).toBeGreaterThan(10);
  expect(world.notes('copies-timeout')).toEqual([]);
});
