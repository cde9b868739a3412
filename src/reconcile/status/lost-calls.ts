import type { CallsLostStatus } from '../../schema/status/cluster-status-schema.ts';
import type { TakeoverReport } from '../../schema/reports/control.ts';
import type { ShardLoss } from '../../schema/status/shard-status-schema.ts';
import { callsLost } from './last-move.ts';
import { timeOf } from '../views/pod-view.ts';
import { isServedRemotely, type ShardView } from '../views/shard-view.ts';
import type { World } from '../views/world.ts';

// Counts the calls that were lost with all their replicas. A loss is first written to the status of its shard, together
// with the move that revealed it. The cluster's status then adds up the losses that are newer than its `callsLost.at`,
// so that no failed write and no change of the leader drops a loss or counts it twice.

/** How long a loss waits for other shards that have no owner yet, so that one Event can name the sum. */
const GATHER_MS = 30_000;

/** A pod counts its calls once a second, so a report this soon after a takeover may have the count from before. */
const RECOUNT_MS = 2000;

/** The last loss of a shard: a new one if its new owner has found no copy, otherwise the previous one. */
export function shardLoss({ arrival, resource: { status } }: ShardView, world: World): ShardLoss | undefined {
  const before = status?.lastLoss;
  if (arrival === undefined || arrival.epoch <= (status?.lastMove?.epoch ?? 0)) return before;
  const lost = callsLost(arrival, status);
  if (lost === 0) return before;
  const carried = before !== undefined && isUncounted(before, world) ? before.dialogs : 0;
  // The clock of the previous leader may have been ahead.
  const atMs = Math.max(world.nowMs, countedUntilMs(world) + 1);
  return { dialogs: carried + lost, at: new Date(atMs).toISOString() };
}

/** The lost calls of the cluster; undefined if it has never lost any. */
export function clusterLosses(world: World): CallsLostStatus | undefined {
  const before = world.observed.cluster.status?.callsLost;
  const losses = uncountedLosses(world);
  if (losses.length === 0 || isGathering(world)) return before;
  const last = losses.reduce((sum, { dialogs }) => sum + dialogs, 0);
  const at = new Date(Math.max(...losses.map((loss) => timeOf(loss.at)))).toISOString();
  return { total: (before?.total ?? 0) + last, last, at };
}

/** When losses are counted even if shards still have no owner; Infinity if there are none. */
function lossesDueAtMs(world: World): number {
  return Math.min(Infinity, ...uncountedLosses(world).map(({ at }) => timeOf(at) + GATHER_MS));
}

/**
 * The number of dialogs for the status of a shard. While the shard is between two owners, the former owner's count is
 * kept, so that lost calls can be counted.
 */
export function countedDialogs(shard: ShardView): number {
  const { owner, takeover, dialogs } = shard;
  const { status, formerOwnerDialogs } = shard.resource;
  const former = formerOwnerDialogs ?? status?.dialogs ?? 0;
  if (owner === undefined) return isServedRemotely(shard) ? dialogs : former;
  if (dialogs > 0) return dialogs;
  if (takeover === undefined) return isRecorded(shard) ? 0 : former;
  return Math.abs(owner.object.reportedAtMs - takeover.startedAtMs) < RECOUNT_MS
    ? arriving(takeover, former)
    : 0;
}

/** Dialogs of the cluster that no pod reports, because their shards are between two owners. */
export function unreportedDialogs({ shards }: World): number {
  const here = shards.filter(({ remote }) => remote === undefined);
  return here.reduce((sum, shard) => sum + countedDialogs(shard) - (shard.owner ? shard.dialogs : 0), 0);
}

/**
 * The dialogs that a takeover brings. A takeover is first reported without its calls; until they are added, the
 * `former` count is used.
 */
function arriving({ dialogs, durationMs, lost }: TakeoverReport, former: number): number {
  return dialogs === 0 && durationMs === undefined ? former : Math.max(0, dialogs - lost);
}

function isRecorded({ epoch, ownerReport, resource }: ShardView): boolean {
  return ownerReport !== undefined && epoch === resource.status?.lastMove?.epoch;
}

function isGathering(world: World): boolean {
  return !world.clock.hasReached(lossesDueAtMs(world)) && world.shards.some(mayHaveLost);
}

/** Whether a shard had calls, and its status does not say yet what became of them. */
function mayHaveLost({ remote, ownerReport, arrival, epoch, resource: { status } }: ShardView): boolean {
  if (status === undefined || status.dialogs === 0 || remote?.isHeard === true) return false;
  return ownerReport === undefined || (arrival?.epoch ?? epoch) !== status.lastMove?.epoch;
}

function uncountedLosses(world: World): ShardLoss[] {
  return world.shards
    .flatMap(({ resource }) => resource.status?.lastLoss ?? [])
    .filter((loss) => isUncounted(loss, world));
}

function isUncounted({ at }: ShardLoss, world: World): boolean {
  return timeOf(at) > countedUntilMs(world);
}

function countedUntilMs({ observed }: World): number {
  return timeOf(observed.cluster.status?.callsLost?.at);
}
