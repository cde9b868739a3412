// Finds the row of a route's table for a number, which the caller and the table may spell differently.

import type { Dialing } from '../../../common/phone-number.ts';
import { globalNumberIn } from '../../../dialog/addresses/uri-number.ts';
import { dialledIn } from '../../../numbers/number-keys.ts';
import {
  behindFeatureCode,
  globalSpellings,
  mayBeginGlobal,
  type Spelling,
  nationalSpellings,
} from '../../../numbers/spellings.ts';
import type { NumberReading, NumberRow, NumbersConfig } from '../../../schema/routing/number-settings.ts';
import type { SipUri } from '../../../sip/index.ts';
import { calledBy } from './matching/called.ts';
import { e164In } from './matching/request-numbers.ts';

/** A table, and what the choice of its rows depends on. */
export type TableQuery = NumbersConfig & Pick<NumberReading, 'blockedAt' | 'callId' | 'callerAt'>;

/** A number that is looked up. */
export interface SoughtNumber {
  readonly written: string;
  /** Whether the written number lacks a country code. */
  readonly isLocal: boolean;
  /** Its E.164 by `dialing` or a phone-context. */
  readonly global: string | undefined;
}

/** A row, and the spelling that it matches. */
interface Match {
  readonly row: NumberRow;
  readonly user: string;
}

/** The row for the number in a URI. */
export function rowForUri(
  query: TableQuery,
  uri: SipUri | undefined,
  dialing: Dialing | undefined,
): NumberRow | undefined {
  // A URN or a missing header has no number, but the row `*` takes it.
  if (!uri) return query.table?.find('', query);
  if (uri.user === '') return undefined;
  const written = writtenIn(uri);
  const global = dialing ? e164In(uri, dialing) : globalNumberFor(query, uri);
  const isLocal = dialing !== undefined && !written.startsWith('+');
  return rowFor(query, { written, isLocal, global }, dialing);
}

/**
 * The row for a number. E.164 is looked up first, and the number as written if only `*` matches that. A row in another
 * spelling takes its place if it covers more of the number, or as much and rejects.
 */
export function rowFor(
  query: TableQuery,
  number: SoughtNumber,
  dialing: Dialing | undefined,
): NumberRow | undefined {
  const { global, isLocal, written } = number;
  const [behind, globalBehind] = behindFeatureCode(written, dialing);
  const row =
    behind === undefined
      ? undefined
      : rowFor(query, { written: behind, global: globalBehind, isLocal }, dialing);
  if (row?.reject !== undefined) return row;
  let best = global === undefined ? undefined : matchOf(query, global, {});
  if (!best || best.row.pattern === '*') best = matchOf(query, written, { isLocal });
  for (const other of otherMatches(query, number, dialing)) {
    const gain = uncoveredBy(best) - uncoveredBy(other);
    if (gain > 0 || (gain === 0 && other.row.reject !== undefined)) best = other;
  }
  return best?.row;
}

/** The rows that match other spellings of a number and hold in them: those that reject, and those in national form. */
function otherMatches(query: TableQuery, number: SoughtNumber, dialing: Dialing | undefined): Match[] {
  const { blockedAt, international, table } = query;
  if (!table?.rejects && blockedAt === undefined && !(dialing && table?.hasNationalRows)) return [];
  const written = dialledIn(number.written);
  const globals = globalSpellings([number.global ?? written], dialing);
  const ofGlobals = globals.flatMap(({ fixed, user }) => {
    const match = matchOf(query, user, { international: international !== false });
    // In an international table, no row stands for an outside line.
    return match && rejectsBy(match.row, international === true ? 0 : fixed) ? match : [];
  });
  const nationals = globals.flatMap((global) => nationalSpellings(global, dialing));
  return [
    ...ofGlobals,
    ...[{ user: written, fixed: 0 }, ...nationals].flatMap((each) => nationalMatch(query, each) ?? []),
  ];
}

/** The row without a country code that holds for a national spelling. */
function nationalMatch(query: TableQuery, { fixed, user }: Spelling): Match | undefined {
  const match = matchOf(query, user, { international: false, isLocal: true });
  if (!match || /^0[1-9]/.test(match.row.pattern)) return match;
  const digits = match.row.pattern.replace(/\D/g, '');
  const isNational = query.international !== true || digits.startsWith('0') || !mayBeginGlobal(digits);
  return isNational && rejectsBy(match.row, fixed) ? match : undefined;
}

/** Whether a row rejects, and fixes at least so many characters. */
function rejectsBy({ pattern, reject }: NumberRow, fixed: number): boolean {
  return reject !== undefined && pattern.replace('*', '').length >= fixed;
}

function matchOf(query: TableQuery, user: string, reading: NumberReading): Match | undefined {
  const row = query.table?.find(user, { ...query, ...reading });
  return row && { row, user };
}

function writtenIn(target: SipUri): string {
  return calledBy({ method: '', requestUri: target.text, target }).users[0] ?? '';
}

/** The global form of a local number with a context, if its row covers more of the number than that of the local form. */
export function globalNumberFor(numbers: TableQuery, uri: SipUri): string | undefined {
  const global = globalNumberIn(uri);
  if (global === undefined) return undefined;
  const uncovered = (user: string): number => uncoveredBy(matchOf(numbers, user, {}));
  return uncovered(global) < uncovered(writtenIn(uri)) ? global : undefined;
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
