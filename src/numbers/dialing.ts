import { countryCodeOf, MIN_PUBLIC_DIGITS, type Dialing, type NumberFormat } from '../common/phone-number.ts';
import { planOf, planOfCode, type NumberingPlan } from './numbering-plan.ts';

/** Shorter numbers are extensions or services. Pauses and keys may follow. */
const DIALLED = /^(\+?\d{5,})(\D.*)?$/s;
/** Short numbers that begin like this are services. */
const SERVICE = '11';
const LOCAL = /^(?!0|11)\d{6,10}$/;
/** With its area code, a local number has at least so many digits. */
const MIN_WITH_AREA = 9;
/** Only with so many digits is a number that begins like its country's code too long for a local one. */
const MIN_WITH_CODE = 10;
/** No number is longer, with all its prefixes. */
const MAX_DIGITS = 24;
/** No shorter number may be a public one, in a small country and in any other. */
const MIN_GUESSED_IN_SMALL = 4;
const MIN_GUESSED = 6;
/** A longer number without the trunk prefix is hardly a local one. */
const MAX_LOCAL = 8;

/** A number without separators in E.164; undefined unless it is a public one. It need not exist: such facts age. */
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
 * What a lenient carrier may dial for these digits, besides {@link e164Of}: it ignores extra digits, misses no trunk prefix, and drops one after
 * a country code. They may as well be an extension, or a foreign number without its `+`, so this is only good for blocks.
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

/** The digits of a number from its country code on, if it begins with `+` or the prefix for abroad. */
export function afterExit(number: string, dialing: Dialing | undefined): string | undefined {
  const abroad = number.replace((dialing && planOf(dialing.country)?.exits) ?? /^(?:\+|00)(?=[1-9])/, '');
  return abroad === number ? undefined : abroad;
}

/** Whether these digits are a country code and a whole number of that country. */
export function isWholeGlobal(digits: string): boolean {
  const plan = planOfCode(countryCodeOf(digits));
  return plan?.numbers.test(digits.slice(plan.code.length)) === true;
}

/** The digits of a number of the own country after its code; undefined for any other. */
export function domesticPartOf(e164: string, { country }: Dialing): string | undefined {
  const code = planOf(country)?.code;
  return code !== undefined && e164.startsWith(code, 1) ? e164.slice(1 + code.length) : undefined;
}

/** A number of E.164 as these endpoints dial it. One of another country has no national form. */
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

/** The digits from the country code on, unless the number is a local one. */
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

/** A whole number of a small country, which is dialled without a prefix. */
function shortIn(digits: string, plan: NumberingPlan): string | undefined {
  if (!plan.isSmall || digits.startsWith(SERVICE) || !plan.numbers.test(digits)) return undefined;
  return plan.trunk === '' || (digits.length === MIN_PUBLIC_DIGITS && needsTrunk(digits, plan) === false)
    ? digits
    : undefined;
}

/** The trunk prefix and a whole number, after which carriers ignore further digits. */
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

/** What `read` makes of each beginning of the digits, followed by the other ones. */
function readByBeginnings(digits: string, read: (beginning: string) => string | undefined): string[] {
  return beginningsOf(digits).flatMap((each) => read(each)?.concat(digits.slice(each.length)) ?? []);
}

/** Undefined if the country has no format for the number. */
function needsTrunk(national: string, { formats }: NumberingPlan): boolean | undefined {
  return formats.find(({ groups }) => groups.test(national))?.needsTrunk;
}

function beginningsOf(digits: string): string[] {
  return Array.from({ length: Math.min(digits.length, MAX_DIGITS) }, (_, at) => digits.slice(0, at + 1));
}
