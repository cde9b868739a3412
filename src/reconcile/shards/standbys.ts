import { sortedBy, type Rank } from '../../common/order.ts';
import { Tally } from '../../common/tally.ts';
import type { PlacementView } from './assignment.ts';
import { countsAsReplica } from '../pods/departures.ts';
import type { PodView } from '../views/pod-view.ts';
import type { ShardView } from '../views/shard-view.ts';
import type { Decisions } from './moves.ts';

/** Owner and standbys of a shard, as they are sent to the pods. */
export interface OwnerAndStandbys {
  shard: ShardView;
  /** The current owner; without one, the pod that should claim the shard. */
  owner: PodView | undefined;
  standbys: PodView[];
}

/**
 * Chooses the standbys of all shards. The destination of a move comes first, then pods on other nodes and in other zones than the owner and
 * the other standbys, then pods that already have a copy, then those with the fewest copies. The first standby succeeds the owner,
 * so the shards of one owner get different first standbys: all survivors then share the work of a takeover.
 */
export function placeStandbys(world: Decisions): OwnerAndStandbys[] {
  const holders = world.pods.filter((pod) => mayHold(pod, world));
  const held = new Tally<PodView>();
  const successorsOf = new Map<PodView, Tally<PodView>>();
  return world.assignments.map((assignment) => {
    const { shard } = assignment;
    const owner = shard.owner ?? assignment.owner;
    if (owner === undefined) return { shard, owner, standbys: [] };
    const successors = successorsOf.get(owner) ?? new Tally<PodView>();
    const standbys = chooseFor({ world, holders, held, successors }, shard, owner);
    const [first] = standbys;
    if (first !== undefined) successors.add(first, 1);
    successorsOf.set(owner, successors);
    for (const pod of standbys) held.add(pod, 1);
    return { shard, owner, standbys };
  });
}

/** Maximum number of standbys of a shard. */
export function possibleStandbys(world: PlacementView): number {
  const holders = world.pods.filter((pod) => mayHold(pod, world)).length;
  return Math.max(0, Math.min(world.spec.replication.factor, holders - 1));
}

interface Choice {
  world: Decisions;
  holders: readonly PodView[];
  /** Number of copies that each pod has got so far. */
  held: Tally<PodView>;
  /** For each pod, how many of this owner's shards have it as their first standby so far. */
  successors: Tally<PodView>;
}

/**
 * Whether a pod may hold replicas. A cordoned pod may, since it returns to service, but it is chosen only if no other
 * pod can.
 */
function mayHold(pod: PodView, { draining }: PlacementView): boolean {
  return !pod.dead && !pod.terminating && pod.joined && countsAsReplica(draining.get(pod.name));
}

function chooseFor(choice: Choice, shard: ShardView, owner: PodView): PodView[] {
  const receiver = choice.world.moves.find((move) => move.shard === shard)?.to;
  const count = choice.world.spec.replication.factor;
  const chosen: PodView[] = [];
  if (receiver !== undefined && receiver !== owner) chosen.push(receiver);
  while (chosen.length < count) {
    const rest = choice.holders.filter((pod) => pod !== owner && !chosen.includes(pod));
    const [best] = sortedBy(rest, (pod) => costs(choice, pod, shard, [owner, ...chosen]));
    if (best === undefined) break;
    chosen.push(best);
  }
  return chosen;
}

/** The disadvantages of a pod, most important first. */
function costs(
  { world, held, successors }: Choice,
  pod: PodView,
  { standbys }: ShardView,
  copies: readonly PodView[],
): Rank {
  const [owner] = copies;
  const index = standbys.indexOf(pod.member);
  return [
    // A pod that waits for its address cannot re-home a call.
    pod.report?.status.advertised.length === 0,
    world.draining.has(pod.name),
    owner !== undefined && isSame(pod.node, owner.node),
    copies.filter((copy) => isSame(pod.node, copy.node)).length,
    copies.filter((copy) => isSame(pod.zone, copy.zone)).length === copies.length,
    index < 0,
    copies.length === 1 ? successors.countOf(pod) : 0,
    index,
    held.countOf(pod),
  ];
}

/** Whether both are known and equal. */
function isSame(left: string, right: string): boolean {
  return left !== '' && left === right;
}
