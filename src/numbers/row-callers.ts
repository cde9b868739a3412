import { planOfCode } from './numbering-plan.ts';

// The callers of a row are a text: their prefixes between commas, as in `,33,49,`. It is empty for a row that takes every caller.

/** Callers from the country that is called. */
const LOCAL = 'local';
const EVERYONE = /^(?:all|any|default|row|\*|-)?$/;
const MAX_DIGITS = 15;

/** The callers in a plain cell; undefined if it has something else than prefixes. */
export function readCallers(cell: string): string | undefined {
  const text = cell.toLowerCase();
  if (EVERYONE.test(text)) return '';
  // A spreadsheet writes 1242 like this.
  if (/^\d,\d{3}$/.test(text)) return undefined;
  const items = text
    .split(/[,;|\r\n]/)
    .map((item) => item.trim().replace(/^\+|^00|\*$/g, ''))
    .filter((item) => item !== '');
  const isKnown = items.length > 0 && items.every((item) => item === LOCAL || /^[1-9]\d{0,14}$/.test(item));
  return isKnown ? ['', ...new Set(items.sort()), ''].join() : undefined;
}

/** How closely the callers of a row describe a caller, whose digits begin with a country code: 0 if it takes everyone, and -1 if not this caller. */
export function closenessOf(callers: string, caller: string, pattern: string): number {
  if (callers === '') return 0;
  const home = callers.includes(LOCAL) ? countryOf(pattern.replace(/^\+|^00|\*$/g, '')) : undefined;
  for (let length = Math.min(caller.length, MAX_DIGITS); length > 0; length--) {
    const prefix = caller.slice(0, length);
    // A list of a whole region may have the country, too.
    if (prefix === home) return length + 0.5;
    if (callers.includes(`,${prefix},`)) return length;
  }
  return -1;
}

/** The countries that share the code 1 differ by their area codes. */
function countryOf(digits: string): string | undefined {
  if (digits.startsWith('1')) return digits.slice(0, 4);
  return [1, 2, 3].map((length) => digits.slice(0, length)).find((code) => planOfCode(code));
}
