import { printable } from '../../common/printable.ts';
import { MINUTE_MS } from '../../common/time-units.ts';
import type { Meaning, ReadColumn } from '../../numbers/file-columns.ts';
import { termsOf, type TermRow } from '../../numbers/row-choice.ts';
import { LAST_MINUTE } from '../../numbers/row-terms.ts';
import { quoted } from '../../numbers/table-problems.ts';
import type { FileSurvey } from '../../numbers/table-survey.ts';
import { plural } from '../output/list-text.ts';

const MEANINGS: Readonly<Record<Meaning, string>> = {
  prefix: 'prefix',
  number: 'number',
  last: 'last number of a range',
  target: 'target',
  priority: 'priority',
  rate: 'rate',
  currency: 'currency',
  callers: 'prefixes of the callers',
  exact: 'whether the prefix is a whole number',
  firstDay: 'first day',
  lastDay: 'last day',
  state: 'state',
  comment: 'comment, which may have a state',
  blocked: 'whether the row is blocked',
  enabled: 'whether the row is enabled',
  weight: 'weight',
  reject: 'whether the row rejects',
  ignored: 'ignored, as the config says',
  unread: 'not read',
};

/** How a file of a number table was read, as `--check` and `plan` show it. */
export function readingText(
  { example, inForce, name, rows }: FileSurvey,
  columns: readonly ReadColumn[],
): string {
  const lines = [
    `${name}: ${inForce} of ${plural(rows, 'row')} in force`,
    ...columns.map(
      (column, at) =>
        `  column ${at + 1}${column.name === '' ? '' : ` ${quoted(column.name)}`}: ${MEANINGS[column.meaning]}`,
    ),
    ...(example ? [`  for example, line ${example.line}: ${rowText(example)}`] : []),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

function rowText(row: TermRow): string {
  const { pattern, priority, rate, reject, target } = row;
  const { callers, from, state, until, weight } = termsOf(row);
  const outcome = state === 'blocked' ? `is blocked at ${target}` : `goes to ${target}`;
  const parts = [
    `${pattern} ${reject === undefined ? outcome : `is rejected with ${reject}`}`,
    rate !== undefined && `rate ${rate}`,
    priority !== undefined && `priority ${priority}`,
    weight !== 1 && `weight ${weight}`,
    callers !== '' && `for callers ${quoted(callers.slice(1, -1))}`,
    from > 0 && `since ${timeText(from)}`,
    until < LAST_MINUTE && `before ${timeText(until)}`,
  ];
  return parts.filter((part) => part !== false).join(', ');
}

function timeText(minute: number): string {
  return new Date(minute * MINUTE_MS).toISOString().replace(':00.000', '');
}
