import { createRequire } from 'node:module';

// The numbering plans of countries, compiled from the metadata of libphonenumber-js. The library's parser is not used,
// since it is made for web forms: it turns 112 into +49112, and finds numbers in names.

/** A value in the library's metadata, which has 0 for what a country lacks. */
type Maybe<T> = T | 0;
type FormatFacts = [
  groups: string,
  layout: string,
  starts?: Maybe<string[]>,
  withPrefix?: Maybe<string>,
  isPrefixOptional?: number,
];
type CountryFacts = [
  code: string,
  exit: string,
  numbers: string,
  lengths: number[],
  formats?: Maybe<FormatFacts[]>,
  trunk?: Maybe<string>,
  withPrefix?: Maybe<string>,
  trunks?: Maybe<string>,
  insteadOfTrunk?: Maybe<string>,
  isPrefixOptional?: number,
  starts?: unknown,
  types?: Maybe<Maybe<[numbers: string]>[]>,
  usualExit?: Maybe<string>,
];

interface Metadata {
  readonly countries: Readonly<Record<string, CountryFacts>>;
  /** The countries of each calling code. The first of them has the formats for all. */
  readonly country_calling_codes: Readonly<Record<string, string[]>>;
  readonly nonGeographic: Readonly<Record<string, CountryFacts>>;
}

/** How a country writes some of its numbers. */
interface Format {
  readonly groups: RegExp;
  /** The replacement for `groups`, with the trunk prefix. */
  readonly layout: string;
  readonly needsTrunk: boolean;
}

/** How numbers are dialled in a country. */
export interface NumberingPlan {
  readonly code: string;
  /** The international prefixes. `exit` is the usual one, or `+` where callers have to choose a carrier. */
  readonly exits: RegExp;
  readonly exit: string;
  /** The trunk prefixes of national numbers. `trunk` is the usual one, or '' if there is none. */
  readonly trunks: RegExp;
  readonly trunk: string;
  /** The replacement for `trunks` if its last group has matched. */
  readonly insteadOfTrunk: string;
  /** What may follow the country code. */
  readonly numbers: RegExp;
  /** Those of them that belong to neither a place nor a mobile network, such as numbers with a premium rate. */
  readonly services: RegExp;
  readonly formats: readonly Format[];
  /**
   * Whether it is a small country, where a public number may be as short as a local number or an extension is
   * elsewhere.
   */
  readonly isSmall: boolean;
}

/** A country counts as small if none of its numbers has more digits than this. */
const MAX_SMALL_DIGITS = 9;

const plans = new Map<string, NumberingPlan>();
let metadata: Metadata | undefined;

/** The numbering plan of a country; undefined for an unknown one. The first call loads the metadata. */
export function planOf(country: string): NumberingPlan | undefined {
  if (plans.has(country)) return plans.get(country);
  const { countries, country_calling_codes: byCode } = loadedMetadata();
  const own = countries[country];
  const main = own && countries[byCode[own[0]]?.[0] ?? ''];
  if (main) plans.set(country, compiled(own, main));
  return plans.get(country);
}

/** The plan of the first country with this calling code; undefined for a code without a country. */
export function planOfCode(code: string): NumberingPlan | undefined {
  return planOf(loadedMetadata().country_calling_codes[code]?.[0] ?? '');
}

/** Whether a calling code belongs to no country, but to a service such as a satellite network. */
export function isNonGeographic(code: string): boolean {
  return code in loadedMetadata().nonGeographic;
}

function loadedMetadata(): Metadata {
  return (metadata ??= createRequire(import.meta.url)('libphonenumber-js/max/metadata') as Metadata);
}

function compiled(own: CountryFacts, main: CountryFacts): NumberingPlan {
  const {
    0: code,
    1: exits,
    2: numbers,
    5: trunk,
    7: trunks,
    8: insteadOfTrunk,
    11: types,
    12: usualExit,
  } = own;
  // The first two types are fixed lines and mobiles.
  const services = or(types, [])
    .slice(2)
    .flatMap((type) => (type === 0 ? [] : type[0]));
  const { 2: mainNumbers, 4: formats, 6: withPrefix, 9: isPrefixOptional } = main;
  return {
    code,
    exits: new RegExp(`^(?:\\+|${exits})(?=[1-9])`),
    exit: or(usualExit, /^\d+$/.test(exits) ? exits : '+').replace('~', ''),
    trunks: new RegExp(`^(?:${or(trunks, or(trunk, ''))})`),
    trunk: or(trunk, ''),
    insteadOfTrunk: or(insteadOfTrunk, ''),
    numbers: new RegExp(`^(?:${numbers}|${mainNumbers})$`),
    services: new RegExp(`^(?:${services.join('|')})$`),
    isSmall: Math.max(...own[3]) <= MAX_SMALL_DIGITS,
    formats: or(formats, []).map(([groups, layout, starts, ownPrefix, isOptional]) => {
      const rule = or(ownPrefix, or(withPrefix, '$1'));
      return {
        groups: new RegExp(`^(?=${or(starts, []).at(-1) ?? ''})${groups}$`),
        layout: layout.replace(/\$\d/, (group) => rule.replace('$1', () => group)),
        needsTrunk: /\d/.test(rule.replace('$1', '')) && or(isOptional, isPrefixOptional) !== 1,
      };
    }),
  };
}

function or<T>(fact: Maybe<T> | undefined, otherwise: T): T {
  return fact === 0 || fact === undefined ? otherwise : fact;
}
