import type { RowOrder } from '../schema/routing/number-settings.ts';
import { listSignOf } from './code-lists.ts';
import type { Row } from './csv-rows.ts';
import { formerPattern, readPatterns, type Patterns } from './number-cell.ts';
import type { Oddity } from './number-table.ts';

/** What has to be known about a whole table to read its rows. */
export interface Reading {
  readonly order?: RowOrder | undefined;
  /** Whether commas in prefixes stand between thousands. */
  readonly hasGroupedDigits?: true;
  /** 0.3 had no ranges, and read such a row as one number. That reading can count beside today's, or in its place. */
  readonly former?: 'also' | 'only';
}

/** The patterns of a row, of which a list has none, or why it is refused. */
export type RowPatterns = { patterns: readonly string[]; oddity?: Oddity['kind'] } | { problem: string };

/** Reads the numbers of rows, and notes what calls for another reading of their table. */
export class RowReader {
  readonly #reading: Reading;
  readonly #seen = new Set<'grouped' | 'ungrouped' | 'formerNumber' | 'formerRange'>();

  constructor(reading: Reading) {
    this.#reading = reading;
  }

  /** A spreadsheet groups all long numbers of a column, and then some begin with one digit, as hardly any list does. */
  get suggestsGroupedDigits(): boolean {
    return this.#seen.has('grouped') && !this.#seen.has('ungrouped');
  }

  /** Whether a range has been one number in 0.3. */
  get hasFormerRanges(): boolean {
    return this.#seen.has('formerRange');
  }

  /** Whether a row could be read only as in 0.3. */
  get hasFormerNumbers(): boolean {
    return this.#seen.has('formerNumber');
  }

  read(row: Row): RowPatterns {
    const { isPrefix: isInPrefixColumn, numbers } = row;
    const [cell = ''] = numbers;
    if (isInPrefixColumn) this.#noteDigits(cell);
    const read = this.#withFormer(row);
    if ('problem' in read) return read;
    const first = read.rangeStart === undefined ? cell : read.rangeStart + (cell.endsWith('*') ? '*' : '');
    const sign = listSignOf(first, {
      isInPrefixColumn,
      hasGroupedDigits: this.#reading.hasGroupedDigits === true,
    });
    if (sign === 'list') return { patterns: [], oddity: 'list' };
    return sign === 'doubt' ? { oddity: 'maybeList', ...read } : read;
  }

  #noteDigits(cell: string): void {
    if (/^[1-9],/.test(cell)) this.#seen.add('grouped');
    else if (/^[1-9]\d{3,}$/.test(cell)) this.#seen.add('ungrouped');
  }

  #withFormer({ isOfFormerTable, isPrefix, numbers }: Row): RowPatterns & { rangeStart?: string } {
    const read = readPatterns(numbers, isPrefix);
    if (!isOfFormerTable || !('problem' in read || 'rangeStart' in read)) return this.#unlessOnlyFormer(read);
    const former = formerPattern(numbers[0] ?? '');
    if (former === undefined) return this.#unlessOnlyFormer(read);
    if ('problem' in read || this.#reading.former === 'only') {
      this.#seen.add('formerNumber');
      return { patterns: [former], oddity: 'formerNumber' };
    }
    this.#seen.add('formerRange');
    const patterns = this.#reading.former === 'also' ? [...read.patterns, former] : read.patterns;
    return { ...read, patterns, oddity: 'formerRange' };
  }

  /** A table with a range or block that 0.3 refused is none of its tables. */
  #unlessOnlyFormer(read: Patterns): Patterns {
    if (this.#reading.former !== 'only' || 'problem' in read) return read;
    return 'rangeStart' in read || read.patterns[0]?.endsWith('X') === true
      ? { problem: 'is a range' }
      : read;
  }
}
