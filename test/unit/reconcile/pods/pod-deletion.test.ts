import { describe, expect, it } from '@jest/globals';
import { plan } from '../../../../src/reconcile/plan.ts';
import { checkPlan } from '../invariants.ts';
import { eventCounts, settled } from '../settled.ts';
import { memberOf } from '../sim-pod.ts';
import type { SimulatedCluster } from '../world.ts';

/** A reset of the roster waits no longer than this for pods that have not joined. */
const JOINED_MS = 60_000;

/** A cluster at rest with ten dialogs in each shard. */
function busy(): SimulatedCluster {
  const cluster = settled();
  for (const shard of cluster.ownership.values()) shard.dialogs = 10;
  // Counts are written every ten seconds.
  cluster.run(15);
  return cluster;
}

function dialogs(cluster: SimulatedCluster): number {
  return [...cluster.ownership.values()].reduce((sum, shard) => sum + shard.dialogs, 0);
}

describe('a deleted pod', () => {
  it('has its shards moved and is replaced at once', () => {
    const cluster = settled();
    cluster.delete('edge-2');
    cluster.settle(300, checkPlan);
    expect(cluster.podNames).toHaveLength(3);
    expect(cluster.counts().sort()).toEqual([4, 4, 4]);
    expect(cluster.shards.some(({ status }) => status?.lastMove?.cause === 'PodDeleted')).toBe(true);
  });
});

it.each([
  ['exceeded quota: pods', [{ name: 'edge-1', isForced: true }]],
  ['violates PodSecurity', []],
])(
  'the pod of a dead node whose successor is rejected with "%s" is removed only for a quota',
  (why, expected) => {
    const cluster = busy();
    cluster.breaks = { trouble: 'it does not start' };
    cluster.cutOff('edge-1');
    cluster.run(30);
    const { steps } = plan({ ...cluster.observed(), rejectedPods: [{ name: 'edge-4', why }] }, cluster.nowMs);
    expect(steps.filter(({ type }) => type === 'deletePod')).toMatchObject(expected);
  },
);

describe('the deletion of all pods', () => {
  it('creates successors at once, which take the shards over from the old pods', () => {
    const cluster = busy();
    for (const name of cluster.podNames) {
      cluster.delete(name);
      // The pods take this long to hand over their shards and to relay.
      cluster.pod(name).goneIn = 40;
    }
    cluster.run(1);
    expect(cluster.pods).toHaveLength(6);
    cluster.run(45);
    cluster.settle(400);
    expect(cluster.podNames).toEqual(['edge-3', 'edge-4', 'edge-5']);
    expect(cluster.counts()).toEqual([4, 4, 4]);
    expect(dialogs(cluster)).toBe(120);
    expect(eventCounts(cluster)['CallsLost']).toBeUndefined();
    expect(cluster.status).toMatchObject({ phase: 'Ready', roster: { resets: 0 } });
  });

  it('creates successors beside them without surge, too', () => {
    const cluster = busy();
    cluster.change({ rollout: { maxSurge: 0 } });
    cluster.settle(300);
    cluster.shutdownTicks = 40;
    for (const name of cluster.podNames) cluster.delete(name);
    cluster.run(45);
    cluster.settle(400);
    expect([cluster.pods.length, dialogs(cluster)]).toEqual([3, 120]);
    expect(eventCounts(cluster)['CallsLost']).toBeUndefined();
  });

  it('leaves a working cluster even without any grace period', () => {
    const cluster = busy();
    for (const name of cluster.podNames) cluster.kill(name);
    cluster.settle(400);
    expect(cluster.pods).toHaveLength(3);
    expect(cluster.status).toMatchObject({ phase: 'Ready', roster: { resets: 1 } });
    expect(eventCounts(cluster)).toMatchObject({ RosterReset: 1, CallsLost: 13 });
  });
});

describe('the forced deletion of a pod whose process runs on', () => {
  it('replaces the pod at once, and the old process ends up without shards', () => {
    const cluster = busy();
    const former = memberOf(cluster.pod('edge-1'));
    cluster.kill('edge-1');
    cluster.run(1);
    expect(cluster.pods).toHaveLength(3);
    cluster.settle();
    const peers = cluster.pods.flatMap(({ state }) => state?.peers.map(({ pod }) => pod) ?? []);
    expect(peers).not.toContain(former);
    expect(cluster.status?.roster?.members.map(({ pod }) => pod)).not.toContain(former);
    expect([...cluster.ownership.values()].map(({ owner }) => owner)).not.toContain(former);
    expect(dialogs(cluster)).toBe(120);
  });
});

describe('the forced deletion of two of three pods', () => {
  it('resets the roster only when the third one does not hear their processes any more', () => {
    const cluster = busy();
    const names = ['edge-1', 'edge-2'];
    const members = names.map((name) => memberOf(cluster.pod(name)));
    for (const name of names) cluster.kill(name);
    const observed = cluster.observed();
    const resetsWhile = (alive: boolean): number => {
      for (const { report } of observed.pods)
        if (report !== undefined)
          report.status.members = members.map((pod) => ({
            pod,
            role: 'proxy',
            alive,
            linked: alive,
            voter: true,
          }));
      const { steps } = plan(observed, cluster.nowMs + JOINED_MS);
      return steps.filter((step) => step.type === 'storeRoster' && step.status.resets > 0).length;
    };
    expect(resetsWhile(true)).toBe(0);
    expect(resetsWhile(false)).toBe(1);
  });
});
