import { plainNumber } from '../common/phone-number.ts';

/** Longer than any number with a prefix for its carrier. */
const MAX_PATTERN_LENGTH = 32;
/** Longer cells are not looked at: the time to normalise and to match them grows with the square of their length. */
const MAX_CELL_LENGTH = 256;

/** As a spreadsheet groups the digits of a large number, in India by two. None of them is lost. */
const THOUSANDS = /^\d{1,3}(?:[,'’]\d{3})+$|^\d\d?(?:,\d\d)+,\d{3}$/;
/** A number, a service code such as `*97`, or the beginning of either and an asterisk. */
const PATTERN = /^(?:\+?\d+\*?|\+\*|[*#][\d*#]*)$/;

const AS_TEXT = 'format the column as text, and enter the number again';

/** What spreadsheets make of numbers, and how a message calls it. */
const DAMAGES: readonly (readonly [RegExp, string])[] = [
  [/^[+-]?\d+(?:[.,]\d+)? ?e[+-]?\d+\*?$/i, 'has lost digits in a spreadsheet'],
  // A spreadsheet keeps 15 digits.
  [/^[1-9]\d{14}0+$/, 'may have lost its last digits in a spreadsheet'],
  [/^(?:#{3,}|#\p{L}.*|Err:\d+)$/u, 'is an error message of a spreadsheet'],
  [/^[\p{Pd}\u{2212}] ?\d/u, 'is negative, as if a spreadsheet had taken the dashes for minus signs'],
  [/^(?:\+?\d+[.,]0+|[1-9][\d ]*[.,]\d\d?|0[.,]\d+|[\d.]+,\d\d?|\d+,[\d,]+\.\d+)$/, 'has decimal places'],
  [/^(?:19|20)\d\d([./-])(?:0?[1-9]|1[0-2])\1(?:0?[1-9]|[12]\d|3[01])(?:[ T]\d+:.*)?$/, 'is a date'],
  [/^(?:0?[1-9]|[12]\d|3[01])([./-])(?:0?[1-9]|[12]\d|3[01])\1(?:19|20)?\d\d(?: \d+:.*)?$/, 'is a date'],
  [/^(?:\d\d?[ ./-]+\p{L}{3}(?:[ ./-]+\d+)?|\p{L}{3}[ ./-]+\d\d)$/u, 'is a date'],
];

/** Without their separator, two numbers would pass for one. */
const RANGES: readonly RegExp[] = [
  /^\+?(\d{4})\d{2,} ?[\p{Pd}/ ] ?\+?\1\d{2,}$/u, // 4930100-4930199
  /^\+?(\d+ \d{3})[\d ]+[\p{Pd}/] ?\+?\1[\d ]+$/u, // 030 123400 - 030 123499
  /^(\d+)(?:00 ?\p{Pd} ?\1(?:99)|000 ?\p{Pd} ?\1(?:999))$/u, // 100-199
];

/** The text of a cell without invisible marks, and without what keeps a spreadsheet from reading it as a number. */
export function plainCell(padded: string): string {
  const cell = padded.trim();
  if (cell.length > MAX_CELL_LENGTH) return cell;
  const text = /^[ -~]*$/.test(cell) ? cell : cell.normalize('NFKC').replace(/\p{Cf}/gu, '');
  return text
    .trim()
    .replace(/^=?"(.*)"$|^['’‘`](.*?)'?$/, '$1$2')
    .trim();
}

/** Reads a plain cell of the column `number`. A problem continues a sentence that begins with the cell. */
export function readPattern(cell: string): { pattern: string } | { problem: string } {
  if (cell.length > MAX_CELL_LENGTH) return { problem: `has more than ${MAX_CELL_LENGTH} characters` };
  const damage = DAMAGES.find(([shape]) => shape.test(cell));
  if (damage) return { problem: `${damage[1]}: ${AS_TEXT}` };
  if (RANGES.some((shape) => shape.test(cell)))
    return { problem: 'looks like two numbers: write a row for each, or a prefix and *' };
  const pattern = THOUSANDS.test(cell) ? cell.replace(/\D/g, '') : plainNumber(cell.replace(/^tel:/i, ''));
  if (!PATTERN.test(pattern)) return { problem: 'is neither a number nor a prefix that ends in *' };
  if (pattern.length > MAX_PATTERN_LENGTH)
    return { problem: `has more than ${MAX_PATTERN_LENGTH} characters` };
  return { pattern };
}
