// Judges whether a pod is alive from three sources that may disagree: Kubernetes, the other pods of the mesh, and the
// pod's own report.

import type { MemberStatus } from '../../schema/reports/pod-report.ts';
import type { ObservedNode } from './observed.ts';
import { timeOf, type PodView } from './pod-view.ts';
import { conditionIn, type Finding } from '../status/status.ts';
import { nodeOf, type World } from './world.ts';

/** After this time, a pod that became ready has connected to the others. */
const ESTABLISHED_MS = 3000;

/** leaseDurationSeconds of the Lease of a node; the kubelet renews it every 10 s. */
const NODE_LEASE_MS = 40_000;

/** A pod that still exists this long after its grace period has a kubelet that does not work. */
const KUBELET_GRACE_MS = 30_000;

/** Kubelet and pod may disagree on the readiness for this long, because the kubelet probes periodically. */
const READINESS_LAG_MS = 15_000;

/** After this time the kubelet is right: the Service sends no new calls to the pod, whatever the pod reports. */
const KUBELET_WINS_MS = 30_000;

/**
 * Whether a pod is lost: it does not answer, its kubelet is silent, and most of the other pods consider it dead or have never seen it.
 * Its process may still run behind a network failure. So the pod is replaced, but its object is left to its kubelet. If the pod answers
 * again, it is a normal pod.
 */
export function isLost(pod: PodView, world: World): boolean {
  if (pod.dead || pod.reachable) return false;
  return (isDeadForMesh(pod, world) || isUnknownToMesh(pod, world)) && isKubeletSilent(pod, world);
}

/** The pods that are neither dead nor lost. */
export function presentPods(world: World): PodView[] {
  return world.pods.filter((pod) => !pod.dead && !isLost(pod, world));
}

/** Whether most of the established pods that know this pod consider it dead. */
export function isDeadForMesh(pod: PodView, world: World): boolean {
  const words = wordsAbout(pod.member, world);
  return words.filter(({ alive }) => !alive).length * 2 > words.length;
}

/** Whether a pod is dead for the mesh, although its condition Ready has been true for long enough for the others to know it. */
export function isReadyButDead(pod: PodView, world: World): boolean {
  return isEstablished(pod, world) && isDeadForMesh(pod, world);
}

/** Whether no established pod has ever seen this pod. */
function isUnknownToMesh({ member, report }: PodView, world: World): boolean {
  if (report !== undefined) return false;
  const hasWitnesses = world.pods.some((other) => other.reachable && isEstablished(other, world));
  return hasWitnesses && wordsAbout(member, world).length === 0;
}

/** Whether a pod has been ready for long enough to know the others. */
export function isEstablished(pod: PodView, { clock }: World): boolean {
  return pod.ready && !pod.dead && clock.hasReached(pod.object.readySinceMs + ESTABLISHED_MS);
}

/** What Kubernetes, the mesh and the pod itself report differently about a pod; undefined if they agree. */
export function disagreement(pod: PodView, world: World): string | undefined {
  return DISAGREEMENTS.find(({ holds }) => holds(pod, world))?.message;
}

/** Whether a string is a message of `disagreement`. */
export function isDisagreement(text: string): boolean {
  return DISAGREEMENTS.some(({ message }) => message === text);
}

/**
 * The possible disagreements, in order of precedence. While one of them holds, the pod keeps its shards; the exception
 * is `isUnreadyForKubelet`.
 */
const DISAGREEMENTS: readonly { holds: (pod: PodView, world: World) => boolean; message: string }[] = [
  {
    holds: isReadyButDead,
    message: 'its kubelet reports it as ready, but other pods consider it dead',
  },
  {
    holds: (pod, world) => pod.reachable && nodeOf(pod, world)?.ready === false,
    message: 'its node is not ready, but the pod answers',
  },
  {
    holds: (pod, world) => pod.reachable && isNodeGone(pod, world),
    message: 'its node is gone, but the pod answers',
  },
  {
    holds: isReadyOnlyForItself,
    message: 'it reports itself as ready, but its kubelet does not',
  },
];

/** Whether the kubelet has reported a pod as unready for too long to be a delay, although the pod reports itself as ready. */
export function isUnreadyForKubelet(pod: PodView, world: World): boolean {
  if (!isReadyOnlyForItself(pod, world) || nodeOf(pod, world)?.ready === false) return false;
  return world.clock.hasReached(pod.object.readySinceMs + KUBELET_WINS_MS);
}

function isReadyOnlyForItself(pod: PodView, { clock }: World): boolean {
  if (pod.ready || !pod.reachable || pod.terminating || pod.report?.status.ready !== true) return false;
  const { readySinceMs, takenOut = false } = pod.object;
  return !takenOut && readySinceMs > 0 && clock.hasReached(readySinceMs + READINESS_LAG_MS);
}

/**
 * Whether the kubelet of a pod has stopped working, judged by the health of the node, the node's Lease, or an overdue
 * deletion. The operator may have no permission to read the first two.
 */
function isKubeletSilent(pod: PodView, world: World): boolean {
  const node = nodeOf(pod, world);
  if (node?.ready === false || isNodeGone(pod, world)) return true;
  return world.clock.hasReached(Math.min(leaseEndsAtMs(node), deletionOverdueAtMs(pod)));
}

function leaseEndsAtMs(node: ObservedNode | undefined): number {
  return node?.renewedAtMs === undefined ? Infinity : node.renewedAtMs + NODE_LEASE_MS;
}

/**
 * When the deletion of a pod is overdue; Infinity if it is not being deleted. `deletionTimestamp` is the end of the
 * grace period.
 */
function deletionOverdueAtMs({ object }: PodView): number {
  const { deletionTimestamp } = object.metadata;
  return deletionTimestamp === undefined ? Infinity : timeOf(deletionTimestamp) + KUBELET_GRACE_MS;
}

/** Whether the Node object of a pod no longer exists. Always false without the permission to read nodes. */
function isNodeGone(pod: PodView, world: World): boolean {
  return pod.node !== '' && world.observed.nodes.length > 0 && nodeOf(pod, world) === undefined;
}

/** A last report of a deleted pod can arrive after its object is gone. Orphaned voters are reported only after this time. */
const ORPHAN_DELAY_MS = 5000;

/**
 * Member ids of voters whose pod has no object any more, although most pods consider them alive: they were deleted by force, or are cut
 * off from the API server. They are replaced like deleted pods, and their epochs are outdated, so that they cannot do any harm.
 */
export function orphanedVoters(world: World): string[] {
  const { observed, pods } = world;
  const members = observed.cluster.status?.roster?.members ?? [];
  return members
    .filter(({ pod, role }) => role === 'proxy' && pods.every((each) => each.member !== pod))
    .map(({ pod }) => pod)
    .filter((member) => {
      const words = wordsAbout(member, world);
      return words.filter(({ alive }) => alive).length * 2 > words.length;
    });
}

/**
 * The status of the condition EvidenceAgrees while there are orphaned voters: `Unknown` at first, and `False` if they
 * remain.
 */
export function orphanStatus(world: World): Finding['status'] {
  return world.clock.hasReached(orphansDueAtMs(world)) ? 'False' : 'Unknown';
}

/** When orphaned voters are reported. */
function orphansDueAtMs({ observed, nowMs }: World): number {
  const before = conditionIn(observed.cluster.status?.conditions, 'EvidenceAgrees');
  if (before === undefined || before.status === 'True') return nowMs + ORPHAN_DELAY_MS;
  return before.status === 'False' ? nowMs : timeOf(before.lastTransitionTime) + ORPHAN_DELAY_MS;
}

/** What the other established pods last reported about a member. */
function wordsAbout(member: string, world: World): MemberStatus[] {
  return world.pods
    .filter((other) => other.member !== member && other.reachable && isEstablished(other, world))
    .flatMap(({ report }) => report?.status.members.filter(({ pod }) => pod === member) ?? []);
}
