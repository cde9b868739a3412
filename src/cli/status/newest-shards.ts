import type { PodStatus, ShardStatus } from '../../schema/reports/pod-report.ts';

/** Each shard as the pod with the highest epoch reports it; within an epoch, the report of the owner counts. */
export function newestShards(pods: readonly PodStatus[]): ShardStatus[] {
  const newest = new Map<string, ShardStatus>();
  for (const shard of pods.flatMap((pod) => pod.shards)) {
    const known = newest.get(shard.shard);
    const isNewer = known === undefined || shard.epoch > known.epoch;
    if (isNewer || (shard.epoch === known.epoch && shard.role === 'owner')) newest.set(shard.shard, shard);
  }
  return [...newest.values()].sort((left, right) => left.shard.localeCompare(right.shard));
}
