import { printable } from '../common/printable.ts';
import { MINUTE_MS } from '../common/time-units.ts';
import type { NumberTable, Oddity } from './number-table.ts';
import { Pace } from './pace.ts';
import { currentOf, lacksRate, termsOf, type TermRow } from './row-choice.ts';
import { Oddities } from './table-oddities.ts';

const ROWS_PER_STEP = 64;
const EXAMPLES = 3;

/** The rows of one file. Each prefix of a list, and each block of a range, counts as a row. */
export interface FileSurvey {
  readonly name: string;
  readonly rows: number;
  inForce: number;
  /** Its first rows in force. */
  readonly examples: TermRow[];
}

/**
 * Which rows of a table are in force at one time. This is kept outside the table, so that its digest does not depend on
 * the time.
 */
export interface TableSurvey {
  readonly files: readonly FileSurvey[];
  readonly oddities: readonly Oddity[];
  /** A sentence for each carrier that gets no calls, because its deck is empty or has no row in force. */
  readonly idleDecks: readonly string[];
  /** When the next row begins or ends, in ms since 1970. */
  readonly untilMs: number;
}

/** Looks at each row of a table, in steps between which the event loop goes on. */
export async function surveyOf(table: NumberTable, nowMs: number): Promise<TableSurvey> {
  const surveyor = new Surveyor(table, nowMs / MINUTE_MS);
  const files = table.files.map(({ name, rows }): FileSurvey => ({ name, rows, inForce: 0, examples: [] }));
  const pace = new Pace();
  let position = 0;
  for (const file of files)
    for (const end = position + file.rows; position < end; position++) {
      if (position % ROWS_PER_STEP === 0) await pace.rest();
      const row = table.rowAt(position);
      if (!surveyor.isInForce(row)) continue;
      file.inForce++;
      if (file.examples.length < EXAMPLES) file.examples.push(row);
    }
  const { oddities, served, nextMinute } = surveyor;
  return {
    files,
    oddities: oddities.all,
    idleDecks: idleDecks(table, served),
    untilMs: nextMinute * MINUTE_MS,
  };
}

/** Decides whether each row is in force, by comparing it with the other rows for the same prefix, target and callers. */
class Surveyor {
  readonly oddities = new Oddities();
  /** The targets that some row gives calls. */
  readonly served = new Set<string>();
  nextMinute = Infinity;
  readonly #table: NumberTable;
  readonly #minute: number;

  constructor(table: NumberTable, minute: number) {
    this.#table = table;
    this.#minute = minute;
  }

  isInForce(row: TermRow): boolean {
    const { terms } = row;
    if (terms === undefined) return true;
    if (terms.from > this.#minute) this.nextMinute = Math.min(this.nextMinute, terms.from);
    if (terms.until > this.#minute) this.nextMinute = Math.min(this.nextMinute, terms.until);
    const own = this.#table
      .rowsLike(row)
      .filter((other) => other.target === row.target && termsOf(other).callers === terms.callers);
    const current = currentOf(own, this.#minute);
    if (current?.line !== row.line || current.file !== row.file) {
      this.#explain(row, current, own);
      return false;
    }
    if (terms.state === 'open') this.served.add(row.target);
    return terms.state !== 'removed';
  }

  /** Notes why a row is not in force, if that may surprise. */
  #explain(row: TermRow, current: TermRow | undefined, own: readonly TermRow[]): void {
    const { file, line, pattern, rate } = row;
    const { from, state, until } = termsOf(row);
    if (current === undefined) {
      if (rate !== undefined && lacksRate(own, this.#minute))
        this.oddities.note('lapsed', { file, line }, pattern);
      return;
    }
    const differs = current.rate !== rate || termsOf(current).state !== state;
    if (differs && termsOf(current).from === from && this.#minute < until)
      this.oddities.note('duplicate', { file, line }, pattern);
  }
}

/**
 * A warning for each target that has no open row in force. A carrier may have several files, such as one for the next
 * month, so all of them are judged together.
 */
function idleDecks(table: NumberTable, served: ReadonlySet<string>): string[] {
  const decks = new Map<string, string>();
  if (table.order === 'Rate')
    for (const { firstRow, name } of table.targets)
      decks.set(name, `${table.rowAt(firstRow).file} has no open row in force`);
  for (const { name, rows, target } of table.files)
    if (target !== undefined)
      decks.set(target, `${name} has no ${rows === 0 ? 'rows' : 'open row in force'}`);
  return [...decks]
    .filter(([target]) => !served.has(target))
    .map(([target, why]) => printable(`${why} for target ${target}, which gets no calls from it`));
}
