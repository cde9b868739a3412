import { planOfCode } from './numbering-plan.ts';

// Rows that apply only to certain callers. The callers of a row are stored as a text with their prefixes between
// commas, as in `,33,49,`. The text is empty for a row that takes every caller.

/** The word for callers from the same country as the called number. */
const LOCAL = 'local';
const EVERYONE = /^(?:all|any|default|row|\*|-)?$/;
const MAX_DIGITS = 15;

/** The callers in a plain cell; undefined if it has something else than prefixes. */
export function readCallers(cell: string): string | undefined {
  const text = cell.toLowerCase();
  if (EVERYONE.test(text)) return '';
  // This is refused as ambiguous: a spreadsheet writes the prefix 1242 as `1,242`.
  if (/^\d,\d{3}$/.test(text)) return undefined;
  const items = text
    .split(/[,;|\r\n]/)
    .map((item) => item.trim().replace(/^\+|^00|\*$/g, ''))
    .filter((item) => item !== '');
  const isKnown = items.length > 0 && items.every((item) => item === LOCAL || /^[1-9]\d{0,14}$/.test(item));
  return isKnown ? ['', ...new Set(items.sort()), ''].join() : undefined;
}

/**
 * How closely the callers of a row match a caller, whose digits begin with a country code: the length of the matching
 * prefix, 0 if the row takes everyone, and -1 if it does not take this caller.
 */
export function closenessOf(callers: string, caller: string, pattern: string): number {
  if (callers === '') return 0;
  const home = callers.includes(LOCAL) ? countryOf(pattern.replace(/^\+|^00|\*$/g, '')) : undefined;
  for (let length = Math.min(caller.length, MAX_DIGITS); length > 0; length--) {
    const prefix = caller.slice(0, length);
    // `local` wins over a listed prefix of the same length, since the list for a whole region may include the country
    // too.
    if (prefix === home) return length + 0.5;
    if (callers.includes(`,${prefix},`)) return length;
  }
  return -1;
}

/**
 * The country code at the start of a number. For the code 1 it includes the area code, by which the countries that
 * share it differ.
 */
function countryOf(digits: string): string | undefined {
  if (digits.startsWith('1')) return digits.slice(0, 4);
  return [1, 2, 3].map((length) => digits.slice(0, length)).find((code) => planOfCode(code));
}
