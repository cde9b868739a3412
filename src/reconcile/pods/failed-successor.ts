import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import { problemOfOperator } from '../status/operator-problem.ts';
import { progressDeadlineAtMs } from '../status/rollout-progress.ts';
import { isUnschedulable, troubleOf, type PodView } from '../views/pod-view.ts';
import { nodeOf, shardsOn, type World } from '../views/world.ts';
import { drainReason } from './node-drain.ts';
import { fitsNode } from './node-fit.ts';
import { hasStartedWith } from './outdated-pods.ts';
import { faultyPods, isBroken, oldPods, standInSpec, successors, wasHalted } from './rollout-trial.ts';

// Without a spare node, the new pod of a halted rollout and a pod with the last good template compete for one node. The good pod wins.
//
// 1. A new pod that has failed is deleted, and the stand-in takes its node.
// 2. The status lists that as a problem for as long as this template is halted. Only then do the further rules hold.
// 3. The next new pod is created only when every stand-in has a node. It waits for a free node, and no old pod makes room for it.
// 4. So the new template is tried again only when a node is added or the spec changes, and pods are not deleted and created in a loop.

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
 * How a new pod has failed; undefined if it has not, or is only slow. A running pod may lack only a Secret, which the
 * operator cannot check, and recovers once the Secret exists. So a running pod counts as failed only after the progress
 * deadline, or when the drain of a node needs the good pod earlier.
 */
function failureOf(pod: PodView, world: World): string | undefined {
  if (!isBroken(pod, world)) return undefined;
  const trouble = troubleOf(pod);
  if (trouble !== undefined) return trouble;
  const isNodeDrained = oldPods(world).some((each) => drainReason(each, world) !== undefined);
  if (!isNodeDrained && !world.clock.hasReached(progressDeadlineAtMs(world))) return undefined;
  return faultyPods(world).find((faulty) => faulty.pod === pod)?.problem.what;
}

/**
 * Whether an old pod may be removed to make room for a new one. After a failed pod has given up its place, that is
 * allowed again only if the settings have changed, or if a new pod waits for something other than room.
 */
export function mayGetRoom(successor: PodView | undefined, world: World): boolean {
  if (formerFailure(world) === undefined) return true;
  if (successors(world).some(({ object }) => object.unschedulable !== 'NoRoom')) return true;
  return successor !== undefined && !hasStartedWith(successor, world.spec);
}

/** The problem that says which failed pod has given up its place, and why; undefined if no pod of this template has. */
export function failureProblem(
  world: World & { draining: ReadonlyMap<string, { cause: string; reason: string }> },
): ClusterProblem | undefined {
  const fresh = standInSpec(world) === undefined ? [] : successors(world);
  const [pod] = fresh.length === 1 ? fresh.filter(({ node }) => node !== '') : [];
  const drain = pod && world.draining.get(pod.name);
  const former = formerFailure(world);
  if (pod === undefined || drain?.cause !== 'ScaleIn' || failureOf(pod, world) === undefined) return former;
  return problemOfOperator({ kind: 'RolloutHalted', subject: pod.name, what: drain.reason }, world);
}

/**
 * The problem about a failed pod in the previous status. It is recognized by its subject: the problem for the condition
 * UpToDate has the same kind, but no subject.
 */
function formerFailure(world: World): ClusterProblem | undefined {
  if (standInSpec(world) === undefined || !wasHalted(world)) return undefined;
  const { problems } = world.observed.cluster.status ?? {};
  return problems?.find(({ kind, subject }) => kind === 'RolloutHalted' && subject !== '');
}
