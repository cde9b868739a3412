import { describe, expect, it, test } from '@jest/globals';
import type { Condition } from '../../../../src/schema/status/status-schema.ts';
import type { Plan } from '../../../../src/reconcile/step.ts';
import { checkPlan } from '../invariants.ts';
import { eventCounts, settled } from '../settled.ts';
import { newNode } from '../sim-pod.ts';
import { SimulatedCluster } from '../world.ts';

const HOST_PORT = { shards: 3, listeners: [{ name: 'public', port: 5060, hostPort: true }] };
const DIALOGS = 10;
const LIMIT_TICKS = 900;

/** A cluster at rest with calls, a host port and as many nodes as pods. */
function full(replicas = 3, spec: Record<string, unknown> = HOST_PORT): SimulatedCluster {
  const nodes = Array.from({ length: replicas }, (_, index) => `n${index + 1}`);
  const cluster = settled({ ...spec, replicas }, nodes);
  setDialogs(cluster, DIALOGS);
  eventCounts(cluster);
  return cluster;
}

function setDialogs(cluster: SimulatedCluster, dialogs: number): void {
  for (const shard of cluster.ownership.values()) shard.dialogs = dialogs;
}

function upToDate({ status }: SimulatedCluster): Condition | undefined {
  return status?.conditions.find(({ type }) => type === 'UpToDate');
}

function readyNames({ pods }: SimulatedCluster): string[] {
  return pods.filter(({ ready }) => ready).map(({ metadata }) => metadata.name);
}

/** Runs until the rollout is over; returns the lowest number of ready pods. */
function finish(cluster: SimulatedCluster): number {
  let fewest = Infinity;
  const watch = (world: SimulatedCluster, planned: Plan): void => {
    checkPlan(world, planned);
    fewest = Math.min(fewest, readyNames(world).length);
  };
  cluster.run(1, watch);
  for (let tick = 0; tick < LIMIT_TICKS && upToDate(cluster)?.status !== 'True'; tick++)
    cluster.run(1, watch);
  cluster.settle(100, watch);
  expect(upToDate(cluster)).toMatchObject({ status: 'True' });
  expect(readyNames(cluster)).toEqual(cluster.pods.map(({ metadata }) => metadata.name));
  expect(cluster.pods).toHaveLength(cluster.spec.replicas);
  return fewest;
}

function expectNoLoss(cluster: SimulatedCluster): void {
  expect([...cluster.ownership.values()].map(({ dialogs }) => dialogs)).toEqual(
    Array(cluster.spec.shards).fill(DIALOGS),
  );
  expect(cluster.status?.roster?.resets).toBe(0);
  const reasons = cluster.events.map(({ eventReason }) => eventReason);
  for (const reason of ['CallsLost', 'QuorumLost', 'PodDied']) expect(reasons).not.toContain(reason);
}

/** A cluster whose rollout has just found that its additional pod has no node. */
function withPendingPod(change: Record<string, unknown> = { image: 'rehome:2' }): SimulatedCluster {
  const cluster = full();
  cluster.change(change);
  cluster.run(3, checkPlan);
  expect(cluster.pod('edge-3').node).toBe('');
  return cluster;
}

describe('a rollout without a node for an additional pod', () => {
  it.each([
    ['a host port', 3, HOST_PORT],
    ['a host port', 2, HOST_PORT],
    ['a host port', 5, { ...HOST_PORT, shards: 5 }],
    ['hostNetwork', 3, { shards: 3, hostNetwork: true }],
  ])('replaces one pod at a time in place (%s, %i pods)', (_, replicas, spec) => {
    const cluster = full(replicas, spec);
    cluster.shutdownTicks = 40;
    cluster.change({ image: 'rehome:2' });
    expect(finish(cluster)).toBe(replicas - 1);
    expectNoLoss(cluster);
    const events = eventCounts(cluster);
    expect(events).toMatchObject({ PodCreated: replicas, PodDeleted: replicas, RolloutFinished: 1 });
    expect(events).not.toHaveProperty('RolloutStuck');
  });

  it.each([undefined, 'forbidden'])('works with a required anti-affinity (nodes: %s)', (nodesHidden) => {
    const cluster = full(3, { shards: 3 });
    cluster.nodesHidden = nodesHidden;
    cluster.scheduler.apart = true;
    cluster.change({ image: 'rehome:2' });
    expect(finish(cluster)).toBe(2);
    expectNoLoss(cluster);
  });

  it('says what it waits for, plans again in time, and says why a pod is drained', () => {
    const cluster = withPendingPod();
    expect(upToDate(cluster)).toMatchObject({
      reason: 'RollingOut',
      message:
        '3 of 4 pods have an older template; edge-2 is replaced in place unless edge-3 gets a node within 30 s; edge-3: it has no node',
    });
    cluster.run(20);
    expect(cluster.plan().againAtMs).toBe(cluster.nowMs + 7000);
    cluster.run(8);
    expect(cluster.status?.pods.find(({ phase }) => phase === 'Draining')).toMatchObject({
      cause: 'TemplateChanged',
      reason: 'edge-2 has an older template, and is replaced in place because no node has room for edge-3',
    });
  });

  it('is up to date only when its last pod has started, and writes no Warning Event', () => {
    const cluster = withPendingPod();
    for (let tick = 0; tick < LIMIT_TICKS && upToDate(cluster)?.status !== 'True'; tick++) cluster.run(1);
    expect(cluster.pods.map(({ startsIn }) => startsIn)).toEqual([0, 0, 0]);
    expect(cluster.events.filter(({ eventType }) => eventType === 'Warning')).toEqual([]);
    cluster.kill(cluster.podNames[0]);
    cluster.run(2);
    expect([upToDate(cluster)?.status, eventCounts(cluster)['RolloutFinished']]).toEqual(['True', 1]);
  });

  it('keeps a single pod until it has no calls', () => {
    const cluster = full(1);
    cluster.change({ image: 'rehome:2' });
    cluster.run(400, checkPlan);
    expect(readyNames(cluster)).toEqual(['edge-0']);
    expect(upToDate(cluster)?.message).toContain(
      'edge-0 may not leave yet (LastPod): it is the only pod, and has calls',
    );
    setDialogs(cluster, 0);
    finish(cluster);
  });

  it('replaces no pod while another one is lost', () => {
    const cluster = withPendingPod();
    cluster.cutOff('edge-0');
    cluster.run(200, checkPlan);
    expect(readyNames(cluster)).toEqual(['edge-1', 'edge-2']);
    cluster.heal('edge-0');
    finish(cluster);
    expect(cluster.status?.roster?.resets).toBe(0);
  });

  it('goes on beside a lost pod that has been replaced', () => {
    const cluster = settled(HOST_PORT, ['n1', 'n2', 'n3', 'n4']);
    cluster.cutOff('edge-0');
    cluster.settle();
    cluster.change({ image: 'rehome:2' });
    cluster.run(150);
    expect(upToDate(cluster)?.status).toBe('True');
  });

  it('stops after one pod if the new image does not start, and can be rolled back', () => {
    const cluster = full();
    cluster.onCreate = (pod) => {
      if (pod.manifest.spec.containers[0].image === 'rehome:2')
        pod.broken = { trouble: 'its image rehome:2 cannot be pulled', failed: false };
    };
    cluster.change({ image: 'rehome:2', rollout: { progressDeadline: '1m' } });
    cluster.run(200, checkPlan);
    expect(readyNames(cluster)).toEqual(['edge-0', 'edge-1', expect.any(String)]);
    // A pod with the last good template has taken the node, and the next new pod waits for a free one.
    expect(cluster.pods.filter(({ node }) => node === '')).toHaveLength(1);
    expect(upToDate(cluster)?.reason).toBe('RolloutStuck');
    cluster.change({ image: undefined });
    expect(finish(cluster)).toBe(3);
    expectNoLoss(cluster);
  });

  it.each([1, 0])('replaces pods of which none has ever started (maxSurge %i)', (maxSurge) => {
    const cluster = new SimulatedCluster({ ...HOST_PORT, rollout: { maxSurge } });
    cluster.breaks = { trouble: 'its image cannot be pulled', failed: false };
    cluster.run(20, checkPlan);
    cluster.breaks = undefined;
    cluster.change({ image: 'rehome:2' });
    finish(cluster);
    expect(cluster.status?.phase).toBe('Ready');
  });
});

describe('with an autoscaler,', () => {
  /** Adds a node that is not ready yet. */
  function addNode(cluster: SimulatedCluster): void {
    const node = { ...newNode('new'), ready: false };
    node.metadata.creationTimestamp = new Date(cluster.nowMs).toISOString();
    cluster.nodes.push(node);
  }

  test.each([
    [3, 20],
    [2, 100],
  ])('%i pods stay ready if a node joins after %i s and needs 90 s more', (replicas, joinsAfter) => {
    const cluster = full(replicas);
    const before = readyNames(cluster);
    cluster.change({ image: 'rehome:2' });
    cluster.run(joinsAfter, checkPlan);
    addNode(cluster);
    cluster.run(90, checkPlan);
    expect(readyNames(cluster)).toEqual(before);
    cluster.node('new').ready = true;
    expect(finish(cluster)).toBe(replicas);
    expect(eventCounts(cluster)).not.toHaveProperty('RolloutStuck');
  });

  test('a node that never becomes ready only delays the rollout', () => {
    const cluster = withPendingPod();
    addNode(cluster);
    expect(finish(cluster)).toBe(2);
  });

  test('a node that comes while a pod is being drained costs no second pod', () => {
    const cluster = withPendingPod();
    cluster.run(28, checkPlan);
    cluster.nodes.push(newNode('new'));
    expect(finish(cluster)).toBe(2);
    expectNoLoss(cluster);
  });
});

describe('a template that fits no node of an old pod', () => {
  const inPool = { matchExpressions: [{ key: 'pool', operator: 'In', values: ['other'] }] };
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [inPool] } };

  it.each([
    ['nodeSelector', { nodeSelector: { pool: 'other' } }],
    ['node affinity', { podTemplate: { affinity: { nodeAffinity } } }],
    ['request', { podTemplate: { resources: { requests: { cpu: 500 } } } }],
  ])('costs no pod, and is reported (%s)', (_, change) => {
    const cluster = withPendingPod({ ...change, rollout: { progressDeadline: '1m' } });
    for (const node of cluster.nodes) node.allocatable = { cpu: '3920m' };
    cluster.run(100, checkPlan);
    expect(readyNames(cluster)).toEqual(['edge-0', 'edge-1', 'edge-2']);
    expect(upToDate(cluster)?.reason).toBe('RolloutStuck');
    expect(upToDate(cluster)?.message).toContain('edge-3 would not fit the node of an old pod either');
  });

  it('can be replaced by one that fits', () => {
    const cluster = withPendingPod({ nodeSelector: { pool: 'other' } });
    cluster.change({ nodeSelector: {}, image: 'rehome:2' });
    expect(finish(cluster)).toBe(2);
    expectNoLoss(cluster);
  });

  it('does not keep a pod drained after its node is uncordoned', () => {
    const cluster = withPendingPod({ nodeSelector: { pool: 'other' } });
    cluster.node('n1').unschedulable = true;
    cluster.run(20, checkPlan);
    cluster.node('n1').unschedulable = false;
    cluster.run(20, checkPlan);
    expect(readyNames(cluster)).toEqual(['edge-0', 'edge-1', 'edge-2']);
  });
});

describe('an additional pod without a node', () => {
  it('is deleted when maxSurge becomes 0, and the pods keep their names', () => {
    const cluster = withPendingPod();
    cluster.change({ rollout: { maxSurge: 0 } });
    expect(cluster.plan().steps.find(({ type }) => type === 'deletePod')).toMatchObject({
      name: 'edge-3',
      reason: expect.stringContaining('rollout.maxSurge: 0'),
    });
    expect(finish(cluster)).toBe(2);
    expect(cluster.podNames).toEqual(['edge-0', 'edge-1', 'edge-2']);
    expectNoLoss(cluster);
  });

  it('is deleted when the change is taken back, and no other pod is touched', () => {
    const cluster = withPendingPod();
    cluster.change({ image: undefined });
    expect(finish(cluster)).toBe(3);
    expect(eventCounts(cluster)).toMatchObject({ PodDeleted: 1 });
  });

  it.each([true, false])('does not block cordon and uncordon of each node (rollout: %s)', (isRollout) => {
    const cluster = isRollout ? withPendingPod() : full();
    for (const node of cluster.nodes) {
      node.unschedulable = true;
      cluster.run(15, checkPlan);
      const there = cluster.status?.pods.find((pod) => pod.node === node.metadata.name);
      expect(there).toMatchObject({ phase: 'Draining', cause: 'NodeCordoned', shards: 0 });
      node.unschedulable = false;
      cluster.run(15, checkPlan);
      expect(readyNames(cluster)).toHaveLength(3);
    }
    finish(cluster);
    expectNoLoss(cluster);
  });
});
