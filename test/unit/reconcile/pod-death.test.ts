import { describe, expect, it } from '@jest/globals';
import { checkPlan } from './invariants.ts';
import { eventCounts, settled } from './settled.ts';

describe('a pod that dies', () => {
  const cluster = settled();
  for (const shard of cluster.ownership.values()) shard.dialogs = 10;
  cluster.run(12, checkPlan);
  eventCounts(cluster);
  cluster.kill('edge-1');
  cluster.settle(300, checkPlan);

  it('has its shards taken over and is replaced, and its successor gets an equal share', () => {
    expect(cluster.podNames).toEqual(['edge-0', 'edge-1', 'edge-2']);
    expect(cluster.counts()).toEqual([4, 4, 4]);
    expect(cluster.moves).toHaveLength(4);
  });

  it('is reported in Events', () => {
    expect(eventCounts(cluster)).toMatchObject({
      PodDied: 1,
      PodReplaced: 1,
      FailoverRecorded: 4,
      MoveFinished: 4,
    });
  });

  it('is recorded as the cause of the moves', () => {
    const causes = cluster.shards.map(({ status }) => status?.lastMove?.cause);
    expect(new Set(causes)).toEqual(new Set(['FirstPlacement', 'PodDied', 'Rebalance']));
    const died = cluster.shards.find(({ status }) => status?.lastMove?.cause === 'PodDied');
    expect(died?.status?.lastMove).toMatchObject({
      from: 'edge-1',
      epoch: 2,
      dialogs: 10,
      rehomed: 10,
      failed: 0,
    });
  });
});

describe('the death of all pods', () => {
  const cluster = settled();
  for (const shard of cluster.ownership.values()) shard.dialogs = 5;
  cluster.run(15, checkPlan);
  eventCounts(cluster);
  for (const name of cluster.podNames) cluster.kill(name);
  cluster.settle(300, checkPlan);

  it('leaves a cluster that works again, with higher epochs', () => {
    expect(cluster.status).toMatchObject({ phase: 'Ready', roster: { resets: 1 } });
    expect(cluster.counts()).toEqual([4, 4, 4]);
    for (const shard of cluster.ownership.values()) expect(shard.epoch).toBeGreaterThan(1000);
  });

  it('loses calls, which is reported', () => {
    expect(eventCounts(cluster)).toMatchObject({
      CallsLost: 13,
      RosterReset: 1,
      QuorumLost: 1,
      QuorumRegained: 1,
    });
    expect(cluster.shard('edge-00').status?.lastMove).toMatchObject({ cause: 'PodDied', failed: 5 });
  });
});
