import { describe, expect, test } from '@jest/globals';
import { hookRequest } from '../../../../../src/proxy/b2bua/hooks/hook-request.ts';
import { rewriteUri } from '../../../../../src/dialog/rewriting/rewrite.ts';
import { hashInputOf } from '../../../../../src/proxy/routing/balancer/balance-key.ts';
import type { Route } from '../../../../../src/proxy/routing/routes/routes.ts';
import { buildResponse, H } from '../../../../../src/sip/index.ts';
import { HEADER, tableOf } from '../../../numbers/tables.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, message, requestText, TestPod } from '../../test-pod.ts';

const [PBX, CARRIER] = ['10.0.0.9', '10.0.0.21'];
const targets = [
  { name: 'pbx', addresses: [PBX], balance: 'Hash', redirects: { to: ['carrier'] } },
  { name: 'carrier', addresses: [CARRIER] },
];
const BLOCK = {
  from: 'public',
  match: { requestUris: ['+49900*', '0049900*', '0900*', '1900*'] },
  reject: { status: 403 },
};
const TO_PBX = { from: 'public', to: 'pbx', via: 'trunk' };

function podWith(...routes: object[]): TestPod {
  return new TestPod(proxyConfig({ routes, targets }));
}

/** The status of a refusal, or the Request-URI at the PBX. */
function dial(pod: TestPod, uri: string): string | undefined {
  pod.receive(requestText('INVITE', uri));
  return pod.finalStatuses[0] ?? pod.sentTo(PBX, 'INVITE')[0]?.requestUri;
}

test.each([
  'sip:090(0)123456@b;user=phone',
  'sip:0(0)49900123456@b',
  'sip:+499%280%290123456@b',
  'sip:0049(0)9(0)(0)123456;npdi@b',
  'tel:+49(0)900123456',
  'sip:1-900-5550100@b',
  'sip:19-00@b;user=phone',
  'sip:900123456;phone-context=+49@b',
  'sip:900123456@b;Phone-Context=%2B4-9',
  'tel:00123456;phone-context=+499',
  'tel:6;phone-context=+4990012345',
  'tel:0900123456;phone-context=+1',
])('%s does not pass a route that rejects its number', (uri) => {
  expect(dial(podWith(BLOCK, TO_PBX), uri)).toBe('403');
});

test.each([
  ['+4930*', 'sip:+49(0)30-123;npdi@b', 'sip:+4930123;npdi@b'],
  ['+49 (0)30*', 'sip:+4930123@b', 'sip:+4930123@b'],
  ['+49 (0)30*', 'tel:+49(0)30123', 'tel:+4930123'],
  ['+4930*', 'sip:+49-30-123@b', 'sip:+49-30-123@b'],
  ['+4930*', 'sip:+4(0)930123@b', '404'],
  ['+3906*', 'sip:+39(0)6123@b', 'sip:+3906123@b'],
  ['*', 'sip:09(0)1%0d%3e@b', 'sip:0901%3e@b'],
  ['+4930*', 'sip:0900123;phone-context=+4930@b', 'sip:+49300900123@b'],
  ['+4930*', 'tel:030123456;phone-context=+49', 'tel:+4930123456'],
  ['+49*', 'tel:00882123456;phone-context=+49', '404'],
  ['+49*', 'tel:112;phone-context=+49221', '404'],
  ['212*', 'tel:2125550100;phone-context=+1', 'tel:2125550100;phone-context=+1'],
  ['*', 'tel:900123456;phone-context=b;phone-context=+49', '400'],
])('a route for %s makes of %s: %s', (requestUri, uri, result) => {
  expect(dial(podWith({ ...TO_PBX, match: { requestUri } }), uri)).toBe(result);
});

describe.each([
  'sip:+49(0)30123456@b',
  'sip:+493(0)123456@b',
  'sip:+4-930.123456@b',
  'sip:30123456;phone-context=+49@b',
])('%s is +4930123456', (uri) => {
  const request = message(requestText('INVITE', uri).replace('sip:a@b', uri));
  const rewrite = { requestUri: { prefixes: [{ strip: '+49', add: '0' }] } };
  const routeOf = (route: object): Route =>
    podWith({ ...TO_PBX, ...route }).pod.routes.find(request, CALLER) as Route;

  test('for a hook, and for the prefixes of its route', () => {
    const route = routeOf({ hook: { url: 'http://hook.example/' }, rewrite });
    const told = { user: '+4930123456' };
    expect(hookRequest(route, request, CALLER)).toMatchObject({ requestUri: told, from: told });
    expect(rewriteUri(uri, route.rewrites, 'requestUri')).toBe('sip:030123456@b');
  });

  test('as a hash key', () => {
    expect(hashInputOf(routeOf({}), request)?.value).toBe('+4930123456');
  });

  test('in a table', async () => {
    const { table } = await tableOf(`${HEADER}+49 (0)30*,pbx\n3*,carrier\n*,carrier\n`);
    const config = proxyConfig({ routes: [{ ...TO_PBX, rewrite }], targets });
    const routes = config.routes.map((route) => ({ ...route, numbers: { table } }));
    expect(dial(new TestPod({ ...config, routes }), uri)).toBe('sip:030123456@b');
  });
});

test('the target gets a calling number as the route has read it', () => {
  const pod = podWith({ ...TO_PBX, match: { from: '+4930*' } });
  const caller = 'P-Asserted-Identity: <tel:+49(0)301>\r\nFrom: <sip:+493(0)1@b>';
  pod.receive(requestText('INVITE', 'sip:1@b').replace('From: <sip:a@b>', caller));
  const [sent] = pod.sentTo(PBX, 'INVITE');
  expect([sent?.from, sent?.get(H.PAssertedIdentity)]).toEqual(['<sip:+49301@b>;tag=1', '<tel:+49301>']);
});

test.each([
  ['090(0)123456', []],
  ['900123456;phone-context=+49', []],
  ['+49(0)30123', [`sip:+4930123@${CARRIER}`]],
])('a redirect to %s is followed to %j', (user, uris) => {
  const pod = podWith(
    BLOCK,
    { ...TO_PBX, match: { requestUri: '100' } },
    { ...BLOCK, match: { requestUri: '*' } },
  );
  dial(pod, 'sip:100@b');
  for (const invite of pod.sentTo(PBX, 'INVITE'))
    pod.receive(
      buildResponse(invite, 302, { headers: [[H.Contact, `<sip:${user}@${CARRIER}>`]], toTag: 'x' }),
      { ...CALLER, listener: 'trunk' },
    );
  expect(pod.sentTo(CARRIER, 'INVITE').map(({ requestUri }) => requestUri)).toEqual(uris);
});
