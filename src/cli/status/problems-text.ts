import { printable } from '../../common/printable.ts';
import { localTimeText } from '../output/list-text.ts';
import type { Explained } from './explained-problems.ts';

/** The most notes in the brief status, so that they do not push the problems off the screen. */
const MAX_BRIEF_NOTES = 3;

/** Lists problems with their costs and remedies. Consecutive problems that share these have them printed once. */
export function problemListText(problems: readonly Explained[]): string {
  const lines = problems.flatMap((problem, index) => {
    const { action, cost, results = [] } = problem;
    const own = [firstLineOf(problem), ...results.map((result) => `  Result: ${result}`)];
    const next = problems[index + 1];
    return next?.action === action && next.cost === cost
      ? own
      : [...own, `  Impact: ${cost}`, `  To do: ${action}`];
  });
  return lines.map((line) => `${printable(line)}\n`).join('');
}

/** Like `problemListText`, but shows only the first few notes, with one line each. */
export function briefProblemsText(entries: readonly Explained[]): string {
  const notes = entries.filter(({ severity }) => severity === 'note');
  const lines = notes.slice(0, MAX_BRIEF_NOTES).map(firstLineOf);
  if (notes.length > lines.length) lines.push(`Further notes: ${notes.length - lines.length}`);
  const problems = problemListText(entries.filter(({ severity }) => severity !== 'note'));
  return problems + lines.map((line) => `${printable(line)}\n`).join('');
}

function firstLineOf(problem: Explained): string {
  return `${problem.severity.toUpperCase()}: ${problem.what}${originOf(problem)}`;
}

function originOf({ pods, since }: Explained): string {
  const facts = [
    pods.length > 0 && `seen by ${pods.join(', ')}`,
    since !== '' && `since ${localTimeText(new Date(since), new Date())}`,
  ].filter(Boolean);
  return facts.length === 0 ? '' : ` (${facts.join(' ')})`;
}
