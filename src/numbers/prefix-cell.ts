import { listSignOf } from './code-lists.ts';
import { isDamaged, plainCell, readPatterns, type Patterns } from './number-cell.ts';

/** The most prefixes in one cell. That is more than fit into a row one by one; only ranges and wildcards come near it. */
const MAX_LISTED = 20_000;
/** `1XXX555`: an exchange in every area. */
const INNER_WILDCARDS = /^(\+?\d{1,15})(X{1,3})(\d{1,15})$/i;

/** The prefixes in a plain cell. With `isList`, it has several, and their separator leaves no doubt. */
export type Prefixes = Patterns & { isList?: true };

/** Reads a cell in a column of prefixes. Line breaks separate prefixes only with `takesLines`, as in a rate deck. */
export function readPrefixes(cell: string, takesLines: boolean): Prefixes {
  const one = readPrefix(cell);
  const isList = 'problem' in one && /[,;|]/.test(cell) && !isDamaged(cell);
  if (!isList && !(takesLines && /[\r\n]/.test(cell))) return one;
  const items = cell
    .split(/[,;|\r\n]/)
    .map(plainCell)
    .filter((item) => item !== '');
  return items.length === 0 ? one : readList(items);
}

function readList(items: readonly string[]): Prefixes {
  const patterns: string[] = [];
  for (const item of items) {
    const read = readPrefix(item);
    if ('problem' in read) return { problem: `has an entry that ${read.problem}` };
    const sign = listSignOf(read.rangeStart ?? item, { isInPrefixColumn: true, hasGroupedDigits: false });
    if (sign === 'list' || isShortened(read.patterns[0], patterns[0]))
      return {
        problem: `is a list in which ${item} may not be one whole prefix: begin each prefix with + and its country code`,
      };
    if (patterns.push(...read.patterns) > MAX_LISTED)
      return { problem: `has more than ${MAX_LISTED} prefixes` };
  }
  return { patterns: [...new Set(patterns)], isList: true };
}

/**
 * Whether an entry of a list seems to leave out the beginning of the first entry. In `9370, 71, 72`, the later entries
 * lack the country code, and would take the calls to another country.
 */
function isShortened(pattern = '', first = ''): boolean {
  const [digits, whole] = [pattern.replace('*', ''), first.replace(/^\+|^00|\*/g, '')];
  if (/^(?:\+|00)/.test(digits) || digits.length >= whole.length || whole.length <= 3) return false;
  return !whole.startsWith(digits.length > 2 ? digits.charAt(0) : digits);
}

function readPrefix(cell: string): Prefixes {
  const wildcards = INNER_WILDCARDS.exec(cell);
  if (!wildcards) return readPatterns([cell], true);
  const [, stem = '', any = '', end = ''] = wildcards;
  const filled = (_: unknown, digits: number): string =>
    `${stem}${String(digits).padStart(any.length, '0')}${end}*`;
  return { patterns: Array.from({ length: 10 ** any.length }, filled), isList: true };
}
