import { describe, expect, it } from '@jest/globals';
import { settled } from '../settled.ts';
import { memberOf } from '../sim-pod.ts';

const NODES = ['n1', 'n2', 'n3', 'n4'];
const OLD = ['edge-0', 'edge-1', 'edge-2'];

/** Lets `edit` change the status in each report of a pod; returns what ends that. */
function editReports(cluster, edit) {
  const observe = cluster.observed.bind(cluster);
  cluster.observed = () => {
    const observed = observe();
    for (const { metadata, report } of observed.pods) if (report) edit(report.status, metadata.name);
    return observed;
  };
  return () => delete cluster.observed;
}

function unsettle(cluster) {
  return editReports(cluster, (status, name) => {
    if (name === 'edge-1') status.unsettledReason = 'not in sync';
  });
}

describe('a pod that is ready but not settled', () => {
  it('closes the disruption budget', () => {
    const cluster = settled();
    const repair = unsettle(cluster);
    cluster.run(1);
    expect(cluster.budget).toMatchObject({ minAvailable: 3, unhealthyPodEvictionPolicy: 'AlwaysAllow' });
    repair();
    cluster.run(1);
    expect(cluster.budget.minAvailable).toBe(2);
  });

  it.each([
    ['a rollout', { image: 'next' }],
    ['a rollout in place', { image: 'next', rollout: { maxSurge: 0 } }],
    ['a scale-in', { replicas: 2 }],
    ['a rebalance', { replicas: 4 }],
  ])('holds back %s', (_title, change) => {
    const cluster = settled({}, NODES);
    const repair = unsettle(cluster);
    cluster.moves.length = 0;
    cluster.change(change);
    cluster.run(30);
    expect([cluster.moves, OLD.filter((name) => cluster.pod(name).ready)]).toEqual([[], OLD]);
    repair();
    cluster.run(10);
    expect(cluster.moves).not.toEqual([]);
  });

  it('is named as the reason why a rollout waits', () => {
    const cluster = settled();
    unsettle(cluster);
    cluster.change({ image: 'next' });
    cluster.run(2);
    const { message } = cluster.status.conditions.find(({ type }) => type === 'UpToDate');
    expect(message).toContain('edge-1 is not settled (not in sync)');
  });
});

describe('an unready pod whose changes reach no standby', () => {
  function rollOutWith(dialogs) {
    const cluster = settled({}, NODES);
    const pod = cluster.pod('edge-0');
    pod.sick = true;
    for (const shard of cluster.ownership.values()) shard.dialogs = dialogs;
    cluster.isFrozen = (owner) => owner === memberOf(pod);
    const endEdits = editReports(cluster, (status) => {
      const isAware = status.pod === memberOf(pod);
      for (const shard of status.shards.filter(({ owner }) => owner === memberOf(pod))) {
        shard.inSync = false;
        if (isAware) shard.standbysInSync = [];
      }
      if (isAware) for (const member of status.members) member.stuck = true;
    });
    cluster.run(2);
    cluster.change({ image: 'next' });
    cluster.run(45);
    return { cluster, endEdits, pod };
  }

  it('is neither deleted nor evicted until its calls have copies', () => {
    const { cluster, endEdits, pod } = rollOutWith(5);
    expect(pod.metadata.deletionTimestamp).toBeUndefined();
    expect(cluster.budget.unhealthyPodEvictionPolicy).toBe('IfHealthyBudget');
    expect(cluster.budget.minAvailable).toBeGreaterThan(cluster.pods.filter(({ ready }) => ready).length);
    endEdits();
    cluster.isFrozen = undefined;
    cluster.run(30);
    expect(pod.metadata.deletionTimestamp).toBeDefined();
    expect(cluster.budget.unhealthyPodEvictionPolicy).toBe('AlwaysAllow');
  });

  it.each([[['edge-0']], [OLD]])(
    'is neither deleted nor evicted while the operator does not reach %s',
    (silent) => {
      const { cluster, pod } = rollOutWith(5);
      const observe = cluster.observed.bind(cluster);
      cluster.observed = () => {
        const observed = observe();
        for (const each of observed.pods)
          if (silent.includes(each.metadata.name)) each.unreachableSinceMs = 0;
        return observed;
      };
      cluster.run(120);
      expect([pod.metadata.deletionTimestamp, cluster.budget.unhealthyPodEvictionPolicy]).toEqual([
        undefined,
        'IfHealthyBudget',
      ]);
    },
  );

  it('is replaced if it has no calls', () => {
    expect(rollOutWith(0).pod.metadata.deletionTimestamp).toBeDefined();
  });
});
