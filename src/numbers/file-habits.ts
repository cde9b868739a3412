import { BoundedMap } from '../common/bounded-map.ts';
import { namesState } from './state-cell.ts';
import { areAlikeInAllOrders, readDay, type DayOrder, type ReadDay } from './day-cell.ts';

const MAX_DAYS = 1_000;

/**
 * How one file writes dates, states and prefixes. A late row may show how the early rows are meant, so the first reading collects evidence. If
 * that changes anything, the file is read again after `settle`.
 */
export class FileHabits {
  /** Whether commas in prefixes stand between thousands. */
  hasGroupedDigits = false;
  #isSettled = false;
  readonly #seen = new Set<'grouped' | 'ungrouped' | 'ambiguousDay' | 'state' | 'place'>();
  /** The different dates of the first reading, as long as they are few. */
  readonly #dayCells = new Set<string>();
  readonly #dayOrders = new Set<DayOrder>();
  #dayOrder: DayOrder | undefined;
  /** A deck has few different dates. */
  #days = new BoundedMap<string, ReadDay | undefined>({ count: MAX_DAYS });

  /** Ends the first reading of the files of a table. Returns whether they have to be read again. */
  static settle(files: readonly FileHabits[]): boolean {
    // A spreadsheet puts separators into all long numbers of a column. Some cells then begin with one digit and a
    // comma, as hardly any list does.
    const areGrouped = (some: readonly FileHabits[]): boolean =>
      some.some((file) => file.#seen.has('grouped')) && !some.some((file) => file.#seen.has('ungrouped'));
    const areAllGrouped = areGrouped(files);
    for (const file of files) {
      file.#isSettled = true;
      file.hasGroupedDigits = areAllGrouped || (file.#isIndependent && areGrouped([file]));
      if (file.#dayOrders.size === 1) [file.#dayOrder] = file.#dayOrders;
      else if (
        file.#seen.has('ambiguousDay') &&
        file.#dayCells.size < MAX_DAYS &&
        areAlikeInAllOrders([...file.#dayCells], Date.now())
      )
        file.#dayOrder = file.#dayOrders.size === 0 ? 'day' : undefined;
      file.#days = new BoundedMap({ count: MAX_DAYS });
    }
    return files.some(
      (file) =>
        file.hasGroupedDigits ||
        file.#seen.has('ambiguousDay') ||
        (file.#seen.has('state') && file.#seen.has('place')),
    );
  }

  readonly #isIndependent: boolean;

  /** `isIndependent`: the other files of the table may have other authors, as decks have. */
  constructor(isIndependent: boolean) {
    this.#isIndependent = isIndependent;
  }

  notePrefix(cell: string): void {
    if (/^[1-9],\d{3}(?:,|$)|^[1-9],\d\d,/.test(cell)) this.#seen.add('grouped');
    else if (/^[1-9]\d{3,}$/.test(cell)) this.#seen.add('ungrouped');
  }

  /** Whether a cell in a column `state` is the state of its row. If no cell of the file is a known one, the column has places. */
  isState(cell: string): boolean {
    if (this.#isSettled) return this.#seen.has('state');
    const isKnown = namesState(cell);
    this.#seen.add(isKnown ? 'state' : 'place');
    return isKnown;
  }

  /** Reads a date with the file's order of day and month. In the first reading, an ambiguous date counts as none. */
  dayIn(cell: string): ReadDay | undefined {
    if (!this.#days.has(cell)) this.#days.set(cell, readDay(cell, this.#dayOrder));
    const day = this.#days.get(cell);
    if (day === undefined || this.#isSettled) return day;
    if (this.#dayCells.size < MAX_DAYS) this.#dayCells.add(cell);
    if ('shows' in day && day.shows) this.#dayOrders.add(day.shows);
    if (!('isAmbiguous' in day)) return day;
    this.#seen.add('ambiguousDay');
    return undefined;
  }
}
