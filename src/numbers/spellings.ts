// The other ways to write a dialled number. A block holds in all of them, whichever its author has chosen.

import { MIN_GLOBAL_PREFIX, MIN_NATIONAL_PREFIX } from '../common/number-prefix.ts';
import type { Dialing } from '../common/phone-number.ts';
import { behindFeatureCode, mayLackPlus, withPlusForExit } from './carrier-variants.ts';
import { domesticPartOf, inFormat } from './dialing.ts';
import { planOf } from './numbering-plan.ts';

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

/** The number in E.164 that a carrier may dial for the known spellings of a user; none for a name, an extension or a national number. */
export function globalSpellings(users: readonly string[], dialing: Dialing | undefined): Spelling[] {
  const certain = users.flatMap((user) => withPlusForExit(user, dialing) ?? []);
  if (certain.length > 0) return [...new Set(certain)].map((user) => ({ user, fixed: 0 }));
  // A pattern as short as `+91*` is not about such digits, which may be an outside line and a trunk prefix.
  return users.filter(mayLackPlus).map((user) => ({ user: `+${user}`, fixed: MIN_GLOBAL_PREFIX }));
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
      fixed: national.startsWith('0') ? 0 : MIN_NATIONAL_PREFIX,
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
      { user: digits, fixed: MIN_GLOBAL_PREFIX },
      ...nationalSpellings(global, dialing),
    ];
  });
  return [...behind.map((user) => ({ user, fixed: 0 })), ...others];
}
