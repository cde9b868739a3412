import { groupBy } from '../../common/group-by.ts';
import {
  withoutNumbers,
  mergedProblems,
  worstFirst,
  type ClusterProblem,
} from '../../schema/reports/listed-problem.ts';
import type { KindOfProblem } from '../../schema/reports/problem-kinds.ts';
import { CONDITION_REASONS, type ConditionReason } from '../../schema/status/reasons.ts';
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

const NOT_IN_FORCE = { severity: 'warning', cost: 'The change is not in force on all pods.' } as const;
const FEWER_PODS = {
  severity: 'warning',
  cost: 'The cluster has less room for calls, and survives fewer failures.',
} as const;
const OBJECT = { severity: 'critical', cost: 'Calls that need the object may fail.' } as const;

/** The reasons of conditions that the operator lists as problems itself, because the pods cannot know them. */
const OF_OPERATOR: Partial<Record<ConditionReason, Pick<KindOfProblem, 'cost' | 'severity'>>> = {
  NoPodReady: { severity: 'critical', cost: 'All new calls fail.' },
  PodsSilent: { severity: 'critical', cost: 'The operator cannot steer the pods, which may be dead.' },
  SpecInvalid: NOT_IN_FORCE,
  RolloutHalted: NOT_IN_FORCE,
  RolloutStuck: NOT_IN_FORCE,
  PodsTooOld: NOT_IN_FORCE,
  NumberTableRefused: NOT_IN_FORCE,
  ReferencesMissing: OBJECT,
  NameTaken: OBJECT,
  ObjectRejected: OBJECT,
  ObjectContested: OBJECT,
  LoadBalancerPending: OBJECT,
  PodsMissing: FEWER_PODS,
  PodsRejected: { severity: 'warning', cost: 'No pod can be added or replaced.' },
  PodsUnready: FEWER_PODS,
  EvidenceDisagrees: FEWER_PODS,
  NodeHasMajority: {
    severity: 'warning',
    cost: 'If that node fails, the other pods cannot take its calls over.',
  },
  VotersMissing: { severity: 'warning', cost: 'If a further node fails, its calls may not be taken over.' },
  OperatorPaused: { severity: 'warning', cost: 'No pod is created, drained or deleted.' },
};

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
  const own = operatorProblems(all, world.observed.cluster.status?.problems, world.nowMs).map((problem) =>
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

/** The problems that these conditions stand for. A problem that is also in `before` keeps its `since`. */
export function operatorProblems(
  findings: readonly (Finding | undefined)[],
  before: readonly ClusterProblem[] | undefined,
  nowMs: number,
): ClusterProblem[] {
  const own = new Map<string, ClusterProblem>();
  for (const { message, reason } of findings.filter((each) => each !== undefined)) {
    const known = OF_OPERATOR[reason];
    if (known === undefined || own.has(reason)) continue;
    const { since = new Date(nowMs).toISOString() } = before?.find(({ kind }) => kind === reason) ?? {};
    const { action } = CONDITION_REASONS[reason];
    own.set(reason, { kind: reason, subject: '', what: message, ...known, action, since, pods: [] });
  }
  return [...own.values()];
}

/** Whether nothing is wrong. */
export function healthyFinding(problems: readonly ClusterProblem[]): Finding {
  if (problems.length === 0) return met('no problem is known');
  // Pods report the same problem with different counts, so numbers are ignored when grouping.
  const distinct = groupBy(problems, ({ what }) => withoutNumbers(what));
  return unmet('ProblemsFound', [...distinct.values()].map(([first]) => first?.what).join('; '));
}
