import { defined } from '../../common/defined.ts';
import type { TakeoverReport } from '../../schema/reports/control.ts';
import type { DialogShardStatus, MoveCause, MoveRecord } from '../../schema/resources/dialog-shard.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import { ALL_RESTARTED, isFullRestart } from './full-restart.ts';
import type { MoveReason } from '../pods/departures.ts';
import type { ShardView } from '../views/shard-view.ts';
import { knownMembers } from '../sites/site-reports.ts';
import type { World } from '../views/world.ts';

/** Causes of failovers, which the mesh starts by itself. */
export const FAILOVERS: readonly MoveCause[] = ['PodDied', 'PodRestarted'];

/** The last change of owner: a new record if the owner has reported a takeover, otherwise the previous one with current counts. */
export function lastMove(
  shard: ShardView,
  world: World,
  draining: ReadonlyMap<string, MoveReason>,
): MoveRecord | undefined {
  const { arrival, resource } = shard;
  const before = resource.status?.lastMove;
  if (arrival === undefined) return before;
  if (arrival.epoch === before?.epoch) return progress(before, arrival);
  if (arrival.epoch < (before?.epoch ?? 0)) return before;
  return newRecord(shard, arrival, causeOf(shard, arrival, world, draining));
}

/**
 * The number of calls that a takeover lost because no replica was left. It is 0 for a shard restored from disk: the
 * saved copy is newer than the count in the status, so the calls that it lacks had ended.
 */
export function callsLost(
  { claim, dialogs, restored }: TakeoverReport,
  before: DialogShardStatus | undefined,
): number {
  if (claim !== 'vacant' || restored === true || before === undefined || before.epoch === 0) return 0;
  return Math.max(0, before.dialogs - dialogs);
}

function progress(before: MoveRecord, takeover: TakeoverReport): MoveRecord {
  const { dialogs, rehomed, kept, lost, durationMs = before.durationMs } = takeover;
  return defined({ ...before, dialogs, rehomed, kept, failed: Math.max(before.failed, lost), durationMs });
}

function newRecord(
  { resource, owner }: ShardView,
  takeover: TakeoverReport,
  { cause, reason }: MoveReason,
): MoveRecord {
  const { status } = resource;
  const { from, epoch, dialogs, rehomed, kept, lost, startedAtMs, durationMs } = takeover;
  return defined({
    cause,
    from: from === '' ? (status?.lastMove?.to ?? '') : podNameOf(from),
    to: owner?.name ?? '',
    epoch,
    reason,
    dialogs,
    rehomed,
    kept,
    failed: lost + callsLost(takeover, status),
    startedAt: timeText(startedAtMs),
    durationMs,
  });
}

/** Formats a time from a pod as RFC 3339. An invalid time becomes 1970, since the clock of a pod can be wrong. */
export function timeText(timeMs: number): string {
  const time = new Date(timeMs);
  return Number.isNaN(time.getTime()) ? new Date(0).toISOString() : time.toISOString();
}

function causeOf(
  shard: ShardView,
  takeover: TakeoverReport,
  world: World,
  draining: ReadonlyMap<string, MoveReason>,
): MoveReason {
  const { why: reason, restarted } = takeover;
  if (takeover.claim !== 'handover' && hadOwner(shard, takeover) && isFullRestart(world))
    return { cause: 'PodRestarted', reason: ALL_RESTARTED };
  switch (takeover.claim) {
    case 'dead':
      return { cause: restarted === true ? 'PodRestarted' : 'PodDied', reason };
    case 'vacant':
      return { cause: hadOwner(shard, takeover) ? 'PodDied' : 'FirstPlacement', reason };
    case 'handover':
      return returnCause(shard, takeover, world) ?? handOverCause(shard, takeover, world, draining);
    case 'renew':
      return { cause: 'Unknown', reason };
  }
}

/** Whether the shard had an owner before. The status may already name the new one, also in an epoch in which it never acted. */
function hadOwner({ resource: { status }, owner }: ShardView, { epoch }: TakeoverReport): boolean {
  if (status === undefined || status.epoch === 0) return false;
  return status.lastMove !== undefined || (status.epoch < epoch && status.owner !== owner?.name);
}

/** The cause ReturnHome if a pod of another site has handed the shard over; otherwise undefined. */
function returnCause(
  { resource }: ShardView,
  { from }: TakeoverReport,
  { pods, spec }: World,
): MoveReason | undefined {
  if (spec.sites === undefined) return undefined;
  const site = knownMembers(pods).get(from)?.site ?? resource.status?.ownerSite;
  if (site === undefined || site === spec.sites.self) return undefined;
  return { cause: 'ReturnHome', reason: `site ${site} has returned the shard` };
}

/**
 * The cause of a handover: that of the requested move, or else the reason why the former owner is drained. A pod that
 * shuts down starts handovers without a request.
 */
function handOverCause(
  { resource, owner }: ShardView,
  { from, why }: TakeoverReport,
  { pods }: World,
  draining: ReadonlyMap<string, MoveReason>,
): MoveReason {
  const pending = resource.status?.pendingMove;
  if (pending !== undefined && pending.to === owner?.name)
    return { cause: pending.cause, reason: pending.reason };
  const former = pods.find((pod) => pod.member === from);
  if (former === undefined || former.dead)
    return { cause: 'PodDeleted', reason: `${podNameOf(from)} was deleted` };
  const cause: MoveCause = 'Unknown';
  return draining.get(former.name) ?? { cause, reason: why };
}
