import { describe, expect, it } from '@jest/globals';
import { ANNOTATIONS } from '../../../src/schema/resources/annotations.ts';
import { plan } from '../../../src/reconcile/plan.ts';
import { OUT_OF_SERVICE } from '../../../src/reconcile/views/pod-view.ts';
import { checkPlan } from './invariants.ts';
import { members, eventCounts, settled } from './settled.ts';
import type { SimulatedCluster } from './world.ts';

function condition(cluster: SimulatedCluster, type: string): string {
  const found = cluster.status?.conditions.find((each) => each.type === type);
  return `${found?.status ?? ''} ${found?.reason ?? ''}`;
}

describe('a lost node', () => {
  it.each([1, 0])('has its pod replaced by one with another name, also as a voter (surge %i)', (maxSurge) => {
    const cluster = settled({ rollout: { maxSurge } });
    eventCounts(cluster);
    cluster.cutOff('edge-1');
    cluster.settle(300, checkPlan);
    // The object of the old pod stays until its kubelet is back.
    expect(cluster.podNames).toEqual(['edge-0', 'edge-1', 'edge-2', 'edge-3']);
    expect(cluster.pod('edge-1').metadata.deletionTimestamp).toBeDefined();
    expect(members(cluster)).toEqual(['edge-0', 'edge-2', 'edge-3']);
    expect(cluster.owned()).toMatchObject({ 'edge-1': [] });
    expect(condition(cluster, 'Ready')).toBe('True AsDesired');
    expect(cluster.status).toMatchObject({ replicas: 3, readyReplicas: 3, phase: 'Ready' });
    expect(cluster.status?.pods.find(({ name }) => name === 'edge-1')).toMatchObject({ phase: 'Dead' });
    expect(eventCounts(cluster)).toMatchObject({ PodDied: 1, PodReplaced: 1 });
    // The rest of the lost pod does not block drains.
    expect(cluster.budget).toMatchObject({ minAvailable: 2 });
  });

  it('has its old pod deleted when it comes back', () => {
    const cluster = settled();
    const { uid } = cluster.pod('edge-1').metadata;
    cluster.cutOff('edge-1');
    cluster.settle(300, checkPlan);
    cluster.heal('edge-1');
    cluster.settle(300, checkPlan);
    expect(cluster.pods).toHaveLength(3);
    expect(cluster.pods.map(({ metadata }) => metadata.uid)).not.toContain(uid);
    expect(cluster.pods.map(({ node }) => node).sort()).toEqual(['n1', 'n2', 'n3']);
    expect(cluster.counts()).toEqual([4, 4, 4]);
  });

  it('keeps its pod if it comes back before that was replaced', () => {
    const cluster = settled();
    cluster.cutOff('edge-1');
    cluster.run(2, checkPlan);
    cluster.heal('edge-1');
    cluster.settle(300, checkPlan);
    expect(cluster.podNames).toHaveLength(3);
    expect(cluster.status?.phase).toBe('Ready');
  });

  it('keeps its pod while other pods consider the pod alive', () => {
    const cluster = settled();
    cluster.node('n1').ready = false;
    cluster.settle();
    expect(cluster.podNames).toEqual(['edge-0', 'edge-1', 'edge-2']);
    expect(condition(cluster, 'EvidenceAgrees')).toBe('False EvidenceDisagrees');
    expect(eventCounts(cluster)).toMatchObject({ EvidenceDisagrees: 1 });
    cluster.node('n1').ready = true;
    cluster.settle();
    expect(condition(cluster, 'EvidenceAgrees')).toBe('True AsDesired');
  });

  it.each([1, 0])('has its pod replaced even if the pod never had an address (surge %i)', (maxSurge) => {
    const cluster = settled({ rollout: { maxSurge } });
    cluster.breaks = { trouble: 'its image is being pulled', failed: false };
    cluster.kill('edge-1');
    cluster.run(2, checkPlan);
    cluster.breaks = undefined;
    const pod = cluster.pod('edge-1');
    pod.ip = '';
    cluster.node(pod.node).ready = false;
    // The node controller does this after some minutes.
    pod.metadata.deletionTimestamp = new Date(cluster.nowMs).toISOString();
    cluster.settle(300, checkPlan);
    expect(cluster.podNames).toEqual(['edge-0', 'edge-1', 'edge-2', 'edge-3']);
    expect(condition(cluster, 'Ready')).toBe('True AsDesired');
  });

  it('is detected by its Lease before the node controller reports it', () => {
    const cluster = settled();
    const node = cluster.node(cluster.pod('edge-1').node);
    node.renewedAtMs = cluster.nowMs;
    cluster.cutOff('edge-1');
    node.ready = true;
    cluster.run(30, checkPlan);
    expect(cluster.podNames).toHaveLength(3);
    cluster.run(15, checkPlan);
    expect(cluster.podNames).toHaveLength(4);
  });
});

describe('the loss of two out of three nodes', () => {
  it('does not reset the roster by itself', () => {
    const cluster = settled();
    for (const name of ['edge-1', 'edge-2']) cluster.cutOff(name);
    cluster.run(120, checkPlan);
    expect(condition(cluster, 'Quorum')).toBe('False MajorityLost');
    expect(cluster.status?.roster?.resets).toBe(0);
    cluster.annotations[ANNOTATIONS.newRoster.key] = 'two nodes burnt';
    cluster.settle(300);
    expect(cluster.status?.roster?.resets).toBe(1);
    expect(condition(cluster, 'Ready')).toBe('True AsDesired');
  });

  it('resets the roster when someone declares the nodes dead or deletes them', () => {
    const cluster = settled();
    for (const name of ['edge-1', 'edge-2']) cluster.cutOff(name);
    cluster.run(20, checkPlan);
    cluster.node(cluster.pod('edge-1').node).taints = [OUT_OF_SERVICE];
    const node = cluster.node(cluster.pod('edge-2').node);
    cluster.nodes.splice(cluster.nodes.indexOf(node), 1);
    cluster.settle(300);
    expect(cluster.status?.roster?.resets).toBe(1);
    expect(condition(cluster, 'Ready')).toBe('True AsDesired');
  });
});

describe('pods of a deleted cluster with the same name', () => {
  it('keep their names and are otherwise ignored', () => {
    const cluster = settled();
    const observed = cluster.observed();
    const status = observed.cluster.status;
    if (status !== undefined) delete status.roster;
    const { steps } = plan({ ...observed, pods: [], takenNames: ['edge-0', 'edge-2'] }, cluster.nowMs);
    const made = steps.flatMap((step) => (step.type === 'createPod' ? [step.name] : []));
    expect(made).toEqual(['edge-1', 'edge-3', 'edge-4']);
  });
});

describe('an operator without permission to read nodes', () => {
  it('reports that, and replaces a lost pod when Kubernetes deletes it', () => {
    const cluster = settled();
    cluster.nodesHidden = 'nodes is forbidden';
    cluster.settle(300, checkPlan);
    expect(condition(cluster, 'NodesVisible')).toBe('False NodesForbidden');
    cluster.change({ replicas: 4 });
    cluster.settle(300, checkPlan);
    cluster.cutOff('edge-1');
    cluster.run(20, checkPlan);
    expect(cluster.podNames).toHaveLength(4);
    cluster.delete('edge-1');
    cluster.settle(300, checkPlan);
    expect(members(cluster)).toEqual(['edge-0', 'edge-2', 'edge-3', 'edge-4']);
  });
});
