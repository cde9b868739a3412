import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import { ALL_KINDS, type AnyKind } from '../../schema/reports/problem-kinds.ts';
import type { World } from '../views/world.ts';

/** A problem that the operator has found about one subject. If the previous status has it too, it keeps its `since`. */
export function problemOfOperator(
  { kind, subject, what }: { kind: AnyKind; subject: string; what: string },
  { nowMs, observed }: Pick<World, 'nowMs' | 'observed'>,
): ClusterProblem {
  const { action, cost, severity } = ALL_KINDS[kind];
  const before = observed.cluster.status?.problems?.find(
    (each) => each.kind === kind && each.subject === subject,
  );
  const since = before?.since ?? new Date(nowMs).toISOString();
  return { kind, subject, what, severity, cost, action, since, pods: [] };
}
