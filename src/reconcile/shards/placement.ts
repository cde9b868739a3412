import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import { isDeadForMesh } from '../views/evidence.ts';
import { drainReason } from '../pods/node-drain.ts';
import type { Assignment, PlacementView } from './assignment.ts';
import { lastMove } from '../status/last-move.ts';
import type { DrainPlan } from '../pods/pods-to-drain.ts';
import { compareText } from '../../common/order.ts';
import type { PodView } from '../views/pod-view.ts';
import type { ShardView } from '../views/shard-view.ts';
import { Spread } from './spread.ts';
import type { World } from '../views/world.ts';

/**
 * Which pods can get shards: voters that are not drained now or soon. If all nodes are cordoned, the pods that are drained later take the
 * shards of the first. With sites, a pod needs no vote.
 */
export function findCandidates(
  world: World,
  drains: DrainPlan,
  members: readonly { pod: string }[],
): PlacementView {
  const { draining } = drains;
  const isVoter = (pod: PodView): boolean =>
    !pod.dead &&
    pod.joined &&
    (world.spec.sites !== undefined || members.some((member) => member.pod === pod.member));
  // The mesh notices a dead pod long before its kubelet or the operator does.
  const canReceive = (pod: PodView): boolean => pod.ready && pod.reachable && !isDeadForMesh(pod, world);
  const undrained = world.pods.filter((pod) => isVoter(pod) && !draining.has(pod.name));
  const staying = undrained.filter((pod) => drainReason(pod, world) === undefined);
  const eligible = draining.size === 0 || staying.some(canReceive) ? staying : undrained;
  return { ...world, ...drains, eligible, receivers: eligible.filter(canReceive) };
}

/**
 * The desired owner of every shard. Owners that a user requested come first. The other shards of each group are spread
 * evenly, with as few moves as possible.
 */
export function planOwners(world: PlacementView): Assignment[] {
  const requested = world.shards.flatMap((shard) => requestedAssignment(shard, world) ?? []);
  const decided = new Set(requested.map(({ shard }) => shard));
  const others = world.shards.filter((shard) => !decided.has(shard));
  const spread = new Spread(world);
  for (const { shard, owner } of requested) if (owner !== undefined) spread.count(shard, owner);
  const groups = [...new Set(others.map((shard) => shard.group))].sort();
  const assignments = groups.flatMap((group) => spread.even(others.filter((shard) => shard.group === group)));
  return [...requested, ...assignments].sort((left, right) => compareText(left.shard.name, right.shard.name));
}

/**
 * The assignment of a shard whose owner is fixed by a request, an earlier move by hand or `preferredPods`, or that
 * cannot move; undefined if the shard is free to be balanced.
 */
function requestedAssignment(shard: ShardView, world: PlacementView): Assignment | undefined {
  return (
    byHand(shard, world) ?? movedByHand(shard, world) ?? preferred(shard, world) ?? unmoved(shard, world)
  );
}

function byHand(shard: ShardView, { draining, receivers }: PlacementView): Assignment | undefined {
  const to = shard.resource.metadata.annotations?.[ANNOTATIONS.moveTo.key] ?? '';
  if (to === '' || shard.owner?.name === to) return undefined;
  const owner = receivers.find((pod) => pod.name === to);
  if (owner !== undefined) {
    const reason = `a user requested the move of ${shard.resource.metadata.name} to ${to}`;
    return { shard, owner, move: { cause: 'ByHand', reason } };
  }
  // If the owner is drained, the shard has to move anyway, and so is placed like any other.
  if (shard.owner === undefined || draining.has(shard.owner.name)) return undefined;
  const refused = { to, why: `${to} is not available: it must be a ready voter that is not being drained` };
  return { shard, owner: shard.owner, refused };
}

function preferred(shard: ShardView, { eligible, receivers }: PlacementView): Assignment | undefined {
  const pods = shard.owner === undefined ? eligible : receivers;
  for (const name of shard.spec.preferredPods) {
    const isThere = shard.owner?.name === name && eligible.includes(shard.owner);
    const owner = isThere ? shard.owner : pods.find((pod) => pod.name === name);
    if (owner === undefined) continue;
    const reason = `${shard.resource.metadata.name} prefers ${name}`;
    const move = shard.owner === undefined || isThere ? undefined : ({ cause: 'Preferred', reason } as const);
    return { shard, owner, move };
  }
  return undefined;
}

/** A shard that was moved by hand stays until its owner is drained, regardless of `preferredPods` and the balance. */
function movedByHand(shard: ShardView, world: PlacementView): Assignment | undefined {
  const { draining } = world;
  const { owner, resource } = shard;
  if (owner === undefined || draining.has(owner.name)) return undefined;
  // `pendingMove` counts until the new owner reports the takeover.
  const moves = [lastMove(shard, world, draining), resource.status?.pendingMove];
  const isByHand = moves.some((move) => move?.cause === 'ByHand' && move.to === owner.name);
  return isByHand ? { shard, owner } : undefined;
}

/** A shard stays if its owner is not being drained, even if the owner could not get new shards. */
function unmoved(shard: ShardView, { draining, eligible }: PlacementView): Assignment | undefined {
  const { owner } = shard;
  if (owner === undefined || draining.has(owner.name) || eligible.includes(owner)) return undefined;
  return { shard, owner };
}
