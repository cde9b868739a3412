import type { TakeoverReport } from '../../schema/reports/control.ts';
import type { SipClusterStatus } from '../../schema/resources/sip-cluster.ts';
import { unsettled } from '../shards/moves.ts';
import type { ShardView } from '../views/shard-view.ts';
import type { World } from '../views/world.ts';

// Detects that all pods of a cluster have restarted. The status names the processes that last served all shards, so
// even an operator that went down with the pods can tell that none of them is left. The write that records the restart
// also stores the new processes, so the restart is recorded only once.

/** The reason in the `lastMove` of each shard after a restart of all pods. */
export const ALL_RESTARTED = 'all pods restarted';

/** Whether all pods have restarted and begun to take shards, and the status does not say so yet. */
export function isFullRestart(world: World): boolean {
  const before = world.observed.cluster.status?.processes ?? {};
  const known = Object.entries(processesOf(world)).filter(([member]) => before[member] !== undefined);
  if (known.length === 0 || known.some(([member, boot]) => before[member] === boot)) return false;
  // Pods that restarted one by one while no operator watched got their shards from each other. That is no full restart,
  // so some shard must have been vacant or restored from disk.
  return takeoversOf(world).some(({ claim, restored }) => restored === true || claim === 'vacant');
}

/**
 * `status.processes` and `status.lastRestart`. Both stay as they are until every shard has an owner that has counted
 * its calls.
 */
export function restartStatus(world: World): Pick<SipClusterStatus, 'processes' | 'lastRestart'> {
  const { processes, lastRestart } = world.observed.cluster.status ?? {};
  const before = { ...(processes && { processes }), ...(lastRestart && { lastRestart }) };
  if (world.shards.length === 0 || !world.shards.every(isRecorded)) return before;
  if (!isFullRestart(world)) return { ...before, processes: processesOf(world) };
  if (unsettled(world).some(({ arrival }) => arrival?.restored === true)) return before;
  return {
    processes: processesOf(world),
    lastRestart: { at: new Date(world.nowMs).toISOString(), restoredCalls: restoredCalls(world) },
  };
}

function isRecorded({ remote, arrival, ownerReport, resource, takeover }: ShardView): boolean {
  if (remote !== undefined) return true;
  if (ownerReport === undefined || takeover === undefined) return false;
  return (arrival?.epoch ?? 0) <= (resource.status?.lastMove?.epoch ?? 0);
}

/** The number of calls that were restored from disk. Each shard counts once, even if it has changed its owner again. */
function restoredCalls(world: World): number {
  const counts = new Map<string, number>();
  for (const { dialogs, restored, shard } of takeoversOf(world))
    if (restored === true) counts.set(shard, Math.max(dialogs, counts.get(shard) ?? 0));
  return [...counts.values()].reduce((sum, count) => sum + count, 0);
}

function processesOf({ pods }: World): Record<string, string> {
  const answering = pods.filter((pod) => pod.reachable);
  return Object.fromEntries(answering.map(({ member, report }) => [member, report?.status.boot ?? '']));
}

function takeoversOf({ pods }: World): TakeoverReport[] {
  return pods.filter((pod) => pod.reachable).flatMap(({ report }) => report?.takeovers ?? []);
}
