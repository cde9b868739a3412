import { printable } from '../../common/printable.ts';
import { mergedNotes } from '../../schema/reports/listed-problem.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { problemsIn, checkStatus } from './check-status.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { briefProblemsText, problemListText } from './problems-text.ts';
import { showReports } from '../pods/show-reports.ts';
import { briefTables } from './brief-tables.ts';
import { explainedProblems } from './explained-problems.ts';
import { keysText } from './keys-text.ts';
import { countsText, missingPods } from './pod-rows.ts';
import { verdictOf } from './verdict.ts';
import { wideTables } from './wide-tables.ts';

/** `rehome status` */
export function runStatus(line: CommandLine, context: ConsoleContext): Promise<number> {
  if (line.has('check')) return checkStatus(line, context);
  const isWide = line.text('output') === 'wide';
  return showReports<PodDetails>(line, context, {
    page: '/debug/status',
    scope: 'all',
    text: async (pods, silent, source) => {
      // If no pod has answered, only the operator's problems are shown. Standard error names each silent pod.
      if (pods.length === 0) return problemListText(await source.problems());
      const entries = [...(await problemsIn(line, { reports: pods, silent }, source)), ...mergedNotes(pods)];
      const missing = missingPods(pods, silent);
      const head = [
        `${printable(verdictOf(pods, entries).text)}\n`,
        isWide ? problemListText(entries) : briefProblemsText(explainedProblems(entries, pods)),
        countsText(pods, missing, isWide) + keysText(pods),
      ];
      const parts = [...head, ...(isWide ? wideTables(pods, missing) : briefTables(pods, missing, head))];
      return parts.filter((part) => part !== '').join('\n');
    },
  });
}
