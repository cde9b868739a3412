import { sourceOf } from '../schema/routing/number-settings.ts';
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
      international: numbers?.international,
      hasDialing: listeners?.find((each) => each?.name === from)?.dialing !== undefined,
    }));
  const warnings = new TableProblems();
  for (const oddity of oddities) {
    const { kind, rows, text } = oddity;
    const [message, holds] = WARNINGS[kind];
    if (uses.some(holds))
      warnings.add(oddity, `${text} ${message}${rows === 1 ? '' : ` (the first of ${rows} rows)`}`);
  }
  return warnings;
}
