// Guesses whether a cell of a number table has one code or a list of codes. Spaces, slashes and commas occur both
// inside one code and between several, so only the groups of digits tell which is meant.

/**
 * How much a cell looks like a list. `list`: it must not be read as one prefix. `doubt`: it may be a list, but is more
 * likely one prefix or number.
 */
export type ListSign = 'list' | 'doubt' | undefined;

/** What is known about the column of a cell. */
export interface CellUse {
  /** Whether the column has prefixes, so that one entry has only a few digits. */
  readonly isInPrefixColumn: boolean;
  /** Whether a spreadsheet has put thousands separators into that column. */
  readonly hasGroupedDigits: boolean;
}

/**
 * The fewest digits of a group that may be a code of its own. Shorter groups are often alike within one code, as in `39
 * 393`.
 */
const MIN_CODE_DIGITS = 3;
/** An area code and an exchange, such as `201-202`. If they were two codes, the cell would have been read as a range. */
const DASHED_PAIR = /^\d{3}-\d{3}\*?$/;
const LINE_BREAK = /[\t\n\v\f\r]/;

/** Whether a cell that reads as one prefix or number may list several. */
export function listSignOf(cell: string, use: CellUse): ListSign {
  if (!/\d\D+\d/.test(cell)) return undefined;
  const groups = cell.match(/\d+/g) ?? [];
  if (!use.isInPrefixColumn && !cell.endsWith('*')) return mayListNumbers(cell, groups) ? 'doubt' : undefined;
  if (LINE_BREAK.test(cell) || listsNeighbours(cell, groups)) return 'list';
  // A cell that begins with `+` is taken for one prefix: a country code, followed by an area code.
  if (use.isInPrefixColumn && /^\d/.test(cell) && listsCodes(cell, groups, use.hasGroupedDigits))
    return 'list';
  return mayListCodes(cell, groups, use.hasGroupedDigits) ? 'doubt' : undefined;
}

/** Whether the groups are codes that differ only in their last digit. */
function listsNeighbours(cell: string, groups: readonly string[]): boolean {
  const stem = groups[0]?.slice(0, -1) ?? '';
  const areNeighbours =
    sharedLength(groups) >= MIN_CODE_DIGITS && groups.every((group) => group.startsWith(stem));
  return areNeighbours && !DASHED_PAIR.test(cell);
}

/**
 * Whether the groups look like codes of one country: they begin with the same two digits, or all with the trunk prefix
 * 0.
 */
function areAlike(groups: readonly string[]): boolean {
  const [first = ''] = groups;
  const stem = first.slice(0, /^0[1-9]/.test(first) ? 1 : 2);
  return groups.every((group) => group.length >= MIN_CODE_DIGITS && group.startsWith(stem));
}

function listsCodes(cell: string, groups: readonly string[], hasGroupedDigits: boolean): boolean {
  if (areAlike(groups) && !DASHED_PAIR.test(cell)) return true;
  if (cell.startsWith('0')) return false;
  if (cell.includes(',')) return !hasGroupedDigits;
  // A country code has at most three digits, and one prefix seldom has two more groups of that length.
  const length = sharedLength(groups);
  return cell.includes('/') || length > MIN_CODE_DIGITS || (length === MIN_CODE_DIGITS && groups.length > 2);
}

function mayListCodes(cell: string, groups: readonly string[], hasGroupedDigits: boolean): boolean {
  if (hasGroupedDigits && /^\d\d?(?:,\d{3})+$/.test(cell)) return false;
  return areAlike(groups) || mayListUnlikeCodes(cell, groups);
}

function mayListUnlikeCodes(cell: string, groups: readonly string[]): boolean {
  const [first = '', second = ''] = groups;
  if (first.length === 1 || !/^[1-9]/.test(cell)) return false;
  const length = sharedLength(groups);
  if (length >= MIN_CODE_DIGITS || (length > 0 && groups.length > 2)) return true;
  return /[,/]/.test(cell) || first.length > MIN_CODE_DIGITS || second.startsWith(first);
}

function mayListNumbers(cell: string, groups: readonly string[]): boolean {
  return (
    LINE_BREAK.test(cell) || /^\d{3},\d{3}$/.test(cell) || (sharedLength(groups) > 0 && areAlike(groups))
  );
}

/** The length that all groups have; 0 if their lengths differ. */
function sharedLength([first = '', ...others]: readonly string[]): number {
  return others.every(({ length }) => length === first.length) ? first.length : 0;
}
