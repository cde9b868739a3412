// What a carrier may dial although the pod reads the digits otherwise. These variants only ever block a call: no route, rate or CDR sees them.

import { countryCodeOf, type Dialing } from '../common/phone-number.ts';
import {
  afterTrunk,
  beginningsOf,
  e164Of,
  isWholeGlobal,
  MAX_DIGITS,
  needsTrunk,
  SERVICE,
} from './dialing.ts';
import { isNonGeographic, planOf, planOfCode, type NumberingPlan } from './numbering-plan.ts';

/** The fewest digits of a number that is guessed to be public: in a small country, and in any other. */
const MIN_GUESSED_IN_SMALL = 4;
const MIN_GUESSED = 6;
/** The most digits of a local number. A longer one without the trunk prefix is hardly local. */
const MAX_LOCAL = 8;

const WRITTEN_GLOBAL = /^(?:\+|00)(?=[1-9])/;
/** The international prefix of North America. Where 011 is an area code, fewer digits follow it. */
const AMERICAN_EXIT = /^011(?=[1-9]\d{8})/;
/** Digits that are too many for a national number without its trunk prefix. */
const PLUSLESS = /^[1-9]\d{10,14}$/;
/** A code such as `*31#` or `*67` before a public number, which carriers then dial with that feature. */
const FEATURE_CODE = /^(?:[*#]{1,2}\d{2,3}[*#]|\*\d\d)(?=\+?\d{7})/;
/** The prefixes that select a carrier for one call, by country code. No number begins with them. */
const CARRIER_SELECTION: ReadonlyMap<string | undefined, RegExp> = new Map([
  ['1', /^101\d{4}(?=[01]\d{9})/],
  ['49', /^010(?:0\d\d|[1-9]\d)(?=0\d{6})/],
]);

/**
 * The number behind a feature code or a carrier selection, also in E.164 if `dialing` knows that form; nothing for any
 * other user.
 */
export function behindFeatureCode(user: string, dialing: Dialing | undefined): string[] {
  const selection = dialing && CARRIER_SELECTION.get(planOf(dialing.country)?.code);
  const number = user.replace(FEATURE_CODE, '').replace(selection ?? '', '');
  if (number === user) return [];
  return [number, (dialing && e164Of(number, dialing)) ?? []].flat();
}

/** A number with `+` in place of its international prefix. Without `dialing`, the carrier may be in any country. */
export function withPlusForExit(user: string, dialing: Dialing | undefined): string | undefined {
  const exit = WRITTEN_GLOBAL.exec(user) ?? (dialing ? null : AMERICAN_EXIT.exec(user));
  return exit ? `+${user.slice(exit[0].length)}` : undefined;
}

/** Whether a carrier may take these digits for E.164 without its `+`. */
export function mayLackPlus(user: string): boolean {
  return PLUSLESS.test(user) && (isWholeGlobal(user) || isNonGeographic(countryCodeOf(user)));
}

/**
 * The numbers in E.164 that a lenient carrier may dial for these digits, besides {@link e164Of}. Such a carrier ignores
 * extra digits, does not insist on the trunk prefix, and drops one after a country code. The digits may as well be an
 * extension, or a foreign number without its `+`, so use the result only to block calls.
 */
export function possibleE164sOf(dialled: string, dialing: Dialing): string[] {
  const digits = dialled.slice(0, MAX_DIGITS);
  const certain = e164Of(digits, dialing);
  // Some countries replace a prefix only before a number of the right length.
  const isOpen =
    certain === undefined || (digits.startsWith('0') && planOf(dialing.country)?.insteadOfTrunk !== '');
  const possible = [...(isOpen ? guessesFor(digits, dialing) : []), ...withoutInnerTrunk(certain ?? '')];
  return [...new Set(possible)].filter((each) => each !== certain);
}

function guessesFor(digits: string, dialing: Dialing): string[] {
  const plan = planOf(dialing.country);
  if (!plan || digits.startsWith(SERVICE)) return [];
  return readByBeginnings(digits, (each) => e164Of(each, dialing) ?? guessFor(each, plan));
}

function guessFor(digits: string, plan: NumberingPlan): string | undefined {
  const { code, isSmall, numbers, trunk } = plan;
  if (digits.length < (isSmall ? MIN_GUESSED_IN_SMALL : MIN_GUESSED)) return undefined;
  const afterCode = digits.startsWith(code) ? digits.slice(code.length) : '';
  if (trunk === '' && numbers.test(afterCode)) return `+${digits}`;
  const isLocal =
    trunk !== '' &&
    !isSmall &&
    digits.length <= MAX_LOCAL &&
    (needsTrunk(digits, plan) ?? digits.length < MAX_LOCAL);
  return numbers.test(digits) && !isLocal ? `+${code}${digits}` : undefined;
}

function withoutInnerTrunk(e164: string): string[] {
  const plan = planOfCode(countryCodeOf(e164.slice(1)));
  const rest = e164.slice(1 + (plan?.code.length ?? 0));
  if (!plan?.trunks.exec(rest)?.[0]) return [];
  return readByBeginnings(rest, (each) => afterTrunk(each, plan)).map((each) => `+${plan.code}${each}`);
}

/** Applies `read` to each prefix of the digits, and appends the remaining digits to each result. */
function readByBeginnings(digits: string, read: (beginning: string) => string | undefined): string[] {
  return beginningsOf(digits).flatMap((each) => read(each)?.concat(digits.slice(each.length)) ?? []);
}
