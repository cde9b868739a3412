import { checkPlan } from './invariants.ts';
import { SimulatedCluster } from './world.ts';

/** The same start leads to the same plans, which need to be checked only once. */
const checkedStarts = new Set<string>();

/** A cluster at rest. */
export function settled(written: Record<string, unknown> = {}, nodes?: readonly string[]): SimulatedCluster {
  const cluster = new SimulatedCluster(written, nodes);
  const start = JSON.stringify([written, nodes]);
  cluster.settle(300, checkedStarts.has(start) ? undefined : checkPlan);
  checkedStarts.add(start);
  return cluster;
}

/** Number of Events since the last call, by reason. */
export function eventCounts(cluster: SimulatedCluster): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { eventReason } of cluster.events.splice(0))
    counts[eventReason] = (counts[eventReason] ?? 0) + 1;
  return counts;
}

/** Names of the voters. */
export function members(cluster: SimulatedCluster): string[] {
  return (cluster.status?.roster?.members ?? []).map(({ pod }) => pod.replace(/\.[0-9a-f]{8}$/, '')).sort();
}
