// Sums up the takeovers of one pod's shards as one failover. The status keeps the epoch up to which each shard is
// counted, so that no failed write and no change of the leader drops a takeover or counts it twice.

import { sortedBy } from '../../common/order.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { TakeoverReport } from '../../schema/reports/control.ts';
import type { FailoverStatus } from '../../schema/status/cluster-status-schema.ts';
import type { PlacementView } from '../shards/assignment.ts';
import { timeOf } from '../views/pod-view.ts';
import type { ShardView } from '../views/shard-view.ts';
import type { World } from '../views/world.ts';
import { ALL_RESTARTED } from './full-restart.ts';
import { FAILOVERS, lastMove, timeText } from './last-move.ts';

/** How long a failover waits for its last shard and its last endpoint. A re-INVITE times out after 32 s (64*T1). */
const GATHER_MS = 40_000;

/** The takeover of one shard from a dead pod. */
interface Takeover extends Pick<FailoverStatus, 'cause' | 'lost' | 'moved' | 'pod' | 'reason'> {
  shard: string;
  epoch: number;
  startedAtMs: number;
  isFinished: boolean;
}

/** `status.lastFailover`. Of several failovers that are not counted yet, each plan records the oldest. */
export function lastFailover(world: PlacementView): FailoverStatus | undefined {
  const before = world.observed.cluster.status?.lastFailover;
  const uncounted = sortedBy(
    takeoversIn(world).filter(({ epoch, shard }) => epoch > (before?.epochs[shard] ?? 0)),
    ({ startedAtMs }) => [startedAtMs],
  );
  const [first] = uncounted;
  if (first === undefined) return before;
  const untilMs = first.startedAtMs + GATHER_MS;
  const all = uncounted.filter(({ pod, startedAtMs }) => pod === first.pod && startedAtMs < untilMs);
  const isOver =
    all.every(({ isFinished }) => isFinished) && !world.shards.some((each) => mayFollow(each, first));
  if (!isOver && !world.clock.hasReached(untilMs)) return before;
  const trouble = world.pods.find(({ name }) => name === first.pod)?.object.trouble;
  return {
    pod: first.pod,
    at: timeText(first.startedAtMs),
    cause: first.cause,
    reason: trouble === undefined ? first.reason : `${first.reason}; ${trouble}`,
    moved: all.reduce((sum, { moved }) => sum + moved, 0),
    lost: all.reduce((sum, { lost }) => sum + lost, 0),
    epochs: { ...before?.epochs, ...Object.fromEntries(all.map(({ epoch, shard }) => [shard, epoch])) },
  };
}

/** Whether a shard may still turn out to be part of the failover that began with `first`. */
function mayFollow({ arrival, owner, ownerReport, remote }: ShardView, first: Takeover): boolean {
  if (remote !== undefined) return false;
  if (ownerReport === undefined || arrival === undefined) return true;
  return owner?.name === first.pod && arrival.startedAtMs < first.startedAtMs;
}

/** The last move of each shard if it was a failover, and the earlier ones that pods report: a shard may have moved on already. */
function takeoversIn(world: PlacementView): Takeover[] {
  const moves = new Map(world.shards.map((shard) => [shard.name, lastMove(shard, world, world.draining)]));
  const last = world.shards.flatMap(({ arrival, name }): Takeover[] => {
    const move = moves.get(name);
    if (move === undefined || !FAILOVERS.includes(move.cause) || move.reason === ALL_RESTARTED) return [];
    const { cause, dialogs, durationMs, epoch, failed, from, reason, startedAt } = move;
    const report = arrival?.epoch === epoch ? arrival : undefined;
    // The only pod of a cluster leaves its shards vacant when it is replaced without calls.
    if (dialogs + failed === 0 && report?.claim !== 'dead') return [];
    const moved = Math.max(0, dialogs - (report?.lost ?? failed));
    const startedAtMs = timeOf(startedAt);
    return [
      {
        shard: name,
        epoch,
        pod: from,
        cause,
        reason,
        moved,
        lost: failed,
        startedAtMs,
        isFinished: durationMs !== undefined,
      },
    ];
  });
  const earlier = world.pods
    .flatMap(({ report }) => report?.takeovers ?? [])
    .filter(({ epoch, shard }) => epoch < (moves.get(shard)?.epoch ?? 0));
  return [...earlier.flatMap((report) => takeoverOf(report, world)), ...last];
}

function takeoverOf(report: TakeoverReport, world: World): Takeover[] {
  const { claim, dialogs, epoch, from, restarted, restored, shard, startedAtMs, why } = report;
  const uncopied = claim === 'vacant' && from !== '' ? lossAt(report, world) : 0;
  if (restored === true || (claim !== 'dead' && uncopied === 0)) return [];
  const cause = restarted === true ? 'PodRestarted' : 'PodDied';
  const [moved, lost] = [Math.max(0, dialogs - report.lost), report.lost + uncopied];
  return [
    { shard, epoch, pod: podNameOf(from), cause, reason: why, moved, lost, startedAtMs, isFinished: true },
  ];
}

/** The calls without a replica that the status of a shard has recorded at the time of a takeover. */
function lossAt({ shard, startedAtMs }: TakeoverReport, { shards }: World): number {
  const { at, dialogs = 0 } = shards.find(({ name }) => name === shard)?.resource.status?.lastLoss ?? {};
  return Math.abs(timeOf(at) - startedAtMs) < GATHER_MS ? dialogs : 0;
}
