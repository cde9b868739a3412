import { sumOf } from '../common/sum.ts';
import { sipClusterStatusSchema } from '../schema/status/cluster-status-schema.ts';
import { lastValidSpec, type SipCluster } from '../schema/resources/sip-cluster.ts';
import { isPlainObject } from '../common/plain-object.ts';
import { timeOf } from '../reconcile/views/pod-view.ts';
import type { OperatorMetrics } from './metrics.ts';

/**
 * Sets the metrics of each SipCluster from its status. Every operator does that, leader or not, so that the values stay the same through
 * restarts and changes of the leader.
 */
export function sampleClusters(metrics: OperatorMetrics, clusters: readonly SipCluster[]): void {
  const { conditions, clusterPods, callsLost, lastLossCalls, lastLossTime, problems } = metrics;
  // Removes the series of deleted clusters and of former reasons.
  for (const metric of [conditions, clusterPods, callsLost, lastLossCalls, lastLossTime, problems])
    metric.reset();
  for (const cluster of clusters)
    if (cluster.metadata.deletionTimestamp === undefined) sampleCluster(metrics, cluster);
}

function sampleCluster(metrics: OperatorMetrics, { metadata, status: written }: SipCluster): void {
  const status = sipClusterStatusSchema.sanitise(written);
  if (status === undefined) return;
  const cluster = { sipcluster_namespace: metadata.namespace ?? '', sipcluster: metadata.name };
  for (const { type, status: value, reason } of status.conditions)
    metrics.conditions.set({ ...cluster, condition: type, status: value, reason }, 1);
  metrics.clusterPods.set({ ...cluster, state: 'desired' }, replicasIn(lastValidSpec(status)));
  metrics.clusterPods.set({ ...cluster, state: 'ready' }, status.readyReplicas);
  for (const { kind, pods, severity } of status.problems ?? [])
    if (pods.length === 0) metrics.problems.set({ ...cluster, kind, severity }, 1);
  const losses = [status.callsLost, status.callsEnded].filter((each) => each !== undefined);
  const { last = 0, at } = losses.sort((one, other) => timeOf(other.at) - timeOf(one.at))[0] ?? {};
  metrics.callsLost.inc(
    cluster,
    sumOf(losses, ({ total }) => total),
  );
  metrics.lastLossCalls.set(cluster, last);
  metrics.lastLossTime.set(cluster, timeOf(at) / 1000);
}

/**
 * `replicas` of a raw spec, in which the API server has filled in the default; 0 for a cluster that never had a valid
 * spec.
 */
function replicasIn(spec: unknown): number {
  const replicas = isPlainObject(spec) ? spec['replicas'] : undefined;
  return typeof replicas === 'number' ? replicas : 0;
}
