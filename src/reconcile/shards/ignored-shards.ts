import type { ObjectMeta } from '../../schema/resources/object-type.ts';
import { removedKeySteps } from '../config/key-rotation.ts';
import type { ObservedCluster, ObservedShard } from '../views/observed.ts';
import { rejectionEvents } from '../status/shard-events.ts';
import { rejectedStatus, decideShardWrite } from '../status/shard-status.ts';
import type { Plan } from '../step.ts';
import { invalidShard, type RejectedShard } from '../views/world.ts';

/** Writes into the status of an ignored shard why it is ignored. */
export function rejectionPlan(rejected: RejectedShard, nowMs: number): Plan {
  const { message, shard } = rejected;
  const status = rejectedStatus(rejected, nowMs);
  const { due, againAtMs } = decideShardWrite(shard.status, status, nowMs);
  const { name } = shard.metadata;
  const events = rejectionEvents(shard, status);
  return {
    steps: due ? [...events, { type: 'shardStatus', name, status, reason: message }] : [],
    againAtMs,
  };
}

/** The DialogShards and keys that remain of a SipCluster that does not exist. */
export interface Leftovers {
  shards: readonly ObservedShard[];
  keys: ObservedCluster['keys'];
}

/**
 * The plan for a missing cluster: its keys are removed, and its shards ignored. Shards that the operator created are skipped: Kubernetes
 * deletes them with the cluster.
 */
export function planWithoutCluster(cluster: string, { shards, keys }: Leftovers, nowMs: number): Plan {
  const living = shards.filter(
    ({ metadata }) => metadata.deletionTimestamp === undefined && !isOwned(metadata),
  );
  const plans = living.map((shard) => rejectionPlan(orphan(cluster, shard), nowMs));
  return {
    steps: [...removedKeySteps(cluster, keys), ...plans.flatMap(({ steps }) => steps)],
    againAtMs: Math.min(Infinity, ...plans.map(({ againAtMs }) => againAtMs)),
  };
}

function isOwned({ ownerReferences = [] }: ObjectMeta): boolean {
  return ownerReferences.some(({ kind }) => kind === 'SipCluster');
}

function orphan(cluster: string, shard: ObservedShard): RejectedShard {
  if (shard.spec === undefined) return invalidShard(shard);
  return { shard, reason: 'ClusterMissing', message: `SipCluster ${cluster} does not exist` };
}
