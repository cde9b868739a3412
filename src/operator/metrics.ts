import type { Counter, Gauge, Histogram } from 'prom-client';
import { MetricSet } from '../runtime/metric-set.ts';

const PLAN_BUCKETS_S = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5];

/**
 * The labels that name a SipCluster. They cannot use `namespace`, which Prometheus sets to the operator's own
 * namespace.
 */
const OF_CLUSTER = ['sipcluster_namespace', 'sipcluster'] as const;
type ClusterLabel = (typeof OF_CLUSTER)[number];

/** The metrics of an operator. */
export class OperatorMetrics extends MetricSet {
  readonly leading: Gauge = this.gauge(
    'rehome_operator_leading',
    '1 if this operator is the leader, otherwise 0.',
  );
  readonly clusters: Gauge = this.gauge('rehome_operator_clusters', 'Number of managed SipClusters.');
  readonly pods: Gauge<'state'> = this.gauge(
    'rehome_operator_pods',
    'Number of pods by state of their control API: reached (it answers), silent.',
    ['state'],
  );
  readonly conditions: Gauge<ClusterLabel | 'condition' | 'status' | 'reason'> = this.gauge(
    'rehome_operator_cluster_condition',
    'Always 1, for each condition of a SipCluster. All operators report the same series of a SipCluster, so aggregate them with max.',
    [...OF_CLUSTER, 'condition', 'status', 'reason'],
  );
  readonly problems: Gauge<ClusterLabel | 'kind' | 'severity'> = this.gauge(
    'rehome_problems',
    'Problems of a SipCluster that only the operator knows, by kind and severity. Its pods report the others.',
    [...OF_CLUSTER, 'kind', 'severity'],
  );
  readonly clusterPods: Gauge<ClusterLabel | 'state'> = this.gauge(
    'rehome_operator_cluster_pods',
    'Number of pods of a SipCluster by state: desired, ready.',
    [...OF_CLUSTER, 'state'],
  );
  readonly callsLost: Counter<ClusterLabel> = this.counter(
    'rehome_operator_cluster_calls_lost_total',
    'Calls lost since a SipCluster was created, because no replica of them was left, or their pod had to stop without a successor.',
    OF_CLUSTER,
  );
  readonly lastLossCalls: Gauge<ClusterLabel> = this.gauge(
    'rehome_operator_cluster_last_loss_calls',
    'Number of calls in the last such loss; 0 if there was none.',
    [...OF_CLUSTER],
  );
  readonly lastLossTime: Gauge<ClusterLabel> = this.gauge(
    'rehome_operator_cluster_last_loss_timestamp_seconds',
    'Time of the last such loss, in seconds since 1970; 0 if there was none.',
    [...OF_CLUSTER],
  );
  readonly votes: Gauge = this.gauge(
    'rehome_operator_votes',
    'Number of clusters in which this operator is the third voter.',
  );
  readonly plans: Counter<'outcome'> = this.counter(
    'rehome_operator_plans_total',
    'Plans by outcome: unchanged (no steps), done, failed (at least one step failed).',
    { outcome: ['unchanged', 'done', 'failed'] },
  );
  readonly steps: Counter<'type' | 'outcome'> = this.counter(
    'rehome_operator_steps_total',
    'Steps of plans by type and outcome: done, failed.',
    ['type', 'outcome'],
  );
  readonly planSeconds: Histogram = this.histogram(
    'rehome_operator_plan_seconds',
    'Duration of a plan and its steps.',
    { buckets: PLAN_BUCKETS_S },
  );
  readonly relists: Counter<'kind' | 'cause'> = this.counter(
    'rehome_operator_relists_total',
    'Full lists of a kind by cause: start, expired (the resource version was too old), silent (nothing received for 90 s), error.',
    ['kind', 'cause'],
  );
  readonly foundByRelist: Counter<'kind'> = this.counter(
    'rehome_operator_found_by_relist_total',
    'Changes found by a list that the watch had missed.',
    ['kind'],
  );
  readonly watchFailures: Counter<'kind'> = this.counter(
    'rehome_operator_watch_failures_total',
    'Failed lists and watches by kind; each is retried.',
    ['kind'],
  );
  readonly apiSilence: Gauge<'kind'> = this.gauge(
    'rehome_operator_api_silence_seconds',
    'Time since the API server last sent something about a kind. It sends a bookmark about once a minute.',
    ['kind'],
  );
  readonly eventsDropped: Counter = this.counter(
    'rehome_operator_events_dropped_total',
    'Events dropped because there were too many for one object.',
  );
  readonly notes: Counter<'code'> = this.counter(
    'rehome_operator_mesh_notes_total',
    'Logged events of the mesh by code, in clusters where this operator is a voter.',
    ['code'],
  );
  readonly outputLost: Counter<'kind'> = this.counter(
    'rehome_operator_output_lost_lines_total',
    'Lines that were lost because standard output was blocked, full or closed, by kind: log.',
    { kind: ['log'] },
  );
  readonly outputWaitingBytes: Gauge = this.gauge(
    'rehome_operator_output_waiting_bytes',
    'Memory of the log lines that standard output has not taken yet.',
  );
  readonly drops: Counter<'reason'> = this.counter(
    'rehome_operator_mesh_drops_total',
    'Dropped packets and connections by reason, in clusters where this operator is a voter.',
    ['reason'],
  );
}
