import { isLost } from '../views/evidence.ts';
import { isNeededVoter } from './node-drain.ts';
import { fitsNode, isSelected } from './node-fit.ts';
import { isUnschedulable, timeOf, troubleOf, type PodView } from '../views/pod-view.ts';
import { inRemovalOrder } from './removal-order.ts';
import { isRecovering, unprovenPods } from './rollout-trial.ts';
import { dialogsOn, nodeOf, type World } from '../views/world.ts';

/** How long a new pod waits for a node before an old pod makes room for it. */
const NODE_WAIT_MS = 30_000;
/** The same in a cluster of one or two pods, whose calls have no copy while a pod is missing. */
const SMALL_CLUSTER_NODE_WAIT_MS = 120_000;
/** A node that joins meanwhile, as an autoscaler adds it, has this long to take the pod. */
const NODE_START_MS = 120_000;
/** In a large cluster, nodes may join all the time. */
const MAX_NODE_WAIT_MS = 300_000;

/** The next step of a rollout in which an old pod must leave before its successor can start. */
export type InPlace = { reason: string } & (
  | { state: 'due'; pod: PodView }
  | { state: 'waiting'; untilMs: number }
  /** It does not go on until someone changes the spec or the nodes. */
  | { state: 'blocked' }
);

/**
 * Decides whether an old pod is replaced in place: with `maxSurge: 0`, or because the scheduler finds no node for the additional pod. That
 * pod is kept, so an autoscaler still sees it, and it takes the room of the old one. Undefined if the rollout has an additional pod that can
 * run, or if there is no rollout. `staying` are the pods that count towards `replicas`.
 */
export function planInPlace(world: World, staying: readonly PodView[]): InPlace | undefined {
  const { replicas, rollout } = world.spec;
  const placed = staying.filter((pod) => !isUnschedulable(pod));
  const old = inRemovalOrder(
    world,
    placed.filter((pod) => world.outdated.has(pod)),
  );
  const [first] = old;
  if (first === undefined || placed.length > replicas) return undefined;
  const successor = staying.find((pod) => isUnschedulable(pod) && !world.outdated.has(pod));
  if (successor === undefined && rollout.maxSurge > 0) return undefined;
  const leaving = world.pods.find((pod) => !pod.dead && !isLost(pod, world) && !staying.includes(pod));
  if (leaving !== undefined) return waiting(`no further pod is replaced while ${leaving.name} is drained`);
  if (placed.length < replicas) return waiting(`the next pod is replaced when ${replicas} pods run`);
  if (successor !== undefined) return makeRoom(world, placed, old, successor);
  const reason = `${first.name} has an older template`;
  return obstacle(first, placed, world) ?? { state: 'due', pod: first, reason };
}

/** How long a pod without a node waits before an old pod makes room, unless nodes join. */
function nodeWaitMs({ spec }: World): number {
  return spec.replicas > 2 ? NODE_WAIT_MS : SMALL_CLUSTER_NODE_WAIT_MS;
}

function makeRoom(
  world: World,
  placed: readonly PodView[],
  old: readonly PodView[],
  successor: PodView,
): InPlace {
  const pod = old.find((each) => wouldMakeRoom(each, successor, world));
  if (pod === undefined)
    return { state: 'blocked', reason: `${successor.name} would not fit the node of an old pod either` };
  const untilMs = nodeWaitEndsAtMs(successor, world);
  // An unready pod takes no calls, so nothing is gained by keeping it.
  if (pod.ready && world.nowMs < untilMs) {
    const seconds = Math.round((untilMs - successor.createdAtMs) / 1000);
    const reason = `${pod.name} is replaced in place unless ${successor.name} gets a node within ${seconds} s`;
    return { state: 'waiting', untilMs, reason };
  }
  const reason = `${pod.name} has an older template, and is replaced in place because no node has room for ${successor.name}`;
  return obstacle(pod, placed, world) ?? { state: 'due', pod, reason };
}

/** A template that no node can run must not cost a working pod. Without the permission to read nodes, only the scheduler's word counts. */
function wouldMakeRoom(pod: PodView, successor: PodView, world: World): boolean {
  if (successor.object.unschedulable !== 'NoRoom') return false;
  const node = nodeOf(pod, world);
  return node === undefined || fitsNode(world.spec, node);
}

function nodeWaitEndsAtMs({ createdAtMs }: PodView, world: World): number {
  const nodesStarted = world.observed.nodes
    .filter((node) => isSelected(world.spec, node))
    .map(({ metadata }) => timeOf(metadata.creationTimestamp))
    .filter((joinedAtMs) => joinedAtMs > createdAtMs)
    .map((joinedAtMs) => joinedAtMs + NODE_START_MS);
  return Math.min(Math.max(createdAtMs + nodeWaitMs(world), ...nodesStarted), createdAtMs + MAX_NODE_WAIT_MS);
}

/** Why a pod cannot leave before its successor runs; undefined if it can. */
function obstacle(pod: PodView, placed: readonly PodView[], world: World): InPlace | undefined {
  const hasCalls = dialogsOn(pod, world) > 0 || (pod.report?.ringing ?? 0) > 0;
  // The calls of a single pod have nowhere to go.
  if (placed.length === 1 && hasCalls) return waiting(`${pod.name} will be replaced when it has no calls`);
  const unready = placed.find((each) => each !== pod && !each.ready && !areBothBroken(pod, each, world));
  if (unready !== undefined) return waiting(`${pod.name} will be replaced when ${unready.name} is ready`);
  const [unproven] = unprovenPods(world);
  if (unproven !== undefined && (pod.ready || isRecovering(pod, world)))
    return waiting(`${pod.name} will be replaced when ${unproven.name} has shown no new problem`);
  if (pod.reachable && isNeededVoter(pod, world))
    return waiting(`${pod.name} will be replaced when the other voters have a quorum`);
  return undefined;
}

/** Only its own successor can mend an unready pod with an old template, so these do not wait for each other. */
function areBothBroken(pod: PodView, other: PodView, world: World): boolean {
  if (pod.ready || !world.outdated.has(other)) return false;
  return other.reachable || (troubleOf(pod) !== undefined && troubleOf(other) !== undefined);
}

function waiting(reason: string): InPlace {
  return { state: 'waiting', untilMs: Infinity, reason };
}
