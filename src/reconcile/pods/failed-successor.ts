import { progressDeadlineAtMs } from '../status/rollout-progress.ts';
import { isUnschedulable, troubleOf, type PodView } from '../views/pod-view.ts';
import { nodeOf, shardsOn, type World } from '../views/world.ts';
import { drainReason } from './node-drain.ts';
import { fitsNode } from './node-fit.ts';
import { hasStartedWith, isStandIn } from './outdated-pods.ts';
import { faultyPods, isBroken, oldPods, standInSpec, successors } from './rollout-trial.ts';

// Without a spare node, the new pod of a halted rollout and a pod with the last good template compete for one node. The good pod wins.
//
// 1. A new pod that has failed is deleted, and the stand-in takes its node.
// 2. The next new pod is created only when every stand-in has a node. It waits for a free node, and no old pod makes room for it.
// 3. So the new template is tried again only when a node is added or the spec changes, and pods are not deleted and created in a loop.

/** Why the only new pod of a halted rollout gives up its place to a pod with the last good template; undefined if it stays. */
export function whyGivesWay(pod: PodView, world: World, counted: readonly PodView[]): string | undefined {
  const lastGood = standInSpec(world);
  if (lastGood === undefined || pod.ready || shardsOn(pod, world) > 0) return undefined;
  const old = counted.filter((each) => world.outdated.has(each));
  const { replicas, rollout } = world.spec;
  const lacksRoom = rollout.maxSurge === 0 || old.some(({ object }) => object.unschedulable === 'NoRoom');
  if (!lacksRoom || old.filter((each) => !isUnschedulable(each)).length >= replicas) return undefined;
  const outcome = 'a pod with the last good template takes its place';
  if (isUnschedulable(pod))
    return mayGetRoom(pod, world) ? undefined : `${pod.name} has no node, and ${outcome}`;
  const node = nodeOf(pod, world);
  if (node !== undefined && !fitsNode(lastGood, node)) return undefined;
  const failure = failureOf(pod, world);
  return failure === undefined ? undefined : `${pod.name} has failed (${failure}), and ${outcome}`;
}

/**
 * A pod that is only slow has no failure. One that runs recovers when it gets a missing Secret, which the operator may not read. So it stays
 * until the rollout is stuck, unless the drain of a node needs the good pod earlier.
 */
function failureOf(pod: PodView, world: World): string | undefined {
  if (!isBroken(pod, world)) return undefined;
  const trouble = troubleOf(pod);
  if (trouble !== undefined) return trouble;
  const isNodeDrained = oldPods(world).some((each) => drainReason(each, world) !== undefined);
  if (!isNodeDrained && !world.clock.hasReached(progressDeadlineAtMs(world))) return undefined;
  return faultyPods(world).find((faulty) => faulty.pod === pod)?.problem.what;
}

/** Whether an old pod may make room for a new one. After a stand-in has taken the place of a failed pod, that needs other settings. */
export function mayGetRoom(successor: PodView | undefined, world: World): boolean {
  if (standInSpec(world) === undefined || !oldPods(world).some(isStandIn)) return true;
  if (successors(world).some(({ object }) => object.unschedulable !== 'NoRoom')) return true;
  return successor !== undefined && !hasStartedWith(successor, world.spec);
}
