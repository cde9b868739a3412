import type { TakeoverReport } from '../../schema/reports/control.ts';
import type { SipClusterStatus } from '../../schema/resources/sip-cluster.ts';
import { unsettled } from '../shards/moves.ts';
import type { ShardView } from '../views/shard-view.ts';
import type { World } from '../views/world.ts';

// The status names the processes that last served all shards. So an operator that went down with the pods can tell that none is left,
// and the write that records the restart also ends it.

/** The reason in the last move of each shard. */
export const ALL_RESTARTED = 'all pods restarted';

/** Whether all pods have restarted and begun to take shards, and the status does not say so yet. */
export function isFullRestart(world: World): boolean {
  const before = world.observed.cluster.status?.processes ?? {};
  const known = Object.entries(processesOf(world)).filter(([member]) => before[member] !== undefined);
  if (known.length === 0 || known.some(([member, boot]) => before[member] === boot)) return false;
  // Pods that restarted one after the other while no operator watched got their shards from each other.
  return takeoversOf(world).some(({ claim, restored }) => restored === true || claim === 'vacant');
}

/** The processes and the last restart of all pods. Both stay as they are until every shard has an owner who has counted its calls. */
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

/** A shard counts once, even if it has changed its owner again. */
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
