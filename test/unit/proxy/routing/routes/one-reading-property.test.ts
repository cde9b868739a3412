import { expect, test } from '@jest/globals';
import { blockOf } from '../../../../../src/proxy/routing/routes/blocked-targets.ts';
import { RouteTable } from '../../../../../src/proxy/routing/routes/routes.ts';
import fc from '../../../../fast-check.ts';
import { CALLER, message } from '../../test-pod.ts';
import { inviteTo } from './dialling-ways.ts';
import { DECK, LIST, loadedPlan, TO_CARRIER } from './loaded-plan.ts';

// The oracle knows each number in E.164 before it is spelled, and uses nothing of the product.

/** Country, calling code, trunk prefix, international prefix, and national numbers in which x is any digit. */
const COUNTRIES = [
  'US 1 1 011 212555xxxx 678555xxxx 872555xxxx 900555xxxx 649555xxxx',
  'DE 49 0 00 302xxxxxx 8821xxxxx 9001xxxxxx 171xxxxxxx',
  'GB 44 0 00 20794xxxxx 77009xxxxx 9098xxxxxx 870xxxxxxx',
  'IT 39 - 00 066981xxxx 333xxxxxxx 393xxxxxxx 899xxxxxx',
  'ES 34 - 00 912xxxxxx 612xxxxxx 806xxxxxx',
  'FR 33 0 00 1234xxxxx 612xxxxxx 899xxxxxx',
  'AU 61 0 0011 2987xxxxx 412xxxxxx',
  'IN 91 0 00 112345xxxx 98123xxxxx 91234xxxxx',
  'NZ 64 0 00 9373xxxx 21123xxxx',
  'JP 81 0 010 31234xxxx 901234xxxx',
  'RU 7 8 810 495123xxxx 812123xxxx 912345xxxx',
  'MA 212 0 00 5201xxxxx 650xxxxxx',
  'HU 36 06 00 1234xxxx 20123xxxx',
  'NO 47 - 00 212xxxxx 406xxxxx',
].map((line) => {
  const [country, code, trunk, exit, ...shapes] = line.split(' ');
  return { country, code, trunk: trunk.replace('-', ''), exit, shapes };
});

type Country = (typeof COUNTRIES)[number];

const nat = fc.noBias(fc.nat());
const pick = <T>(list: readonly T[], at: number): T => list[at % list.length];

/** A number in E.164 without its plus. Half of them are at home. */
function numberOf(home: Country, [where, shape, digits]: number[]): string {
  const { code, shapes } = where % 2 === 0 ? home : pick(COUNTRIES, where >> 1);
  return code + pick(shapes, shape).replace(/x+/, (free) => String(1e9 + digits).slice(-free.length));
}

/** The ways to write a number or its beginning in a country. */
function spellingsOf(digits: string, { code, exit, trunk }: Country): string[] {
  const rest = digits.slice(code.length);
  if (!digits.startsWith(code)) return [`+${digits}`, exit + digits];
  return rest.length < 3
    ? [`+${digits}`]
    : [`+${digits}`, exit + digits, trunk + rest, ...(code === '1' ? [rest] : [])];
}

const DECORATIONS: ((user: string) => string)[] = [
  (user) => user,
  (user) => user.replace(/\d{4}$/, '-$&'),
  (user) => `${user};npdi`,
  (user) => `tel:${user}`,
  (user) => user.replace(/\d/, '%3$&'),
];
const RULES = [
  undefined,
  { format: 'E164' },
  { format: 'National' },
  { format: 'E164', prefixes: [{ strip: '+' }] },
];

const three = fc.array(nat, { minLength: 3, maxLength: 3 });
const rows = fc.array(fc.record({ of: nat, length: nat, spelling: nat }), { minLength: 1, maxLength: 4 });
const plans = fc.record({
  numbers: fc.array(three, { minLength: 8, maxLength: 8 }),
  blocks: rows,
  rates: fc.array(fc.record({ of: nat, length: nat }), { minLength: 4, maxLength: 12 }),
  picks: three,
});

test.each(COUNTRIES)(
  'in $country, a call is blocked if and only if its number is under a block, and gets the rate of its longest prefix',
  async (home) => {
    const seen = { blocked: 0, rated: 0, unrated: 0 };
    await fc.assert(
      fc.asyncProperty(plans, async ({ blocks, numbers: drawn, picks, rates }) => {
        const numbers = drawn.map((each) => numberOf(home, each));
        const prefixOf = ({ length, of }) => pick(numbers, of).slice(0, pick([3, 4, 5, 6, 7, 8], length));
        const blocked = [...new Map(blocks.map((row) => [prefixOf(row), row.spelling]))];
        const deck = [...new Set(rates.map(prefixOf))];
        const isList = picks[0] % 2 === 0;
        const patterns = blocked.map(([prefix, at]) => {
          // Bare digits have a country code in the list, and are national in a route.
          const clear = spellingsOf(prefix, home).filter(
            (each) => /^[+0]/.test(each) || (!isList && each.length === 3),
          );
          return pick(isList ? [...clear, prefix] : clear, at);
        });
        const { config, problems } = await loadedPlan(
          [
            isList
              ? { numbers: { ...LIST.numbers, international: true } }
              : { match: { requestUris: patterns.map((each) => `${each}*`) }, reject: { status: 403 } },
            DECK,
            TO_CARRIER,
          ],
          {
            dialing: { country: home.country },
            carrier: { rewrite: pick(RULES, picks[1]) && { requestUri: pick(RULES, picks[1]) } },
            files: {
              list: `prefix,reject\n${patterns.map((each) => `${each},yes\n`).join('')}`,
              deck: `prefix,rate\n${deck.map((each, at) => `${each},${at + 1}\n`).join('')}`,
            },
          },
        );
        expect(problems).toBe('');
        const routes = new RouteTable(config);
        for (const number of numbers) {
          const [longest] = deck
            .filter((each) => number.startsWith(each))
            .sort((one, other) => other.length - one.length);
          const expected = blocked.some(([prefix]) => number.startsWith(prefix))
            ? 'blocked'
            : deck.indexOf(longest) + 1;
          seen[expected === 'blocked' ? 'blocked' : expected ? 'rated' : 'unrated']++;
          for (const user of spellingsOf(number, home).map(pick(DECORATIONS, picks[2]))) {
            const found = routes.find(message(inviteTo(user)), CALLER);
            const result =
              'status' in found || blockOf(found, undefined) ? 'blocked' : (found.origin.rows?.[0].rate ?? 0);
            expect({ patterns, user, result }).toEqual({ patterns, user, result: expected });
          }
        }
      }),
      { numRuns: 25 },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(5);
  },
);
