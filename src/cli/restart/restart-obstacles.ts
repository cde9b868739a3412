import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { ProblemKind } from '../../schema/reports/problem-kinds.ts';

/** A running pod goes on with the last good content of such a file. */
const OF_FILES: readonly string[] = ['ConfigRefused', 'FileUnusable', 'TableRefused'] satisfies ProblemKind[];

/** Why a restart would do harm, according to the problems that the pods list; '' if it would not. */
export function whyUnableToStart(problems: readonly ClusterProblem[]): string {
  const found = problems.find(({ kind }) => OF_FILES.includes(kind));
  return found ? `${found.pods.join(', ')} could not start with the present files: ${found.what}` : '';
}
