// Finds the row of a route's table for a number, which the caller and the table may spell differently.

import { MIN_PUBLIC_DIGITS, type Dialing } from '../../../common/phone-number.ts';
import { behindFeatureCode } from '../../../numbers/carrier-variants.ts';
import { dialledIn } from '../../../numbers/number-keys.ts';
import { globalSpellings, nationalSpellings, type Spelling } from '../../../numbers/spellings.ts';
import {
  isInternational,
  type NumberReading,
  type NumberRow,
  type NumbersConfig,
} from '../../../schema/routing/number-settings.ts';
import type { ReadNumber } from './matching/request-numbers.ts';

/** A table, and what the choice of its rows depends on. */
export type TableQuery = NumbersConfig &
  Pick<NumberReading, 'blockedAt' | 'callId' | 'callerAt' | 'emergency'>;

/** A row, and the spelling that it matches. */
interface Match {
  readonly row: NumberRow;
  readonly user: string;
}

/**
 * The row for a number. E.164 is looked up first, and the number as written if only `*` matches that. A row in another
 * spelling takes its place if it covers more of the number, or as much and rejects.
 */
export function rowFor(
  query: TableQuery,
  number: ReadNumber,
  dialing: Dialing | undefined,
): NumberRow | undefined {
  const { isLocal, written } = number;
  const blocking = mayBlock(query) ? blockBehindCode(query, number, dialing) : undefined;
  if (blocking) return blocking;
  const global = globalIn(query, number);
  let best = global === undefined ? undefined : matchOf(query, global);
  if (!best || best.row.pattern === '*') best = matchOf(query, written, { isLocal });
  return otherMatches(query, written, global, dialing).reduce(betterOf, best)?.row;
}

function mayBlock({ blockedAt, table }: TableQuery): boolean {
  return table?.rejects === true || blockedAt !== undefined;
}

function betterOf(best: Match | undefined, other: Match): Match | undefined {
  const gain = uncoveredBy(best) - uncoveredBy(other);
  return gain > 0 || (gain === 0 && other.row.reject !== undefined) ? other : best;
}

/** The row that rejects the number behind a feature code or a carrier selection. */
function blockBehindCode(
  query: TableQuery,
  { isLocal, written }: ReadNumber,
  dialing: Dialing | undefined,
): NumberRow | undefined {
  const [behind, e164] = behindFeatureCode(written, dialing);
  const row = behind === undefined ? undefined : rowFor(query, { written: behind, e164, isLocal }, dialing);
  return row?.reject === undefined ? undefined : row;
}

/** Whether the row for the global form of a number with a `phone-context` covers more of it than that for the local form. */
export function prefersContext(query: TableQuery, { inContext, written }: ReadNumber): boolean {
  return (
    inContext !== undefined && uncoveredBy(matchOf(query, inContext)) < uncoveredBy(matchOf(query, written))
  );
}

/** The number in E.164. Without `dialing`, only a context or a written `international` gives digits a country. */
function globalIn(query: TableQuery, number: ReadNumber): string | undefined {
  if (number.e164 !== undefined) return number.e164;
  if (prefersContext(query, number)) return number.inContext;
  const digits = query.international === true && !number.isLocal ? dialledIn(number.written) : '';
  return /^[1-9]\d{6}/.test(digits) ? `+${digits}` : undefined;
}

/** The rows that match other spellings of a number and hold in them: those that reject, and those in national form. */
function otherMatches(
  query: TableQuery,
  user: string,
  global: string | undefined,
  dialing: Dialing | undefined,
): Match[] {
  if (!mayBlock(query) && !(dialing && query.table?.hasNationalRows)) return [];
  const written = dialledIn(user);
  const international = isInternational(query);
  const globals = globalSpellings([global ?? written], dialing);
  const ofGlobals = globals.flatMap((spelling) => {
    const match = matchOf(query, spelling.user, { international: international !== false });
    // In an international table, no row stands for an outside line.
    return match && rejectsBy(match.row, international === true ? 0 : spelling.fixed) ? match : [];
  });
  const nationals = [
    { user: written, fixed: 0 },
    ...globals.flatMap((each) => nationalSpellings(each, dialing)),
  ];
  return [...ofGlobals, ...nationals.flatMap((each) => nationalMatch(query, each, international) ?? [])];
}

/**
 * The row without a country code that holds for a national spelling. Where rows have country codes, such a row is one with a trunk
 * prefix, a short code, or a whole number, which blocks both of its readings.
 */
function nationalMatch(
  query: TableQuery,
  { fixed, user }: Spelling,
  international: boolean | undefined,
): Match | undefined {
  // A table takes 00 for `+`, so a longer international prefix, such as 0011, is found among the rows with a country code.
  const match = matchOf(query, user, { international: false, isLocal: !user.startsWith('00') });
  if (!match || /^0[1-9]/.test(match.row.pattern)) return match;
  const { pattern } = match.row;
  if (user.startsWith('00') && !pattern.startsWith('0')) return undefined;
  const isWhole = !pattern.endsWith('*') && pattern.length >= MIN_PUBLIC_DIGITS;
  const isNational = international !== true || isWhole || /^(?:0|11)/.test(pattern);
  return isNational && rejectsBy(match.row, fixed) ? match : undefined;
}

/** Whether a row rejects, and fixes at least so many characters. */
function rejectsBy({ pattern, reject }: NumberRow, fixed: number): boolean {
  return reject !== undefined && pattern.replace('*', '').length >= fixed;
}

function matchOf(
  query: TableQuery,
  user: string,
  { international = isInternational(query), isLocal = false }: NumberReading = {},
): Match | undefined {
  const { blockedAt, callerAt, callId, emergency, table } = query;
  const row = table?.find(user, { blockedAt, callerAt, callId, emergency, international, isLocal });
  return row && { row, user };
}

/** How many digits of a number its row leaves open. */
function uncoveredBy(match: Match | undefined): number {
  if (!match || match.row.pattern === '*') return Infinity;
  const { pattern } = match.row;
  return pattern.endsWith('*')
    ? digitsIn(match.user) - digitsIn(pattern)
    : pattern.length - pattern.replaceAll('X', '').length;
}

function digitsIn(number: string): number {
  return dialledIn(number).replace(/^00|\D/g, '').length;
}
