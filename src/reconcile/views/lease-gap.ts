import { isBeingHandedOver } from '../shards/moves.ts';
import { timeOf } from './pod-view.ts';
import type { ShardView } from './shard-view.ts';
import { hearsVoters, isLeavingSite } from '../sites/site-reports.ts';
import { conditionIn } from '../status/status.ts';
import type { World } from './world.ts';

/** A roster that is not adopted within this time has voters that do not answer. */
const ADOPTION_LIMIT_MS = 5000;

/** After it adopts a roster, an owner renews its lease within a few probes. */
const RENEWAL_LIMIT_MS = 2000;

/**
 * Whether the owner of a shard acts for it, or will within moments. Only voters that have adopted the roster of the owner renew its lease
 * (protocol §4). So after each new roster all owners are without a lease for a few probes, which must not cause an alarm.
 */
export function isActing(shard: ShardView, world: World): boolean {
  if (shard.ownerReport?.acting === true) return true;
  // In a drained site the pods move shards by themselves, and the owner does not act during the handover.
  if (shard.ownerReport && shard.owner && isLeavingSite(shard.owner)) return hearsVoters(shard.owner);
  return shard.ownerReport !== undefined && wasActing(shard) && !world.clock.hasReached(gapEndsAtMs(world));
}

/** Whether a shard is served: its owner acts for it, or it is between the two owners of a planned move, while its requests are held. */
export function isServed(shard: ShardView, world: World): boolean {
  if (shard.remote !== undefined) return shard.remote.isHeard;
  return isActing(shard, world) || isBeingHandedOver(shard, world);
}

function wasActing({ resource }: ShardView): boolean {
  return conditionIn(resource.status?.conditions, 'Owned')?.status === 'True';
}

function gapEndsAtMs({ observed, nowMs }: World): number {
  const { status } = observed.cluster;
  if (status?.roster === undefined) return -Infinity;
  const { adoptedAt } = status.roster;
  if (adoptedAt !== undefined) return timeOf(adoptedAt) + RENEWAL_LIMIT_MS;
  const quorum = conditionIn(status.conditions, 'Quorum');
  const sinceMs = quorum?.reason === 'RosterPending' ? timeOf(quorum.lastTransitionTime) : nowMs;
  return sinceMs + ADOPTION_LIMIT_MS;
}
