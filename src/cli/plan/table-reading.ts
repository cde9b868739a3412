import { globalPrefixOf } from '../../common/number-prefix.ts';
import { MIN_PUBLIC_DIGITS } from '../../common/phone-number.ts';
import type { NumberTable } from '../../numbers/number-table.ts';
import type { TableRouting } from '../../numbers/table-routing.ts';
import { senderDialings } from '../../schema/routing/dialing-settings.ts';
import { isInternational, sourceOf } from '../../schema/routing/number-settings.ts';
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
  { examples, inForce, name, rows }: FileSurvey,
  columns: readonly ReadColumn[],
  meaningOf: (pattern: string) => string,
): string {
  const lines = [
    `${name}: ${inForce} of ${plural(rows, 'row')} in force`,
    ...columns.map(
      (column, at) =>
        `  column ${at + 1}${column.name === '' ? '' : ` ${quoted(column.name)}`}: ${MEANINGS[column.meaning]}`,
    ),
    ...examples.map((row) => `  line ${row.line}: ${row.pattern}${meaningOf(row.pattern)} ${rowText(row)}`),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

/** Returns a function that says for which numbers a row of this table stands, unless its pattern is in E.164 already. */
export function meaningsIn(
  source: string,
  table: NumberTable,
  routing: TableRouting,
): (pattern: string) => string {
  const { from = '', numbers = {} } =
    routing.routes.find((each) => each.numbers && sourceOf(each.numbers) === source) ?? {};
  const [dialing] = senderDialings(routing, from);
  const international = isInternational(numbers, table);
  /** The values of `international` by which a row is read. */
  const waysOf = (pattern: string): (boolean | undefined)[] => {
    if (!pattern.endsWith('*'))
      return pattern.length < MIN_PUBLIC_DIGITS ? [] : table.onlyRejects ? [true, false] : [international];
    // A bare prefix is national only in a row that rejects.
    return international === false && !table.onlyRejects && !pattern.startsWith('0') ? [] : [international];
  };
  return (pattern) => {
    if (pattern.startsWith('+') || pattern === '*') return '';
    const [digits = ''] = /^\d*/.exec(pattern) ?? [];
    const globals = waysOf(pattern).flatMap(
      (each) => globalPrefixOf(digits, dialing, each)?.concat(pattern.slice(digits.length)) ?? [],
    );
    return ` (${[...new Set(globals)].join(' and ') || 'as it is dialled'})`;
  };
}

function rowText(row: TermRow): string {
  const { priority, rate, reject, target } = row;
  const { callers, from, state, until, weight } = termsOf(row);
  const outcome =
    state === 'blocked' ? `is blocked at ${target}` : `goes to ${target || 'the target of its route'}`;
  const parts = [
    reject === undefined ? outcome : `is rejected with ${reject}`,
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
