import { describe, expect, it, test } from '@jest/globals';
import { parseControlState } from '../../../src/schema/reports/control.ts';
import type { Condition } from '../../../src/schema/status/status-schema.ts';
import { plan } from '../../../src/reconcile/plan.ts';
import { checkPlan } from './invariants.ts';
import { eventCounts, settled } from './settled.ts';
import type { SimulatedCluster } from './world.ts';

function condition({ status }: SimulatedCluster, type: string): Condition | undefined {
  return status?.conditions.find((each) => each.type === type);
}

/** A cluster at rest after a change to an image that does not start. */
function stuck(maxSurge: number, rounds = 100): SimulatedCluster {
  const cluster = settled({ rollout: { maxSurge, progressDeadline: '1m' }, image: 'rehome:1' });
  for (const shard of cluster.ownership.values()) shard.dialogs = 10;
  eventCounts(cluster);
  cluster.change({ image: 'rehome:2' });
  cluster.onCreate = (pod) => {
    if (pod.manifest.spec.containers[0].image === 'rehome:2')
      pod.broken = { trouble: 'its image rehome:2 cannot be pulled', failed: false };
  };
  cluster.run(rounds, checkPlan);
  return cluster;
}

function listeners(pods: number): object[] {
  const map = Object.fromEntries(
    Array.from({ length: pods }, (_, ordinal) => [`edge-${ordinal}`, `192.0.2.${ordinal}`]),
  );
  return [{ name: 'public', port: 5060, advertise: { from: 'Map', map } }];
}

describe.each([1, 0])('an image that does not start (surge %i)', (maxSurge) => {
  it('stops the rollout at the first pod, and the reason is reported', () => {
    const cluster = stuck(maxSurge, 50);
    expect(cluster.pods.filter((pod) => pod.ready)).toHaveLength(maxSurge === 1 ? 3 : 2);
    expect(cluster.status?.pods.filter(({ ready }) => !ready)).toMatchObject([
      { reason: 'its image rehome:2 cannot be pulled' },
    ]);
    expect(condition(cluster, 'UpToDate')?.message).toContain('its image rehome:2 cannot be pulled');
    cluster.run(50, checkPlan);
    expect(cluster.pods.filter((pod) => pod.ready)).toHaveLength(3);
    expect(condition(cluster, 'UpToDate')).toMatchObject({ status: 'False', reason: 'RolloutStuck' });
    expect(condition(cluster, 'UpToDate')?.message).toContain('image rehome:2');
    expect(eventCounts(cluster)['RolloutStuck']).toBe(1);
  });

  it('is listed as a problem before the rollout counts as stuck', () => {
    const cluster = stuck(maxSurge, 45);
    expect(condition(cluster, 'UpToDate')?.reason).toBe('RollingOut');
    expect(condition(cluster, 'Stalled')?.status).toBe('False');
    expect(cluster.status?.problems).toContainEqual(
      expect.objectContaining({ kind: 'RolloutStuck', what: expect.stringContaining('cannot be pulled') }),
    );
  });

  it('can be replaced by the previous one at once, without touching another pod', () => {
    const cluster = stuck(maxSurge);
    const serving = cluster.pods.filter((pod) => pod.ready).map(({ metadata }) => metadata.uid);
    cluster.change({ image: 'rehome:1' });
    cluster.settle(60, checkPlan);
    expect(condition(cluster, 'UpToDate')?.status).toBe('True');
    expect(condition(cluster, 'Ready')?.status).toBe('True');
    const uids = cluster.pods.map(({ metadata }) => metadata.uid);
    expect(uids).toEqual(expect.arrayContaining(serving));
    expect(cluster.pods).toHaveLength(3);
    for (const shard of cluster.ownership.values()) expect(shard.dialogs).toBe(10);
  });

  it('can be replaced by a third one', () => {
    const cluster = stuck(maxSurge);
    cluster.change({ image: 'rehome:3' });
    cluster.settle(300, checkPlan);
    expect(condition(cluster, 'UpToDate')?.status).toBe('True');
    expect(cluster.pods).toHaveLength(3);
    expect(eventCounts(cluster)['RolloutFinished']).toBe(1);
  });
});

test.each([1, 0])('pods of which none is ready are replaced after a change (surge %i)', (maxSurge) => {
  const cluster = settled({ rollout: { maxSurge }, image: 'rehome:1' });
  for (const name of cluster.podNames) cluster.pod(name).sick = true;
  cluster.run(5, checkPlan);
  cluster.change({ image: 'rehome:2' });
  cluster.settle(300, checkPlan);
  expect(cluster.pods.map(({ ready }) => ready)).toEqual([true, true, true]);
  expect(condition(cluster, 'UpToDate')?.status).toBe('True');
});

describe('a single pod without surge', () => {
  it('is replaced only when it has no calls, which is reported', () => {
    const cluster = settled({ replicas: 1, rollout: { maxSurge: 0 } });
    const [shard] = cluster.ownership.values();
    if (shard === undefined) throw new Error('no shard');
    shard.dialogs = 1;
    cluster.run(15);
    cluster.change({ image: 'rehome:2' });
    cluster.settle(60, checkPlan);
    expect(condition(cluster, 'UpToDate')).toMatchObject({
      reason: 'RollingOut',
      message:
        '1 of 1 pods have an older template; edge-0 may not leave yet (LastPod): it is the only pod, and has calls',
    });
    shard.dialogs = 0;
    cluster.settle(300, checkPlan);
    expect(condition(cluster, 'UpToDate')?.status).toBe('True');
  });
});

describe('pods that Kubernetes rejects', () => {
  it('are named in the conditions with the reason', () => {
    const cluster = settled();
    cluster.kill('edge-1');
    const rejectedPods = [{ name: 'edge-1', why: 'exceeded quota: pods' }];
    const { steps } = plan({ ...cluster.observed(), rejectedPods }, cluster.nowMs);
    const [status] = steps.flatMap((step) => (step.type === 'clusterStatus' ? [step.status] : []));
    expect(status?.conditions.find(({ type }) => type === 'Ready')).toMatchObject({
      reason: 'PodsMissing',
      message: '2 of 3 pods exist; Kubernetes rejected edge-1: exceeded quota: pods',
    });
  });

  it('stop a rollout, which is reported', () => {
    const cluster = settled();
    cluster.change({ image: 'rehome:2' });
    const rejectedPods = [{ name: 'edge-3', why: 'exceeded quota: pods' }];
    const { steps } = plan({ ...cluster.observed(), rejectedPods }, cluster.nowMs);
    const [status] = steps.flatMap((step) => (step.type === 'clusterStatus' ? [step.status] : []));
    expect(status?.conditions.find(({ type }) => type === 'UpToDate')).toMatchObject({
      reason: 'RollingOut',
      message: '3 of 3 pods have an older template; Kubernetes rejected edge-3: exceeded quota: pods',
    });
    expect(status?.problems).toMatchObject([
      { kind: 'RolloutStuck', what: expect.stringContaining('quota') },
    ]);
  });

  it('because their node is full are created again only a few times per minute', () => {
    const cluster = settled();
    cluster.breaks = { trouble: 'SysctlForbidden: forbidden sysctl', failed: true };
    cluster.kill('edge-1');
    let made = 0;
    cluster.run(60, (world, planned) => {
      checkPlan(world, planned);
      made += planned.steps.filter(({ type }) => type === 'createPod').length;
    });
    expect(made).toBeGreaterThan(2);
    expect(made).toBeLessThanOrEqual(7);
    expect(condition(cluster, 'Ready')?.message).toContain('SysctlForbidden: forbidden sysctl');
  });
});

describe('a change of the template', () => {
  it.each([1, 0])('replaces one pod at a time with maxSurge %i', (maxSurge) => {
    const cluster = settled({ rollout: { maxSurge } });
    eventCounts(cluster);
    const before = cluster.pods.map((pod) => pod.metadata.uid);
    cluster.change({ image: 'rehome:next' });
    cluster.settle(600, (world, planned) => {
      checkPlan(world, planned);
      expect(world.pods.length).toBeLessThanOrEqual(3 + maxSurge);
      expect(world.pods.filter((pod) => pod.ready).length).toBeGreaterThanOrEqual(2 + maxSurge);
    });
    expect(cluster.podNames).toHaveLength(3);
    expect(cluster.pods.every((pod) => !before.includes(pod.metadata.uid))).toBe(true);
    expect(cluster.counts().sort()).toEqual([4, 4, 4]);
    expect(eventCounts(cluster)).toMatchObject({ RolloutStarted: 1, RolloutFinished: 1 });
  });

  it('is not a change of routes, targets or pacing, which are sent to the pods', () => {
    const cluster = settled();
    const before = cluster.pods.map((pod) => pod.metadata.uid);
    cluster.change({
      targets: [{ name: 'media', addresses: ['10.9.9.9:5060'] }],
      rehoming: { legsPerSecond: 7 },
    });
    cluster.settle(300, checkPlan);
    expect(cluster.pods.map((pod) => pod.metadata.uid)).toEqual(before);
    for (const pod of cluster.pods)
      expect(pod.state).toMatchObject({ targets: [{ name: 'media' }], rehoming: { legsPerSecond: 7 } });
  });

  it('is not needed to turn HEP on and off', () => {
    const cluster = settled();
    const before = cluster.pods.map((pod) => pod.metadata.uid);
    const capture = { hep: { address: 'homer.monitoring', transport: 'TCP' } };
    cluster.change({ capture });
    cluster.settle(300, checkPlan);
    for (const { state } of cluster.pods) {
      const sent: unknown = JSON.parse(JSON.stringify({ ...state, term: 1, revision: 1 }));
      expect(parseControlState(sent)).toMatchObject({ ok: true, value: { capture } });
    }
    cluster.change({ capture: undefined });
    cluster.settle(300, checkPlan);
    for (const pod of cluster.pods) expect(pod.state).not.toHaveProperty('capture');
    expect(cluster.pods.map((pod) => pod.metadata.uid)).toEqual(before);
  });
});

it.each([
  [3, ['edge-0', 'edge-1', 'edge-2']],
  [4, ['edge-0', 'edge-1', 'edge-2', 'edge-3']],
])('a rollout of three pods works with %i entries in advertise.map', (addresses, names) => {
  const cluster = settled({ listeners: listeners(addresses) });
  const before = cluster.pods.map(({ metadata }) => metadata.uid);
  cluster.change({ image: 'example/rehome:2' });
  cluster.settle(600, checkPlan);
  expect(cluster.pods).toHaveLength(3);
  for (const { metadata } of cluster.pods) {
    expect(before).not.toContain(metadata.uid);
    expect(names).toContain(metadata.name);
  }
  expect(cluster.status?.phase).toBe('Ready');
});
