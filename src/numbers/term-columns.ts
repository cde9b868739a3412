import { BoundedMap } from '../common/bounded-map.ts';
import type { RowOrder } from '../schema/routing/number-settings.ts';
import { currenciesIn } from './currencies.ts';
import { endOfDay, type ReadDay } from './day-cell.ts';
import type { FileHabits } from './file-habits.ts';
import type { Oddity } from './number-table.ts';
import { namesOtherUnit, readRate } from './rate-cell.ts';
import { readCallers } from './row-callers.ts';
import { FORBIDDEN, LAST_MINUTE, MAX_WEIGHT, minuteOf, PLAIN_TERMS, type RowTerms } from './row-terms.ts';
import { readComment, readFlag, readState, STATE_READERS, type CellState } from './state-cell.ts';
import { quoted } from './table-problems.ts';
import type { Term, TermPositions } from './term-positions.ts';

/** Cells are cut to this length, since no date or amount is longer. */
const MAX_CELL_LENGTH = 64;
const MAX_KNOWN_CALLERS = 64;

const CLOSED_STATES = ['blocked', 'removed'] as const;

/** Reads the state in a cell of the column with this name. */
type ReadState = (cell: string, name: string) => CellState;

/** The terms whose cells may name a state. */
const READERS: readonly (readonly [Term, ReadState])[] = [
  ['state', STATE_READERS.state],
  ['comment', readComment],
  ['blocked', STATE_READERS.blocked],
  ['enabled', STATE_READERS.enabled],
  ['exact', (cell) => (readFlag(cell) === undefined ? 'unknown' : 'open')],
  ['rate', (cell) => (/\d/.test(cell) || readState(cell) === 'unknown' ? 'open' : readState(cell))],
];

/** Reports a cell that is not understood. */
export type NoteCell = (kind: Oddity['kind'], cell: string) => void;

/** The header of a file, and how its table is read. */
export interface TermFile {
  readonly names: readonly string[];
  readonly order: RowOrder;
  readonly habits: FileHabits;
  /** What the lines above the header say about the rates. */
  readonly unit: string;
  /** Whether the config names the column of the rates. They then count whatever unit its header has. */
  readonly isRateNamed: boolean;
}

/** Thrown for a cell that cannot be read. */
class CellError extends Error {}

/** Reads the plain cells that say when and how a row applies. A row with a doubtful cell has no rate, so it is never the cheapest. */
export class TermColumns {
  readonly positions: TermPositions;
  /** The header of the rates, if it has a unit such as cents. */
  readonly otherUnit: string | undefined;
  /** Whether some row has had an amount as its rate. */
  hasAmounts = false;
  readonly #file: TermFile;
  readonly #stateColumns: readonly { term: Term; at: number; read: ReadState }[];
  #lastCurrency = '';
  /** A cache of parsed lists of callers. A deck repeats a few long lists in many rows. */
  readonly #callers = new BoundedMap<string, string | undefined>({ count: MAX_KNOWN_CALLERS });

  constructor(positions: TermPositions, file: TermFile) {
    // Several columns of rates are a problem if the rate decides the order. Otherwise none of them is read.
    const decides = file.order === 'Rate' && positions.reject.length === 0;
    this.positions = positions.rate.length > 1 && !decides ? { ...positions, rate: [] } : positions;
    this.#file = file;
    // Only carriers write states into notes.
    const readers = READERS.filter(([term]) => term !== 'comment' || this.positions.rate.length > 0);
    this.#stateColumns = readers.flatMap(([term, read]) =>
      this.positions[term].map((at) => ({ term, at, read })),
    );
    this.otherUnit = this.positions.rate
      .flatMap((at) => [file.names[at] ?? '', file.unit])
      .find(namesOtherUnit);
  }

  /** Why the rows cannot be read, in words that follow the name of the file. */
  get problem(): string | undefined {
    const { rate, reject } = this.positions;
    if (this.#file.order === 'Rate' && rate.length + reject.length === 0)
      return 'has no column with rates: name it in columns.rate';
    const twice = (['firstDay', 'lastDay', 'weight', 'rate'] as const).find(
      (term) => this.positions[term].length > 1,
    );
    if (twice === undefined) return undefined;
    const names = this.positions[twice].map((at) => quoted(this.#file.names[at] ?? '')).join(' and ');
    return `has the columns ${names}, of which only one can count: name it in columns.${twice}`;
  }

  /** Whether a row is for one number, although its column has prefixes. */
  isExact(cells: readonly string[]): boolean {
    return readFlag(cellIn(cells, this.positions.exact)) === true;
  }

  rejects(cells: readonly string[]): boolean {
    return rejectionIn(cellIn(cells, this.positions.reject)) !== undefined;
  }

  /** The header of the rates; '' if there are none. */
  get rateName(): string {
    return this.#file.names[this.positions.rate[0] ?? -1] ?? '';
  }

  /** What the cells of a row say about its currency. */
  currencyIn(cells: readonly string[]): string {
    const rate = cellIn(cells, this.positions.rate);
    const unit =
      /[^\d.,]/.test(rate) && typeof readRate(rate) === 'number' ? rate.replace(/[\d.,]/g, '') : '';
    return `${cellIn(cells, this.positions.currency)} ${unit}`;
  }

  /** The terms of a row, or why it has none. */
  read(cells: readonly string[], note: NoteCell): RowTerms | string {
    if (cells.findLastIndex((cell) => cell !== '') >= this.#file.names.length)
      return 'the row has more cells than the header: a decimal comma needs quotation marks or another delimiter';
    try {
      const first = this.#dayIn(cellIn(cells, this.positions.firstDay));
      const last = this.#dayIn(cellIn(cells, this.positions.lastDay));
      const from = minuteOf(first?.atMs ?? 0);
      const until = last ? minuteOf(endOfDay(last)) : LAST_MINUTE;
      const reject = statusIn(cellIn(cells, this.positions.reject));
      if (reject === 0) return this.#offerIn(cells, { from, until }, note);
      this.#checkContradiction(cells);
      return { ...PLAIN_TERMS, from, until, reject };
    } catch (error) {
      if (error instanceof CellError) return error.message;
      throw error;
    }
  }

  /** The terms of a row that does not reject. */
  #offerIn(
    cells: readonly string[],
    { from, until }: Pick<RowTerms, 'from' | 'until'>,
    note: NoteCell,
  ): RowTerms {
    const states = this.#statesIn(cells);
    const state = CLOSED_STATES.find((each) => states[each] !== undefined) ?? 'open';
    const unknown = state === 'open' ? states.unknown : undefined;
    if (unknown !== undefined) this.#doubtState(cells, unknown, note);
    const callers = this.#callersIn(cells, note);
    const rate = this.#rateIn(cells, state === 'open' ? note : undefined);
    return {
      rate: unknown === undefined && callers !== undefined ? rate : Infinity,
      from,
      until,
      weight: weightIn(cellIn(cells, this.positions.weight)),
      state,
      reject: 0,
      isNew: states.new !== undefined,
      callers: callers ?? '',
    };
  }

  /**
   * Where rates decide, a row whose state is unknown is tried last, unless the cell is in a column that only serves to
   * block. In any other table it would simply take its calls.
   */
  #doubtState(cells: readonly string[], cell: string, note: NoteCell): void {
    const { blocked, enabled } = this.positions;
    const isSwitch = [...blocked, ...enabled].some((at) => cells[at] === cell);
    if (isSwitch || (this.#file.order !== 'Rate' && this.#statesIn(cells, false).unknown !== undefined))
      throw new CellError(
        `${quoted(cell)} is not understood as a state: write active or blocked, or list the column in columns.ignore`,
      );
    note('state', cell);
  }

  /** Refuses a row that rejects if another cell says that it is switched off, or only for some callers. */
  #checkContradiction(cells: readonly string[]): void {
    const enabled = cellIn(cells, this.positions.enabled);
    const states = this.#statesIn(cells, false);
    const off = /^(?:inactive|disabled)$/i.exec(states.blocked ?? '')?.[0] ?? states.removed;
    const callers = cellIn(cells, this.positions.callers);
    const isDisabled = this.positions.blocked.some(
      (at) => this.#file.names[at] === 'disabled' && readFlag(cells[at] ?? ''),
    );
    const cell = readFlag(enabled) === false ? enabled : (off ?? (isDisabled ? 'disabled' : callers));
    if (cell !== '' && (cell !== callers || readCallers(callers) !== ''))
      throw new CellError(
        `${quoted(cell)} cannot switch off or limit a row that rejects: to lift the block, delete the row or give it a last day`,
      );
  }

  /** The states that the cells of a row name, each with a cell that names it. */
  #statesIn(cells: readonly string[], withComments = true): Partial<Record<CellState, string>> {
    const states: Partial<Record<CellState, string>> = {};
    for (const { at, read, term } of this.#stateColumns) {
      const cell = cells[at] ?? '';
      const name = this.#file.names[at] ?? '';
      if (cell === '' || (term === 'comment' && !withComments)) continue;
      if (name !== 'state' || this.#file.habits.isState(cell)) states[read(cell, name)] = cell;
    }
    return states;
  }

  #rateIn(cells: readonly string[], note: NoteCell | undefined): number {
    if (this.positions.rate.length === 0) return Infinity;
    const cell = cellIn(cells, this.positions.rate);
    const rate = readRate(cell);
    this.hasAmounts ||= rate !== 'noRate';
    if (typeof rate === 'number') this.#checkCurrency(cellIn(cells, this.positions.currency));
    if (typeof rate === 'number')
      return this.otherUnit === undefined || this.#file.isRateNamed ? rate : Infinity;
    if (cell !== '' || this.#file.order === 'Rate') note?.(rate, cell);
    return Infinity;
  }

  #checkCurrency(cell: string): void {
    if (cell === '' || cell === this.#lastCurrency) return;
    if (currenciesIn(cell).length === 0 || namesOtherUnit(cell.toLowerCase()))
      throw new CellError(
        `${quoted(cell)} is no currency: write a code such as EUR, or list the column in columns.ignore`,
      );
    this.#lastCurrency = cell;
  }

  #callersIn(cells: readonly string[], note: NoteCell): string | undefined {
    const [at] = this.positions.callers;
    if (at === undefined) return '';
    const cell = cells[at] ?? '';
    if (!this.#callers.has(cell)) this.#callers.set(cell, readCallers(cell));
    const callers = this.#callers.get(cell);
    if (callers === undefined) note('callers', cell);
    return callers;
  }

  #dayIn(cell: string): Exclude<ReadDay, { problem: string }> | undefined {
    const day = cell === '' ? undefined : this.#file.habits.dayIn(cell);
    if (day && 'problem' in day) throw new CellError(`${quoted(cell)} ${day.problem}`);
    return day;
  }
}

/** The cell in the first of these columns; '' if there is none. */
function cellIn(cells: readonly string[], positions: readonly number[]): string {
  return positions.length === 0 ? '' : (cells[positions[0] ?? 0] ?? '').slice(0, MAX_CELL_LENGTH);
}

function weightIn(cell: string): number {
  const weight = cell === '' ? 1 : Number(/^(\d+)(?:[.,]00?)? ?%?$/.exec(cell)?.[1]);
  if (weight <= MAX_WEIGHT) return weight;
  throw new CellError(`${quoted(cell)} is no weight: write a whole number up to ${MAX_WEIGHT}`);
}

/** The status with which a plain cell in the column `reject` refuses calls; undefined if it names none. */
function rejectionIn(cell: string): number | undefined {
  if (readFlag(cell) === true) return FORBIDDEN;
  return /^(?!40[17])[4-6]\d\d(?:[.,]0+)?$/.test(cell) ? parseInt(cell, 10) : undefined;
}

function statusIn(cell: string): number {
  const status = cell === '' || readFlag(cell) === false ? 0 : rejectionIn(cell);
  if (status !== undefined) return status;
  throw new CellError(
    `${quoted(cell)} in reject must be yes, no, or a status from 400 to 699 other than 401 and 407`,
  );
}
