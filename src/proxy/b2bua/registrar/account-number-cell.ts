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

type Warn = (message: string) => void;

/** The numbers, blocks and prefixes in a cell. It is a list, and each entry is read like the cell of a number table. */
export function numbersIn(padded: string, warn: Warn): string[] {
  const cell = plainCell(padded);
  if (NOT_A_LIST.test(cell) || THOUSANDS.test(cell)) return readEntry(cell, warn);
  if (THOUSANDS_OR_LIST.test(cell))
    warn('the column number is read as a list of extensions: if it is one number, write it without commas');
  return itemsOfList(padded).flatMap((item) => readItem(item, warn));
}

/** Reads one item of the list, which is either a range, or numbers that only spaces separate. */
function readItem(item: string, warn: Warn): string[] {
  if (PLAIN.test(item)) return [item];
  const read = readPatterns([item], false);
  if ('patterns' in read && read.rangeStart !== undefined) return readEntry(item, warn);
  return entriesOfList(item).flatMap((numbers) => {
    const problem =
      'problem' in read ? read.problem : 'may be several numbers: write semicolons between them';
    if (numbers.length === 0) warn(`${ENTRY} is left out, because it ${problem}`);
    return numbers.flatMap((number) => readEntry(number, warn));
  });
}

function readEntry(entry: string, warn: Warn): string[] {
  const read = readPatterns([entry], false);
  if ('patterns' in read && read.patterns.every((pattern) => USABLE.test(pattern))) return read.patterns;
  const problem = 'problem' in read ? read.problem : 'is neither a number nor a prefix that ends in *';
  // Release 0.6 took such an entry for one number, so it is kept with a warning, and its calls go on.
  const number = plainNumber(entry);
  const isKept = /^\+?\d+\*?$/.test(number) && number.length <= MAX_NUMBER_LENGTH;
  if (isKept) warn(`${ENTRY} is read as one number, but ${problem}`);
  else warn(`${ENTRY} is left out, because it ${problem}`);
  return isKept ? [number] : [];
}
