import type { RowOrder } from '../schema/routing/number-settings.ts';
import { listSignOf } from './code-lists.ts';
import type { Row } from './csv-rows.ts';
import type { FileHabits } from './file-habits.ts';
import { formerPattern, readPatterns, type Patterns } from './number-cell.ts';
import type { Oddity } from './number-table.ts';
import { planOfCode } from './numbering-plan.ts';
import { readPrefixes } from './prefix-cell.ts';

/** What has to be known about a whole table to read its rows. */
export interface Reading {
  readonly order?: RowOrder | undefined;
  /** Also, or only, reads ranges as release 0.3 did. That release had no ranges, and read such a cell as one number. */
  readonly former?: 'also' | 'only';
  /** Skips short lists on several lines with a warning, as release 0.5 did. */
  readonly skipsLineLists?: true;
}

/** The patterns of a row, or why it is refused. With the oddity `list`, they are what the cell may mean, and must take no calls. */
export type RowPatterns = { patterns: readonly string[]; oddity?: Oddity['kind'] } | { problem: string };

/** Reads the numbers of rows, and notes what calls for another reading of their table. */
export class RowReader {
  readonly #reading: Reading;
  readonly #seen = new Set<'formerNumber' | 'formerRange' | 'lineList'>();

  constructor(reading: Reading) {
    this.#reading = reading;
  }

  /** Whether a cell that is read as a range was one number in release 0.3. */
  get hasFormerRanges(): boolean {
    return this.#seen.has('formerRange');
  }

  /** Whether some row was read as one number only by the rules of release 0.3. */
  get hasFormerNumbers(): boolean {
    return this.#seen.has('formerNumber');
  }

  /** Whether `skipsLineLists` could change the table. */
  get hasLineLists(): boolean {
    return this.#seen.has('lineList');
  }

  read(row: Row, habits: FileHabits): RowPatterns {
    const read = this.#withoutDoubtfulList(row, habits);
    if ('problem' in read || row.countryCode === '') return read;
    return { ...read, patterns: read.patterns.map((pattern) => inCountry(pattern, row.countryCode)) };
  }

  #withoutDoubtfulList(row: Row, habits: FileHabits): RowPatterns {
    const { isPrefix: isInPrefixColumn, numbers } = row;
    const [cell = ''] = numbers;
    if (isInPrefixColumn) habits.notePrefix(cell);
    const read = this.#patternsOf(row);
    if ('problem' in read || 'isList' in read) return read;
    const first = read.rangeStart === undefined ? cell : read.rangeStart + (cell.endsWith('*') ? '*' : '');
    const sign = listSignOf(first, { isInPrefixColumn, hasGroupedDigits: habits.hasGroupedDigits });
    if (sign === 'list')
      return {
        patterns: this.#reading.order === 'Rate' ? [...read.patterns, ...codesIn(first)] : [],
        oddity: 'list',
      };
    return sign === 'doubt' ? { oddity: 'maybeList', ...read } : read;
  }

  #patternsOf({ isOfFormerTable, isPrefix, numbers, terms }: Row): RowPatterns & { rangeStart?: string } {
    const [cell = '', last] = numbers;
    if (isPrefix && last === undefined)
      return readPrefixes(cell, terms !== undefined && this.#takesLines(cell));
    return isOfFormerTable ? this.#alsoAsFormer(cell) : readPatterns(numbers, isPrefix);
  }

  #takesLines(cell: string): boolean {
    if (!/[\r\n]/.test(cell) || 'problem' in readPatterns([cell], true)) return true;
    this.#seen.add('lineList');
    return this.#reading.skipsLineLists !== true;
  }

  #alsoAsFormer(cell: string): RowPatterns & { rangeStart?: string } {
    const read = readPatterns([cell], false);
    if (!('problem' in read || 'rangeStart' in read)) return this.#unlessOnlyFormer(read);
    const former = formerPattern(cell);
    if (former === undefined) return this.#unlessOnlyFormer(read);
    if ('problem' in read || this.#reading.former === 'only') {
      this.#seen.add('formerNumber');
      return { patterns: [former], oddity: 'formerNumber' };
    }
    this.#seen.add('formerRange');
    const patterns = this.#reading.former === 'also' ? [...read.patterns, former] : read.patterns;
    return { ...read, patterns, oddity: 'formerRange' };
  }

  /**
   * When a table is read only as in release 0.3, refuses ranges and blocks. That release refused them too, so it cannot
   * have accepted this table.
   */
  #unlessOnlyFormer(read: Patterns): Patterns {
    if (this.#reading.former !== 'only' || 'problem' in read) return read;
    return 'rangeStart' in read || read.patterns[0]?.endsWith('X') === true
      ? { problem: 'is a range' }
      : read;
  }
}

function codesIn(cell: string): string[] {
  return Array.from(cell.matchAll(/\d+/g), ([digits]) => `${digits}*`);
}

/** A national pattern with its country code, and without a trunk prefix such as 0, or the 1 of North America. */
function inCountry(pattern: string, code: string): string {
  if (/^(?:\+|00|[*#].)/.test(pattern)) return pattern;
  const trunk = /^[01]/.test(pattern) ? (planOfCode(code)?.trunk ?? '') : '';
  return `+${code}${pattern.startsWith(trunk) ? pattern.slice(trunk.length) : pattern}`;
}
