import { sortedBy, type Rank } from '../../common/order.ts';
import type { MoveCause } from '../../schema/resources/dialog-shard.ts';
import { rememberedNodes } from '../nodes/remembered-nodes.ts';
import { drainReason } from './node-drain.ts';
import { hasWorsened } from './rollout-trial.ts';
import type { PodView } from '../views/pod-view.ts';
import { dialogsOn, formerStatusOf, type World } from '../views/world.ts';

/**
 * Sorts pods in the order in which they are removed. First come pods that are being removed already, then pods on
 * drained nodes, unready pods, pods on nodes that are not remembered, pods with a problem that a rollout has brought, pods
 * without a vote, pods that share their node or zone with the most others, pods with few dialogs, and pods with high ordinals.
 */
export function inRemovalOrder(world: World, pods: readonly PodView[]): PodView[] {
  const staying = new Set(world.pods.filter((pod) => !pod.dead && !pod.terminating));
  const remembered = rememberedNodes(world).map(({ name }) => name);
  const left = new Map(pods.map((pod) => [pod, removalKey(pod, world, remembered)]));
  const order: PodView[] = [];
  // Every removal changes which node is the fullest.
  for (;;) {
    const [next] = sortedBy(left, ([pod, { state, load }]) => [
      ...state,
      -countWhere(staying, 'node', pod),
      -countWhere(staying, 'zone', pod),
      ...load,
    ]).map(([pod]) => pod);
    if (next === undefined) return order;
    order.push(next);
    left.delete(next);
    staying.delete(next);
  }
}

/**
 * The sort keys of a pod, lowest first. `state` is compared before the number of pods on its node and in its zone, and
 * `load` after that.
 */
function removalKey(pod: PodView, world: World, remembered: readonly string[]): { state: Rank; load: Rank } {
  const { status } = world.observed.cluster;
  const isVoter = status?.roster?.members.some((member) => member.pod === pod.member) === true;
  const state = [
    !isBeingRemoved(pod, world),
    drainReason(pod, world) === undefined,
    pod.ready,
    remembered.includes(pod.node),
    !hasWorsened(pod, world),
    isVoter,
  ];
  return { state, load: [dialogsOn(pod, world), -pod.ordinal] };
}

/** Whether the status says that a pod is being drained because it is outdated or one too many. */
export function isBeingRemoved(pod: PodView, world: World): boolean {
  const before = formerStatusOf(pod, world)?.cause;
  return before !== undefined && SURPLUS_CAUSES.includes(before);
}

/** The causes of drains that remove a pod as surplus or outdated. */
const SURPLUS_CAUSES: readonly MoveCause[] = ['ScaleIn', 'TemplateChanged', 'NodeShared'];

function countWhere(pods: ReadonlySet<PodView>, field: 'node' | 'zone', { [field]: value }: PodView): number {
  return [...pods].filter((pod) => pod[field] === value).length;
}
