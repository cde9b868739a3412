import { plainName } from './csv-file.ts';

// The names of columns are compared without their separators. Of several that a list has, the earlier one counts.

/** The rows of these are prefixes, with or without an asterisk. */
const PREFIX = ['prefix', 'prefixes', 'dialprefix', 'dialcode', 'dialcodes', 'dialingcode', 'code', 'codes'];
/** Further names, which count only in the deck of one target. */
const DECK_PREFIX = [
  'diallingcode',
  'dialingcodes',
  'diallingcodes',
  'destinationcode',
  'numberprefix',
  'breakout',
  'npanxx',
  'vorwahl',
];
const NUMBER = ['number', 'numbers', 'phonenumber', 'did', 'ddi', 'msisdn', 'e164', 'range', 'pattern'];
const FIRST = ['first', 'firstnumber', 'rangestart', 'numberfrom', 'start', 'from'];
const LAST = ['last', 'lastnumber', 'rangeend', 'numberto', 'end', 'to'];
const TARGET = ['target', 'gateway', 'trunk', 'carrier', 'provider', 'vendor', 'route'];
const PRIORITY = ['priority', 'prio', 'rank'];
/** Beside a prefix, it has the name of a country. */
const DESTINATION = 'destination';

/** Further columns that someone may expect to change where a call goes. */
const MEANT =
  /^(?:overflow|fallback|failover|backup|alternat|second|target|(?:gateway|trunk|carrier|route)\d|prio|pri\w*ty|pref|order$|groupid|weight|strip|(?:country|area|city)code|enabled|disabled|active$|blocked)/;

/** The positions of the columns of a table; -1 for one that it lacks. */
export interface Columns {
  readonly number: number;
  /** The end of a range that begins in `number`. */
  readonly last: number;
  readonly target: number;
  readonly priority: number;
  readonly hasPrefixes: boolean;
  /** Whether it has the names `number` and `target` themselves. */
  readonly isExact: boolean;
  /** Whether it has them without any separators, as 0.3 needs them. */
  readonly isFormer: boolean;
  /** The cells that look meant, but are not read. */
  readonly ignored: readonly string[];
}

/** What the column of the numbers may be called, the best name first. */
function numberNames(isOfOneTarget: boolean, hasLast: boolean): string[] {
  return [
    ...(isOfOneTarget ? [...PREFIX, ...DECK_PREFIX, ...NUMBER] : [...NUMBER, ...PREFIX]),
    ...(hasLast ? FIRST : []),
    DESTINATION,
  ];
}

/** The columns that the plain cells of a row name, in lower case; undefined unless it is a header. The deck of one target needs none for it. */
export function columnsIn(cells: readonly string[], isOfOneTarget = false): Columns | undefined {
  const names = cells.map((cell) => plainName(cell));
  const find = (wanted: readonly string[]): number =>
    names.indexOf(wanted.find((name) => names.includes(name)) ?? '-');
  const number = find(numberNames(isOfOneTarget, find(LAST) >= 0));
  const [target, priority] = [isOfOneTarget ? -1 : find(TARGET), find(PRIORITY)];
  if (number < 0 || (target < 0 && !isOfOneTarget && !names.includes('reject'))) return undefined;
  const name = names[number] ?? '';
  const last = FIRST.includes(name) ? find(LAST) : -1;
  const isIgnored = (each: string, at: number): boolean =>
    ![number, last, target, priority].includes(at) &&
    (MEANT.test(each) || [...NUMBER, ...PREFIX, ...LAST].includes(each));
  return {
    number,
    last,
    target,
    priority,
    hasPrefixes: isOfOneTarget || [...PREFIX, DESTINATION].includes(name),
    isExact: name === 'number' && names[target] === 'target',
    isFormer: cells[number] === 'number' && cells[target] === 'target',
    ignored: cells.filter((_, at) => isIgnored(names[at] ?? '', at)),
  };
}

/** The same for the only columns that 0.3 knew. */
export function formerColumnsIn(cells: readonly string[]): Columns | undefined {
  return columnsIn(cells.map((cell) => (cell === 'number' || cell === 'target' ? cell : '')));
}
