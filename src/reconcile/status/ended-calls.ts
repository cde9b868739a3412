import { sumOf } from '../../common/sum.ts';
import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { CallsLostStatus } from '../../schema/status/cluster-status-schema.ts';
import type { World } from '../views/world.ts';

/** Calls that are ended by pods which stop within this time of each other, in ms, count as one loss. */
const ONE_LOSS_MS = 60_000;

/**
 * `status.callsEnded`. The metrics of a stopping pod are gone before the next scrape, so the operator counts the calls
 * from the problem CallsEnded that the pod reports. They are added once, in the status write that first lists the
 * problem.
 */
export function endedCalls(
  { clock, nowMs, observed }: World,
  problems: readonly ClusterProblem[],
): CallsLostStatus | undefined {
  const { callsEnded: before, problems: listed = [] } = observed.cluster.status ?? {};
  const isNew = ({ kind, subject }: ClusterProblem): boolean =>
    kind === 'CallsEnded' && !listed.some((each) => each.kind === kind && each.subject === subject);
  const added = sumOf(problems.filter(isNew), ({ count = 0 }) => count);
  if (added === 0) return before;
  const carried = before && !clock.hasReached(Date.parse(before.at) + ONE_LOSS_MS) ? before.last : 0;
  return { total: (before?.total ?? 0) + added, last: carried + added, at: new Date(nowMs).toISOString() };
}
