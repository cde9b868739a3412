import { readFileSync } from 'node:fs';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { metricOf } from './pod-metrics.ts';

const WITHIN_MS = 90_000;
const UNACKNOWLEDGED_CHANGES = 'rehome_replication_unacknowledged_changes';

/**
 * Waits until the standbys have acknowledged all changes that the calls have had so far. Pods that are dead or stopped by SIGSTOP are not asked.
 * Each pod is awaited on its own: acknowledgements are delayed, so while calls talk, some pod nearly always has a new change.
 */
export async function untilReplicated(pods: readonly StaticPod[]): Promise<void> {
  const isReplicated = async (pod: StaticPod): Promise<boolean> =>
    // A pod that has just been started does not listen yet.
    !isAwake(pod) || (await metricOf(pod, UNACKNOWLEDGED_CHANGES).catch(() => 1)) === 0;
  await Promise.all(
    pods.map((pod) => until(() => isReplicated(pod), WITHIN_MS, 'the standbys to acknowledge all changes')),
  );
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
