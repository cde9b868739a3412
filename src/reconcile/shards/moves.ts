import { defined } from '../../common/defined.ts';
import { memoised } from '../../common/memoised.ts';
import { sortedBy, type Rank } from '../../common/order.ts';
import type { MoveCause, PendingMove } from '../../schema/resources/dialog-shard.ts';
import type { RosterStatus } from '../../schema/status/cluster-status-schema.ts';
import type { PlanClock } from '../plan-clock.ts';
import { whyUnsettled } from '../views/settled.ts';
import type { Assignment, PlacementView } from './assignment.ts';
import { timeOf, type PodView } from '../views/pod-view.ts';
import type { ShardView } from '../views/shard-view.ts';
import { isLeavingSite } from '../sites/site-reports.ts';
import type { World } from '../views/world.ts';

/** A move in progress. The handover is requested when the new owner has a complete copy. */
export interface Move {
  shard: ShardView;
  from: PodView;
  to: PodView;
  cause: MoveCause;
  reason: string;
  /** The new owner has a complete copy, and the handover is being requested. */
  requested: boolean;
}

/** The world with what the plan has decided about voters and shards. */
export interface Decisions extends PlacementView {
  roster: RosterStatus | undefined;
  assignments: readonly Assignment[];
  moves: readonly Move[];
  /** The value of the annotation that pauses the operator; undefined while it acts. */
  paused: string | undefined;
}

/** After this time, calls that are still being re-homed do not delay a rebalance any more. */
const REHOMING_TIMEOUT_MS = 60_000;

/** After this time, a takeover that the new owner has not reported does not delay a rebalance any more. */
const TRANSIT_TIMEOUT_MS = 30_000;

/**
 * The moves in progress, at most one per shard: all necessary ones, and as many of a rebalance as are allowed at the same time. A move that
 * has started continues.
 */
export function planMoves(world: PlacementView, assignments: readonly Assignment[]): Move[] {
  const desired = assignments
    .flatMap((assignment) => moveOf(assignment, world) ?? [])
    .filter(({ from }) => !isLeavingSite(from));
  const isNeeded = (move: Move): boolean => move.cause !== 'Rebalance' || hasStarted(move);
  const needed = desired.filter(isNeeded);
  if (!mayRebalance(world) || whyUnsettled(world) !== undefined) return needed;
  const begun = needed.filter((move) => move.cause === 'Rebalance').length + unsettled(world).length;
  const others = sortedBy(desired, progressOf).filter((move) => !isNeeded(move));
  return [...needed, ...others.slice(0, Math.max(0, world.spec.rebalance.maxShardsInFlight - begun))];
}

/** Shards whose last takeover is still re-homing calls, or has not been reported yet. */
export const unsettled = memoised(({ clock, shards }: World): readonly ShardView[] =>
  shards.filter((shard) => isRehoming(shard, clock) || isInTransit(shard, clock)),
);

/** Whether a shard has left its old owner, and the new one has not reported the takeover yet. */
export function isInTransit({ remote, owner, takeover, resource }: ShardView, clock: PlanClock): boolean {
  const pending = resource.status?.pendingMove;
  if (pending === undefined || pending.refused !== undefined || remote !== undefined) return false;
  const hasArrived = owner?.name === pending.to && owner.name !== pending.from;
  const hasLeft = owner === undefined || (hasArrived && takeover === undefined);
  return hasLeft && !isOverdue(pending, clock);
}

/** Whether a move was requested a moment ago, and both of its pods answer. */
export function isBeingHandedOver(shard: ShardView, { clock, pods }: World): boolean {
  const pending = shard.resource.status?.pendingMove;
  if (pending === undefined || pending.refused !== undefined || isOverdue(pending, clock)) return false;
  return [pending.from, pending.to].every((name) =>
    pods.some((pod) => pod.name === name && pod.reachable && !pod.dead),
  );
}

/** Whether a requested move should have taken place by now. */
function isOverdue({ requestedAt }: PendingMove, clock: PlanClock): boolean {
  return clock.hasReached(timeOf(requestedAt) + TRANSIT_TIMEOUT_MS);
}

function isRehoming({ takeover }: ShardView, clock: PlanClock): boolean {
  if (takeover === undefined || takeover.durationMs !== undefined) return false;
  return !clock.hasReached(takeover.startedAtMs + REHOMING_TIMEOUT_MS);
}

function moveOf({ shard, owner: to, move }: Assignment, { receivers }: PlacementView): Move | undefined {
  if (move === undefined || to === undefined || shard.owner === undefined || shard.owner === to)
    return undefined;
  const mayReceive = receivers.includes(to) || (to.reachable && hasStarted({ shard, to }));
  if (!mayReceive) return undefined;
  const requested = shard.ownerReport !== undefined && shard.standbysInSync.includes(to.member);
  return { shard, from: shard.owner, to, ...move, requested };
}

/**
 * Whether a rebalance may run: all `replicas` pods can take shards, no owner is being drained, and no shard is in
 * another site.
 */
function mayRebalance({ draining, receivers, shards, spec }: PlacementView): boolean {
  const isDraining = shards.some((shard) => shard.owner !== undefined && draining.has(shard.owner.name));
  const areHome = shards.every(({ remote }) => remote === undefined);
  return spec.rebalance.enabled && receivers.length >= spec.replicas && !isDraining && areHome;
}

/** Whether the status already records this move. Such a move goes on even if its destination is unready for a moment. */
function hasStarted({ shard, to }: Pick<Move, 'shard' | 'to'>): boolean {
  return shard.resource.status?.pendingMove?.to === to.name;
}

/** The sort key of moves: first those that can be requested now, then those with the fewest dialogs. */
function progressOf({ requested, shard }: Move): Rank {
  return [!requested, shard.dialogs, shard.name];
}

/**
 * `status.pendingMove` for a move in progress, or for a request that cannot be fulfilled. `requestedAt` starts again
 * when the brake releases the move.
 */
export function pendingMove(world: Decisions, { shard, refused }: Assignment): PendingMove | undefined {
  const move = world.moves.find((each) => each.shard === shard);
  const before = shard.resource.status?.pendingMove;
  const desired = move === undefined ? rejectedRequest(shard, refused) : requestedMove(move);
  if (desired === undefined) return undefined;
  const isSame = before?.to === desired.to && before.from === desired.from && before.cause === desired.cause;
  const goesOn = isSame && (desired.brakeState !== undefined || before.brakeState === undefined);
  return { ...desired, requestedAt: goesOn ? before.requestedAt : new Date(world.nowMs).toISOString() };
}

/** When the move was requested, in milliseconds since 1970; undefined if the status does not have it yet. */
export function requestedSinceMs({ shard, to }: Move): number | undefined {
  const before = shard.resource.status?.pendingMove;
  return before?.to === to.name ? timeOf(before.requestedAt) : undefined;
}

function requestedMove({ shard, from, to, cause, reason }: Move): Omit<PendingMove, 'requestedAt'> {
  const refusal = from.report?.refusedHandOvers.find(
    (each) => each.shard === shard.name && each.to === to.member,
  );
  return defined({
    cause,
    from: from.name,
    to: to.name,
    reason,
    refused: refusal?.why,
    brakeState: refusal?.brakeState,
  });
}

function rejectedRequest(
  { owner }: ShardView,
  refused: Assignment['refused'],
): Omit<PendingMove, 'requestedAt'> | undefined {
  if (refused === undefined) return undefined;
  const { to, why } = refused;
  return {
    cause: 'ByHand',
    from: owner?.name ?? '',
    to,
    reason: `a user requested the move to ${to}`,
    refused: why,
  };
}
