import type { V1PodDisruptionBudget } from '@kubernetes/client-node';
import { mayDrain, mayLeave, waitText, type Wait } from '../../policy/leaving/may-leave.ts';
import { LABELS } from '../../schema/resources/annotations.ts';
import type { Resource } from '../../schema/resources/object-type.ts';
import { ownedMetadata } from '../owner.ts';
import type { PlacementView } from '../shards/assignment.ts';
import type { Step } from '../step.ts';
import { presentPods } from '../views/evidence.ts';
import type { PodView } from '../views/pod-view.ts';
import { keptCalls, lacksRoom, leaveFacts } from './leave-facts.ts';
import { drainReason } from './node-drain.ts';

/** Why Kubernetes must not evict a pod now; undefined if it may. */
export function evictionWait(pod: PodView, world: PlacementView): Wait | undefined {
  const verdict = mayLeave(leaveFacts(pod, 'eviction', world, ({ name }) => world.draining.get(name)?.cause));
  return verdict === 'yes' ? undefined : verdict;
}

/** Whether the drain of its node has waited long enough for the calls of a pod, which now move even if their peers do not follow. */
export function hasRunOutOfTime(pod: PodView, world: PlacementView): boolean {
  if (!world.draining.has(pod.name) || drainReason(pod, world) === undefined) return false;
  return keptCalls(pod, world).areOverdue === true && evictionWait(pod, world) === undefined;
}

/**
 * The PodDisruptionBudget: it allows one eviction while every pod may leave. All pods share one budget, because Kubernetes rejects the
 * eviction of a pod with two. To forbid evictions, `minAvailable` is the number of all existing pods; so a pod that becomes ready before the
 * next update does not allow one. Unready pods are evicted whatever that number is, unless one of them has to stay.
 */
export function budgetSteps(world: PlacementView): Step[] {
  const { cluster, spec, observed } = world;
  const all = Math.max(spec.replicas, presentPods(world).length);
  const whyClosed = whyNoEviction(world);
  const minAvailable = whyClosed === undefined ? all - 1 : all;
  const policy = protectsUnready(world) ? 'IfHealthyBudget' : 'AlwaysAllow';
  const before = observed.cluster.disruptionBudget;
  if (before?.minAvailable === minAvailable && before.unhealthyPodEvictionPolicy === policy) return [];
  const object: Resource<'PodDisruptionBudget', V1PodDisruptionBudget, 'spec'> = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: ownedMetadata(observed.cluster.metadata, cluster),
    spec: {
      minAvailable,
      selector: { matchLabels: { [LABELS.cluster.key]: cluster } },
      unhealthyPodEvictionPolicy: policy,
    },
  };
  const reason =
    whyClosed === undefined
      ? 'allowing one eviction: every pod may leave'
      : `forbidding evictions: ${whyClosed}`;
  return [{ type: 'applyObject', object, reason }];
}

/**
 * Why the budget must forbid all evictions; undefined if it may allow one. Pods on a cordoned node are not left to an
 * eviction: the operator drains them itself, so that their calls leave before their process gets SIGTERM.
 */
function whyNoEviction(world: PlacementView): string | undefined {
  if (world.isDrainAhead) return 'a pod is about to be drained';
  const pods = presentPods(world);
  for (const pod of pods) {
    if (world.draining.has(pod.name) || drainReason(pod, world) !== undefined)
      return `${pod.name} is drained`;
    const wait = pod.ready ? evictionWait(pod, world) : undefined;
    if (wait) return waitText(pod.name, wait);
  }
  return pods.some(({ ready }) => ready) ? undefined : 'no pod is ready';
}

/**
 * Whether the budget must also protect unready pods, because a pod that is or may soon be unready must not be evicted.
 */
function protectsUnready(world: PlacementView): boolean {
  const living = world.pods.filter(({ dead, terminating }) => !dead && !terminating);
  const isOut = (pod: PodView): boolean =>
    !pod.ready || world.draining.has(pod.name) || keptCalls(pod, world).lackReplicas === true;
  const out = living.filter(isOut);
  if (out.some((pod) => evictionWait(pod, world) !== undefined)) return true;
  const inTheWay = out.filter((pod) => drainReason(pod, world) !== undefined);
  return living.some((pod) => !out.includes(pod) && needsProtection(pod, inTheWay, world));
}

/**
 * Whether the budget must protect unready pods for the sake of this ready pod, which could otherwise be evicted as soon
 * as it turns unready. That is so if the pod is needed, or if it waits for the drain of its node.
 * The protection also blocks the eviction of the unready pods on drained nodes (`inTheWay`) until the operator deletes
 * them. If one of those is still reachable, both reasons must hold, and there must be room for their successors.
 * If none of them is reachable, only the wait for the drain counts.
 */
function needsProtection(pod: PodView, inTheWay: readonly PodView[], world: PlacementView): boolean {
  const isWaiting = world.waits.get(pod.name)?.departure === 'nodeDrain';
  if (inTheWay.length === 0) return isWaiting || isNeeded(pod, world);
  if (!inTheWay.some(({ reachable }) => reachable)) return isWaiting;
  return isWaiting && isNeeded(pod, world) && !lacksRoom(world);
}

/** Whether the cluster depends on a pod so much that even a cordon would not drain it. */
function isNeeded(pod: PodView, world: PlacementView): boolean {
  return !mayDrain(mayLeave(leaveFacts(pod, 'cordon', world, ({ name }) => world.draining.get(name)?.cause)));
}
