import { expect, test } from '@jest/globals';
import { checkTable } from '../../../src/numbers/table-check.ts';
import { HEADER, tableOf } from './tables.ts';

const UDP = { address: '10.0.0.1', port: 5060, transport: 'UDP' } as const;

test('a table may name only targets that `to` could name', async () => {
  const routing = {
    listeners: [{ name: 'trunk', bind: '10.0.0.2', transports: ['UDP'] }],
    routes: [{ numbers: { file: 'n.csv' }, via: 'trunk' }],
    targets: [
      { name: 'pbx', addresses: [UDP] },
      { name: 'relays', addresses: [UDP], mediaRelays: {} },
      { name: 'tcp', addresses: [{ ...UDP, transport: 'TCP' }] },
      { name: 'six', addresses: [{ ...UDP, address: '2001:db8::1' }] },
      { name: 'secure', addresses: [UDP], tls: {} },
    ],
  } as const;
  const rows = ['pbx', 'PBX', 'PBX', 'relays', 'tcp', 'six', 'secure'].map((name, row) => `${row},${name}\n`);
  expect(checkTable('n.csv', await tableOf(`${HEADER}${rows.join('')}x,pbx`), routing).lines).toEqual([
    'n.csv:9: "x" is neither a number nor a prefix that ends in *',
    'n.csv:3: there is no target "PBX"; did you mean pbx? (the first of 2 rows)',
    'n.csv:5: target relays has media relays, which take no calls',
    'n.csv:6: via of the route is trunk, which has no TCP, but target tcp has an address with TCP',
    'n.csv:7: via of the route sends by IPv4, but target six has no such address',
    expect.stringContaining('n.csv:8: tls of target secure has no effect'),
  ]);
});

/** The problems of a table in the first route, which has these settings. */
async function problemsOf(content: string, { numbers = {}, ...route }, ...later: object[]): Promise<string> {
  const routes = [{ numbers: { file: 'n.csv', ...numbers }, ...route }, ...later].map((each) => ({
    from: 'in',
    ...each,
  }));
  const routing = {
    listeners: [{ name: 'in', dialing: { country: 'DE' } }],
    routes,
    targets: [{ name: 'a', addresses: [UDP] }],
  };
  return checkTable('n.csv', await tableOf(content), routing).text ?? '';
}

test.each([
  [
    `${HEADER}49*,a\n4930*,a\n4930123*,a`,
    undefined,
    /^n.csv:2: "49\*" may or may not begin .*first of 2 rows\)$/,
  ],
  [`${HEADER}49*,a\n112,a`, true, /^$/],
  [`${HEADER}1*,a\n200,a\n030*,a`, false, /^$/],
  [`${HEADER}49,a`, true, /^n.csv:2: "49" is too short/],
  ['prefix,reject\n882,yes\n53,yes', undefined, /^$/],
  ['number,reject\n882,yes', undefined, /^n.csv:2: "882" would block only that very number/],
  ['number,reject\n+882,yes', undefined, /^n.csv:2: "\+882" would block only/],
  ['number,reject\n882,yes', false, /^$/],
  ['number,reject\n11833,yes\n+88213456789,yes', undefined, /^$/],
  ['prefix,reject\n882 883,yes\n53,yes', undefined, /^n.csv:2: "882 883" may be one entry or a list/],
])('the table %j with international %s has the problem %s', async (content, international, problem) => {
  expect(await problemsOf(content, { numbers: { international }, via: 'trunk' })).toMatch(problem);
});

test('only a table without targets needs no via', async () => {
  expect(await problemsOf('prefix,reject\n882,yes', {})).toBe('');
  expect(await problemsOf('prefix,target,reject\n+882,,yes\n+49,a,', {})).toBe(
    'n.csv:3: the route has no via, which it needs to call target a',
  );
});

test.each([
  ['+49900*', {}, 'n.csv:2: +49* takes the calls that routes[1] is to block with +49900*'],
  ['+33123456789', {}, 'n.csv:3: +33123456789 takes the calls'],
  ['+33123456789*', {}, ''],
  ['+4*', {}, ''],
  ['+49900*', { match: { source: ['10.0.0.0/8'] } }, ''],
  ['+49900*', { from: 'other' }, ''],
])(
  'a block of %s below a table in a route with %j has the problem %j',
  async (requestUri, route, problem) => {
    const block = { match: { requestUri }, reject: { status: 403 } };
    const found = await problemsOf(`${HEADER}+49*,a\n+33123456789,a`, { via: 'trunk', ...route }, block);
    expect(problem === '' ? found : found.slice(0, problem.length)).toBe(problem);
  },
);

test('a table cannot lead strangers to a trunk, nor a call without a relay to a target with SRTP', async () => {
  const routing = (settings) => ({
    listeners: [{ name: 'public', sources: ['any'] }, { name: 'trunk' }],
    routes: [{ from: 'public', numbers: { file: 'n.csv' }, via: 'trunk', ...settings }],
    targets: [
      { name: 'pbx', addresses: [UDP] },
      { name: 'carrier', addresses: [UDP], credentials: {} },
      { name: 'agent', addresses: [UDP], endpoints: { media: 'SRTP' } },
    ],
  });
  const table = await tableOf(`${HEADER}1,pbx\n2,carrier\n3,agent`);
  expect(checkTable('n.csv', table, routing({})).lines).toEqual([
    expect.stringContaining('n.csv:3: anyone may call at listener public'),
    expect.stringContaining('n.csv:4: target agent has endpoints.media: SRTP'),
  ]);
  const guarded = routing({ match: { source: ['10.0.0.0/8'] }, media: 'relays' });
  expect(checkTable('n.csv', table, guarded).lines).toEqual([]);
});
