import { BoundedMap } from '../common/bounded-map.ts';
import type { RowOrder } from '../schema/routing/number-settings.ts';
import { endOfDay, readDay, type ReadDay } from './day-cell.ts';
import { plainCell } from './number-cell.ts';
import { LAST_MINUTE, MAX_WEIGHT, minuteOf, type RowTerms } from './row-terms.ts';
import { quoted } from './table-problems.ts';

/** The names of the columns, without separators and without what stands in brackets. */
const NAMES = {
  from: /^(?:date)?(?:effective(?:from|start)?|eff|valid(?:ity)?(?:from|since|start)|start|begin|from|first(?=da)|activation|since|g[uü]e?ltigab)(?:date|day|time|datetime|s?at|s?on)?(?:utc|gmt)?$/,
  until:
    /^(?:date)?(?:expir(?:y|es?|ation)|exp|(?:valid(?:ity)?|effective)(?:to|until|till|thru|through|end)|end|stop|to|until|last(?=da)|g[uü]e?ltigbis)(?:date|day|time|datetime|s?at|s?on)?(?:utc|gmt)?$/,
  weight: /^(?:weight|share|gewicht)$/,
  reject: /^reject$/,
  state:
    /^(?:(?:rate|code|prefix|route)?(?:status|state|change|indicator)\p{L}*|action|comments?|remarks?|notes?)$/u,
  blocked: /^(?:blocked|barred|disabled)$/,
  enabled: /^(?:enabled|active)$/,
  rate: /^(?:new|current|old|previous|peak|offpeak)?(?:rate|price|cost|tariff?|preis)(?!stat|chan|date|id$|cent|type|name|plan|code|indic)|^(?:usd|eur|gbp)(?:per)?min/,
} as const;

const BLOCKED = /^(?:block(?:ed)?|barred|closed|disabled|inactive|suspended|gesperrt)$/i;
const REMOVED = /^(?:deleted?|removed?|expired)$/i;
const YES = /^(?:yes|y|true|1|x|ja|wahr)$/i;
const NO = /^(?:no|n|false|0|nein|falsch)$/i;

/** An amount, with a currency or a unit on either side. */
const AMOUNT = /^[^\d.,-]{0,4} ?((?:\d+(?:[.,]\d*)?|[.,]\d+)(?:e[+-]?\d\d?)?) ?[^\d.,%¢]{0,12}$/i;

/** The status of a row whose `reject` names none. */
const FORBIDDEN = 403;

/** Longer cells have no date or amount. */
const MAX_CELL_LENGTH = 64;

type Column = keyof typeof NAMES;

/** A cell cannot be read. */
class CellError extends Error {}

/** The columns of a file that say when and how its rows apply. */
export class TermColumns {
  readonly #positions: Readonly<Record<Column, readonly number[]>>;
  readonly #names: readonly string[];
  readonly #order: RowOrder;
  /** A deck has few different dates. */
  readonly #days = new BoundedMap<string, ReadDay | undefined>({ count: 1_000 });

  /** `taken`: the positions of the columns that mean something else. */
  constructor(names: readonly string[], taken: readonly number[], order: RowOrder) {
    const bare = names.map((name, at) => (taken.includes(at) ? '' : name.replace(/[([].*|[^\p{L}\d]/gu, '')));
    const find = (column: Column): number[] =>
      bare.flatMap((name, at) => (NAMES[column].test(name) ? at : []));
    const rates = find('rate');
    const plain = rates.filter((at) => /^(?:new)?(?:rate|price)$/.test(bare[at] ?? ''));
    this.#names = names;
    this.#order = order;
    this.#positions = {
      from: find('from'),
      until: find('until'),
      weight: find('weight'),
      reject: names.includes('reject') ? [names.indexOf('reject')] : find('reject').slice(0, 1),
      state: find('state'),
      blocked: find('blocked'),
      enabled: find('enabled'),
      rate: plain.length > 0 ? plain : rates,
    };
  }

  get hasRates(): boolean {
    return this.#positions.rate.length > 0;
  }

  /** The positions of all that are obeyed. */
  get positions(): number[] {
    return Object.values(this.#positions).flat();
  }

  /** Why the rows cannot be read, in words that follow the name of the file. */
  get problem(): string | undefined {
    const { rate, reject } = this.#positions;
    const needsRate = this.#order === 'Rate' && reject.length === 0;
    if (needsRate && rate.length === 0) return 'has no column with rates: name it rate';
    const single = ['from', 'until', 'weight', ...(needsRate ? ['rate' as const] : [])] as const;
    const twice = single.map((column) => this.#positions[column]).find(({ length }) => length > 1);
    const names = twice?.map((at) => quoted(this.#names[at] ?? '')).join(' and ');
    return names && `has the columns ${names}, of which only one can count: rename or remove the others`;
  }

  /** The terms of a row, or why it has none. */
  read(cells: readonly string[]): RowTerms | string {
    if (cells.slice(this.#names.length).some((cell) => cell.trim() !== ''))
      return 'the row has more cells than the header: a decimal comma needs quotation marks or another delimiter';
    const all = (column: Column): string[] =>
      this.#positions[column].map((at) => plainCell(cells[at] ?? '').slice(0, MAX_CELL_LENGTH));
    const one = (column: Column): string =>
      (this.#positions[column].length === 1 ? all(column)[0] : undefined) ?? '';
    try {
      const reject = statusIn(one('reject'));
      const state = reject === 0 ? stateOf(all) : 'open';
      const [first, last] = [this.#dayIn(one('from')), this.#dayIn(one('until'))];
      return {
        rate: rateIn(one('rate'), this.#order === 'Rate' && state === 'open' && reject === 0),
        from: minuteOf(first?.atMs ?? 0),
        until: last ? minuteOf(endOfDay(last)) : LAST_MINUTE,
        weight: weightIn(one('weight')),
        state,
        reject,
      };
    } catch (error) {
      if (error instanceof CellError) return error.message;
      throw error;
    }
  }

  #dayIn(cell: string): Exclude<ReadDay, { problem: string }> | undefined {
    if (!this.#days.has(cell)) this.#days.set(cell, readDay(cell));
    const day = this.#days.get(cell);
    if (day && 'problem' in day) throw new CellError(`${quoted(cell)} ${day.problem}`);
    return day;
  }
}

function stateOf(all: (column: Column) => string[]): RowTerms['state'] {
  const words = [...all('state'), ...all('rate'), ...all('blocked')];
  const isBlocked = words.some((cell) => BLOCKED.test(cell)) || all('blocked').some((cell) => YES.test(cell));
  if (isBlocked || all('enabled').some((cell) => NO.test(cell))) return 'blocked';
  return words.some((cell) => REMOVED.test(cell)) ? 'removed' : 'open';
}

/** A rate has no thousands, so a comma is a decimal one. */
function rateIn(cell: string, isNeeded: boolean): number {
  const amount = AMOUNT.exec(cell)?.[1];
  if (amount === undefined && cell !== '' && isNeeded)
    throw new CellError(`${quoted(cell)} is no rate, such as 0.0125`);
  return amount === undefined ? Infinity : Number(amount.replace(',', '.'));
}

function weightIn(cell: string): number {
  const weight = cell === '' ? 1 : Number(/^(\d+)(?:[.,]00?)? ?%?$/.exec(cell)?.[1]);
  if (weight <= MAX_WEIGHT) return weight;
  throw new CellError(`${quoted(cell)} is no weight: write a whole number up to ${MAX_WEIGHT}`);
}

function statusIn(cell: string): number {
  if (cell === '' || NO.test(cell)) return 0;
  if (YES.test(cell)) return FORBIDDEN;
  if (/^(?!40[17])[4-6]\d\d(?:[.,]0+)?$/.test(cell)) return parseInt(cell, 10);
  throw new CellError(
    `${quoted(cell)} in reject must be yes, no, or a status from 400 to 699 other than 401 and 407`,
  );
}
