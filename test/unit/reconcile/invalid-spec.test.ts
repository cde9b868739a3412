import { describe, expect, it } from '@jest/globals';
import { checkPlan } from './invariants.ts';
import { eventCounts, settled } from './settled.ts';

describe('an invalid spec', () => {
  it('is rejected with all its problems, and the pods keep the last valid spec', () => {
    const cluster = settled();
    eventCounts(cluster);
    cluster.change({ replicas: 'many', shards: -1 });
    cluster.settle(300, checkPlan);
    expect(cluster.podNames).toHaveLength(3);
    const accepted = cluster.status?.conditions.find(({ type }) => type === 'Accepted');
    expect(accepted).toMatchObject({
      type: 'Accepted',
      status: 'False',
      reason: 'SpecInvalid',
      observedGeneration: 2,
    });
    expect(accepted?.message).toContain('replicas');
    expect(accepted?.message).toContain('shards');
    expect(cluster.status?.message).toBe(accepted?.message);
    expect(eventCounts(cluster)).toEqual({ SpecRejected: 1 });
    cluster.kill('edge-0');
    cluster.settle(300, checkPlan);
    expect(cluster.podNames).toHaveLength(3);
  });

  it('is not up to date, and its correction finishes no rollout', () => {
    const cluster = settled();
    const upToDate = () => cluster.status?.conditions.find(({ type }) => type === 'UpToDate');
    cluster.change({ image: 'rehome:next', shards: -1 });
    cluster.settle();
    expect(upToDate()).toMatchObject({ status: 'False', reason: 'SpecInvalid', observedGeneration: 2 });
    eventCounts(cluster);
    cluster.change({ image: undefined, shards: 12 });
    cluster.settle();
    expect([upToDate()?.status, eventCounts(cluster)]).toEqual(['True', { SpecAccepted: 1 }]);
  });

  it('creates nothing in a new cluster', () => {
    const cluster = settled({ replicas: 0 });
    expect(cluster.podNames).toEqual([]);
    expect(cluster.status?.phase).toBe('Failed');
    expect(cluster.status?.message).toBe('spec.replicas: must be a whole number from 1 to 50, is 0');
  });
});
