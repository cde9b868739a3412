import { groupBy } from '../../common/group-by.ts';
import {
  withoutNumbers,
  mergedProblems,
  worstFirst,
  type ClusterProblem,
} from '../../schema/reports/listed-problem.ts';
import { OPERATOR_KINDS } from '../../schema/reports/problem-kinds.ts';
import type { World } from '../views/world.ts';
import { problemOfOperator } from './operator-problem.ts';
import { presentPods } from '../views/evidence.ts';
import type { PlacementView } from '../shards/assignment.ts';
import { isSuccessorLate } from '../shards/rosters.ts';
import { vacancyProblems } from '../nodes/node-status.ts';
import { outsideTargetProblems } from './outside-targets.ts';
import { waitProblems } from './pod-waits.ts';
import { failureProblem } from '../pods/failed-successor.ts';
import { failingRollout } from './rollout-condition.ts';
import { unmet, met, type Finding } from './status.ts';

const MAX_LISTED = 20;
/**
 * After this time, in ms, a node that has most of the voters becomes a critical problem. A drained node is usually back
 * sooner, and the operator then spreads the pods again.
 */
const SHARED_NODE_MS = 600_000;

/** `status.problems`: the problems that the pods report, and those that the operator finds, the worst first. */
export function statusProblems(
  world: PlacementView,
  findings: readonly (Finding | undefined)[],
): ClusterProblem[] {
  const statuses = presentPods(world).flatMap(({ reachable, report }) =>
    reachable && report ? [report.status] : [],
  );
  const isRollingOut = findings.some((each) => each?.reason === 'RollingOut');
  const lasting = findings.filter((each) =>
    each?.reason === 'VotersMissing'
      ? !isRollingOut && lacksPod(world)
      : // The additional pod of a rollout may have to share a node.
        each?.reason !== 'NodeHasMajority' || world.outdated.size === 0,
  );
  const all = [...lasting, failingRollout(world)];
  const own = operatorProblems(all, world).map((problem) =>
    isLastingSharedNode(problem, world) ? { ...problem, severity: 'critical' as const } : problem,
  );
  const failure = failureProblem(world);
  const found = [
    ...(failure ? [failure] : []),
    ...own,
    ...vacancyProblems(world),
    ...waitProblems(world),
    ...outsideTargetProblems(world),
  ];
  return worstFirst([...found, ...mergedProblems(statuses)]).slice(0, MAX_LISTED);
}

/** Whether a cluster that has started lacks a pod, and no successor is about to vote. */
function lacksPod(world: PlacementView): boolean {
  return world.observed.cluster.status?.phase !== 'Starting' && isSuccessorLate(world);
}

/**
 * Whether a node has had most of the voters for too long. A Kubernetes cluster with a single node is exempt: its user
 * has chosen to do without failover.
 */
function isLastingSharedNode({ kind, since }: ClusterProblem, { clock, observed }: PlacementView): boolean {
  return (
    kind === 'NodeHasMajority' &&
    observed.nodes.length > 1 &&
    clock.hasReached(Date.parse(since) + SHARED_NODE_MS)
  );
}

/** The problems that these conditions stand for, one for each reason. */
export function operatorProblems(
  findings: readonly (Finding | undefined)[],
  world: Pick<World, 'nowMs' | 'observed'>,
): ClusterProblem[] {
  return Object.values(OPERATOR_KINDS).flatMap(({ condition: [, kind] }) => {
    const what = findings.find((each) => each?.reason === kind)?.message;
    return what === undefined ? [] : problemOfOperator({ kind, subject: '', what }, world);
  });
}

/** Whether nothing is wrong. */
export function healthyFinding(problems: readonly ClusterProblem[]): Finding {
  if (problems.length === 0) return met('no problem is known');
  // Pods report the same problem with different counts, so numbers are ignored when grouping.
  const distinct = groupBy(problems, ({ what }) => withoutNumbers(what));
  return unmet('ProblemsFound', [...distinct.values()].map(([first]) => first?.what).join('; '));
}
