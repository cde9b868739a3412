import { expect, test } from '@jest/globals';
import { DocumentPosition } from '../../../../src/schema/base/document-position.ts';
import { UNDERSTOOD_FIELDS, unknownFields } from '../../../../src/schema/reports/understanding.ts';
import { facingListeners } from '../../../../src/schema/routing/called-targets.ts';
import { checkRouting } from '../../../../src/schema/routing/checks.ts';
import { hiddenByBlock } from '../../../../src/schema/routing/unreachable-routes.ts';

const to = (match?: object, others: object = {}): object => ({
  from: 'in',
  match,
  to: 'a',
  via: 'in',
  ...others,
});
const block = (match?: object): object => ({ from: 'in', match, reject: { status: 403 } });
const TABLE = { from: 'in', numbers: { file: 'fraud.csv' } };
const PREMIUM = { requestUri: '+49900*' };

function problemsOf(routes: object[], listener: object = {}): string[] {
  const at = new DocumentPosition();
  checkRouting(
    {
      listeners: [{ name: 'in', ...listener }, { name: 'out' }],
      routes,
      targets: [{ name: 'a' }],
      topologyHiding: { untrustedHeaders: ['X-*'] },
    },
    at,
  );
  return at.problems.map(({ message, path }) => `${path} ${message}`);
}

test.each<[string, object[]]>([
  ['a route that takes every call', [to(), block(PREMIUM)]],
  ['the pattern *', [to({ requestUri: '*' }), block(PREMIUM)]],
  [
    'a shorter prefix',
    [to({ requestUris: ['0*', '+49*'] }), block({ requestUri: 'sip:+49 900*@example.com' })],
  ],
  ['a route that takes only INVITE', [to({ methods: ['INVITE'] }), block(PREMIUM)]],
  [
    'a route that takes one of its patterns',
    [to({ requestUri: '+*' }), block({ requestUris: ['0900*', '+49900*'] })],
  ],
  [
    'a route for a wider network',
    [to({ source: ['10.0.0.0/8'] }), block({ ...PREMIUM, source: ['10.1.0.0/16'] })],
  ],
])('a block below %s is refused', (_, routes) => {
  expect(problemsOf(routes)).toEqual([
    expect.stringMatching(/^routes\[1\] does not block .*, because routes\[0\] takes these calls first/),
  ]);
});

test.each<[string, object[]]>([
  ['a block of callers below a route that takes every call', [to(), block({ from: '+1900*' })]],
  ['a fraud list below such a route', [to(), TABLE]],
  ['a second route without conditions', [to(), to()]],
  [
    'a route whose patterns two others share',
    [to({ requestUri: '1*' }), to({ requestUri: '2*' }), to({ requestUris: ['10', '20*'] })],
  ],
  ['an account below all accounts', [to({ account: '*' }), to({ account: 'Alice' })]],
  [
    'a value of a header below all its values',
    [to({ headers: { 'X-A': '*' } }), to({ headers: { 'x-a': 'b' } })],
  ],
])('%s is refused', (_, routes) => {
  expect(problemsOf(routes)).toEqual([
    `routes[${routes.length - 1}] can never be reached, because routes[0] takes its requests first: move it above that route, or remove it`,
  ]);
});

test.each<[string, object[]]>([
  ['a block of all calls above the other routes', [block(), TABLE, block(PREMIUM), to()]],
  ['an exception below its block', [block(PREMIUM), to({ requestUri: '+499001234567' })]],
  ['a block above the other routes', [block(PREMIUM), to()]],
  ['a block below its exception', [to({ requestUri: '+499001234567' }), block(PREMIUM), to()]],
  ['a block that repeats a part of another', [block(PREMIUM), block({ requestUris: ['+49900*', '0900*'] })]],
  ['a block of the rest below a route for INVITE', [to({ methods: ['INVITE'] }), block()]],
  [
    'a block below a route for some senders',
    [to({ source: ['10.0.0.0/8'] }), to({ account: '*' }), block(PREMIUM)],
  ],
  ['a block below a route for one host', [to({ requestUri: '*@example.com' }), block(PREMIUM)]],
  ['a route below a fraud list without via', [TABLE, to()]],
  ['a route of another listener', [to(), to(undefined, { from: 'out' })]],
  ['a route for another method', [to(), to({ methods: ['INVITE', 'REGISTER'] })]],
  ['a route with one pattern of its own', [to({ requestUri: '1*' }), to({ requestUris: ['10', '20'] })]],
  ['a route for all schemes below one for tel', [to({ requestUri: 'tel:*' }), to(PREMIUM)]],
])('%s is accepted', (_, routes) => {
  expect(problemsOf(routes)).toEqual([]);
});

test.each([
  ['DE', '+49*', '0900*', true],
  ['DE', '0*', '+49900*', true],
  ['DE', '00*', '+882*', true],
  ['US', '+1*', '900*', true],
  ['US', '011*', '+882*', true],
  ['IT', '+39*', '899*', true],
  ['DE', '+33*', '0900*', false],
  ['DE', '+49*', '118*', false],
  ['US', '2*', '+1242*', false],
  [undefined, '+49*', '0900*', false],
])('in %s, a route for %s takes the calls of a later block of %s: %s', (country, taken, blocked, isDead) => {
  const routes = [to({ requestUri: taken }), block({ requestUri: blocked })];
  expect(problemsOf(routes, { dialing: country && { country } })).toHaveLength(Number(isDead));
});

test('the advice on a dead block leads above the decks', () => {
  const deck = { from: 'in', numbers: { decks: [{ target: 'a', file: 'a' }] }, via: 'in' };
  for (const dead of [TABLE, block(PREMIUM)])
    expect(problemsOf([deck, to(), dead])).toEqual([expect.stringContaining('above the decks of routes[0]')]);
});

test.each<[object[], number]>([
  [[block(PREMIUM), to({ requestUri: '+499001234567' })], 1],
  [[block(), to(), to({ requestUri: '1*' })], 1],
  [[block({ requestUri: '1*' }), to({ requestUri: '112' }), to()], 0],
  [[block(), to({ methods: ['REGISTER'] })], 0],
])('a route that a block hides gets a warning (%#)', (routes, warnings) => {
  expect(hiddenByBlock({ routes })).toHaveLength(warnings);
});

test('a dead block is found below thousands of other routes', () => {
  const tenants = Array.from({ length: 3_000 }, (_, at) => to({ headers: { 'X-Tenant': String(at) } }));
  expect(problemsOf([...tenants, to(), block(PREMIUM)])).toEqual([
    expect.stringContaining('routes[3000] takes'),
  ]);
});

test.each([{ assertedIdentity: '+1900*' }, { headers: { 'x-fraud': '*' } }])(
  'a block by %j is refused at an untrusted listener',
  (match) => {
    expect(problemsOf([block(match)], { trusted: false })).toEqual([
      expect.stringContaining('can never match'),
    ]);
    expect(problemsOf([block(match)])).toEqual([]);
  },
);

test('an untrusted listener may have a block by a header that it keeps', () => {
  expect(problemsOf([block({ headers: { 'User-Agent': '*scanner*' } })], { trusted: false })).toEqual([]);
});

test('a fraud list without via is held back from a pod that does not report to understand it', () => {
  const former = { understands: UNDERSTOOD_FIELDS.filter((name) => !name.includes('without via')) };
  expect(unknownFields(former, { routes: [TABLE] })).toEqual(['routes[].numbers without via']);
  expect(unknownFields(former, { routes: [{ ...TABLE, via: 'in' }] })).toEqual([]);
  expect(unknownFields({ understands: [...UNDERSTOOD_FIELDS] }, { routes: [TABLE] })).toEqual([]);
});

test('a list of blocked callers leaves its listener facing the carrier', () => {
  const routes = [{ ...TABLE, from: 'out' }, to(undefined, { via: 'out' })];
  expect([...facingListeners({ routes, targets: [{ name: 'a' }] }).get('a')]).toEqual(['out']);
});
