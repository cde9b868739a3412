import { describe, expect, it } from '@jest/globals';
import { withNodeChoice } from '../../../../src/reconcile/pods/node-affinity.ts';
import { checkPlan } from '../invariants.ts';
import { eventCounts, settled } from '../settled.ts';
import type { SimulatedCluster } from '../world.ts';

const MINUTE_TICKS = 60;

function nodesOf({ pods }: SimulatedCluster): string[] {
  return pods.map(({ node }) => node).sort();
}

function isSpread({ status }: SimulatedCluster): boolean {
  return status?.conditions.find(({ type }) => type === 'Spread')?.status === 'True';
}

/** A cluster of three with two pods on n2 or n3, because n1 was drained; n1 is available again. */
function drainedAndBack(prepare: (cluster: SimulatedCluster) => void = () => undefined): SimulatedCluster {
  const cluster = settled({ shards: 6 });
  for (const shard of cluster.ownership.values()) shard.dialogs = 10;
  cluster.node('n1').unschedulable = true;
  cluster.settle();
  eventCounts(cluster);
  prepare(cluster);
  cluster.node('n1').unschedulable = false;
  return cluster;
}

it('a relocation waits for a new pod that takes three minutes to start', () => {
  const cluster = drainedAndBack();
  cluster.onCreate = (pod) => (pod.sick = true);
  cluster.run(3 * MINUTE_TICKS);
  for (const pod of cluster.pods) pod.sick = false;
  cluster.settle();
  expect([nodesOf(cluster), eventCounts(cluster).RelocationStarted]).toEqual([['n1', 'n2', 'n3'], 1]);
});

describe('after a rollout', () => {
  it.each([
    [false, 1],
    [true, 1],
    [false, 0],
    [true, 0],
  ])('every node runs one pod, ten times in a row (reversed %s, surge %i)', (reversed, maxSurge) => {
    const cluster = settled({ shards: 3, rollout: { maxSurge } });
    cluster.scheduler.reversed = reversed;
    for (let rollout = 1; rollout <= 10; rollout++) {
      cluster.change({ image: `rehome:${rollout}` });
      cluster.settle(600);
      expect(nodesOf(cluster)).toEqual(['n1', 'n2', 'n3']);
      expect(isSpread(cluster)).toBe(true);
    }
    expect(eventCounts(cluster)).not.toHaveProperty('RelocationStarted');
  });
});

describe('a scale-in', () => {
  it('removes a pod from the fullest node, whatever the number of its dialogs', () => {
    const cluster = settled({ replicas: 4 });
    const [shared] = cluster.pods.filter(({ node }) => node === 'n1');
    for (const [shard, state] of cluster.ownership)
      state.dialogs = cluster.owned()[shared?.metadata.name ?? '']?.includes(shard) === true ? 9 : 1;
    cluster.change({ replicas: 3 });
    cluster.settle(300, checkPlan);
    expect(nodesOf(cluster)).toEqual(['n1', 'n2', 'n3']);
  });

  it('removes several pods from several full nodes', () => {
    const cluster = settled({ replicas: 6, shards: 6 });
    cluster.change({ replicas: 3 });
    cluster.settle(600, checkPlan);
    expect(nodesOf(cluster)).toEqual(['n1', 'n2', 'n3']);
  });

  it('removes a pod from the fullest zone if every node runs one', () => {
    const cluster = settled({ replicas: 4 }, ['n1', 'n2', 'n3', 'n4']);
    for (const name of ['n1', 'n2'])
      cluster.node(name).metadata.labels = { 'topology.kubernetes.io/zone': 'both' };
    cluster.change({ replicas: 3 });
    cluster.settle(300, checkPlan);
    expect(nodesOf(cluster)).toEqual(['n1', 'n3', 'n4']);
  });
});

describe('a majority on one node', () => {
  it('is resolved when another node becomes available: one new pod, one drained pod and no lost call', () => {
    const cluster = drainedAndBack();
    expect(isSpread(cluster)).toBe(false);
    cluster.settle(300, checkPlan);
    expect(nodesOf(cluster)).toEqual(['n1', 'n2', 'n3']);
    expect(isSpread(cluster)).toBe(true);
    expect(cluster.status).not.toHaveProperty('relocation');
    const events = eventCounts(cluster);
    expect(events).toMatchObject({ RelocationStarted: 1, PodDeleted: 1 });
    expect(events).not.toHaveProperty('CallsLost');
    for (const shard of cluster.ownership.values()) expect(shard.dialogs).toBe(10);
    const causes = cluster.shards.map(({ status }) => status?.lastMove?.cause);
    expect(causes).toContain('NodeShared');
    expect(causes).not.toContain('ScaleIn');
  });

  it('is resolved in larger clusters, too', () => {
    const cluster = settled({ replicas: 5, shards: 5 }, ['n1', 'n2', 'n3']);
    for (const name of ['n2', 'n3']) cluster.node(name).unschedulable = true;
    cluster.settle(900);
    expect(nodesOf(cluster)).toEqual(['n1', 'n1', 'n1', 'n1', 'n1']);
    for (const name of ['n2', 'n3']) cluster.node(name).unschedulable = false;
    cluster.settle(900, checkPlan);
    expect(isSpread(cluster)).toBe(true);
  });

  it('stays if the other node has no room, which is tried for a minute every ten minutes', () => {
    const cluster = drainedAndBack(({ scheduler }) => (scheduler.full = ['n1']));
    const waiting: boolean[] = [];
    cluster.run(21 * MINUTE_TICKS, (world) => {
      waiting.push(world.pods.length === 4);
      expect(world.pods.filter(({ ready }) => ready)).toHaveLength(3);
    });
    expect(eventCounts(cluster)).toMatchObject({ RelocationStarted: 3 });
    expect(waiting.filter((each) => each).length).toBeLessThan(4 * MINUTE_TICKS);
    expect(cluster.moves.filter(({ from }) => from === 'edge-4')).toEqual([]);
    cluster.scheduler.full = [];
    cluster.run(11 * MINUTE_TICKS);
    expect(isSpread(cluster)).toBe(true);
  });

  it.each([
    ['the node has a taint', { taints: ['example.com/gpu'] }],
    ['the node is not ready', { ready: false }],
  ])('stays without an attempt if %s', (_, fault) => {
    const cluster = drainedAndBack((world) => Object.assign(world.node('n1'), fault));
    cluster.settle(300, checkPlan);
    expect(eventCounts(cluster)).not.toHaveProperty('RelocationStarted');
  });
});

describe('the affinity of the new pod', () => {
  const others = [{ key: 'metadata.name', operator: 'NotIn', values: ['n1'] }];
  const required = 'requiredDuringSchedulingIgnoredDuringExecution';

  it('excludes nodes in addition to every term of the user', () => {
    const terms = [{ matchExpressions: [{ key: 'a', operator: 'Exists' }] }, { matchFields: [1] }];
    const given = { nodeAffinity: { [required]: { nodeSelectorTerms: terms } }, podAffinity: {} };
    expect(withNodeChoice(given, { avoided: ['n1'] })).toEqual({
      nodeAffinity: {
        [required]: {
          nodeSelectorTerms: [{ ...terms[0], matchFields: others }, { matchFields: [1, ...others] }],
        },
      },
      podAffinity: {},
    });
    expect(withNodeChoice(given, {})).toBe(given);
  });
});
