// Recognises ranges of numbers in a cell, and splits a range into blocks such as `12XX`. A dash may stand between the
// ends of a range or inside one number, so heuristics decide, and doubtful cells count as ambiguous.

import { MIN_PUBLIC_DIGITS, plainNumber } from '../common/phone-number.ts';

/** The first number of a range, and its last number or only the last digits of that, as they are written. */
export type Ends = readonly [first: string, last: string];

/** Signs and words that stand only between the ends of a range. */
const THROUGH = /\.{2,3}|~|to|bis/i;
/** A range in brackets, such as `12345[00-99]` or `1234[5-7]XX`. */
const IN_BRACKETS = /^(.*)[[(](\d+) ?- ?(\d+)[\])](X*)$/i;
/** A number with this many digits is complete without an extension after a dash. */
const WHOLE_DIGITS = 10;

/**
 * The ends of the range in a cell; undefined if the cell has a single number, which may contain dashes too. All dashes
 * must be ASCII by now.
 */
export function rangeIn(cell: string, isPrefix: boolean): Ends | 'ambiguous' | undefined {
  // Every range has something between its ends.
  if (!/[^\d+]/.test(cell)) return undefined;
  const [, stem, low = '', high = '', any = ''] = IN_BRACKETS.exec(cell) ?? [];
  if (stem !== undefined) return [stem + low + '0'.repeat(any.length), stem + high + '9'.repeat(any.length)];
  const [first = '', last, ...others] = cell.split(THROUGH);
  if (last !== undefined) return others.length === 0 ? [first, last] : undefined;
  return rangeAtDash(cell, isPrefix);
}

function rangeAtDash(cell: string, isPrefix: boolean): Ends | 'ambiguous' | undefined {
  if (/x$/i.test(cell)) return undefined;
  const splits = Array.from(cell.matchAll(/[-/]/g), ({ index }): Ends => [
    cell.slice(0, index),
    cell.slice(index + 1),
  ]);
  const range = splits.find((ends) => cell[ends[0].length] === '-' && isRange(ends, isPrefix));
  const last = splits.at(-1);
  return range ?? (last && mayBeRange(last, isPrefix) ? 'ambiguous' : undefined);
}

/**
 * The digits of a possible range. `all` is the first number, `high` what follows the dash, and `low` the last digits of
 * `all` that `high` would replace. `group` is the length of the first number's last group.
 */
function digitsOf([first, last]: Ends): { all: string; group: number; high: string; low: string } {
  const [all = '', high = ''] = [first, last].map((end) => plainNumber(end).replace('+', ''));
  return { all, group: first.trim().split(/\D/).at(-1)?.length ?? 0, high, low: all.slice(-high.length) };
}

function isRange(ends: Ends, isPrefix: boolean): boolean {
  const { all, group, high, low } = digitsOf(ends);
  if (high.length < 3 || low.length !== high.length || low >= high) return false;
  const isLong = high.length >= MIN_PUBLIC_DIGITS - 1;
  if (low.startsWith(high.slice(0, 2)) && (isLong || (isPrefix && all === low))) return true;
  if (all === low) return /^(\d)\d*00 \1\d*99$/.test(`${low} ${high}`);
  return /0 .*9$/.test(`${low} ${high}`) && group + high.length >= WHOLE_DIGITS;
}

/**
 * Whether a cell that is not clearly a range might still be one: `123450-78` may be 29 numbers, or extension 78. Groups
 * of about the same length, as in `3456-7899`, are one number unless they are round.
 */
function mayBeRange(ends: Ends, isPrefix: boolean): boolean {
  const digits = digitsOf(ends);
  const { all, high, low } = digits;
  if (Math.min(all.length, high.length) > MIN_PUBLIC_DIGITS) return true;
  if (low.length !== high.length || low >= high) return false;
  if (/00 .*99$|^(\d)\d+0 \1\d+9$/.test(`${low} ${high}`)) return true;
  if (all === low)
    return low.length >= MIN_PUBLIC_DIGITS || /^(\d)\d\d \1|^(\d\d)\d+ \2/.test(`${low} ${high}`);
  return hasTail(digits, isPrefix);
}

/**
 * Whether the digits after the dash may be the end of a range's last number. Ends that are neither round nor near each
 * other, as in `12345-678`, are a number with its extension.
 */
function hasTail({ all, group, high, low }: ReturnType<typeof digitsOf>, isPrefix: boolean): boolean {
  if (group < MIN_PUBLIC_DIGITS && !isPrefix && !/0 |9$|1 \d*0$|^(\d)\d+ \1/.test(`${low} ${high}`))
    return false;
  if (all.length >= WHOLE_DIGITS && high.length > 2) return group >= high.length;
  return (isPrefix || all.length >= MIN_PUBLIC_DIGITS - 1) && group > high.length + 1;
}

/** The fewest patterns that cover a range, in which X stands for any digit; undefined if its ends do not fit together. */
export function blocksOf([written, end]: Ends): string[] | undefined {
  const [first, tail] = [plainNumber(written), plainNumber(end)];
  const last = first.slice(0, -tail.length) + tail;
  const [, plus, low = '', high = ''] = /^(\+?)(\d+) \1(\d+)$/.exec(`${first} ${last}`) ?? [];
  // A range such as `12345-0 to 99` is refused, since its numbers have different lengths.
  const extension = /-(\d+) *$/.exec(written)?.[1] ?? low;
  const isCut = tail.length > extension.length && tail.length < Math.min(low.length, MIN_PUBLIC_DIGITS);
  if (plus === undefined || low.length !== high.length || low > high || isCut) return undefined;
  return blocksUnder('', low, high).map((block) => plus + block);
}

function blocksUnder(stem: string, low: string, high: string): string[] {
  const [least, most] = [stem.padEnd(low.length, '0'), stem.padEnd(low.length, '9')];
  if (most < low || least > high) return [];
  if (least >= low && most <= high) return [stem.padEnd(low.length, 'X')];
  return Array.from('0123456789').flatMap((digit) => blocksUnder(stem + digit, low, high));
}
