import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import type { ObservedNode } from '../../../src/reconcile/views/observed.ts';
import type { SimPod } from './sim-pod.ts';

/** Ticks from the scheduling of a pod until its process has joined. */
const START_TICKS = 2;

/** The part of core/v1 Affinity that pods use by default. */
export interface Affinity {
  podAntiAffinity?: {
    preferredDuringSchedulingIgnoredDuringExecution: {
      weight: number;
      podAffinityTerm: { labelSelector: { matchLabels: Record<string, string> } };
    }[];
  };
  nodeAffinity?: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: { matchFields?: { operator: 'In' | 'NotIn'; values: string[] }[] }[];
    };
  };
}

/** What the manifest of a pod demands of its node. */
export function demandsOf(manifest: KubeObject): Pick<SimPod, 'affinity' | 'hostPorts' | 'nodeSelector'> {
  const { affinity, containers, hostNetwork = false, nodeSelector = {} } = (manifest as Pod).spec;
  const hostPorts = containers
    .flatMap(({ ports = [] }) => ports)
    .filter(({ hostPort }) => hostNetwork || hostPort !== undefined)
    .map(
      ({ containerPort, hostIP = '', protocol = 'TCP' }) =>
        `${hostIP}${hostIP && ':'}${containerPort}/${protocol}`,
    );
  return { affinity: affinity as Affinity, hostPorts, nodeSelector };
}

/** The scheduler of Kubernetes: assigns the node that the affinities prefer, as soon as a node is available. */
export class SimScheduler {
  /** Required anti-affinity: two pods never share a node. */
  apart = false;
  /** Among equal nodes, the last one is used instead of the first one. */
  reversed = false;
  /** Nodes without room for another pod. */
  full: string[] = [];
  #addresses = 0;

  schedule(pods: readonly SimPod[], nodes: readonly ObservedNode[], nowMs: number): void {
    for (const pod of pods) {
      if (pod.node !== '' || pod.metadata.deletionTimestamp !== undefined) continue;
      const on = (node: string): SimPod[] => pods.filter((each) => each.node === node);
      const matching = nodes
        .filter((each) => !each.unschedulable && each.taints.length === 0 && each.ready)
        .filter((each) => isSelected(pod, each) && !isExcluded(pod, each.metadata.name))
        .map(({ metadata }) => metadata.name);
      const [node] = matching
        .filter((name) => !this.full.includes(name) && !on(name).some((other) => this.#clash(pod, other)))
        .sort((a, b) => aversion(pod, on(a)) - aversion(pod, on(b)) || (a < b !== this.reversed ? -1 : 1));
      if (node === undefined) {
        pod.unschedulable = matching.length > 0 ? 'NoRoom' : 'NoMatch';
        continue;
      }
      delete pod.unschedulable;
      pod.node = node;
      pod.scheduledAtMs = nowMs;
      pod.ip = `10.0.0.${++this.#addresses}`;
      pod.startsIn = START_TICKS;
    }
  }

  #clash(pod: SimPod, other: SimPod): boolean {
    return this.apart || pod.hostPorts.some((port) => other.hostPorts.includes(port));
  }
}

function isSelected({ nodeSelector }: SimPod, { metadata }: ObservedNode): boolean {
  return Object.entries(nodeSelector).every(([label, value]) => metadata.labels?.[label] === value);
}

/** Kubernetes adds up the terms of the new pod and those of the pods on the node. */
function aversion(pod: SimPod, others: readonly SimPod[]): number {
  return others.reduce((sum, other) => sum + weightOf(pod, other) + weightOf(other, pod), 0);
}

function weightOf({ affinity }: SimPod, { metadata }: SimPod): number {
  const terms = affinity.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.reduce((sum, { weight, podAffinityTerm }) => {
    const labels = Object.entries(podAffinityTerm.labelSelector.matchLabels);
    return labels.every(([key, value]) => metadata.labels?.[key] === value) ? sum + weight : sum;
  }, 0);
}

function isExcluded({ affinity }: SimPod, node: string): boolean {
  const terms = affinity.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms ?? [];
  return terms.some(({ matchFields = [] }) =>
    matchFields.some(({ operator, values }) => values.includes(node) === (operator === 'NotIn')),
  );
}
