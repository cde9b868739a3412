/** Shorter numbers are extensions or short codes, which have only one spelling. */
export const MIN_PUBLIC_DIGITS = 7;
/** Spaces, dashes, dots, brackets and slashes, and the invisible marks that come along when a number is copied. */
const SEPARATORS = /[\s\p{Pd}\p{Cf}\u{2212}\u{b7}.()[\]/]/gu;
/** The national prefix in `+49 (0)30`, which is not dialled from abroad. */
const OPTIONAL_ZERO = /(?<=\d[\s.-]?)\(0\)/;
/** An IPv4 address, or its beginning. */
const DOTTED_ADDRESS = /^[1-9]\d{0,2}(?:\.\d{0,3}){1,3}$/;
/** Matches the country code at the start of a number. No code is the beginning of another one (ITU-T E.164). */
const COUNTRY_CODE = /^(?:[17]|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58]|\d{1,3})/;
/** A trunk prefix `(0)` directly after a country code. Italy (39) is excluded: its zero is dialled from abroad, too. */
const TRUNK_ZERO = /^\(?(?:\+|00)(?!39)(\d{1,3})\)?[\s.-]?\(0\)/;
/** Emergency numbers and other services, which no prefix makes global. */
const SERVICE_NUMBER = /^(?:11\d|116\d{3}|911|999|000)$/;

/** How endpoints write telephone numbers. */
export interface Dialing {
  /** A country code of ISO 3166, such as `DE`. */
  readonly country: string;
  readonly areaCode?: string | undefined;
  /** Whether the endpoints write international numbers without the `+`. */
  readonly international?: boolean | undefined;
}

/** +4930123456, 004930123456 or 030123456 */
export type NumberFormat = 'E164' | 'International' | 'National';

/** A telephone number and what it may mean, since the country in which it was dialled is not known. */
export interface PhoneNumber {
  /** As written, without separators. */
  readonly plain: string;
  /** Its digits from the country code on; '' if it cannot have one. */
  readonly international: string;
  /** Its digits after the trunk prefix; '' if it certainly has a country code. */
  readonly national: string;
}

/** A number as people write it, without its separators. */
export function plainNumber(text: string): string {
  return text.replace(OPTIONAL_ZERO, '').replace(SEPARATORS, '');
}

/** The number of a call without its separators. A zero in brackets is a digit, except after the country code. */
export function dialledNumber(text: string): string {
  const [, code] = TRUNK_ZERO.exec(text) ?? [];
  return (code !== undefined && isCountryCode(code) ? text.replace('(0)', '') : text).replace(SEPARATORS, '');
}

/** Whether a number with separators is too long for an extension. */
export function isLongNumber(text: string): boolean {
  return dialledNumber(text).length >= MIN_PUBLIC_DIGITS && !DOTTED_ADDRESS.test(text);
}

/** Whether digits are an emergency number or a similar service. */
export function isServiceNumber(digits: string): boolean {
  return SERVICE_NUMBER.test(digits);
}

/** The global number of a local one that is dialled where numbers have this prefix, such as `+49`; undefined if it has none. */
export function inContext(local: string, prefix: string): string | undefined {
  if (!/^\+\d*$/.test(prefix) || !/^\d/.test(local)) return undefined;
  if (SERVICE_NUMBER.test(local) && prefix.length <= MIN_PUBLIC_DIGITS) return undefined;
  const leadsAbroad = local.startsWith(prefix === '+1' ? '011' : '00');
  if (leadsAbroad && isCountryCode(prefix.slice(1))) return undefined;
  const global = dialledNumber(prefix + local.replace(/\D.*/s, '').replace(/^0/, '(0)'));
  return global.length > MIN_PUBLIC_DIGITS ? global : undefined;
}

/** The country code that these digits begin with. */
export function countryCodeOf(digits: string): string {
  return COUNTRY_CODE.exec(digits)?.[0] ?? '';
}

function isCountryCode(digits: string): boolean {
  return countryCodeOf(`${digits}00`) === digits;
}

/** Reads a number such as `+49 (0)30 123456`, `0049-30-123456` or `030/123456`; undefined for other text. */
export function parsePhoneNumber(text: string): PhoneNumber | undefined {
  const plain = plainNumber(text);
  if (!/^\+?\d+$/.test(plain) || DOTTED_ADDRESS.test(text)) return undefined;
  if (/^(?:\+|00)/.test(plain))
    return { plain, international: plain.replace(/^(?:\+|00)/, ''), national: '' };
  // 011 leads abroad in North America, and is an area code elsewhere.
  if (plain.startsWith('011')) return { plain, international: plain.slice(3), national: plain.slice(1) };
  if (plain.startsWith('0')) return { plain, international: '', national: plain.slice(1) };
  return { plain, international: plain, national: plain };
}

/** Whether a number is long enough to be one of the public network. */
export function isPublicNumber({ international, national }: PhoneNumber): boolean {
  return Math.max(international.length, national.length) >= MIN_PUBLIC_DIGITS;
}

/** Whether two spellings can be the same number. */
export function isSameNumber(one: PhoneNumber, other: PhoneNumber): boolean {
  if (one.plain === other.plain) return true;
  return comparable(one, other).some(([its, others]) => its.length >= MIN_PUBLIC_DIGITS && its === others);
}

/** Whether a number contains the digits of `part`, or begins with them in another spelling. */
export function containsNumber(number: PhoneNumber, part: PhoneNumber): boolean {
  if (number.plain.includes(part.plain)) return true;
  return comparable(number, part).some(
    ([whole, start]) => whole.length >= MIN_PUBLIC_DIGITS && start !== '' && whole.startsWith(start),
  );
}

/** The readings of two numbers that can be compared. Two country codes are never dropped together. */
function comparable(one: PhoneNumber, other: PhoneNumber): [string, string][] {
  return [
    [one.international, other.international],
    [one.national, other.national],
    [withoutCountry(one), other.national],
    [one.national, withoutCountry(other)],
  ];
}

/** The digits after the country code; '' if too few are left. The 0 that Italian numbers keep there is removed, too. */
function withoutCountry({ international }: PhoneNumber): string {
  const national = international.replace(COUNTRY_CODE, '').replace(/^0/, '');
  return national.length >= MIN_PUBLIC_DIGITS ? national : '';
}

/** A number that is too short for a public one. */
export const EXTENSION = /^\d{1,6}$/;
/** A whole public number, without a wildcard. */
export const PUBLIC_NUMBER = /^\+?\d{7,}$/;
