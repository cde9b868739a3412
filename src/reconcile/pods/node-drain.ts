import { isLost, presentPods } from '../views/evidence.ts';
import { foreignObjects } from '../views/foreign-objects.ts';
import { isUnschedulable, type PodView } from '../views/pod-view.ts';
import { isLive, majorityOf } from '../views/roster-view.ts';
import { isInMinority } from '../sites/site-reports.ts';
import { nodeOf, shardsOn, type World } from '../views/world.ts';

/** How long the drain of the next node waits for a new pod that is starting. */
const NEW_POD_TIMEOUT_MS = 60_000;

/** Why the pods on a node must be drained, as the end of a sentence about the node; undefined if they stay. */
export function drainReason(pod: Pick<PodView, 'node'>, world: World): string | undefined {
  const node = nodeOf(pod, world);
  if (node === undefined) return undefined;
  if (node.unschedulable) return 'is cordoned';
  const taint = world.spec.drain.taints.find((each) => node.taints.includes(each));
  return taint === undefined ? undefined : `has the taint ${taint}`;
}

/**
 * Why a pod on a node to drain must wait; undefined if it is its turn. Only one pod is drained at a time. A pod that is being drained is
 * not ready, and Kubernetes evicts unready pods whatever the PodDisruptionBudget says.
 */
export function reasonToWait(pod: PodView, world: World): string | undefined {
  if (isDraining(pod, world)) return undefined;
  const forBudget = awaitsBudget(world) ? 'the PodDisruptionBudget must forbid evictions first' : undefined;
  return reasonAmongPods(pod, world) ?? forBudget;
}

function reasonAmongPods(pod: PodView, world: World): string | undefined {
  const others = world.pods.filter((other) => other !== pod && !other.dead);
  const going = others.find((other) => isAnotherDrain(other, world) || hasPriority(other, pod, world));
  if (going !== undefined)
    return `${going.name} is drained first${isAwaitingEviction(going, world) ? ' and is waiting for its eviction' : ''}`;
  const there = others.filter((other) => !isLost(other, world)).length + 1;
  if (there < world.spec.replicas) return 'a pod is missing';
  if (isNeededVoter(pod, world)) return 'its loss would cost the quorum';
  if (isInMinority(world)) return 'the site cannot reach a quorum';
  const newcomer = others.find((other) => isStartingUp(other, world));
  return newcomer && `${newcomer.name} must become ready first`;
}

/** Whether one pod could be evicted while another one is drained. A second node may be cordoned before the operator sees it. */
export function isDrainAhead(world: World): boolean {
  const toDrain = presentPods(world).filter((pod) => drainReason(pod, world) !== undefined);
  return toDrain.length > 1 || toDrain.some((pod) => reasonAmongPods(pod, world) === undefined);
}

/** Whether the budget still allows such an eviction. No drain waits for a budget that the operator cannot write. */
function awaitsBudget(world: World): boolean {
  const { cluster, contestedObjects = [], rejectedObjects = [] } = world.observed;
  const isOpen = (cluster.disruptionBudget?.minAvailable ?? Infinity) < presentPods(world).length;
  if (!isOpen) return false;
  const unwritable = [
    ...foreignObjects(world).map(({ kind, name }) => `${kind} ${name}`),
    ...rejectedObjects.map(({ name }) => name),
    ...contestedObjects,
  ];
  return !unwritable.includes(`PodDisruptionBudget ${world.cluster}`);
}

/** Whether the only ready pod of a site stays in service until its successor has started, so that its calls do not go to another site. */
export function awaitsLocalSuccessor(pod: PodView, world: World): boolean {
  const { observed, pods, spec } = world;
  if (spec.sites === undefined || spec.rollout.maxSurge === 0) return false;
  if ((observed.rejectedPods ?? []).length > 0) return false;
  return pods
    .filter((other) => other !== pod && !other.dead && !other.terminating)
    .every(
      (other) => !other.ready && !isUnschedulable(other) && (other.node === '' || isStartingUp(other, world)),
    );
}

/** When the waits for starting pods end. */
export function newPodDueTimes(world: World): number[] {
  if (world.pods.every((pod) => drainReason(pod, world) === undefined)) return [];
  const newcomers = world.pods.filter((pod) => isStartingUp(pod, world));
  return newcomers.map((pod) => pod.startedAtMs + NEW_POD_TIMEOUT_MS);
}

/** By the status: a drain that has started continues. */
function isDraining({ uid }: PodView, { observed }: World): boolean {
  const before = observed.cluster.status?.pods.find((each) => each.uid === uid);
  return before?.phase === 'Draining' && before.cause === 'NodeCordoned';
}

/** A pod that someone cordoned, or that waits for an address, does not delay the others. */
function isAnotherDrain(pod: PodView, world: World): boolean {
  if (pod.terminating) return !isLost(pod, world);
  const before = world.observed.cluster.status?.pods.find((each) => each.uid === pod.uid);
  return before?.phase === 'Draining' && before.cause !== 'PodCordoned' && before.cause !== 'AddressChanged';
}

/** Without surge, or without a node for its successor, a drained pod stays until it is evicted. */
function isAwaitingEviction(pod: PodView, world: World): boolean {
  const hasNoSuccessor = world.spec.rollout.maxSurge === 0 || world.pods.some(isUnschedulable);
  return hasNoSuccessor && isDraining(pod, world) && shardsOn(pod, world) === 0;
}

/** If several pods could be drained, the one with the lowest ordinal is first. */
function hasPriority(other: PodView, pod: PodView, world: World): boolean {
  const isFirst = world.pods.indexOf(other) < world.pods.indexOf(pod);
  return isFirst && !isLost(other, world) && drainReason(other, world) !== undefined;
}

/** Whether the majority would be lost if a pod left before its successor can vote. A single pod has no successor to wait for. */
export function isNeededVoter({ member }: PodView, world: World): boolean {
  const members = world.observed.cluster.status?.roster?.members ?? [];
  const pods = members.filter(({ role }) => role === 'proxy');
  if (pods.length < 2 || !pods.some((each) => each.pod === member)) return false;
  const others = members.filter((each) => each.pod !== member && isLive(world, each));
  return others.length < majorityOf(members);
}

/** A pod that has no node yet may be waiting for this very node. */
function isStartingUp(pod: PodView, { nowMs }: World): boolean {
  return !pod.ready && pod.node !== '' && nowMs - pod.startedAtMs < NEW_POD_TIMEOUT_MS;
}
