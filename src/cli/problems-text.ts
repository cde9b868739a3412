import { printable } from '../common/printable.ts';
import type { ClusterProblem } from '../schema/reports/listed-problem.ts';
import { localTimeText } from './list-text.ts';

/** Problems with their costs and remedies, which stand once under those of one kind. */
export function problemListText(problems: readonly ClusterProblem[]): string {
  const lines = problems.flatMap((problem, index) => {
    const { action, cost, kind, severity, what } = problem;
    const first = `${severity.toUpperCase()}: ${what}${originOf(problem)}`;
    return problems[index + 1]?.kind === kind ? [first] : [first, `  Impact: ${cost}`, `  To do: ${action}`];
  });
  return lines.map((line) => `${printable(line)}\n`).join('');
}

function originOf({ pods, since }: ClusterProblem): string {
  const facts = [
    pods.length > 0 && `seen by ${pods.join(', ')}`,
    since !== '' && `since ${localTimeText(new Date(since), new Date())}`,
  ].filter(Boolean);
  return facts.length === 0 ? '' : ` (${facts.join(' ')})`;
}
