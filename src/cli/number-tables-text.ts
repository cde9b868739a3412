import { printable } from '../common/printable.ts';
import { podNameOf } from '../schema/base/member-id.ts';
import type { PodStatus } from '../schema/reports/pod-report.ts';
import { table } from './table.ts';

const SHORT_DIGEST = 8;

/** The number tables in force, with one row for the pods that have the same content, and below them why newer ones are refused. */
export function numberTablesText(pods: readonly PodStatus[]): string {
  const rows = new Map<string, { cells: string[]; pods: string[] }>();
  const problems = new Set<string>();
  for (const { numberTables = [], pod } of pods)
    for (const { digest, numbers, problem, source, warning } of numberTables) {
      const cells = [source, String(numbers), digest.slice(0, SHORT_DIGEST) || 'none'];
      const row = rows.get(cells.join()) ?? { cells, pods: [] };
      rows.set(cells.join(), row);
      row.pods.push(podNameOf(pod));
      if (warning !== undefined) problems.add(`Warning: ${printable(warning)}\n`);
      if (problem !== undefined) problems.add(`Refused: ${printable(problem)}\n`);
    }
  const cells = [...rows.values()].map((row) => [...row.cells, row.pods.join(', ')]);
  return table(['NUMBER TABLE', 'ROWS', 'CONTENT', 'PODS'], cells) + [...problems].join('');
}
