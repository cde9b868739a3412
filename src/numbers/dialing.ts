// Converts telephone numbers between the way in which they are dialled in a country and E.164.

import { countryCodeOf, MIN_PUBLIC_DIGITS, type Dialing, type NumberFormat } from '../common/phone-number.ts';
import { planOf, planOfCode, type NumberingPlan } from './numbering-plan.ts';

/**
 * A number that may be public: at least five digits, which pauses and keys may follow. Shorter numbers are extensions
 * or services.
 */
const DIALLED = /^(\+?\d{5,})(\D.*)?$/s;
/** Short numbers that begin with these digits are services, such as 112. */
const SERVICE = '11';
const LOCAL = /^(?!0|11)\d{6,10}$/;
/** With its area code, a local number has at least this many digits. */
const MIN_WITH_AREA = 9;
/**
 * A number without `+` that begins with the own country code needs this many digits to be read that way. A shorter one
 * may be local.
 */
const MIN_WITH_CODE = 10;
/** The most digits of a number, with all its prefixes. */
const MAX_DIGITS = 24;
/** The fewest digits of a number that is guessed to be public: in a small country, and in any other. */
const MIN_GUESSED_IN_SMALL = 4;
const MIN_GUESSED = 6;
/** The most digits of a local number. A longer one without the trunk prefix is hardly local. */
const MAX_LOCAL = 8;

/**
 * Converts a number without separators to E.164; undefined unless it is a public number. Whether the number is assigned
 * is not checked, since such data goes out of date.
 */
export function e164Of(number: string, dialing: Dialing): string | undefined {
  const [, digits, rest = ''] = DIALLED.exec(number) ?? [];
  const plan = planOf(dialing.country);
  if (digits === undefined || !plan) return undefined;
  const global = digits.length < MIN_PUBLIC_DIGITS ? undefined : globalIn(digits, plan, dialing);
  if (global !== undefined) return `+${global}${rest}`;
  const national = localIn(digits, plan, dialing) ?? shortIn(digits, plan) ?? overlongIn(digits, plan);
  return national === undefined ? undefined : `+${plan.code}${national}${rest}`;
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

/**
 * The digits of a number from its country code on, if it begins with `+` or the international prefix; otherwise
 * undefined.
 */
export function afterExit(number: string, dialing: Dialing | undefined): string | undefined {
  const abroad = number.replace((dialing && planOf(dialing.country)?.exits) ?? /^(?:\+|00)(?=[1-9])/, '');
  return abroad === number ? undefined : abroad;
}

/** Whether these digits are a country code and a whole number of that country. */
export function isWholeGlobal(digits: string): boolean {
  const plan = planOfCode(countryCodeOf(digits));
  return plan?.numbers.test(digits.slice(plan.code.length)) === true;
}

/** The digits after the country code, if the number belongs to the country of `dialing`; otherwise undefined. */
export function domesticPartOf(e164: string, { country }: Dialing): string | undefined {
  const code = planOf(country)?.code;
  return code !== undefined && e164.startsWith(code, 1) ? e164.slice(1 + code.length) : undefined;
}

/**
 * Writes a number of E.164 in a format, as it is dialled in the country of `dialing`. A foreign number has no national
 * format, and gets the international one.
 */
export function inFormat(e164: string, format: NumberFormat, { country }: Dialing): string {
  const plan = planOf(country);
  const [, digits, rest = ''] = DIALLED.exec(e164) ?? [];
  if (format === 'E164' || !plan || digits === undefined) return e164;
  if (format === 'International' || !digits.startsWith(plan.code, 1)) return plan.exit + e164.slice(1);
  const national = digits.slice(1 + plan.code.length);
  const usual = plan.formats.find(({ groups }) => groups.test(national));
  return (
    (usual ? national.replace(usual.groups, usual.layout).replace(/\D/g, '') : plan.trunk + national) + rest
  );
}

/** The digits of a national or international number from the country code on; undefined for a local number. */
function globalIn(digits: string, plan: NumberingPlan, { international }: Dialing): string | undefined {
  const { code, exits, numbers, trunk } = plan;
  if (international === true && /^[1-9]/.test(digits)) return digits;
  const abroad = digits.replace(exits, '');
  // Many write the trunk prefix after their country code.
  if (abroad !== digits)
    return trunk === '0' && abroad.startsWith(`${code}0`) ? code + abroad.slice(code.length + 1) : abroad;
  const national = afterTrunk(digits, plan) ?? withoutTrunk(digits, plan);
  if (national !== undefined) return code + national;
  const hasCode =
    digits.length >= MIN_WITH_CODE && digits.startsWith(code) && numbers.test(digits.slice(code.length));
  return hasCode ? digits : undefined;
}

function afterTrunk(digits: string, { insteadOfTrunk, numbers, trunks }: NumberingPlan): string | undefined {
  const isReplaced = trunks.exec(digits)?.slice(1).at(-1) !== undefined;
  const national = digits.replace(trunks, isReplaced ? insteadOfTrunk : '');
  // A prefix such as 1 or 8 may also be the first digit of a number.
  return national !== digits && (/^0[1-9]/.test(digits) || numbers.test(national)) ? national : undefined;
}

function withoutTrunk(digits: string, plan: NumberingPlan): string | undefined {
  if (!plan.numbers.test(digits)) return undefined;
  if (plan.trunk === '') return digits;
  return digits.length > MIN_PUBLIC_DIGITS && needsTrunk(digits, plan) === false ? digits : undefined;
}

function localIn(digits: string, plan: NumberingPlan, { areaCode }: Dialing): string | undefined {
  if (areaCode === undefined || !LOCAL.test(digits)) return undefined;
  const dialled = (areaCode.startsWith('0') ? '' : plan.trunk) + areaCode + digits;
  const national = afterTrunk(dialled, plan) ?? dialled;
  const isLong = digits.length >= MIN_PUBLIC_DIGITS || national.length >= MIN_WITH_AREA;
  return isLong && plan.numbers.test(national) ? national : undefined;
}

/** The national number, if the digits are a whole number of a small country that is dialled without a prefix. */
function shortIn(digits: string, plan: NumberingPlan): string | undefined {
  if (!plan.isSmall || digits.startsWith(SERVICE) || !plan.numbers.test(digits)) return undefined;
  return plan.trunk === '' || (digits.length === MIN_PUBLIC_DIGITS && needsTrunk(digits, plan) === false)
    ? digits
    : undefined;
}

/** The national number, if the digits are the trunk prefix, a whole number and further digits, which carriers ignore. */
function overlongIn(digits: string, plan: NumberingPlan): string | undefined {
  if (plan.trunk === '' || !digits.startsWith(plan.trunk)) return undefined;
  const national = digits.slice(plan.trunk.length);
  const isOverlong = beginningsOf(national).some(
    (each) => each.length > MIN_PUBLIC_DIGITS && plan.numbers.test(each),
  );
  return isOverlong ? national : undefined;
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

/** Whether a national number is dialled with the trunk prefix; undefined if the country has no format for the number. */
function needsTrunk(national: string, { formats }: NumberingPlan): boolean | undefined {
  return formats.find(({ groups }) => groups.test(national))?.needsTrunk;
}

function beginningsOf(digits: string): string[] {
  return Array.from({ length: Math.min(digits.length, MAX_DIGITS) }, (_, at) => digits.slice(0, at + 1));
}
