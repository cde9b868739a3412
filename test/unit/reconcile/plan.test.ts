import { describe, expect, it } from '@jest/globals';
import { checkPlan } from './invariants.ts';
import { members, eventCounts, settled } from './settled.ts';

describe('a new cluster', () => {
  const cluster = settled();

  it('gets its objects, pods, shards and a roster', () => {
    expect(cluster.podNames).toEqual(['edge-0', 'edge-1', 'edge-2']);
    expect(cluster.ownership.size).toBe(12);
    expect(members(cluster)).toEqual(cluster.podNames);
    expect(cluster.keys).toEqual({ mesh: [expect.any(String)], tokens: [expect.any(String)] });
    expect(cluster.configMap).toBeDefined();
    expect(cluster.budget).toMatchObject({ minAvailable: 2 });
  });

  it('gets evenly spread shards with two standbys each', () => {
    expect(cluster.counts()).toEqual([4, 4, 4]);
    for (const shard of cluster.ownership.values()) expect(shard.inSync).toHaveLength(2);
  });

  it('reports that it is ready', () => {
    expect(cluster.status?.phase).toBe('Ready');
    expect(cluster.status?.conditions.map(({ type, status }) => `${type} ${status}`)).toEqual([
      'Healthy True',
      'Accepted True',
      'Ready True',
      'Protected True',
      'Quorum True',
      'Moving False',
      'NodesVisible True',
      'ReferencesFound True',
      'EvidenceAgrees True',
      'UpToDate True',
      'Applied True',
      'Spread True',
      'TargetsRegistered True',
      'Available True',
      'Reconciling False',
      'Stalled False',
    ]);
    expect(cluster.shard('edge-00').status).toMatchObject({ phase: 'Active', epoch: 1 });
  });

  it('gets one Event for each change', () => {
    expect(eventCounts(cluster)).toEqual({
      SpecAccepted: 1,
      PodCreated: 3,
      ShardsCreated: 1,
      RosterIssued: 1,
      FirstPlacement: 12,
    });
  });
});

describe('a paused cluster', () => {
  it('gets only its status updated', () => {
    const cluster = settled();
    eventCounts(cluster);
    cluster.annotations['sip.rehome.dev/paused'] = '';
    cluster.change({ replicas: 5 });
    cluster.settle(300, checkPlan);
    expect(cluster.podNames).toHaveLength(3);
    expect(eventCounts(cluster)).toMatchObject({ Paused: 1 });
    cluster.annotations = {};
    cluster.settle(300, checkPlan);
    expect(cluster.podNames).toHaveLength(5);
    expect(eventCounts(cluster)).toMatchObject({ Resumed: 1 });
  });
});
