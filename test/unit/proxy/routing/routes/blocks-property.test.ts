import { createRequire } from 'node:module';
import { expect, test } from '@jest/globals';
import fc from '../../../../fast-check.ts';
import { tableOf } from '../../../numbers/tables.ts';
import { WAYS, type DialPlan } from './dialling-ways.ts';

// The oracle is the parser of libphonenumber-js, of which the product uses only the data.

const require = createRequire(import.meta.url);
const {
  getCountries,
  getExampleNumber,
  Metadata,
  parsePhoneNumberFromString,
} = require('libphonenumber-js/min');
const examples = require('libphonenumber-js/mobile/examples');

const RUNS = 300;
const SATELLITE = '+8821612345678';
const TECHNICAL = '7700*';

/** The numbers and prefixes of a country. */
function factsOf(country: string) {
  const example = getExampleNumber(country, examples);
  const metadata = new Metadata();
  metadata.selectNumberingPlan(country);
  const { numberingPlan: plan } = metadata;
  const exit = (plan.defaultIDDPrefix() || plan.IDDPrefix()).replace('~', '');
  return {
    country,
    code: example.countryCallingCode,
    e164: example.number,
    national: example.formatNational().replace(/\D/g, ''),
    trunk: plan.nationalPrefix() || '',
    exit: /^\d+$/.test(exit) ? exit : '+',
  };
}

type Facts = ReturnType<typeof factsOf>;

const countries = fc.constantFrom(...getCountries()).map(factsOf);

/** The two blocked numbers, as they are dialled, and as they may stand behind an allowed beginning. */
function numbersIn({ code, e164, exit, national, trunk }: Facts): string[] {
  const plain = [
    national,
    ...[e164, SATELLITE].flatMap((each) => [each, each.slice(1), exit + each.slice(1)]),
  ];
  const digits = plain.filter((each) => !each.startsWith('+'));
  const hidden = digits.flatMap((each) => [each, each.slice(trunk.length)]);
  return [
    ...plain,
    ...['+', '8', `+${code}`, exit + code].flatMap((front) => hidden.map((each) => front + each)),
  ];
}

const SPELLINGS: ((number: string) => string)[] = [
  (number) => number,
  (number) => `${number}7`,
  (number) => number.replace(/\d{3}$/, '-$&').replace(/^\+?\d/, '$&.'),
  (number) => number.replace(/\d/g, '%3$&'),
  (number) => `${number};npdi`,
  (number) => `${number};phone-context=+998`,
];

function rulesIn({ code, exit, trunk }: Facts): object[] {
  return [
    {},
    { format: 'National' },
    { format: 'International' },
    { format: 'E164', prefixes: [{ strip: '+' }] },
    { prefixes: [{ strip: `+${code}`, add: trunk }] },
    { prefixes: [{ strip: '+', add: exit }] },
    { prefixes: [{ strip: '8' }] },
    { prefixes: [{ add: exit }] },
    { prefixes: [{ add: TECHNICAL }] },
  ];
}

/** What the library makes of the user that a carrier gets. That ignores a context, and a digit after a whole number. */
function readAt({ country, national, trunk }: Facts, user: string): string[] {
  const number = decodeURIComponent(user.split(';')[0]).replace(TECHNICAL, '');
  // The library supplies a trunk prefix even for a local number.
  const isLocal = (each: string): boolean =>
    each !== national && trunk !== '' && !each.startsWith(trunk) && /^\d{1,8}$/.test(each);
  return [number, number.slice(0, -1)]
    .filter((each) => !isLocal(each))
    .map((each) => parsePhoneNumberFromString(each, { defaultCountry: country, extract: false }))
    .filter((parsed) => parsed?.isValid())
    .map((parsed) => parsed.number);
}

/** A carrier that gets E.164 without the plus takes a whole foreign number for just that. */
function isPlusless({ blocked, ofTarget }: DialPlan, user: string): boolean {
  const parsed = parsePhoneNumberFromString(`+${decodeURIComponent(user.split(';')[0])}`);
  return (
    ofTarget['format'] === 'E164' &&
    parsed?.isPossible() === true &&
    !blocked.some((each) => parsed.number.startsWith(each.slice(0, -1)))
  );
}

const cases = fc.record({
  there: countries,
  other: fc.option(countries, { freq: 2 }),
  way: fc.constantFrom(...Object.keys(WAYS)),
  picks: fc.array(fc.noBias(fc.nat()), { minLength: 3, maxLength: 3 }),
});

function pick<T>(list: T[], at: number): T {
  return list[at % list.length];
}

test('no blocked number reaches a carrier, in any country, spelling, rewrite and way', async () => {
  const { table } = await tableOf('number,target\n*,carrier\n');
  let arrived = 0;
  fc.assert(
    fc.property(cases, ({ other, picks, there, way }) => {
      const spelled = pick(SPELLINGS, picks[0])(pick(numbersIn(there), picks[1]));
      // A hook can set no parameters.
      const user = way === 'user of a hook' ? spelled.split(';')[0] : spelled;
      const plan: DialPlan = {
        blocked: [`${there.e164}*`, '+882*'],
        sender: { country: (other ?? there).country },
        receiver: other ? { country: there.country } : undefined,
        ofTarget: pick(rulesIn(there), picks[2]),
        table,
      };
      const sent = WAYS[way](plan, user);
      if (sent === undefined) return;
      arrived++;
      if (isPlusless(plan, sent)) return;
      const blocked = readAt(there, sent).filter(
        (each) => each.startsWith(there.e164) || each.startsWith('+882'),
      );
      expect({ user, sent, blocked }).toEqual({ user, sent, blocked: [] });
    }),
    { numRuns: RUNS },
  );
  expect(arrived).toBeGreaterThan(RUNS / 10);
}, 180_000);

test('an allowed number reaches the carrier as the same number, in any country, format and way', async () => {
  const { table } = await tableOf('number,target\n*,carrier\n');
  fc.assert(
    fc.property(cases, ({ other, picks, there, way }) => {
      // In Hong Kong, 00 and the own country code choose a carrier.
      fc.pre(there.country !== 'HK');
      const here = other ?? there;
      const plan: DialPlan = {
        blocked: ['+882*', '7700*'],
        allowed: ['700', `+${there.code}*`],
        hasCatchAll: true,
        sender: { country: here.country },
        receiver: { country: there.country },
        ofTarget: {
          format: pick(['E164', 'International', 'National'], picks[0]),
          prefixes: pick([[], [{ add: TECHNICAL }]], picks[1]),
        },
        table,
      };
      const sent = WAYS[way](plan, there.e164);
      expect(readAt(there, sent ?? '')).toContain(there.e164);
    }),
    { numRuns: RUNS / 3 },
  );
}, 180_000);
