import { expect, jest, test } from '@jest/globals';
import { finish } from '../../../../../src/common/steps.ts';
import { conditionsOf } from '../../../../../src/proxy/routing/routes/matching/conditions.ts';
import { Glob } from '../../../../../src/proxy/routing/routes/matching/glob.ts';
import { RouteMatcher } from '../../../../../src/proxy/routing/routes/matching/route-matcher.ts';
import { RoutedRequest } from '../../../../../src/proxy/routing/routes/matching/routed-request.ts';
import { RouteTable } from '../../../../../src/proxy/routing/routes/routes.ts';
import { NetworkList } from '../../../../../src/runtime/network-list.ts';
import type { RouteMatch } from '../../../../../src/schema/routing/match-settings.ts';
import fc from '../../../../fast-check.ts';
import { CALLER, message, requestText } from '../../test-pod.ts';

const joined = (pieces: string[], maxLength: number): fc.Arbitrary<string> =>
  fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength }).map((each) => each.join(''));
const glob = joined(['*', '*', '1', '2', '+', 'a', '%31', '-'], 3);
const uriPattern = fc.oneof(
  glob,
  fc.tuple(fc.constantFrom('', 'tel:', 'urn:'), glob).map((each) => each.join('')),
  fc
    .tuple(fc.oneof(glob, fc.constant('')), joined(['*', 'a', 'b', ':5060'], 2))
    .map((each) => each.join('@')),
);
const several = (each: fc.Arbitrary<string>): fc.Arbitrary<string[]> =>
  fc.array(each, { minLength: 1, maxLength: 12 });
const address = fc.constantFrom('10.0.0.1', '10.0.0.2', '10.0.1.1', '2001:db8::1', '::ffff:10.0.0.1');
const network = fc.oneof(
  address,
  fc.constantFrom('10.0.0.0/31', '10.0.0.9/24', '0.0.0.0/0', '::/0', '2001:db8::/33'),
);
const condition: fc.Arbitrary<RouteMatch> = fc.oneof(
  fc.record({ requestUri: uriPattern }),
  fc.record({ requestUris: several(uriPattern) }),
  fc.record({ from: several(uriPattern) }),
  fc.record({ headers: fc.record({ A: several(glob) }) }),
  fc.record({ source: several(network) }),
);
const anyMatch = fc
  .array(condition, { maxLength: 2 })
  .map((each) => Object.assign({}, ...each) as RouteMatch);
const user = joined(['1', '2', '+', 'a', '%31', '-'], 3);
const uri = fc.oneof(
  fc.tuple(user, joined(['a', 'b'], 2)).map((each) => `sip:${each.join('@')}`),
  fc.constantFrom('sip:a', 'tel:+1-2', 'urn:a1'),
);

function requestTo(requestUri: string, from: string, value: string, source: string): RoutedRequest {
  const text = requestText('INVITE', requestUri).replace('From: <sip:a@b>', `A: ${value}\r\nFrom: <${from}>`);
  return new RoutedRequest(message(text), { address: source }, true);
}

/** Compares each pattern by itself, without any index. */
function holdsPlainly({ headers, ...others }: RouteMatch, request: RoutedRequest): boolean {
  const holds = (match: RouteMatch): boolean =>
    finish(conditionsOf(match)).every((each) => each.holds(request));
  const uris = [others.requestUri ?? [], others.requestUris ?? []].flat();
  const lists: RouteMatch[][] = [
    uris.map((requestUri) => ({ requestUri })),
    [others.from ?? []].flat().map((from) => ({ from })),
    [headers?.['A'] ?? []].flat().map((A) => ({ headers: { A } })),
    (others.source ?? []).map((each) => ({ source: [each] })),
  ];
  return lists.every((list) => list.length === 0 || list.some(holds));
}

test('the index finds the same routes as a plain scan, in the same order', () => {
  const values = joined(['1', '2', 'a', '+', ','], 4);
  const requests = fc.array(fc.tuple(uri, uri, values, address), { minLength: 4, maxLength: 4 });
  fc.assert(
    fc.property(fc.array(anyMatch, { maxLength: 12 }), requests, (matches, all) => {
      const matcher = finish(RouteMatcher.of(matches.map((match) => ({ from: 'public', match }))));
      for (const request of all.map((parts) => requestTo(...parts))) {
        const scanned = matches.flatMap((match, position) =>
          holdsPlainly(match, request) ? [position] : [],
        );
        expect([...matcher.positionsFor(request, 'public')]).toEqual(scanned);
      }
    }),
    { numRuns: 100 },
  );
});

test.each<[string, (id: string) => RouteMatch]>([
  ['number', (id) => ({ requestUri: `+49${id}55` })],
  ['prefix', (id) => ({ requestUri: `+49${id}*` })],
  ['host', (id) => ({ requestUri: `+49*@t${id}.example` })],
  [
    'source',
    (id) => ({ requestUri: '+49*', source: [`10.${id.slice(0, 2)}.${String(Number(id) % 100)}.0/24`] }),
  ],
  ['caller', (id) => ({ source: ['10.0.0.0/8'], from: `*${id}` })],
  ['header value', (id) => ({ headers: { A: `*;tenant=${id};*` } })],
])('of 1,000 routes that differ by %s, a call for the last one is compared with no other', (_, matchOf) => {
  const routes = Array.from({ length: 1_000 }, (_, at) => ({
    from: 'public',
    match: matchOf(String(1_000 + at)),
  }));
  const matcher = finish(RouteMatcher.of(routes));
  const spies = [jest.spyOn(Glob.prototype, 'matches'), jest.spyOn(NetworkList.prototype, 'has')];
  const request = requestTo('sip:+49199955@t1999.example', 'sip:01999@b', 'x;tenant=1999;y', '10.19.99.1');
  expect([...matcher.positionsFor(request, 'public')]).toEqual([999]);
  expect(spies.reduce((sum, spy) => sum + spy.mock.calls.length, 0)).toBeLessThan(6);
  for (const spy of spies) spy.mockRestore();
});

test('a table is built in small steps, and the former routes apply until the last one', () => {
  const invite = message(requestText('INVITE', 'sip:998@b'));
  const table = new RouteTable({ routes: [{ from: 'public', reject: { status: 403 } }], targets: [] });
  const requestUris = Array.from({ length: 1_000 }, (_, at) => String(at));
  const steps = table.replaceInSteps({
    routes: [{ from: 'public', match: { requestUris }, reject: { status: 404 } }],
    targets: [],
  });
  for (let step = 0; step < 1_000; step++) steps.next();
  expect(table.find(invite, CALLER)).toMatchObject({ status: 403 });
  finish(steps);
  expect(table.find(invite, CALLER)).toMatchObject({ status: 404 });
});
