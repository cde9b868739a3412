import { expect, test } from '@jest/globals';
import type { SipCluster } from '../../../src/schema/resources/sip-cluster.ts';
import { sampleClusters } from '../../../src/operator/cluster-metrics.ts';
import { OperatorMetrics } from '../../../src/operator/metrics.ts';
import { settled } from '../reconcile/settled.ts';
import { sipCluster } from './memory.ts';

const metrics = new OperatorMetrics();
const { status } = settled({ shards: 3 });

/** The series of SipClusters, without the common parts of their names and labels. */
async function seriesOf(...clusters: object[]): Promise<string[]> {
  sampleClusters(metrics, clusters as SipCluster[]);
  return (await metrics.text())
    .split('\n')
    .filter((line) => line.startsWith('rehome_operator_cluster_'))
    .map((line) =>
      line.replace(/^rehome_operator_cluster_|sipcluster_namespace="calls",sipcluster="edge",?/g, ''),
    );
}

test('a cluster has a series for each condition and for its pods, and no lost calls at first', async () => {
  const series = await seriesOf({ ...sipCluster('edge'), status });
  expect(series.filter((line) => line.startsWith('condition'))).toHaveLength(status?.conditions.length ?? 0);
  expect(series).toEqual(
    expect.arrayContaining([
      'condition{condition="Ready",status="True",reason="AsDesired"} 1',
      'pods{state="desired"} 3',
      'pods{state="ready"} 3',
      'calls_lost_total{} 0',
    ]),
  );
});

test('lost calls have the values of the status at each scrape', async () => {
  const callsLost = { total: 30, last: 12, at: '1970-01-01T00:01:00.000Z' };
  const cluster = { ...sipCluster('edge'), status: { ...status, callsLost } };
  await seriesOf(cluster);
  expect((await seriesOf(cluster)).slice(-3)).toEqual([
    'calls_lost_total{} 30',
    'last_loss_calls{} 12',
    'last_loss_timestamp_seconds{} 60',
  ]);
});

test('a cluster that is being deleted, is gone or has no status has no series', async () => {
  const cluster = { ...sipCluster('edge'), status };
  await seriesOf(cluster);
  const deleted = {
    ...cluster,
    metadata: { ...cluster.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' },
  };
  expect(await seriesOf(deleted, sipCluster('new'))).toEqual([]);
});

test('a malformed status does not fail the scrape', async () => {
  const broken = { conditions: 'none', readyReplicas: 'x', callsLost: { total: -1, at: 5 } };
  expect((await seriesOf({ ...sipCluster('edge'), status: broken })).join()).not.toMatch(/NaN|-1/);
});

test('the calls that a stopping pod has ended count once as lost, also when the pod is gone', async () => {
  const cluster = settled({ shards: 3 });
  const since = '2027-01-01T00:00:00Z';
  cluster.pods[0].problems = [
    { kind: 'CallsEnded', severity: 'critical', subject: 'edge-0', what: 'ended', count: 10, since },
  ];
  cluster.run(20);
  cluster.pods[0].problems = [];
  cluster.run(20);
  expect(await seriesOf({ ...sipCluster('edge'), status: cluster.status })).toEqual(
    expect.arrayContaining(['calls_lost_total{} 10', 'last_loss_calls{} 10']),
  );
});

test('only the problems that no pod reports are in the metric of problems', async () => {
  const problem = { kind: 'NoPodReady', severity: 'critical', since: '2027-01-01T00:00:00Z', pods: [] };
  await seriesOf({
    ...sipCluster('edge'),
    status: { ...status, problems: [problem, { ...problem, kind: 'NoCopy', pods: ['edge-0'] }] },
  });
  expect((await metrics.text()).match(/^rehome_problems.*/gm)).toEqual([
    expect.stringContaining('kind="NoPodReady"'),
  ]);
});
