import { describe, expect, it } from '@jest/globals';
import { checkPlan } from '../invariants.ts';
import { eventCounts, settled } from '../settled.ts';

describe('a cordoned pod', () => {
  const cluster = settled();
  eventCounts(cluster);
  cluster.pod('edge-0').metadata.annotations = {
    ...cluster.pod('edge-0').metadata.annotations,
    'sip.rehome.dev/cordon': 'look at it',
  };
  cluster.settle(300, checkPlan);

  it('is drained, but not deleted', () => {
    expect(cluster.owned()['edge-0']).toEqual([]);
    expect(cluster.podNames).toEqual(['edge-0', 'edge-1', 'edge-2']);
    expect(cluster.pod('edge-0').state).toMatchObject({
      cordoned: true,
      cordonReason: 'edge-0 is cordoned: look at it',
    });
    expect(cluster.status?.pods[0]).toMatchObject({ phase: 'Draining', cause: 'PodCordoned' });
    expect(eventCounts(cluster)).toMatchObject({ PodCordoned: 1, MoveStarted: 4, MoveFinished: 4 });
  });

  it('gets its share of the shards back when it is uncordoned', () => {
    delete cluster.pod('edge-0').metadata.annotations?.['sip.rehome.dev/cordon'];
    cluster.settle(300, checkPlan);
    expect(cluster.counts()).toEqual([4, 4, 4]);
    expect(eventCounts(cluster)).toMatchObject({ PodUncordoned: 1, RebalanceStarted: 1 });
  });
});

describe('a cordoned node', () => {
  it('has its pod drained, replaced on another node and deleted', () => {
    const cluster = settled();
    eventCounts(cluster);
    const [node] = cluster.nodes;
    if (node !== undefined) node.unschedulable = true;
    cluster.settle(300, checkPlan);
    expect(cluster.podNames).toHaveLength(3);
    expect(cluster.pods.every((pod) => pod.node !== 'n1')).toBe(true);
    expect(cluster.counts().sort()).toEqual([4, 4, 4]);
    expect(eventCounts(cluster)).toMatchObject({ NodeCordoned: 1 });
  });

  it('can be uncordoned at any time', () => {
    for (const rounds of [1, 2, 3, 4, 5, 6]) {
      const cluster = settled();
      const [node] = cluster.nodes;
      if (node !== undefined) node.unschedulable = true;
      cluster.run(rounds, checkPlan);
      if (node !== undefined) node.unschedulable = false;
      cluster.settle(300, checkPlan);
      expect(cluster.podNames).toHaveLength(3);
      expect(cluster.counts().sort()).toEqual([4, 4, 4]);
    }
  });
});

describe('an unready pod that runs', () => {
  it('is looked at again after unreadyAfter, even if another pod has been unready for longer', () => {
    const cluster = settled({ failover: { unreadyAfter: '5s' } });
    cluster.pod('edge-1').sick = true;
    cluster.run(40);
    cluster.pod('edge-2').sick = true;
    cluster.run(3);
    expect(cluster.plan().againAtMs).toBe(cluster.pod('edge-2').readySinceMs + 5000);
  });

  it('is drained after unreadyAfter, if another pod can take its shards', () => {
    const cluster = settled();
    eventCounts(cluster);
    cluster.pod('edge-1').sick = true;
    cluster.run(5, checkPlan);
    expect(cluster.owned()['edge-1']).toHaveLength(4);
    cluster.run(10, checkPlan);
    expect(cluster.owned()['edge-1']).toEqual([]);
    expect(eventCounts(cluster)).toMatchObject({ PodUnready: 1, MoveStarted: 4 });
    expect(cluster.pod('edge-1').state?.cordoned).toBe(false);
    cluster.pod('edge-1').sick = false;
    cluster.settle(300, checkPlan);
    expect(cluster.counts()).toEqual([4, 4, 4]);
  });

  it('keeps its shards if it only cannot write its vote', () => {
    const cluster = settled();
    Object.assign(cluster.pod('edge-1'), { sick: true, readiness: 'CannotVote' });
    cluster.run(20, checkPlan);
    expect(cluster.moves).toEqual([]);
  });

  it('keeps its shards while no pod is ready', () => {
    const cluster = settled();
    for (const name of cluster.podNames) cluster.pod(name).sick = true;
    cluster.run(20, checkPlan);
    expect(cluster.moves).toEqual([]);
  });
});
