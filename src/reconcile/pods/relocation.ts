import type { RelocationStatus } from '../../schema/resources/sip-cluster.ts';
import { vacantNodes } from '../nodes/node-rule.ts';
import type { PlacementView } from '../shards/assignment.ts';
import { unsettled } from '../shards/moves.ts';
import { presentPods } from '../views/evidence.ts';
import { fitsNode } from './node-fit.ts';
import { creationStep, freeNames } from './pod-creation.ts';
import { timeOf, type PodView } from '../views/pod-view.ts';
import { replacementPod, sharedNode } from './shared-node.ts';
import { clusterSubject, eventStep, type Step } from '../step.ts';
import type { World } from '../views/world.ts';

/** The pause before the next relocation, after an attempt that failed because no other node had room. */
const RETRY_MS = 600_000;

/** A relocation: the creation of a pod on another node, to replace a pod that shares its node with others. */
export interface Relocation {
  /** Name of the new pod. */
  pod: string;
  /** The shared node. */
  node: string;
  /** Nodes that the new pod must not run on. */
  avoided: string[];
  reason: string;
}

/**
 * Plans to replace a pod on a node whose loss would cost the majority, if another node may have room. The new pod starts first; then the
 * surplus is removed from the fullest node. Each relocation makes the distribution more even, so that pods do not move back and forth.
 */
export function planRelocation(world: PlacementView): Relocation | undefined {
  const { observed, spec, clock } = world;
  const { roster } = observed.cluster.status ?? {};
  if (spec.rollout.maxSurge === 0 || !clock.hasReached(retryDueAtMs(world)) || !isAtRest(world))
    return undefined;
  const shared = sharedNode(world, roster);
  const [pod] = freeNames(world, 1);
  if (shared === undefined || pod === undefined || vacantNodes(world).due.length > 0) return undefined;
  const { node, pods } = shared;
  const countOn = (name: string): number => world.pods.filter((each) => each.node === name).length;
  const avoided = [...new Set(world.pods.map((each) => each.node))]
    .filter((name) => countOn(name) + 1 >= countOn(node))
    .sort();
  const hasRoom = observed.nodes.some(
    (each) => !avoided.includes(each.metadata.name) && fitsNode(spec, each),
  );
  if (!hasRoom) return undefined;
  const names = pods.map(({ name }) => name).join(', ');
  return { pod, node, avoided, reason: `creating ${pod} on another node: ${names} share node ${node}` };
}

/** Creates the new pod, with an Event. */
export function relocationSteps(world: World, relocation: Relocation | undefined): Step[] {
  if (relocation === undefined) return [];
  const { pod: name, reason, avoided } = relocation;
  return [
    creationStep(world, name, reason, { avoided }),
    { ...eventStep(clusterSubject(world.observed), 'RelocationStarted', reason), creationOf: name },
  ];
}

/** The entry in the status: the relocation that starts now, or the last one until it has succeeded or is not needed any more. */
export function relocationStatus(
  world: World,
  relocation: Relocation | undefined,
): RelocationStatus | undefined {
  const { status } = world.observed.cluster;
  if (relocation !== undefined) {
    const { pod, node } = relocation;
    return { pod, node, startedAt: new Date(world.nowMs).toISOString() };
  }
  const hasSurplus = world.pods.filter(({ dead }) => !dead).length > world.spec.replicas;
  const replacement = replacementPod(world);
  const hasSucceeded = replacement?.ready === true && replacement.node !== status?.relocation?.node;
  const isOver = hasSucceeded || sharedNode(world, status?.roster) === undefined;
  return isOver && !hasSurplus ? undefined : status?.relocation;
}

function retryDueAtMs({ observed }: World): number {
  const { relocation } = observed.cluster.status ?? {};
  return relocation === undefined ? -Infinity : timeOf(relocation.startedAt) + RETRY_MS;
}

/** Whether all replicas are ready and up to date, and nothing moves. */
function isAtRest(world: PlacementView): boolean {
  const { spec, outdated, shards } = world;
  const pods = presentPods(world);
  const isSettled = (pod: PodView): boolean =>
    pod.ready && !outdated.has(pod) && !world.draining.has(pod.name);
  const isMoving = shards.some(({ resource: { status } }) => {
    const pending = status?.pendingMove;
    return pending !== undefined && pending.refused === undefined;
  });
  return pods.length === spec.replicas && pods.every(isSettled) && !isMoving && unsettled(world).length === 0;
}
