import type { MoveCause } from '../../schema/resources/dialog-shard.ts';
import { drainReason } from './node-drain.ts';
import { compareLists } from '../order.ts';
import type { PodView } from '../views/pod-view.ts';
import { dialogsOn, type World } from '../views/world.ts';

/**
 * First the pods that are being removed already, then those on nodes to drain, unready ones, those without a vote, those that share their
 * node or zone with most others, those with few dialogs, and high ordinals.
 */
export function inRemovalOrder(world: World, pods: readonly PodView[]): PodView[] {
  const keys = new Map(pods.map((pod) => [pod, removalKey(pod, world)]));
  const staying = new Set(world.pods.filter((pod) => !pod.dead && !pod.terminating));
  const left = new Set(pods);
  const order: PodView[] = [];
  // Every removal changes which node is the fullest.
  while (left.size > 0) {
    const fullest = [...left].map((pod) => {
      const { state = [], load = [] } = keys.get(pod) ?? {};
      const shares = [countWhere(staying, 'node', pod), countWhere(staying, 'zone', pod)];
      return { pod, key: [...state, ...shares.map((count) => -count), ...load] };
    });
    const next = fullest.reduce((best, each) => (compareLists(each.key, best.key) < 0 ? each : best));
    order.push(next.pod);
    left.delete(next.pod);
    staying.delete(next.pod);
  }
  return order;
}

/** What decides before and after the number of pods on the same node; the lowest goes first. */
function removalKey(pod: PodView, world: World): { state: number[]; load: number[] } {
  const { status } = world.observed.cluster;
  const before = status?.pods.find(({ uid }) => uid === pod.uid)?.cause;
  const isGoing = before !== undefined && SURPLUS_CAUSES.includes(before);
  const isVoter = status?.roster?.members.some((member) => member.pod === pod.member) === true;
  const state = [!isGoing, drainReason(pod, world) === undefined, pod.ready, isVoter].map(Number);
  return { state, load: [dialogsOn(pod, world), -Math.min(pod.ordinal, Number.MAX_SAFE_INTEGER)] };
}

/** Causes of a removal that is not finished yet. */
const SURPLUS_CAUSES: readonly MoveCause[] = ['ScaleIn', 'TemplateChanged', 'NodeShared'];

function countWhere(pods: ReadonlySet<PodView>, field: 'node' | 'zone', { [field]: value }: PodView): number {
  return [...pods].filter((pod) => pod[field] === value).length;
}
