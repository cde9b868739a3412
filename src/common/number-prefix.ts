// What the beginning of a number in a pattern or a row stands for. Checks and reports use this; they have no whole number to read.

import { COUNTRIES, type Country } from './countries.ts';
import type { Dialing } from './phone-number.ts';

/** A pattern without `+` or `0` needs so many digits to stand for national numbers, and for those of a country code. */
export const MIN_NATIONAL_PREFIX = 3;
export const MIN_GLOBAL_PREFIX = 4;

/**
 * The beginning of the numbers in E.164 for which a prefix stands; undefined for short codes, extensions and names. `international`
 * says whether digits without a prefix begin with a country code.
 */
export function globalPrefixOf(
  prefix: string,
  dialing: Dialing | undefined,
  international?: boolean,
): string | undefined {
  if (!/^\+?\d+$/.test(prefix) || prefix.startsWith('11')) return undefined;
  const country = COUNTRIES.get(dialing?.country ?? '');
  const exit = ['+', country?.exit ?? '+', '00'].find((each) => prefix.startsWith(each));
  if (exit !== undefined) return prefix === exit ? undefined : `+${prefix.slice(exit.length)}`;
  if (prefix.startsWith('0')) return country && inCountry(prefix, country);
  return globalOfBare(prefix, country, international);
}

function globalOfBare(
  digits: string,
  country: Country | undefined,
  international: boolean | undefined,
): string | undefined {
  if (international === true) return `+${digits}`;
  if (country && country.trunk !== '0' && digits.length >= MIN_NATIONAL_PREFIX)
    return inCountry(digits, country);
  return international === undefined && digits.length >= MIN_GLOBAL_PREFIX ? `+${digits}` : undefined;
}

function inCountry(national: string, { code, trunk }: Country): string {
  return `+${code}${national.slice(national.startsWith(trunk) ? trunk.length : 0)}`;
}

/** The usual ways to dial the numbers of a prefix in E.164, which itself comes first. */
export function dialledPrefixesOf(global: string, dialing: Dialing | undefined): string[] {
  const { code, exit = '00', trunk = '' } = COUNTRIES.get(dialing?.country ?? '') ?? {};
  const isDomestic = code !== undefined && global.startsWith(code, 1);
  return [global, isDomestic ? trunk + global.slice(1 + code.length) : exit + global.slice(1)];
}
