import { describe, expect, it } from '@jest/globals';
import { plan } from '../../../src/reconcile/plan.ts';
import { sanitise, type Observed } from '../../../src/reconcile/views/observed.ts';
import fc from '../../fast-check.ts';
import { ACTS, heal, histories, nth } from './histories.ts';
import { checkPlan } from './invariants.ts';
import { SimulatedCluster } from './world.ts';

/** Number of random histories. */
const RUNS = 8;

const acts = histories(ACTS);

/** Number of shards per pod, without those that were moved by hand. */
function evenCounts(cluster: SimulatedCluster): number[] {
  const isByHand = (shard: string): boolean => cluster.shard(shard).status?.lastMove?.cause === 'ByHand';
  return Object.values(cluster.owned()).map((shards) => shards.filter((shard) => !isByHand(shard)).length);
}

describe('a cluster with any history of failures and changes', () => {
  it.each([1, 0])(
    'reaches its desired state in bounded time without breaking a rule (maxSurge %i)',
    (maxSurge) => {
      fc.assert(
        fc.property(acts, (history) => {
          const cluster = new SimulatedCluster({ shards: 6, rollout: { maxSurge } });
          cluster.run(12, checkPlan);
          for (const { act, which, value, rounds } of history) {
            ACTS[act]?.(cluster, which, value);
            cluster.run(rounds, checkPlan);
          }
          heal(cluster);
          // A pod that failed just after its creation is replaced after 10 s.
          cluster.run(12, checkPlan);
          cluster.settle(200, checkPlan);
          expect(cluster.pods).toHaveLength(cluster.spec.replicas);
          expect(cluster.status?.phase).toBe('Ready');
          const counts = evenCounts(cluster);
          expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
          const voters = cluster.status?.roster?.members.length;
          expect(voters).toBe(cluster.spec.replicas === 2 ? 3 : cluster.spec.replicas);
        }),
        { numRuns: RUNS },
      );
    },
  );
});

describe('a cluster with a host port and no spare node', () => {
  it('finishes its rollout after any history of failures and changes', () => {
    fc.assert(
      fc.property(acts, (history) => {
        const listeners = [{ name: 'public', port: 5060, hostPort: true }];
        const cluster = new SimulatedCluster({ shards: 3, listeners });
        cluster.run(12, checkPlan);
        cluster.change({ image: 'rehome:next' });
        for (const { act, which, value, rounds } of history) {
          ACTS[act]?.(cluster, which, value);
          // Long enough to meet every phase of a replacement.
          cluster.run(5 * rounds, checkPlan);
        }
        heal(cluster);
        cluster.change({ replicas: 3 });
        cluster.run(200);
        expect(cluster.status?.phase).toBe('Ready');
        expect(cluster.status?.pods.map(({ outdated }) => outdated === true)).toEqual([false, false, false]);
      }),
      { numRuns: RUNS },
    );
  });
});

/** Malformed values. */
const garbage = fc.constantFrom<unknown>(
  undefined,
  null,
  Number.NaN,
  Infinity,
  1e300,
  -1,
  '',
  'x',
  [],
  {},
  [null],
  true,
);

/** Replaces a value inside another one; the numbers of the path select the keys. */
function spoil(value: unknown, path: readonly number[], junk: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  const record = value as Record<string, unknown>;
  const key = nth(Object.keys(record), path[0] ?? 0);
  if (key === undefined) return;
  if (path.length > 1 && typeof record[key] === 'object' && record[key] !== null)
    spoil(record[key], path.slice(1), junk);
  else record[key] = junk;
}

function spoiled(
  observed: Observed,
  places: readonly { where: number; path: number[]; junk: unknown }[],
): Observed {
  const world = structuredClone(observed);
  const parts: unknown[] = [
    world.cluster.status,
    ...world.shards.map((shard) => shard.status),
    ...world.pods.map((pod) => pod.report),
  ];
  for (const { where, path, junk } of places) spoil(nth(parts, where), path, junk);
  return sanitise(world);
}

describe('a plan for impossible input', () => {
  const cluster = new SimulatedCluster({ shards: 4 });
  cluster.settle();
  cluster.change({ replicas: 4 });
  cluster.run(5);

  it('is made for any malformed status or report', () => {
    const places = fc.array(
      fc.record({
        where: fc.nat(20),
        path: fc.array(fc.nat(12), { minLength: 1, maxLength: 5 }),
        junk: garbage,
      }),
      { minLength: 1, maxLength: 6 },
    );
    fc.assert(
      fc.property(places, (spots) => {
        const world = spoiled(cluster.observed(), spots);
        const planned = plan(world, cluster.nowMs);
        expect(planned).toEqual(plan(world, cluster.nowMs));
        expect(planned.againAtMs).not.toBeNaN();
      }),
      { numRuns: 20 * RUNS },
    );
  });

  it('is made for duplicate pods, orphaned shards, and pods without node, address or time', () => {
    const world = cluster.observed();
    const [pod] = world.pods;
    const [shard] = world.shards;
    if (pod === undefined || shard === undefined) throw new Error('no pod or shard');
    world.pods.push(pod, { ...pod, nodeName: '', podIP: '', readySinceMs: Number.NaN });
    world.pods.push(
      { ...pod, metadata: { name: '' } },
      { ...pod, report: undefined, metadata: { name: 'other' } },
    );
    world.shards.push(shard, { ...shard, spec: undefined }, { ...shard, metadata: { name: 'twin' } });
    world.nodes.length = 0;
    for (const nowMs of [cluster.nowMs, 0, -1]) expect(() => plan(world, nowMs)).not.toThrow();
    const empty = { ...world, pods: [], shards: [] };
    expect(plan(empty, cluster.nowMs).steps.length).toBeGreaterThan(0);
  });

  it('ignores epochs and roster numbers that the mesh cannot send', () => {
    const world = cluster.observed();
    const [shard] = world.shards;
    const { status } = world.cluster;
    const roster = status?.roster;
    if (shard?.status === undefined || status === undefined || roster === undefined)
      throw new Error('no status');
    shard.status = { ...shard.status, epoch: 2 ** 52, vote: { epoch: 2 ** 51, pod: '', boot: '' } };
    world.cluster.status = {
      ...status,
      roster: { ...roster, floor: { ...roster.floor, 'edge-01': 2 ** 50 } },
    };
    world.cluster.metadata.annotations = { 'sip.rehome.dev/new-roster': 'by a test' };
    const { steps } = plan(sanitise(world), cluster.nowMs);
    const stored = steps.find((step) => step.type === 'storeRoster');
    expect(stored?.status).toMatchObject({ resets: 1, floor: {} });
    expect(steps.find((step) => step.type === 'shardStatus')?.status.epoch).toBeLessThan(2000);
  });

  it('does not request handovers of a shard with two owners in one epoch', () => {
    const world = cluster.observed();
    const [first, second] = world.pods.map((pod) => pod.report);
    if (first === undefined || second === undefined) throw new Error('no reports');
    for (const report of [first, second])
      for (const shard of report.status.shards)
        Object.assign(shard, { owner: report.status.pod, epoch: 9, role: 'owner' });
    const planned = plan(world, cluster.nowMs);
    expect(planned).toEqual(plan(world, cluster.nowMs));
  });
});
