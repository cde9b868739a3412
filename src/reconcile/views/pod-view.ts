import { byName } from '../../common/by-name.ts';
import { sortedBy } from '../../common/order.ts';
import { namePrefix, type ClusterSites } from '../../schema/resources/cluster-sites.ts';
import { ANNOTATIONS, LABELS } from '../../schema/resources/annotations.ts';
import { memberId } from '../../schema/base/member-id.ts';
import { MESH_PORT } from '../../schema/resources/pod-ports.ts';
import type { ControlReport } from '../../schema/reports/control.ts';
import { formatHostPort } from '../../common/host-port.ts';
import type { ObservedNode, ObservedPod } from './observed.ts';

/** Taint with which an administrator declares that the processes of a node have ended (Non-Graceful Node Shutdown). */
export const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';
/** Well-known label of Kubernetes. */
export const ZONE_LABEL = 'topology.kubernetes.io/zone';

/** A pod, prepared for the plan. */
export interface PodView {
  name: string;
  uid: string;
  /** Member id. */
  member: string;
  node: string;
  /** The remembered node that it was created for; empty if it may run anywhere. */
  requiredNode: string;
  zone: string;
  /** host:port of its mesh; empty while it has no address. */
  mesh: string;
  /** N in `<cluster>-N`; Infinity for other names. */
  ordinal: number;
  createdAtMs: number;
  /** When it got its node and could start; until then, when it was created. */
  startedAtMs: number;
  templateHash: string;
  /** Its processes have ended, or its node is gone and it does not answer. */
  dead: boolean;
  /** Whether the pod is being deleted. */
  terminating: boolean;
  /** Its control API answers. */
  reachable: boolean;
  /** Whether the pod has reported a voter id. With sites, where pods do not vote, whether it has answered. */
  joined: boolean;
  /** Its condition Ready, which its Services follow; in a drained site, whether it would be ready otherwise. */
  ready: boolean;
  report: ControlReport | undefined;
  object: ObservedPod;
}

/** The pods of a cluster, sorted by ordinal. If two pods have the same name, the living or the newer one is used. */
export function viewPods(
  cluster: string,
  pods: readonly ObservedPod[],
  nodes: readonly ObservedNode[],
  sites?: ClusterSites,
): PodView[] {
  const views = pods.map((pod) => viewPod(cluster, pod, nodes, sites));
  const bestFirst = sortedBy(views, ({ createdAtMs, dead, name, ordinal }) => [
    ordinal,
    name,
    dead,
    -createdAtMs,
  ]);
  return [...byName(bestFirst).values()];
}

/** Why a pod does not run, as the scheduler or its kubelet reports it; undefined if it answers. */
export function troubleOf({ reachable, object }: PodView): string | undefined {
  return reachable ? undefined : object.trouble;
}

/** Whether the scheduler has tried to find a node for a pod, and failed. */
export function isUnschedulable({ object }: PodView): boolean {
  return object.unschedulable !== undefined;
}

/** Milliseconds since 1970 of a time in RFC 3339; 0 if it is missing or malformed. */
export function timeOf(text: string | undefined): number {
  const time = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isNaN(time) ? 0 : time;
}

function viewPod(
  cluster: string,
  pod: ObservedPod,
  nodes: readonly ObservedNode[],
  sites: ClusterSites | undefined,
): PodView {
  const { report, metadata } = pod;
  const { name, uid = '' } = metadata;
  const node = nodes.find((each) => each.metadata.name === pod.nodeName);
  return {
    name,
    uid,
    member: memberId(name, uid),
    node: pod.nodeName,
    requiredNode: metadata.annotations?.[ANNOTATIONS.requiredNode.key] ?? '',
    zone: zoneOf(node),
    mesh: meshBetweenSites(pod, sites) ?? meshOf(pod),
    ordinal: ordinalOf(namePrefix(cluster, { sites }), name),
    createdAtMs: timeOf(metadata.creationTimestamp),
    startedAtMs: Math.max(timeOf(metadata.creationTimestamp), pod.scheduledAtMs ?? 0),
    templateHash: metadata.labels?.[LABELS.templateHash.key] ?? '',
    dead: isDead(pod, isNodeDead(pod, node, nodes.length > 0)),
    terminating: metadata.deletionTimestamp !== undefined,
    reachable: report !== undefined && pod.unreachableSinceMs === undefined,
    joined: report !== undefined && (sites !== undefined || report.voterId !== ''),
    ready: pod.ready,
    report,
    object: pod,
  };
}

/** host:port of the mesh of a pod; empty while it has no address. */
export function meshOf({ podIP, meshPort }: Pick<ObservedPod, 'podIP' | 'meshPort'>): string {
  return podIP === '' ? '' : formatHostPort(podIP, meshPort ?? MESH_PORT);
}

/**
 * The mesh address of a pod according to `sites.meshAddress`; undefined if the pod's own address applies. A pod from
 * before a change of `meshAddress` may have no port on its node, and then keeps its own address.
 */
function meshBetweenSites(pod: ObservedPod, sites: ClusterSites | undefined): string | undefined {
  const { from, map } = sites?.meshAddress ?? {};
  if (pod.podIP === '') return undefined;
  if (from === 'HostIP') return meshOf({ ...pod, podIP: pod.meshHostIP ?? pod.podIP });
  return map?.[pod.metadata.name];
}

function zoneOf(node: ObservedNode | undefined): string {
  return node?.metadata.labels?.[ZONE_LABEL] ?? '';
}

/** Whether the node of a pod is gone, or an administrator has declared it dead. */
function isNodeDead({ nodeName }: ObservedPod, node: ObservedNode | undefined, areSeen: boolean): boolean {
  if (node === undefined) return areSeen && nodeName !== '';
  return node.taints.includes(OUT_OF_SERVICE);
}

/**
 * Whether the processes of a pod have ended. That includes a pod that does not answer and whose node is dead;
 * Kubernetes deletes its object later.
 */
function isDead(pod: ObservedPod, nodeIsDead: boolean): boolean {
  if (pod.phase === 'Failed' || pod.phase === 'Succeeded') return true;
  if (pod.metadata.deletionTimestamp !== undefined && pod.ended) return true;
  return nodeIsDead && (pod.report === undefined || pod.unreachableSinceMs !== undefined);
}

/** N in `<prefix>-N`; Infinity for other names. */
export function ordinalOf(prefix: string, name: string): number {
  const digits = name.startsWith(`${prefix}-`) ? name.slice(prefix.length + 1) : '';
  return /^\d{1,6}$/.test(digits) ? Number(digits) : Infinity;
}
