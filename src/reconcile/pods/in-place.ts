import { isLost } from '../views/evidence.ts';
import { mayGetRoom } from './failed-successor.ts';
import { fitsNode, isSelected } from './node-fit.ts';
import { isUnschedulable, timeOf, type PodView } from '../views/pod-view.ts';
import { inRemovalOrder } from './removal-order.ts';
import { nodeOf, type World } from '../views/world.ts';

/** How long a new pod waits for a node before an old pod makes room for it. */
const NODE_WAIT_MS = 30_000;
/** Replaces `NODE_WAIT_MS` in a cluster of one or two pods, whose calls have no replica while a pod is missing. */
const SMALL_CLUSTER_NODE_WAIT_MS = 120_000;
/**
 * If a node joins during the wait, for example from an autoscaler, the new pod waits this long for that node to take
 * it.
 */
const NODE_START_MS = 120_000;
/** The limit on the whole wait for a node, since in a large cluster nodes may join all the time. */
const MAX_NODE_WAIT_MS = 300_000;

/** The next step of a rollout in which an old pod must leave before its successor can start. */
export type InPlace = { reason: string } & (
  | { state: 'due'; pod: PodView }
  | { state: 'waiting' }
  /** The rollout does not go on until someone changes the spec or the nodes. */
  | { state: 'blocked'; hasGivenUp?: true }
);

/** Returns why a pod cannot be drained before its successor runs; undefined if it can. */
type Ask = (pod: PodView) => string | undefined;

/**
 * Decides whether an old pod is replaced in place: with `maxSurge: 0`, or because the scheduler finds no node for the additional pod. That
 * pod is kept, so an autoscaler still sees it, and it takes the room of the old one. Undefined if the rollout has an additional pod that can
 * run, or if there is no rollout. `staying` are the pods that count towards `replicas`.
 */
export function planInPlace(world: World, staying: readonly PodView[], ask: Ask): InPlace | undefined {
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
  if (!mayGetRoom(successor, world)) return givenUp(world);
  const leaving = world.pods.find((pod) => !pod.dead && !isLost(pod, world) && !staying.includes(pod));
  if (leaving !== undefined) return waiting(`no further pod is replaced while ${leaving.name} is drained`);
  if (placed.length < replicas) return waiting(`the next pod is replaced when ${replicas} pods run`);
  if (successor !== undefined) return makeRoom(world, old, successor, ask);
  return firstToLeave([first, ...old.slice(1)], ask, '');
}

/** How long a pod without a node waits before an old pod makes room, unless nodes join. */
function nodeWaitMs({ spec }: World): number {
  return spec.replicas > 2 ? NODE_WAIT_MS : SMALL_CLUSTER_NODE_WAIT_MS;
}

function makeRoom(world: World, old: readonly PodView[], successor: PodView, ask: Ask): InPlace {
  const [pod, ...others] = old.filter((each) => wouldMakeRoom(each, successor, world));
  if (pod === undefined)
    return { state: 'blocked', reason: `${successor.name} would not fit the node of an old pod either` };
  const untilMs = nodeWaitEndsAtMs(successor, world);
  // An unready pod takes no calls, so nothing is gained by keeping it.
  if (pod.ready && !world.clock.hasReached(untilMs)) {
    const seconds = Math.round((untilMs - successor.createdAtMs) / 1000);
    const reason = `${pod.name} is replaced in place unless ${successor.name} gets a node within ${seconds} s`;
    return waiting(reason);
  }
  const detail = `, and is replaced in place because no node has room for ${successor.name}`;
  return firstToLeave([pod, ...others], ask, detail);
}

/** Picks the first of these pods that may leave. If none may, returns why the first of the list has to wait. */
function firstToLeave(
  [first, ...others]: readonly [PodView, ...PodView[]],
  ask: Ask,
  detail: string,
): InPlace {
  const due = (pod: PodView): InPlace => ({
    state: 'due',
    pod,
    reason: `${pod.name} has an older template${detail}`,
  });
  const wait = ask(first);
  if (wait === undefined) return due(first);
  const other = others.find((pod) => ask(pod) === undefined);
  return other ? due(other) : waiting(wait);
}

/**
 * Whether removing an old pod would let its successor be scheduled. A template that no node can run must not cost a
 * working pod. Without the permission to read nodes, only the scheduler's reason is checked.
 */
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

function waiting(reason: string): InPlace {
  return { state: 'waiting', reason };
}

function givenUp({ spec }: World): InPlace {
  const what = `a new pod with the image ${spec.image} has failed and given up its place`;
  const reason = `${what}; correct the spec, or remove the cause and run rehome restart`;
  return { state: 'blocked', hasGivenUp: true, reason };
}
