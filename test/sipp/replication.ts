import { readFileSync } from 'node:fs';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { metricOf } from './pod-metrics.ts';

const WITHIN_MS = 90_000;
/** The name that pods of all releases have. */
const UNACKNOWLEDGED_CHANGES = 'rehome_replication_lag';

/** Waits until the standbys have acknowledged all changes of calls. Pods that are dead or stopped by SIGSTOP are not asked. */
export async function untilReplicated(pods: readonly StaticPod[]): Promise<void> {
  const isReplicated = async (): Promise<boolean> => {
    // A pod that has just been started does not listen yet.
    const lags = pods.filter(isAwake).map((pod) => metricOf(pod, UNACKNOWLEDGED_CHANGES).catch(() => 1));
    return (await Promise.all(lags)).every((lag) => lag === 0);
  };
  await until(isReplicated, WITHIN_MS, 'the standbys to acknowledge all changes');
}

/** Waits until each shard has an owner and a standby in sync. */
export async function untilProtected(pods: readonly StaticPod[]): Promise<void> {
  const isProtected = async (): Promise<boolean> => {
    const reports = await Promise.all(pods.map((pod) => pod.status()));
    const owned = reports.flatMap((report) => report?.shards.filter(({ role }) => role === 'owner') ?? []);
    return (
      owned.length === reports[0]?.shards.length &&
      owned.every(({ standbysInSync }) => standbysInSync.length > 0)
    );
  };
  await until(isProtected, WITHIN_MS, 'all shards to have a copy');
}

function isAwake({ pid }: StaticPod): boolean {
  return pid !== undefined && !/^State:\s+T/m.test(readFileSync(`/proc/${pid}/status`, 'latin1'));
}
