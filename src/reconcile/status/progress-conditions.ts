import { DEFAULT_PROGRESS_DEADLINE_MS } from '../../schema/resources/sip-cluster-schema.ts';
import { kindOfReason, KINDS } from '../../schema/reports/problem-kinds.ts';
import { timeOf } from '../views/pod-view.ts';
import type { World } from '../views/world.ts';
import { conditionIn, unmet, type Findings } from './status.ts';

/**
 * The conditions Reconciling and Stalled, by which kstatus, and so Helm and Flux, judge a resource. kstatus goes by the
 * first that is True, so they are never both True.
 */
export function progressFindings(
  { Accepted, Applied, Available, Moving, Ready, UpToDate }: Findings,
  isOutageOverdue = false,
): Findings {
  const open = [Accepted, UpToDate, Applied, Ready].filter((each) => each?.status === 'False');
  const outage = isOutageOverdue && Available?.status === 'False' ? Available : undefined;
  const stalling =
    [Moving, ...open].find((each) => each && KINDS.get(kindOfReason(each.reason) ?? '')?.stalls) ?? outage;
  const [awaited] = open;
  const isDone = unmet('AsDesired', 'the spec is in force');
  if (stalling) return { Reconciling: stalling, Stalled: { ...stalling, status: 'True' } };
  return {
    Reconciling: awaited ? { ...awaited, status: 'True' } : isDone,
    Stalled: awaited ? unmet('AsDesired', 'nothing is in the way') : isDone,
  };
}

/**
 * When a cluster without a ready pod counts as stalled; Infinity while it has one. The time starts again whenever a
 * rollout, which may repair the cluster, makes progress.
 */
export function outageDeadlineAtMs({ observed: { cluster }, spec }: World): number {
  const available = conditionIn(cluster.status?.conditions, 'Available');
  if (available?.status !== 'False' || available.observedGeneration !== cluster.metadata.generation)
    return Infinity;
  const sinceMs = Math.max(
    timeOf(available.lastTransitionTime),
    timeOf(cluster.status?.rollout?.progressedAt),
  );
  return sinceMs + (spec.rollout.progressDeadlineMs ?? DEFAULT_PROGRESS_DEADLINE_MS) + (spec.dns?.lagMs ?? 0);
}
