import { describe, expect, test } from '@jest/globals';
import { readTable } from '../../../../../src/numbers/read-table.ts';
import { withTables } from '../../../../../src/proxy/routing/numbers/numbered-routing.ts';
import { orderOf, tableParts } from '../../../../../src/schema/routing/number-settings.ts';
import { H } from '../../../../../src/sip/index.ts';
import { CARRIER, HOOK } from '../../b2bua/transfers/transferring-pod.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER } from '../../test-pod.ts';
import { atCarrier, called, FIRST, inviteTo, responding } from './dialling-ways.ts';

const DE = { country: 'DE', areaCode: '30' };
const US = { country: 'US' };
const TO_CARRIER = { to: 'carrier', via: 'trunk' };

interface Plan {
  dialing?: object;
  carrier?: object;
  first?: object;
  csv?: string;
}

/** A config with these routes, which are from the listener `public` unless they name another. */
async function configWith(routes: object[], { carrier, csv = '', dialing, first }: Plan = {}) {
  const config = proxyConfig({
    listeners: [
      { name: 'public', bind: '203.0.113.1', sources: [CALLER.address], dialing },
      { name: 'trunk', bind: '10.0.0.1' },
    ],
    targets: [
      { name: 'first', addresses: [FIRST], ...first },
      { name: 'carrier', addresses: [CARRIER], ...carrier },
    ],
    routes: routes.map((route) => ({ from: 'public', ...route })),
  });
  const numbers = config.routes.find((route) => route.numbers)?.numbers;
  if (!numbers) return config;
  const files = tableParts(numbers).map((part) => ({ ...part, bytes: Buffer.from(csv) }));
  const { problems, table } = await readTable(files, orderOf(numbers));
  expect(problems.lines).toEqual([]);
  return { ...config, routes: withTables(config.routes, () => table) };
}

/** Those of the numbers that the carrier is called for. */
function passing(config, numbers: string[]): string[] {
  return numbers.filter((number) => atCarrier(called(config, inviteTo(number))) !== undefined);
}

const PREMIUM = ['+499001234567', '00499001234567', '499001234567', '%2331%2300499001234567'];
const PREMIUM_AT_HOME = [
  ...PREMIUM,
  '0101909001234567',
  '01001209001234567',
  '09001234567',
  'tel:0-900-1234567',
  '*31%2309001234567',
];
const ORDINARY_AT_HOME = ['+4940654321', '040654321', '4990', '112', '*31%23040654321', '01019040654321'];

describe.each<[string, (prefix: string, plan: Plan) => Promise<object>]>([
  [
    'route',
    (prefix, plan) =>
      configWith([{ match: { requestUri: `${prefix}*` }, reject: { status: 403 } }, TO_CARRIER], plan),
  ],
  [
    'fraud list',
    (prefix, plan) =>
      configWith([{ numbers: { file: 'n' }, via: 'trunk' }, TO_CARRIER], {
        ...plan,
        csv: `prefix,reject\n${prefix},yes`,
      }),
  ],
  [
    'table with targets',
    (prefix, plan) =>
      configWith([{ numbers: { file: 'n' }, via: 'trunk' }, TO_CARRIER], {
        ...plan,
        csv: `prefix,target,reject\n${prefix},,yes\n7,first,`,
      }),
  ],
  [
    'deck',
    (prefix, plan) =>
      configWith([{ numbers: { decks: [{ target: 'carrier', file: 'n' }] }, via: 'trunk' }, TO_CARRIER], {
        ...plan,
        csv: `prefix,rate,status\n+49,0.01,\n${prefix},0.9,Blocked`,
      }),
  ],
])('a block in a %s', (_, blocking) => {
  test.each<[string, object | undefined, string[], string[]]>([
    ['+49900', undefined, PREMIUM, ['+4930123456', '4990']],
    ['0049900', undefined, PREMIUM, ['+4930123456']],
    ['49900', undefined, PREMIUM, ['004930123456']],
    ['+882', undefined, ['+88213456789', '0088213456789', '01188213456789', '88213456789'], ['8821']],
    ['+49900', DE, PREMIUM_AT_HOME, ORDINARY_AT_HOME],
    ['0049900', DE, PREMIUM_AT_HOME, ORDINARY_AT_HOME],
    ['0900', DE, PREMIUM_AT_HOME, ORDINARY_AT_HOME],
    ['118', DE, ['11833'], ['112']],
    ['1900', US, ['+19005550123', '19005550123', '9005550123'], ['2125550123']],
    ['011882', US, ['+88213456789', '01188213456789'], ['01133123456789']],
    ['+53', US, ['+5371234567', '0115371234567'], ['5305550123', '15305550123']],
  ])(
    'of %s with the dialing %j holds in every spelling, and for no other number',
    async (prefix, dialing, blocked, open) => {
      expect(passing(await blocking(prefix, { dialing }), [...blocked, ...open])).toEqual(open);
    },
  );

  test('in national form holds by the dialing of the target', async () => {
    const config = await blocking('0900', { carrier: { dialing: DE } });
    expect(passing(config, ['+499001234567', '+4930123456'])).toEqual(['+4930123456']);
  });

  test('of a country does not take the digits that a rewrite leaves for a country code', async () => {
    for (const prefix of [{ strip: '+1' }, { strip: '+', add: '53' }]) {
      const config = await blocking('+53', { carrier: { rewrite: { requestUri: { prefixes: [prefix] } } } });
      expect(passing(config, ['+15305550123', '+5371234567'])).toEqual(['+15305550123']);
    }
  });
});

test.each<[string, object | undefined, string[], string[]]>([
  ['00*', undefined, ['+33123456789'], ['030123456']],
  ['00*', DE, ['+33123456789'], ['030123456', '+4930123456']],
  ['4*', DE, ['401'], ['+4930123456']],
  ['900*', US, ['+19005550123', '19005550123', '9005550123'], ['2125550123']],
  ['2*', US, ['201'], ['+12125550123']],
  ['+91*', undefined, ['00912125550123'], ['912125550123']],
  ['2345678', DE, ['+49302345678', '0302345678'], ['0402345678']],
])('the pattern %s with the dialing %j blocks %j, but not %j', async (requestUri, dialing, blocked, open) => {
  const config = await configWith([{ match: { requestUri }, reject: { status: 403 } }, TO_CARRIER], {
    dialing,
  });
  expect(passing(config, [...blocked, ...open])).toEqual(open);
});

test('a route that allows numbers takes only the spelling in its pattern', async () => {
  const config = await configWith([{ match: { requestUri: '+49*' }, ...TO_CARRIER }]);
  expect(passing(config, ['+4930123456', '004930123456'])).toEqual(['+4930123456']);
});

test.each([
  { match: { from: '0171555001' }, reject: { status: 603 } },
  { numbers: { file: 'n', lookUp: 'From' }, via: 'trunk' },
])('the block of a caller in national form by %j holds in E.164', async (block) => {
  const config = await configWith([block, TO_CARRIER], { dialing: DE, csv: 'number,reject\n0171555001,603' });
  const statusFor = (caller: string) =>
    called(config, inviteTo('100').replace(/^From: <[^>]*>/m, `From: <sip:${caller}@b>`)).finalStatuses;
  expect([statusFor('+49171555001'), statusFor('+49171555002')]).toEqual([['603'], []]);
});

describe('a fraud list without plus signs', () => {
  const csv = 'prefix,reject\n882,yes\n53,yes\n2526,yes';
  const NUMBERS = ['+88213456789', '005371234567', '+252612345678', '5301'];

  test('has country codes', async () => {
    const config = await configWith([{ numbers: { file: 'n' } }, TO_CARRIER], { csv });
    expect(passing(config, NUMBERS)).toEqual(['5301']);
  });

  test('has extensions with international: false', async () => {
    const routes = [{ numbers: { file: 'n', international: false }, via: 'trunk' }, TO_CARRIER];
    expect(passing(await configWith(routes, { csv }), NUMBERS)).toEqual(NUMBERS.slice(0, 3));
  });
});

test('the row that covers more of a number counts, in whichever spelling it is', async () => {
  const csv = 'prefix,target,reject\n+49,carrier,\n0900,,yes\n+499001,carrier,\n030,first,';
  const config = await configWith([{ numbers: { file: 'n' }, via: 'trunk' }], { csv, dialing: DE });
  const open = ['09001234567', '+499001234567', '040654321'];
  expect(passing(config, ['+499002234567', '+4930123456', ...open])).toEqual(open);
});

describe('a number that a deck blocks at a target', () => {
  const deck = { numbers: { decks: [{ target: 'carrier', file: 'n' }] }, via: 'trunk' };
  const csv = 'prefix,rate,status\n49,0.01,\n49900,0.9,Blocked\n499005,0.1,';
  const [BLOCKED] = PREMIUM;

  test('is refused with 403 by a later route to that target, except under a longer open prefix', async () => {
    const config = await configWith([deck, TO_CARRIER], { csv });
    expect(called(config, inviteTo(BLOCKED)).finalStatuses).toEqual(['403']);
    expect(passing(config, ['+499005123456', '112'])).toEqual(['+499005123456', '112']);
  });

  test('goes on to another target of a later route', async () => {
    const pod = called(
      await configWith([deck, { ...TO_CARRIER, overflow: ['first'] }], { csv }),
      inviteTo(BLOCKED),
    );
    expect([atCarrier(pod), pod.sentTo(FIRST, 'INVITE').length]).toEqual([undefined, 1]);
  });

  test('does not reach it as overflow, by a hook or by a redirect', async () => {
    const later = (route: object, first?: object) =>
      configWith([deck, { to: 'first', via: 'trunk', ...route }], { csv, first });
    const invite = inviteTo(BLOCKED);
    const pods = [
      responding(called(await later({ overflow: ['carrier'] }), invite), 503),
      called(await later({ hook: HOOK }), invite, { targets: ['carrier'] }),
      responding(called(await later({}, { redirects: { to: ['carrier'] } }), invite), 302, BLOCKED),
    ];
    expect(pods.map(atCarrier)).toEqual([undefined, undefined, undefined]);
  });

  test('reaches it by an earlier route', async () => {
    const config = await configWith([{ match: { requestUri: BLOCKED }, ...TO_CARRIER }, deck], { csv });
    expect(passing(config, [BLOCKED])).toEqual([BLOCKED]);
  });
});

describe('a redirect of a server', () => {
  const inbound = { to: 'first', via: 'trunk' };
  const block = { from: 'trunk', match: { requestUri: '+49900*' }, reject: { status: 403 } };

  /** The status and the users in the Contacts that the caller gets. */
  function redirected(config, contacts: string, invite = inviteTo('100')): unknown[] {
    const pod = responding(called(config, invite), 302, contacts.replaceAll(',', `@${CARRIER}>, <sip:`));
    const final = pod.sentTo(CALLER.address, 'SIP/2.0').at(-1);
    return [final.status, ...final.list(H.Contact).map((each) => /:(.*)@/.exec(each)[1])];
  }

  test.each([
    ['+499001234567', [403]],
    ['00499001234567', [403]],
    ['+499001234567,+4930123456', [302, '+4930123456']],
    ['+4930123456,alice', [302, '+4930123456', 'alice']],
  ])('to %s reaches the caller as %j', async (contacts, expected) => {
    expect(redirected(await configWith([inbound, block]), contacts)).toEqual(expected);
  });

  test('is screened for a MESSAGE, too', async () => {
    const pod = called(await configWith([inbound, block]), inviteTo('100').replaceAll('INVITE', 'MESSAGE'));
    expect(responding(pod, 302, '+499001234567', 'MESSAGE').finalStatuses).toEqual(['403']);
  });

  test('is checked against a fraud list', async () => {
    const list = { from: 'trunk', numbers: { file: 'n' }, via: 'public' };
    const config = await configWith([inbound, list], { csv: 'prefix,reject\n882,yes' });
    expect(redirected(config, '+88213456789,+4930123456')).toEqual([302, '+4930123456']);
  });

  test('may name the number that the server was called for', async () => {
    const config = await configWith([inbound, block]);
    expect(redirected(config, '+499001234567', inviteTo('+499001234567'))).toEqual([302, '+499001234567']);
  });

  test('may name that number in another format, whatever the last route of its listener rejects', async () => {
    const config = await configWith([inbound, { from: 'trunk', reject: { status: 403 } }]);
    expect(redirected(config, '030123456,+33123456789', inviteTo('+4930123456'))).toEqual([302, '030123456']);
  });

  test('is followed only to a number that the server may dial', async () => {
    const config = await configWith([inbound, block], { first: { redirects: { to: ['carrier'] } } });
    const dialled = (user: string) => atCarrier(responding(called(config, inviteTo('100')), 302, user));
    expect([dialled('+499001234567'), dialled('+4930123456')]).toEqual([undefined, '+4930123456']);
  });
});
