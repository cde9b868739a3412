// The other ways to write a dialled number. A block holds in all of them, whichever its author has chosen.

import { countryCodeOf, type Dialing } from '../common/phone-number.ts';
import { domesticPartOf, e164Of, inFormat, isWholeGlobal } from './dialing.ts';
import { isNonGeographic, planOf, planOfCode } from './numbering-plan.ts';

export interface Spelling {
  readonly user: string;
  /**
   * How many characters a pattern needs before its wildcard to be about this spelling. A shorter pattern means
   * something else: `4*` stands for extensions, and not for 4930123456.
   */
  readonly fixed: number;
}

/** The greatest `fixed` of any spelling. */
export const MAX_FIXED = 6;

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

/** The number in E.164 that the known spellings of a user stand for; none for a name, an extension or a national number. */
export function globalSpellings(users: readonly string[], dialing: Dialing | undefined): Spelling[] {
  const certain = users.flatMap((user) => {
    const exit = WRITTEN_GLOBAL.exec(user) ?? (dialing ? null : AMERICAN_EXIT.exec(user));
    return exit ? `+${user.slice(exit[0].length)}` : [];
  });
  if (certain.length > 0) return [...new Set(certain)].map((user) => ({ user, fixed: 0 }));
  // A guess is not enough for a pattern as short as `+91*`, whose digits may be an outside line and a trunk prefix.
  return users
    .filter((user) => PLUSLESS.test(user) && (isWholeGlobal(user) || isNonGeographic(countryCodeOf(user))))
    .map((user) => ({ user: `+${user}`, fixed: 4 }));
}

/** How a number of E.164 is dialled in the country of `dialing`; nothing without it. */
export function nationalSpellings({ fixed, user }: Spelling, dialing: Dialing | undefined): Spelling[] {
  if (!dialing) return [];
  const domestic = domesticPartOf(user, dialing);
  const abroad = inFormat(user, 'International', dialing);
  const exitLength = abroad.length - user.length + 1;
  if (domestic === undefined) return [{ user: abroad, fixed: fixed && fixed + exitLength - 1 }];
  const trunk = planOf(dialing.country)?.trunk ?? '';
  const area = dialing.areaCode?.replace(/^0/, '');
  return [
    { user: abroad, fixed: exitLength + 1 },
    // Without a leading 0, a short pattern stands for extensions or an outside line.
    ...[...new Set([inFormat(user, 'National', dialing), trunk + domestic])].map((national) => ({
      user: national,
      fixed: national.startsWith('0') ? 0 : 3,
    })),
    ...(area && domestic.startsWith(area) ? [{ user: domestic.slice(area.length), fixed: MAX_FIXED }] : []),
  ];
}

/** All spellings of a number, given those that are known. */
export function allSpellings(users: readonly string[], dialing: Dialing | undefined): Spelling[] {
  const behind = users.flatMap((user) => behindFeatureCode(user, dialing));
  const others = globalSpellings([...users, ...behind], dialing).flatMap((global) => {
    const digits = global.user.slice(1);
    // `00*` stands for foreign numbers.
    const isDomestic = dialing !== undefined && domesticPartOf(global.user, dialing) !== undefined;
    return [
      global,
      { user: `00${digits}`, fixed: Math.max(global.fixed && global.fixed + 1, isDomestic ? 3 : 0) },
      { user: digits, fixed: 4 },
      ...nationalSpellings(global, dialing),
    ];
  });
  return [...behind.map((user) => ({ user, fixed: 0 })), ...others];
}

/** Whether a number in E.164 can begin with these digits. 118 and 900 cannot, so they are national. */
export function mayBeginGlobal(digits: string): boolean {
  const code = countryCodeOf(digits);
  const plan = planOfCode(code);
  if (!plan) return code.length < 3 || isNonGeographic(code);
  return !(code === '1' ? /^[01]/.test(digits.slice(1)) : plan.trunk === '0' && digits[code.length] === '0');
}
