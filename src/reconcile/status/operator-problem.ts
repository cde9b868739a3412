import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import { PROBLEM_KINDS, type ProblemKind } from '../../schema/reports/problem-kinds.ts';
import type { World } from '../views/world.ts';

/** A problem that the operator has found about one subject. If the previous status has it too, it keeps its `since`. */
export function problemOfOperator(
  { kind, subject, what }: { kind: ProblemKind; subject: string; what: string },
  { nowMs, observed }: World,
): ClusterProblem {
  const { action, cost, severity } = PROBLEM_KINDS[kind];
  const before = observed.cluster.status?.problems?.find(
    (each) => each.kind === kind && each.subject === subject,
  );
  const since = before?.since ?? new Date(nowMs).toISOString();
  return { kind, subject, what, severity, cost, action, since, pods: [] };
}
