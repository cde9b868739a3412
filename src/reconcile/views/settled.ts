import { SITE_DRAINED } from '../../schema/reports/pod-report.ts';
import type { PodView } from './pod-view.ts';
import type { ShardView } from './shard-view.ts';
import type { World } from './world.ts';

/**
 * Names a pod that carries calls but is not settled, so that no working pod may leave; undefined if there is none. A pod before 0.6 is
 * unready in that state.
 */
export function whyUnsettled({ pods }: World): string | undefined {
  for (const { name, reachable, report } of pods) {
    if (!reachable || report === undefined) continue;
    const { reason, unsettledReason = reason } = report.status;
    const isInService = reason === '' || reason.startsWith(SITE_DRAINED);
    if (isInService && unsettledReason !== reason) return `${name} is not settled (${unsettledReason})`;
  }
  return undefined;
}

/** Whether a pod reports a mesh stream that carries nothing. */
export function hasStuckStream({ reachable, report }: PodView): boolean {
  return reachable && report?.status.members.some(({ stuck }) => stuck === true) === true;
}

/** Whether a pod that answers has calls of which no other pod has a complete copy. */
export function hasUncopiedCalls(pod: PodView, world: World): boolean {
  const isUncopied = (shard: ShardView): boolean =>
    shard.dialogs > 0 && shard.standbysInSync.every((member) => deniesCopy(member, shard, world));
  return pod.reachable && world.shards.some((shard) => shard.owner === pod && isUncopied(shard));
}

/** An owner before 0.6 goes on listing a standby that its changes no longer reach. */
function deniesCopy(member: string, { name }: ShardView, { pods }: World): boolean {
  const standby = pods.find((pod) => pod.member === member && pod.reachable);
  return standby?.report?.status.shards.find(({ shard }) => shard === name)?.inSync === false;
}
