import { describe, expect, it } from '@jest/globals';
import { decodeVoterFile } from '../../../src/mesh/protocol/index.ts';
import { cutBoth } from '../settled-world.ts';
import { SimCluster } from './sim-cluster.ts';
import type { SimOperator } from './sim-operator.ts';
import type { SimPod } from './sim-pod.ts';

const SHARD = 'edge-00';

/** Starts a cluster with its operator, and lets it settle. */
function settledCluster(replicas: number, seed = 1): { cluster: SimCluster; operator: SimOperator } {
  const cluster = new SimCluster(seed, { written: { replicas } });
  const operator = cluster.addOperator();
  settle(cluster);
  return { cluster, operator };
}

function settle(cluster: SimCluster, withinMs = 40_000): void {
  for (let ms = 0; ms < withinMs && cluster.unsettled().length > 0; ms += 250) cluster.world.run(250);
  expect(cluster.unsettled()).toEqual([]);
}

function actor(cluster: SimCluster): SimPod {
  const name = cluster.world.actor(SHARD);
  const found = cluster.pods.find(({ member }) => member === name);
  if (found === undefined) throw new Error(`no pod acts for ${SHARD}`);
  return found;
}

function other(cluster: SimCluster, than: SimPod): SimPod {
  const found = cluster.pods.find((pod) => pod !== than);
  if (found === undefined) throw new Error('there is no other pod');
  return found;
}

/** The epoch that the operator has granted, as stored in the API object. */
function storedGrant(cluster: SimCluster): number {
  const { bytes } = cluster.objects.vote;
  return (bytes && decodeVoterFile(bytes)?.grants.find(({ shard }) => shard === SHARD)?.epoch) ?? 0;
}

/** The epoch in the status of the DialogShard. */
function reportedEpoch(cluster: SimCluster): number {
  return cluster.objects.shards.find(({ metadata }) => metadata.name === SHARD)?.status?.epoch ?? 0;
}

function calls(cluster: SimCluster): number {
  return actor(cluster).process.records.get(SHARD)?.size ?? 0;
}

function addCalls(cluster: SimCluster, count: number): void {
  for (let call = 0; call < count; call++)
    cluster.world.put(actor(cluster).member, `call ${String(call)}`, SHARD);
  cluster.world.run(500);
}

describe('Trace 4: three pods become two with the operator, and three again', () => {
  it('the roster changes by one voter at a time, and no call is lost', () => {
    const { cluster } = settledCluster(3);
    addCalls(cluster, 5);
    cluster.objects.change({ replicas: 2 });
    settle(cluster);
    expect(cluster.objects.status?.roster).toMatchObject({ resets: 0, members: { length: 3 } });
    expect(cluster.objects.status?.roster?.members.map(({ role }) => role)).toContain('witness');
    expect(calls(cluster)).toBe(5);
    cluster.objects.change({ replicas: 3 });
    settle(cluster);
    expect(calls(cluster)).toBe(5);
    expect(cluster.objects.status?.roster?.members.map(({ role }) => role)).not.toContain('witness');
  });

  it('a pod that restarts during the change comes back with the newest roster', () => {
    const { cluster } = settledCluster(3);
    cluster.objects.change({ replicas: 2 });
    cluster.world.run(3000);
    actor(cluster).restart(500);
    settle(cluster);
    expect(cluster.objects.status?.roster?.resets).toBe(0);
  });
});

describe('Trace 5: the vote of the operator', () => {
  it('a late report of an older epoch does not undo the grant of the operator', () => {
    const { cluster, operator } = settledCluster(2);
    const { world } = cluster;
    const a = actor(cluster);
    const b = other(cluster, a);
    const before = world.epoch(SHARD);
    a.process.call((mesh, nowMs) => {
      expect(mesh.handOver(SHARD, b.member, nowMs)).toBeUndefined();
    });
    cutBoth(world, a.member, b.member);
    const grantedAfterMs = world.runUntil(() => (operator.witness?.vote?.granted[SHARD] ?? 0) > before, 5000);
    expect(grantedAfterMs).toBeLessThan(5000);
    world.network.cut(operator.address, a.member);
    world.runUntil(() => storedGrant(cluster) > before, 1000);
    expect(reportedEpoch(cluster)).toBe(before);
    a.vanish();
    world.network.healAll();
    expect(world.actsWithin(10_000, b.member, SHARD)).toBeLessThan(10_000);
    expect(world.ledger.ownerOf(SHARD, before + 1)).toBeUndefined();
    expect(world.epoch(SHARD)).toBeGreaterThan(before + 1);
    settle(cluster);
  });

  it('one pod acts although two operators answer probes: one cut off from the API, and its successor', () => {
    for (let seed = 1; seed <= 5; seed++) {
      const { cluster, operator } = settledCluster(2, seed);
      const { world } = cluster;
      const a = actor(cluster);
      const b = other(cluster, a);
      operator.cutOff = true;
      const next = cluster.addOperator();
      cutBoth(world, a.member, b.member);
      cutBoth(world, a.member, next.address);
      cutBoth(world, b.member, operator.address);
      world.run(1000);
      expect(world.actor(SHARD)).toBe(a.member);
      expect(world.actsWithin(15_000, b.member, SHARD)).toBeLessThan(15_000);
      expect(operator.leading).toBe(false);
      world.network.healAll();
      settle(cluster);
    }
  });
});

describe('Trace 12: two of three pods are replaced at once', () => {
  it.each(['delete', 'vanish'] as const)('no call is lost when two pods %s one after the other', (how) => {
    const { cluster } = settledCluster(3);
    addCalls(cluster, 8);
    const old = cluster.pods.map(({ member }) => member);
    const [first, second] = cluster.pods.filter((pod) => pod !== actor(cluster));
    first?.[how]();
    cluster.world.run(how === 'delete' ? 300 : 4000);
    second?.[how]();
    settle(cluster, 60_000);
    expect(calls(cluster)).toBe(8);
    expect(cluster.pods.filter(({ member }) => old.includes(member))).toHaveLength(1);
    expect(cluster.objects.status?.roster?.resets).toBe(0);
  });
});

describe('Trace 13: two pods, and the operator is away', () => {
  it('the surviving pod takes over nothing until the operator is back', () => {
    const { cluster, operator } = settledCluster(2);
    const { world } = cluster;
    addCalls(cluster, 4);
    const a = actor(cluster);
    const b = other(cluster, a);
    operator.kill();
    world.run(3000);
    expect(world.actor(SHARD)).toBe(a.member);
    a.process.crash();
    world.run(6000);
    expect(world.actor(SHARD)).toBeUndefined();
    expect(world.notes('claim-refused').some(({ pod }) => pod === b.member)).toBe(true);
    cluster.addOperator();
    expect(world.actsWithin(15_000, b.member, SHARD)).toBeLessThan(15_000);
    expect(calls(cluster)).toBe(4);
  });
});

describe('Trace 23: an operator dies between two steps', () => {
  it('an operator goes on where another one died, after any number of steps', () => {
    for (let seed = 1; seed <= 4; seed++) {
      const { cluster, operator } = settledCluster(1, seed);
      cluster.objects.change({ replicas: 3 });
      operator.crashRate = 0.08 * seed;
      for (let ms = 0; ms < 20_000; ms += 500) {
        cluster.world.run(500);
        if (cluster.operators.some(({ alive }) => alive)) continue;
        cluster.addOperator().crashRate = 0.05 * seed;
      }
      expect(cluster.operators.length).toBeGreaterThan(2);
      for (const each of cluster.operators) each.crashRate = 0;
      if (!cluster.operators.some(({ alive }) => alive)) cluster.addOperator();
      settle(cluster);
    }
  });
});
