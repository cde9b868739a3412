import { plainNumber } from '../../../common/phone-number.ts';
import { plainCell, readPatterns } from '../../../numbers/number-cell.ts';
import { entriesOfList, itemsOfList } from '../../../numbers/number-list.ts';
import { MAX_NUMBER_LENGTH } from '../../base/accounts/account-numbers.ts';

/** What a spreadsheet makes of a long number, where its comma is no separator: it is rounded, or has decimal places. */
const NOT_A_LIST = /^\d(?:[.,]\d+)?E\+\d\d$|^\+?\d{7,},0+$/i;
/**
 * Matches one number with thousands separators, such as `49,301,234,567` or `4,930,123`. It is no list of extensions,
 * in which all would have the same length.
 */
const THOUSANDS = /^\d\d?(?:,\d{3}){2,}$/;
/** Matches a cell such as `493,012,345,678`, which may be one number or a list of extensions. */
const THOUSANDS_OR_LIST = /^(\d)\d\d(?!(?:,\1\d\d)+$)(?:,\d{3}){3,}$/;

/** Matches a plain number or prefix, which needs no parsing. Most entries are plain. */
const PLAIN = /^\+?\d{1,15}\*?$/;
const USABLE = /^\+?\d+(?:\*|X*)$/;
const ENTRY = 'an entry in the column number';

/** Takes the faults of a cell. One that may stand for other numbers than it seems to refuses the table. */
export type CellFaults = Readonly<Record<'refuse' | 'warn', (message: string) => void>>;

/** The numbers, blocks and prefixes in a cell. It is a list, and each entry is read like the cell of a number table. */
export function numbersIn(padded: string, faults: CellFaults): string[] {
  const cell = plainCell(padded);
  if (NOT_A_LIST.test(cell) || THOUSANDS.test(cell)) return readEntry(cell, faults);
  if (THOUSANDS_OR_LIST.test(cell))
    faults.refuse(
      'the column number may be one number or a list: write it without commas, or with semicolons between the numbers',
    );
  return itemsOfList(padded).flatMap((item) => readItem(item, faults));
}

/** Reads one item of the list, which is either a range, or numbers that only spaces separate. */
function readItem(item: string, faults: CellFaults): string[] {
  if (PLAIN.test(item)) return [item];
  const read = readPatterns([item], false);
  if ('patterns' in read && read.rangeStart !== undefined) return readEntry(item, faults);
  return entriesOfList(item).flatMap((numbers) => {
    const problem =
      'problem' in read ? read.problem : 'may be several numbers: write semicolons between them';
    if (numbers.length === 0) faults.warn(`${ENTRY} is left out, because it ${problem}`);
    return numbers.flatMap((number) => readEntry(number, faults));
  });
}

function readEntry(entry: string, faults: CellFaults): string[] {
  const read = readPatterns([entry], false);
  if ('patterns' in read && read.patterns.every((pattern) => USABLE.test(pattern))) return read.patterns;
  const problem = 'problem' in read ? read.problem : 'is neither a number nor a prefix that ends in *';
  const number = plainNumber(entry);
  if (/^\+?\d+\*?$/.test(number) && number.length <= MAX_NUMBER_LENGTH) faults.refuse(`${ENTRY} ${problem}`);
  else faults.warn(`${ENTRY} is left out, because it ${problem}`);
  return [];
}
