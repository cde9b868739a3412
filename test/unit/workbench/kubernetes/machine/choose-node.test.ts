import { describe, expect, test } from '@jest/globals';
import type { Node, Pod } from '../../../../../src/kube/objects.ts';
import { chooseNode } from '../../../../../workbench/kubernetes/machine/choose-node.ts';

function node(name: string, spec: Node['spec'] = {}, labels: Record<string, string> = {}): Node {
  const conditions = [{ type: 'Ready', status: 'True' as const }];
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels }, spec, status: { conditions } };
}

function pod(nodeName: string, cluster = 'edge', spec: Record<string, unknown> = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p', labels: { 'sip.rehome.dev/cluster': cluster } },
    spec: { containers: [], ...(nodeName === '' ? {} : { nodeName }), ...spec },
  };
}

const NODES = [node('node-0'), node('node-1'), node('node-2')];

describe('chooseNode', () => {
  test('prefers the node with the fewest pods of the same cluster', () => {
    const pods = [pod('node-0'), pod('node-1', 'core'), pod('node-1', 'core'), pod('node-2')];
    expect(chooseNode(pod(''), NODES, pods)).toEqual({ node: 'node-1' });
  });

  test('then prefers the fewest pods, then the first name', () => {
    const pods = [pod('node-0', 'core')];
    expect(chooseNode(pod(''), NODES, pods)).toEqual({ node: 'node-1' });
    expect(chooseNode(pod(''), NODES, [])).toEqual({ node: 'node-0' });
  });

  test('hardly counts pods of the same cluster with another template', () => {
    const withHash = (each: Pod, hash: string): Pod => {
      const labels = { ...each.metadata.labels, 'sip.rehome.dev/template-hash': hash };
      return { ...each, metadata: { ...each.metadata, labels } };
    };
    const pods = [withHash(pod('node-0'), 'new'), withHash(pod('node-1'), 'new')];
    const old = [withHash(pod('node-2'), 'old'), withHash(pod('node-2'), 'old')];
    expect(chooseNode(withHash(pod(''), 'new'), NODES, [...pods, ...old])).toEqual({ node: 'node-2' });
  });

  test('avoids the nodes that the affinity of the pod excludes by name', () => {
    const matchFields = ['node-0', 'node-1'].map((name) => ({
      key: 'metadata.name',
      operator: 'NotIn',
      values: [name],
    }));
    const required = { nodeSelectorTerms: [{ matchFields }] };
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
    expect(chooseNode(pod('', 'edge', { affinity }), NODES, [pod('node-2')])).toEqual({ node: 'node-2' });
  });

  test('does not count pods that have ended', () => {
    const ended: Pod = { ...pod('node-0'), status: { phase: 'Failed' } };
    expect(chooseNode(pod(''), NODES, [ended, pod('node-1'), pod('node-2')])).toEqual({ node: 'node-0' });
  });

  test('requires the labels that the pod selects', () => {
    const nodes = [node('node-0'), node('node-1', {}, { disk: 'fast' })];
    const selecting = pod('', 'edge', { nodeSelector: { disk: 'fast' } });
    expect(chooseNode(selecting, nodes, [pod('node-1')])).toEqual({ node: 'node-1' });
  });

  test('requires that the pod tolerates the taints', () => {
    const taints = [{ key: 'lab', value: 'yes', effect: 'NoSchedule' }];
    const nodes = [node('node-0', { taints }), node('node-1')];
    expect(chooseNode(pod(''), nodes, [pod('node-1')])).toEqual({ node: 'node-1' });
    for (const toleration of [
      { key: 'lab', value: 'yes' },
      { key: 'lab', operator: 'Exists', effect: 'NoSchedule' },
      { operator: 'Exists' },
    ]) {
      const tolerant = pod('', 'edge', { tolerations: [toleration] });
      expect(chooseNode(tolerant, nodes, [pod('node-1')])).toEqual({ node: 'node-0' });
    }
  });

  test('requires free ports for a pod with hostNetwork', () => {
    const ports = (port: number): Record<string, unknown> => ({
      hostNetwork: true,
      containers: [{ name: 'proxy', image: 'x', ports: [{ containerPort: port, protocol: 'UDP' }] }],
    });
    const nodes = [node('node-0'), node('node-1')];
    const pods = [pod('node-0', 'core', ports(5060)), pod('node-1'), pod('node-1')];
    expect(chooseNode(pod('', 'edge', ports(5060)), nodes, pods)).toEqual({ node: 'node-1' });
    expect(chooseNode(pod('', 'edge', ports(5070)), nodes, pods)).toEqual({ node: 'node-0' });
    expect(chooseNode(pod('', 'edge', { ...ports(5060), hostNetwork: false }), nodes, pods)).toEqual({
      node: 'node-0',
    });
  });

  test('requires a free hostPort', () => {
    const ports = [{ containerPort: 5060, hostPort: 5060, protocol: 'UDP' }];
    const spec = { containers: [{ name: 'proxy', image: 'x', ports }] };
    expect(chooseNode(pod('', 'edge', spec), [node('node-0')], [pod('node-0', 'edge', spec)])).toEqual({
      reason: "0/1 nodes are available: 1 node(s) didn't have free ports for the requested pod ports.",
    });
  });

  test('counts the reasons if no node fits', () => {
    const unready: Node = {
      ...node('node-3'),
      status: { conditions: [{ type: 'Ready', status: 'Unknown' }] },
    };
    const nodes = [node('node-0', { unschedulable: true }), node('node-1', { unschedulable: true }), unready];
    expect(chooseNode(pod(''), nodes, [])).toEqual({
      reason: '0/3 nodes are available: 2 node(s) were unschedulable, 1 node(s) were not ready.',
    });
  });
});
