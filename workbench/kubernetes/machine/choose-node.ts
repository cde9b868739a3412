import type { V1Taint, V1Toleration } from '@kubernetes/client-node';
import { LABELS } from '../../../src/schema/resources/annotations.ts';
import { allowsNode } from '../../../src/reconcile/pods/node-affinity.ts';
import type { Node, Pod } from '../../../src/kube/objects.ts';

/** The node for a pod, or why there is none, in the words of the Kubernetes scheduler. */
export type Choice = { node: string } | { reason: string };

/** Each returns why a node does not fit a pod, or undefined. The first reason of a node counts. */
const FILTERS: readonly ((pod: Pod, node: Node, there: readonly Pod[]) => string | undefined)[] = [
  (_pod, node) => (node.spec.unschedulable === true ? 'node(s) were unschedulable' : undefined),
  (_pod, node) => (isReady(node) ? undefined : 'node(s) were not ready'),
  (pod, node) => (selects(pod, node) ? undefined : "node(s) didn't match Pod's node affinity/selector"),
  taintReason,
  portReason,
];

/** Chooses the node with the fewest pods of the same template, then the fewest pods of the same cluster, then the fewest pods, then the first name. */
export function chooseNode(pod: Pod, nodes: readonly Node[], pods: readonly Pod[]): Choice {
  const reasons = new Map<string, number>();
  const fitting: Node[] = [];
  for (const node of nodes) {
    const reason = reasonAgainst(pod, node, podsAt(node, pods));
    if (reason === undefined) fitting.push(node);
    else reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
  }
  const [best] = fitting.map((node) => crowding(pod, node, pods)).sort(byCrowding);
  if (best !== undefined) return { node: best.node };
  const counts = [...reasons].map(([reason, count]) => `${count} ${reason}`);
  return { reason: `0/${nodes.length} nodes are available: ${counts.join(', ')}.` };
}

function reasonAgainst(pod: Pod, node: Node, there: readonly Pod[]): string | undefined {
  for (const filter of FILTERS) {
    const reason = filter(pod, node, there);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

function isReady({ status }: Node): boolean {
  return status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') ?? false;
}

function selects({ spec }: Pod, { metadata }: Node): boolean {
  if (!allowsNode({ ...spec.affinity }, metadata)) return false;
  return Object.entries(spec.nodeSelector ?? {}).every(([key, value]) => metadata.labels?.[key] === value);
}

function taintReason({ spec }: Pod, node: Node): string | undefined {
  const { tolerations = [] } = spec;
  const against = (node.spec.taints ?? []).find(
    (taint) =>
      taint.effect !== 'PreferNoSchedule' && !tolerations.some((toleration) => tolerates(toleration, taint)),
  );
  return against === undefined
    ? undefined
    : `node(s) had untolerated taint {${against.key}: ${against.value ?? ''}}`;
}

function tolerates(
  { key, operator = 'Equal', value = '', effect = '' }: V1Toleration,
  taint: Pick<V1Taint, 'key' | 'value' | 'effect'>,
): boolean {
  if (effect !== '' && effect !== taint.effect) return false;
  if (operator === 'Exists') return key === undefined || key === taint.key;
  return key === taint.key && value === (taint.value ?? '');
}

/** Pods with `hostNetwork` or a `hostPort` share the ports of their node. */
function portReason(pod: Pod, _node: Node, there: readonly Pod[]): string | undefined {
  const wanted = nodePorts(pod);
  const taken = there.flatMap(nodePorts);
  return wanted.some((port) => taken.includes(port))
    ? "node(s) didn't have free ports for the requested pod ports"
    : undefined;
}

function nodePorts({ spec }: Pod): string[] {
  const ports = spec.containers.flatMap((container) => container.ports ?? []);
  return ports.flatMap(({ containerPort, hostIP = '', hostPort, protocol = 'TCP' }) => {
    const port = spec.hostNetwork === true ? containerPort : hostPort;
    return port === undefined ? [] : [`${hostIP}:${port}/${protocol}`];
  });
}

function podsAt({ metadata }: Node, pods: readonly Pod[]): Pod[] {
  return pods.filter((pod) => pod.spec.nodeName === metadata.name && !hasEnded(pod));
}

interface Crowding {
  node: string;
  ofTemplate: number;
  ofCluster: number;
  all: number;
}

function crowding(pod: Pod, node: Node, pods: readonly Pod[]): Crowding {
  const there = podsAt(node, pods);
  const alike = (key: string): Pod[] => {
    const value = pod.metadata.labels?.[key];
    return value === undefined ? [] : there.filter(({ metadata }) => metadata.labels?.[key] === value);
  };
  const ofCluster = alike(LABELS.cluster.key);
  const ofTemplate = alike(LABELS.templateHash.key).filter((other) => ofCluster.includes(other));
  return {
    node: node.metadata.name,
    ofTemplate: ofTemplate.length,
    ofCluster: ofCluster.length,
    all: there.length,
  };
}

function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

function byCrowding(a: Crowding, b: Crowding): number {
  return (
    a.ofTemplate - b.ofTemplate || a.ofCluster - b.ofCluster || a.all - b.all || (a.node < b.node ? -1 : 1)
  );
}
