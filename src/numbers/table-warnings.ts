import { isInternational, sourceOf } from '../schema/routing/number-settings.ts';
import type { NumberTable, Oddity } from './number-table.ts';
import type { TableRouting } from './table-check.ts';
import { TableProblems } from './table-problems.ts';

/** How a route reads its table. */
interface Use {
  /** An explicit `false` says that short prefixes are meant as they are. */
  readonly international: boolean | undefined;
  readonly hasDialing: boolean;
}

/** What follows the cell in a warning, and for which routes it holds. */
const WARNINGS: Readonly<Record<Oddity['kind'], readonly [string, (use: Use) => boolean]>> = {
  column: [
    'is a column that is ignored: a row has one number and one target, and further targets need rows with a priority',
    () => true,
  ],
  dates: [
    'is a column of dates or states, which is ignored: every row takes calls now, unless numbers.order is set and the column has a name such as effective date, end date or status',
    () => true,
  ],
  formerNumber: [
    'is read as one number, but may be a range: write a number without dashes, dots and slashes, and a range as FIRST to LAST',
    () => true,
  ],
  formerRange: [
    'is read as a range, but was one number in release 0.3: write a range as FIRST to LAST, and a number without dashes and dots',
    () => true,
  ],
  formerTable: [
    'conflicts with ranges or other columns, so the whole table is read as in release 0.3: by the columns number and target, and without ranges',
    () => true,
  ],
  list: [
    'takes no calls, because it looks like a list: write a row for each code, and one code without separators',
    () => true,
  ],
  maybeList: [
    'is read as one number or prefix, but may be a list: write a row for each, and a single one without separators',
    () => true,
  ],
  priority: ['is ignored, because a priority is a whole number', () => true],
  shortPrefix: [
    'takes no call with + or 00: set numbers.international to true if it begins with a country code, or else to false',
    (use) => use.international === undefined,
  ],
  shortNumber: [
    'takes only that very number: for a prefix, add * or name the column prefix',
    (use) => use.international === true,
  ],
  national: [
    'takes only calls that are dialled like this: begin it with + and its country code',
    (use) => use.international === true || use.hasDialing,
  ],
};

/** In which way a pattern may take fewer calls than its author expects. */
export function oddityOf(pattern: string): Oddity['kind'] | undefined {
  if (/^0[1-9]/.test(pattern)) return 'national';
  if (/^[1-9]\d{0,5}\*$/.test(pattern)) return 'shortPrefix';
  return /^\+?[1-9]\d{0,5}$/.test(pattern) ? 'shortNumber' : undefined;
}

/** What may not work as meant in a table that is accepted. */
export function tableWarnings(
  source: string,
  { oddities }: NumberTable,
  { listeners, routes }: TableRouting,
): TableProblems {
  const uses = routes
    .filter(({ numbers }) => numbers && sourceOf(numbers) === source)
    .map(({ from, numbers }) => ({
      international: numbers && isInternational(numbers),
      hasDialing: listeners?.find((each) => each?.name === from)?.dialing !== undefined,
    }));
  const warnings = new TableProblems();
  for (const oddity of oddities) {
    const { kind, rows, text } = oddity;
    // The table may come from a later release.
    if (!(kind in WARNINGS)) continue;
    const [message, holds] = WARNINGS[kind];
    if (uses.some(holds))
      warnings.add(
        oddity,
        `${text} ${message}${rows === 1 ? '' : ` (the first of ${rows} rows)`}`.trimStart(),
      );
  }
  return warnings;
}
