import { dialledNumber, MIN_PUBLIC_DIGITS } from '../common/phone-number.ts';

/**
 * The key of a pattern in the index: two patterns with one key match the same calls. A public number has the same key
 * with and without `+`.
 */
export function keyOf(pattern: string): string {
  const key = withPlus(pattern);
  const digits = key.length - (key.endsWith('*') ? 2 : 1);
  return key.startsWith('+') && digits >= MIN_PUBLIC_DIGITS ? key.slice(1) : key;
}

/** The number in the user part of a URI, whose escapes have been replaced. */
export function dialledIn(user: string): string {
  return dialledNumber(user.split(';', 1)[0] ?? '');
}

/** A national number without its leading zero, as a spreadsheet would have saved it; undefined for other numbers. */
export function withoutLeadingZero(dialled: string): string | undefined {
  return /^0[1-9]/.test(dialled) && dialled.length > MIN_PUBLIC_DIGITS ? dialled.slice(1) : undefined;
}

/** How many characters precede the asterisk of a prefix or the X of a block, if `00` counts as `+`. */
export function prefixLength(pattern: string): number {
  const number = withPlus(pattern);
  const end = number.endsWith('X') ? number.indexOf('X') : number.length - 1;
  return number.startsWith('+') ? end - 1 : end;
}

/**
 * The keys of all blocks and prefixes that could match a number, the longest first. `lengths` has each `prefixLength`
 * that occurs in the table, the longest first.
 */
export function prefixKeys(dialled: string, lengths: readonly number[], hasBlocks: boolean): string[] {
  const number = withPlus(dialled);
  const plus = number.startsWith('+') ? 1 : 0;
  const mayBeInBlock = hasBlocks && /^\+?\d+$/.test(number);
  const keys: string[] = [];
  for (const length of lengths.filter((each) => plus + each <= number.length)) {
    const stem = number.slice(0, plus + length);
    if (mayBeInBlock) keys.push(keyOf(stem.padEnd(number.length, 'X')));
    keys.push(keyOf(`${stem}*`));
  }
  if (plus === 0) return keys;
  return dialled.startsWith('00') ? [...keys, '0*', '*'] : [...keys, '*'];
}

function withPlus(number: string): string {
  return number.startsWith('00') ? `+${number.slice(2)}` : number;
}
