import { defined } from '../../common/defined.ts';
import { without } from '../../common/without.ts';
import type { DialogShardStatus, PendingMove } from '../../schema/resources/dialog-shard.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { Assignment } from '../shards/assignment.ts';
import { lastMove } from './last-move.ts';
import { listed } from './listed.ts';
import { isActing } from '../views/lease-gap.ts';
import { countedDialogs, shardLoss } from './lost-calls.ts';
import { isInTransit, pendingMove, unsettled, type Decisions } from '../shards/moves.ts';
import { isServedRemotely, type ShardView } from '../views/shard-view.ts';
import { possibleStandbys } from '../shards/standbys.ts';
import {
  conditionsOf,
  decideWrite,
  met,
  undecided,
  unmet,
  type Finding,
  type WriteDecision,
} from './status.ts';
import type { RejectedShard, World } from '../views/world.ts';

/** The part of the status that is written together; the vote is written separately. */
export type ShardStatusWithoutVote = Omit<DialogShardStatus, 'vote'>;

/** The status of a valid shard. */
export function shardStatus(world: Decisions, assignment: Assignment): ShardStatusWithoutVote {
  const { shard } = assignment;
  const { metadata, status } = shard.resource;
  const { generation = 0 } = metadata;
  // A move stays in the status until the new owner reports the takeover. Then its cause is copied to `lastMove`.
  const pending =
    pendingMove(world, assignment) ?? (isInTransit(shard, world.clock) ? status?.pendingMove : undefined);
  const findings = {
    Owned: withUnknownPods(ownedFinding(shard, world), shard, world),
    Protected: protectedFinding(shard, possibleStandbys(world)),
  };
  return defined({
    observedGeneration: generation,
    phase: phaseOf(world, shard, pending),
    ...ownership(shard),
    standbys: shard.standbys.map(podNameOf),
    standbysInSync: shard.standbysInSync.map(podNameOf),
    lastMove: lastMove(shard, world, world.draining),
    lastLoss: shardLoss(shard, world),
    pendingMove: pending,
    conditions: conditionsOf(findings, status?.conditions, generation, world.nowMs),
    countedAt: new Date(world.nowMs).toISOString(),
  });
}

function ownership(
  shard: ShardView,
): Pick<ShardStatusWithoutVote, 'owner' | 'ownerUid' | 'ownerSite' | 'epoch' | 'dialogs'> {
  const { remote, owner, ownerMember, resource, epoch } = shard;
  return {
    owner: owner?.name ?? '',
    ownerUid: owner?.uid ?? '',
    ...(remote && { owner: podNameOf(ownerMember), ownerSite: remote.site }),
    epoch: Math.max(epoch, resource.status?.epoch ?? 0),
    dialogs: countedDialogs(shard),
  };
}

/** The status of an ignored shard. */
export function rejectedStatus(
  { shard, reason, message }: RejectedShard,
  nowMs: number,
): ShardStatusWithoutVote {
  const generation = shard.metadata.generation ?? 0;
  return {
    observedGeneration: generation,
    phase: 'Pending',
    owner: '',
    ownerUid: '',
    epoch: shard.status?.epoch ?? 0,
    standbys: [],
    standbysInSync: [],
    dialogs: 0,
    conditions: conditionsOf({ Owned: unmet(reason, message) }, shard.status?.conditions, generation, nowMs),
    countedAt: new Date(nowMs).toISOString(),
  };
}

/** Whether the status of a shard must be written now. */
export function decideShardWrite(
  before: DialogShardStatus | undefined,
  desired: ShardStatusWithoutVote,
  nowMs: number,
): WriteDecision {
  return decideWrite(before && without(before, 'vote'), desired, withoutCounts, nowMs);
}

function withoutCounts(status: ShardStatusWithoutVote): unknown {
  const { lastMove: record } = status;
  return {
    ...status,
    countedAt: '',
    dialogs: 0,
    lastMove: record === undefined ? undefined : { ...record, dialogs: 0, rehomed: 0, kept: 0, failed: 0 },
  };
}

function phaseOf(
  world: World,
  shard: ShardView,
  pending: PendingMove | undefined,
): DialogShardStatus['phase'] {
  if (isServedRemotely(shard)) return 'Active';
  if (shard.owner === undefined)
    return (shard.resource.status?.epoch ?? 0) > 0 || shard.epoch > 0 ? 'Unowned' : 'Pending';
  if (shard.ownerReport !== undefined && !isActing(shard, world)) return 'Isolated';
  const isMoving =
    (pending !== undefined && pending.refused === undefined) || unsettled(world).includes(shard);
  return isMoving ? 'Moving' : 'Active';
}

function ownedFinding(shard: ShardView, world: World): Finding {
  const { remote, owner, ownerReport, ownerMember } = shard;
  if (remote !== undefined) return remoteFinding(podNameOf(ownerMember), remote);
  if (owner === undefined) {
    const message = ownerMember === '' ? 'no pod has claimed it' : `${podNameOf(ownerMember)} is dead`;
    return unmet('NoOwner', message);
  }
  if (ownerReport === undefined)
    return undecided('OwnerSilent', `${owner.name} does not answer the operator`);
  if (!isActing(shard, world)) return unmet('LeaseLost', `${owner.name} cannot reach a quorum`);
  return met(`${owner.name} is the owner`);
}

/**
 * Adds to the message of Owned the `preferredPods` that do not exist. They may exist later, so the shard is not
 * rejected for them.
 */
function withUnknownPods(owned: Finding, { spec }: ShardView, { pods }: World): Finding {
  const unknown = spec.preferredPods.filter((preferred) => pods.every(({ name }) => name !== preferred));
  if (unknown.length === 0) return owned;
  return {
    ...owned,
    message: `${owned.message}; preferredPods names pods that do not exist: ${listed(unknown)}`,
  };
}

function remoteFinding(pod: string, { site, isHeard }: NonNullable<ShardView['remote']>): Finding {
  const owner = `${pod} in site ${site}`;
  if (isHeard) return met(`${owner} is the owner`, 'OwnedAbroad');
  return undecided('SiteUnreachable', `${owner} is not heard`);
}

function protectedFinding({ remote, localCopies, standbysInSync }: ShardView, desired: number): Finding {
  if (remote !== undefined) return undecided('OwnedAbroad', `site ${remote.site} keeps its replicas`);
  if (desired === 0 && standbysInSync.length > localCopies)
    return met('a standby in another site is in sync');
  if (desired === 0) return unmet('NoStandbyPossible', 'there is no other pod for a replica');
  const message = `${Math.min(localCopies, desired)} of ${desired} standbys are in sync`;
  if (localCopies < desired) return unmet('StandbysMissing', message);
  return met(message);
}
