import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { ProblemKind } from '../../schema/reports/problem-kinds.ts';

/**
 * The problems of files that would keep a new process from starting. A running pod goes on with their last good
 * content.
 */
const OF_FILES: readonly string[] = ['ConfigRefused', 'FileUnusable', 'TableRefused'] satisfies ProblemKind[];

/** Why a restart would do harm, according to the problems that the pods list; '' if it would not. */
export function whyUnableToStart(problems: readonly ClusterProblem[]): string {
  const found = problems.find(({ kind }) => OF_FILES.includes(kind));
  return found ? `${found.pods.join(', ')} could not start with the present files: ${found.what}` : '';
}
