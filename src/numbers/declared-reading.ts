// No table guesses a country. If digits without `+` could have two meanings in it, its route must say which they have.

import { countryCodeOf, type Dialing } from '../common/phone-number.ts';
import { senderDialings } from '../schema/routing/dialing-settings.ts';
import { isDeck, type NumbersConfig } from '../schema/routing/number-settings.ts';
import { requestUrisOf } from '../schema/routing/route-takers.ts';
import type { DraftRoute } from '../schema/routing/routing-draft.ts';
import type { NumberTable } from './number-table.ts';
import { isNonGeographic, planOf, planOfCode } from './numbering-plan.ts';
import { quoted, type TableProblems } from './table-problems.ts';
import type { TableRouting } from './table-routing.ts';

const WITH_DIGITS = /^\+?\d+\*$/;
/** A prefix that begins with neither `+`, nor a trunk prefix 0, nor the 11 of short codes. */
const BARE = /^(?!11)[1-9]\d*\*$/;
/** The lengths of national numbers for services. */
const SERVICE_LENGTHS = [6, 7, 8, 9, 10, 11];

/** Reports a deck or a list of blocked prefixes whose route does not say how digits without `+` are meant. */
export function checkDeclaredReading(
  route: DraftRoute & { readonly numbers: NumbersConfig },
  table: NumberTable,
  routing: TableRouting,
  problems: TableProblems,
): void {
  const { from = '', numbers } = route;
  if (numbers.international === false) return;
  const dialings = senderDialings(routing, from);
  const hasPrefixes = isDeck(numbers) || checkBlockedPrefixes(table, numbers, dialings, problems);
  if (
    hasPrefixes &&
    numbers.international === undefined &&
    dialings.includes(undefined) &&
    meetsBareDigits(route)
  )
    problems.add(
      { file: table.files[0]?.name ?? '', line: 0 },
      `has prefixes, but nothing says what callers mean by digits without +: add "dialing: { country: US }", with your country, to listener ${from}; or, if such digits always begin with a country code, add "international: true" to numbers`,
    );
}

/** Reports the first rejecting row whose prefix could be national. Returns whether any such row has a prefix. */
function checkBlockedPrefixes(
  table: NumberTable,
  numbers: NumbersConfig,
  dialings: readonly (Dialing | undefined)[],
  problems: TableProblems,
): boolean {
  let hasPrefixes = false;
  for (const row of table.rejectingRows()) {
    hasPrefixes ||= WITH_DIGITS.test(row.pattern);
    const digits = row.pattern.slice(0, -1);
    const unclear =
      BARE.test(row.pattern) && dialings.find((each) => each && mayBeNational(digits, each, numbers));
    if (!unclear) continue;
    problems.add(row, `${quoted(row.pattern)} ${adviceOn(digits, unclear)}`);
    break;
  }
  return hasPrefixes;
}

function meetsBareDigits(route: DraftRoute): boolean {
  const isByRequestUri = (route.numbers?.lookUp ?? 'RequestUri') === 'RequestUri';
  return !isByRequestUri || !requestUrisOf(route).every((pattern) => /^(?:\+|00)/.test(pattern));
}

/**
 * Whether the author of a block may mean national numbers by these digits. Where such numbers begin with 0, a whole country code is
 * clear, unless it is also a range of services whose 0 a spreadsheet may have dropped.
 */
function mayBeNational(digits: string, { country }: Dialing, { international }: NumbersConfig): boolean {
  const plan = planOf(country);
  if (!plan || digits.startsWith(plan.code)) return false;
  const isService = (): boolean => beginsService(digits, plan.services);
  if (!mayBeginGlobal(digits)) return international === undefined || isService();
  return (
    international === undefined &&
    (plan.trunk !== '0' || countryCodeOf(`${digits}00`) !== digits || isService())
  );
}

function beginsService(digits: string, services: RegExp): boolean {
  return SERVICE_LENGTHS.some((length) =>
    Array.from({ length: 10 }, (_, next) => `${digits}${next}`).some((each) =>
      services.test(each.padEnd(length, '2')),
    ),
  );
}

function adviceOn(digits: string, { country }: Dialing): string {
  const { code = '', trunk } = planOf(country) ?? {};
  const national = trunk === '0' ? `0${digits}` : `+${code} ${digits}`;
  const otherwise = mayBeginGlobal(digits)
    ? 'if all rows without + or 0 begin with a country code, add "international: true" to numbers'
    : `for a country code, write +${digits}`;
  return `may stand for national numbers of ${country}: for those, write ${national} in a column that is formatted as text; ${otherwise}; if these rows are as callers dial them, add "international: false" to numbers`;
}

/** Whether a number in E.164 can begin with these digits. 118 and 900 cannot. */
export function mayBeginGlobal(digits: string): boolean {
  const code = countryCodeOf(digits);
  const plan = planOfCode(code);
  if (!plan) return code.length < 3 || isNonGeographic(code);
  return !(code === '1' ? /^[01]/.test(digits.slice(1)) : plan.trunk === '0' && digits[code.length] === '0');
}
