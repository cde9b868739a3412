import { expect, test } from '@jest/globals';
import { RouteTable } from '../../../../../src/proxy/routing/routes/routes.ts';
import { CARRIER } from '../../b2bua/transfers/transferring-pod.ts';
import { CALLER, message } from '../../test-pod.ts';
import { atCarrier, called, FIRST, inviteTo } from './dialling-ways.ts';
import { DECK, LIST, loadedPlan, TO_CARRIER } from './loaded-plan.ts';

const RATES = 'prefix,rate\n1,0.005\n212,0.35\n49,0.004\n882,4.5';
const listOf = (prefixes: string): string => `prefix,reject\n${prefixes.replace(/\S+ ?/g, '$&,yes\n')}`;
const stating = (route, international) => ({ ...route, numbers: { ...route.numbers, international } });
const passing = (config, numbers: string[]) =>
  numbers.filter((each) => atCarrier(called(config, inviteTo(each))));

test.each([DECK, LIST])(
  'a table with prefixes is refused, with the line to add, unless the config says what digits mean (%#)',
  async (route) => {
    const files = { deck: RATES, list: listOf('+678') };
    const problemsOf = async (first, more = {}) =>
      (await loadedPlan([first, TO_CARRIER], { files, ...more })).problems;
    expect(await problemsOf(route)).toContain(
      'add "dialing: { country: US }", with your country, to listener public',
    );
    expect(await problemsOf(route, { carrier: { dialing: { country: 'US' } } })).toContain('add "dialing');
    const accepted = [
      await problemsOf(route, { dialing: { country: 'US' } }),
      await problemsOf(route, { listener: { sources: [CARRIER] }, carrier: { dialing: { country: 'US' } } }),
      await problemsOf(stating(route, true)),
      await problemsOf({ ...route, match: { requestUri: '+*' } }),
    ];
    expect(accepted).toEqual(['', '', '', '']);
  },
);

test('digits get a country code only by a written international', async () => {
  const rateBy = async (route, dialing?) => {
    const { config } = await loadedPlan([route, TO_CARRIER], { dialing, files: { deck: RATES } });
    return new RouteTable(config).find(message(inviteTo('2125550123')), CALLER).origin.rows?.[0].rate;
  };
  expect([
    await rateBy(DECK, { country: 'US' }),
    await rateBy(DECK, { country: 'DE' }),
    await rateBy(stating(DECK, true)),
  ]).toEqual([0.005, undefined, 0.35]);
});

test.each([
  ['DE', '882 53 49900 +2526 0137 118', undefined, ''],
  ['DE', '882 137', undefined, '"137*" may stand for national numbers of DE: for those, write 0137'],
  ['DE', '900', undefined, 'write 0900'],
  ['DE', '900', true, 'for a country code, write +900'],
  ['DE', '2526', undefined, 'add "international: true"'],
  ['DE', '2526', true, ''],
  ['GB', '90 91 98', undefined, 'write 090'],
  ['GB', '870', undefined, 'write 0870'],
  ['US', '1900 +882 011881', undefined, ''],
  ['US', '870 871 872', undefined, 'write +1 870'],
  ['US', '870 871 872', true, ''],
  ['US', '900', false, ''],
  ['IT', '899', undefined, 'write +39 899'],
])(
  'in %s, the list %s with international %s has the problem "%s"',
  async (country, prefixes, international, problem) => {
    const { problems } = await loadedPlan([stating(LIST, international)], {
      dialing: { country },
      files: { list: listOf(prefixes) },
    });
    expect(problem === '' ? problems : problems.includes(problem) && problem).toBe(problem);
  },
);

test.each([
  ['870 872', true, ['+8701234567890'], ['+18725550123', '8705550123']],
  ['900', false, ['+19005550123', '9005550123'], ['+905321234567']],
])(
  'the list %s with international %s blocks %j in North America, but not %j',
  async (prefixes, international, blocked, open) => {
    const { config } = await loadedPlan([stating(LIST, international), TO_CARRIER], {
      dialing: { country: 'US' },
      files: { list: listOf(prefixes) },
    });
    expect(passing(config, [...blocked, ...open])).toEqual(open);
  },
);

test.each([
  ['US', '(212) 555-0123', ['+12125550123', '2125550123', '12125550123', '+2125550123'], ['+12125550124']],
  ['DE', '171555001', ['+49171555001', '0171555001', '+171555001'], ['0171555002']],
  [undefined, '2125550123', ['2125550123', '+2125550123'], ['2125550124']],
])(
  'in %s, the whole number %s blocks both of its readings, without a setting',
  async (country, cell, blocked, open) => {
    const { config, problems } = await loadedPlan([LIST, TO_CARRIER], {
      dialing: country && { country },
      files: { list: `number,reject\n${cell},yes` },
    });
    expect([problems, passing(config, [...blocked, ...open])]).toEqual(['', open]);
  },
);

test('a check shows how the first rows are read', async () => {
  const { readings } = await loadedPlan([LIST], {
    dialing: { country: 'DE' },
    files: { list: listOf('882 0137 118 53') },
  });
  expect(readings.match(/line .*\)/g)).toEqual([
    'line 2: 882* (+882*)',
    'line 3: 0137* (+49137*)',
    'line 4: 118* (as it is dialled)',
  ]);
});

test.each(['DID,Description\n442079460100,Reception', 'Numbers\nDID;Carrier\n442079460100;Acme'])(
  'a route gives all rows of %j one target',
  async (list) => {
    const { config, problems } = await loadedPlan(
      [
        { ...LIST, ...TO_CARRIER },
        { to: 'first', via: 'trunk' },
      ],
      { files: { list } },
    );
    expect([problems, passing(config, ['+442079460100', '+442079460101'])]).toEqual(['', ['+442079460100']]);
    expect(called(config, inviteTo('+442079460101')).sentTo(FIRST, 'INVITE')).toHaveLength(1);
  },
);

test('a list without targets is refused in a route without one', async () => {
  const { problems } = await loadedPlan([{ ...LIST, via: 'trunk' }], {
    files: { list: 'DID,Description\n442079460100,Reception' },
  });
  expect(problems).toContain('list:2: "442079460100" has no target: name it in a column target');
});

const block = (requestUri: string) => ({ match: { requestUri }, reject: { status: 403 } });
const routeFor = (requestUri: string) => ({ match: { requestUri }, ...TO_CARRIER });

test.each<[string, object[], string]>([
  ['a list below a deck', [DECK, LIST], '882* blocks nothing, because routes[0] takes these calls first'],
  ['a list below a deck and a route', [DECK, routeFor('+53*'), LIST], 'move routes[2] above that route'],
  ['a list below a route for foreign numbers', [routeFor('00*'), LIST], 'because routes[0] takes'],
  [
    'a national block below a deck',
    [DECK, block('0900*')],
    '49* takes the calls that routes[1] is to block with 0900*',
  ],
  ['a list above a deck', [LIST, DECK], ''],
  ['a list below an exception', [routeFor('+88216*'), routeFor('112'), LIST], ''],
  ['a block below a list that has it already', [LIST, DECK, block('+882*')], ''],
  ['a block of extensions below a deck', [DECK, block('4*')], ''],
])('the check for dead blocks judges %s', async (_, routes, problem) => {
  const { problems } = await loadedPlan(routes, {
    dialing: { country: 'DE' },
    files: { deck: RATES, list: listOf('+53 882') },
  });
  expect(problem === '' ? problems : problems.includes(problem) && problem).toBe(problem);
});
