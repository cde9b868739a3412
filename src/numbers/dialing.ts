// Converts telephone numbers between the way in which they are dialled in a country and E.164.

import { countryCodeOf, MIN_PUBLIC_DIGITS, type Dialing, type NumberFormat } from '../common/phone-number.ts';
import { planOf, planOfCode, type NumberingPlan } from './numbering-plan.ts';

/**
 * A number that may be public: at least five digits, which pauses and keys may follow. Shorter numbers are extensions
 * or services.
 */
const DIALLED = /^(\+?\d{5,})(\D.*)?$/s;
/** Short numbers that begin with these digits are services, such as 112. */
export const SERVICE = '11';
const LOCAL = /^(?!0|11)\d{6,10}$/;
/** With its area code, a local number has at least this many digits. */
const MIN_WITH_AREA = 9;
/**
 * A number without `+` that begins with the own country code needs this many digits to be read that way. A shorter one
 * may be local.
 */
const MIN_WITH_CODE = 10;
/** The most digits of a number, with all its prefixes. */
export const MAX_DIGITS = 24;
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

/** The national number after a trunk prefix; undefined if the digits have none. */
export function afterTrunk(
  digits: string,
  { insteadOfTrunk, numbers, trunks }: NumberingPlan,
): string | undefined {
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

/** Whether a national number is dialled with the trunk prefix; undefined if the country has no format for the number. */
export function needsTrunk(national: string, { formats }: NumberingPlan): boolean | undefined {
  return formats.find(({ groups }) => groups.test(national))?.needsTrunk;
}

/** Each beginning of a number, the shortest first. */
export function beginningsOf(digits: string): string[] {
  return Array.from({ length: Math.min(digits.length, MAX_DIGITS) }, (_, at) => digits.slice(0, at + 1));
}
