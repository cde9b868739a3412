import { describe, expect, it } from '@jest/globals';
import { plan } from '../../../../src/reconcile/plan.ts';
import { checkPlan } from '../invariants.ts';
import { eventCounts, settled } from '../settled.ts';
import { memberOf } from '../sim-pod.ts';
import { TICK_MS } from '../world.ts';

describe('the owner of a shard', () => {
  it('is the pod in the annotation move-to, where the shard then stays', () => {
    const cluster = settled();
    eventCounts(cluster);
    const shard = cluster.owned()['edge-0']?.[0] ?? '';
    cluster.shard(shard).metadata.annotations = { 'sip.rehome.dev/move-to': 'edge-2' };
    cluster.settle(300, checkPlan);
    expect(cluster.moves).toEqual([{ shard, from: 'edge-0', to: 'edge-2' }]);
    expect(cluster.shard(shard).metadata.annotations).toEqual({});
    expect(cluster.shard(shard).status?.lastMove?.cause).toBe('ByHand');
    expect(eventCounts(cluster)).toEqual({ MoveStarted: 1, MoveFinished: 1 });
  });

  it.each(['edge-0', 'edge-1'])(
    'stays %s after a move by hand, even if the takeover is reported late',
    (to) => {
      const cluster = settled();
      cluster.reportsAfterMs = 3 * TICK_MS;
      const shard = cluster.owned()['edge-2']?.[0] ?? '';
      cluster.shard(shard).metadata.annotations = { 'sip.rehome.dev/move-to': to };
      cluster.settle(300, checkPlan);
      expect(cluster.moves).toEqual([{ shard, from: 'edge-2', to }]);
      expect(cluster.shard(shard).status?.lastMove).toMatchObject({ cause: 'ByHand', to });
    },
  );

  it('is not one of preferredPods after a move by hand, until that pod is drained', () => {
    const cluster = settled();
    const shard = cluster.shard('edge-00');
    shard.written = { clusterRef: 'edge', preferredPods: ['edge-2', 'edge-1'] };
    cluster.settle(300, checkPlan);
    shard.metadata.annotations = { 'sip.rehome.dev/move-to': 'edge-0' };
    cluster.settle(300, checkPlan);
    expect(cluster.owned()['edge-0']).toContain('edge-00');
    cluster.pod('edge-0').metadata.annotations = { 'sip.rehome.dev/cordon': 'by a test' };
    cluster.settle(300, checkPlan);
    expect(cluster.owned()['edge-2']).toContain('edge-00');
  });

  it('does not change, and the request is rejected once, if move-to names no ready pod', () => {
    const cluster = settled();
    eventCounts(cluster);
    cluster.shard('edge-03').metadata.annotations = { 'sip.rehome.dev/move-to': 'edge-9' };
    cluster.settle(300, checkPlan);
    expect(cluster.moves).toEqual([]);
    expect(eventCounts(cluster)).toEqual({ HandOverRefused: 1 });
  });

  it('is the first available pod in preferredPods', () => {
    const cluster = settled();
    const shard = cluster.shard('edge-00');
    shard.written = { clusterRef: 'edge', preferredPods: ['edge-9', 'edge-2', 'edge-1'] };
    cluster.settle(300, checkPlan);
    expect(cluster.owned()['edge-2']).toContain('edge-00');
    expect(shard.status?.conditions[0]?.message).toBe(
      'edge-2 is the owner; preferredPods names pods that do not exist: edge-9',
    );
  });

  it('is chosen so that each group of shards is spread evenly', () => {
    const cluster = settled();
    for (const name of ['gold-0', 'gold-1', 'gold-2'])
      cluster.addShard({ name }, { clusterRef: 'edge', group: 'gold' });
    cluster.settle(300, checkPlan);
    expect(cluster.counts()).toEqual([5, 5, 5]);
    expect(cluster.pod('edge-0').state?.shards.filter((shard) => shard.group === 'gold')).toHaveLength(3);
  });
});

it('a pod that the others consider dead gets no shards, although its kubelet reports it as ready', () => {
  const cluster = settled();
  cluster.run(30);
  cluster.pod('edge-0').metadata.annotations['sip.rehome.dev/cordon'] = '';
  // The first plan only closes the budget.
  cluster.perform(cluster.plan());
  const observed = cluster.observed();
  const dead = memberOf(cluster.pod('edge-2'));
  const pods = observed.pods.map((pod) => {
    const { report } = pod;
    if (report === undefined) return pod;
    const members = report.status.members.map((each) => ({ ...each, alive: each.pod !== dead }));
    return { ...pod, report: { ...report, status: { ...report.status, members } } };
  });
  const { steps } = plan({ ...observed, pods }, cluster.nowMs);
  const moves = steps.flatMap((step) => (step.type === 'shardStatus' ? (step.status.pendingMove ?? []) : []));
  expect(moves).toHaveLength(4);
  expect(new Set(moves.map(({ to }) => to))).toEqual(new Set(['edge-1']));
});
