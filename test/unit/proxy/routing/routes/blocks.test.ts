import { describe, expect, test } from '@jest/globals';
import { warningsAbout } from '../../../../../src/proxy/base/config-warnings/config-warnings.ts';
import { previewInvite } from '../../../../../src/proxy/routing/preview.ts';
import { H } from '../../../../../src/sip/index.ts';
import { ONE, TWO } from '../../failover/server-replacement/replacing-pod.ts';
import { CALLER, message, requestText, TestPod } from '../../test-pod.ts';
import { CARRIER, HOOK, TransferringPod } from '../../b2bua/transfers/transferring-pod.ts';
import {
  atCarrier,
  called,
  configOf,
  FIRST,
  inviteTo,
  responding,
  WAYS,
  type DialPlan,
} from './dialling-ways.ts';

const [DE, US, ES] = ['DE', 'US', 'ES'].map((country) => ({ country }));
const GERMAN: DialPlan = { blocked: ['+882*', '+49900*'], allowed: ['+49*'], sender: DE };
const NATIONAL = { ...GERMAN, ofTarget: { format: 'National' } };
const PLUSLESS = { format: 'E164', prefixes: [{ strip: '+' }] };

function prefix(strip: string, add: string): object {
  return { prefixes: [{ strip, add }] };
}

/** The user at the carrier, or the status of the refusal. A plan has to show the same. */
function outcome(plan: DialPlan, user: string): string | number {
  const pod = called(configOf(plan), inviteTo(user));
  const planned = message(previewInvite(inviteTo(user), configOf(plan), CALLER).sent);
  const result = atCarrier(pod) ?? Number(pod.finalStatuses[0]);
  expect(planned.isRequest ? planned.target.user : planned.status).toBe(result);
  return result;
}

test.each<[string, DialPlan, string, number?]>([
  ['format', NATIONAL, '+490088216123456'],
  ['format, in a tel URI', NATIONAL, 'tel:00490049900123456'],
  ['a stripped plus', { ...GERMAN, allowed: undefined, ofTarget: PLUSLESS }, '+0900123456'],
  ['prefixes', { ...GERMAN, ofRoute: prefix('+49', '0') }, '+49049900123456'],
  ['prefixes without dialing', { blocked: ['0900*'], ofTarget: prefix('+49', '0') }, '+49900123456'],
  ['the prefix for abroad', { blocked: ['00*'], ofTarget: prefix('+', '00') }, '+33123456789'],
  ['a speed dial', { blocked: ['0900*'], ofRoute: prefix('7', '0900') }, '7123456'],
  ['a fixed user', { blocked: ['admin'], ofRoute: { user: 'Admin' } }, '100'],
  ['a context', { blocked: ['+1900*'], ofRoute: { setParameters: ['phone-context=+1'] } }, '9005550123'],
  [
    'a rule before a technical prefix',
    { ...GERMAN, ofRoute: prefix('+49', '0'), ofTarget: prefix('', '99') },
    '+49088216123456',
  ],
  ['the dialing of the target', { blocked: ['+1900*'], sender: DE, receiver: US }, '19005550123'],
  [
    'one pattern of several',
    { blocked: ['+*', '0900*'], receiver: DE, ofRoute: prefix('9', '') },
    '90900123456',
  ],
  ['a carrier that ignores extra digits', { blocked: ['+34806*'], sender: ES }, '8061234567'],
  ['a carrier that ignores letters', { blocked: ['+1900*'], sender: US }, '19005550123x'],
  ['a country that is not allowed', NATIONAL, '+490033123456789'],
  ['the same without any block', { ...NATIONAL, blocked: [] }, '+490033123456789'],
  [
    'the same before a catch-all',
    { ...GERMAN, hasCatchAll: true, ofRoute: prefix('+49', '0') },
    '+49033123456789',
    603,
  ],
])('a number is refused that is blocked only through %s', (_, plan, user, status = 403) => {
  expect(outcome(plan, user)).toBe(status);
});

test.each<[string, DialPlan, string, string]>([
  ['format', { ...NATIONAL, hasCatchAll: true }, '+4930123456', '030123456'],
  ['a trunk prefix after the country code', NATIONAL, '+49030123456', '030123456'],
  [
    'a technical prefix',
    { ...GERMAN, hasCatchAll: true, ofTarget: prefix('', '0099') },
    '030123456',
    '0099030123456',
  ],
  ['an outside line', { ...GERMAN, hasCatchAll: true, ofTarget: prefix('', '0') }, '030123456', '0030123456'],
  [
    'a technical prefix that callers must not dial',
    { blocked: ['99*'], ofTarget: prefix('', '99') },
    '112',
    '99112',
  ],
  [
    'a prefix that looks like a blocked area',
    { blocked: ['+1976*'], sender: US, ofTarget: prefix('', '9') },
    '7605550100',
    '97605550100',
  ],
  [
    'a country code where foreign numbers are blocked',
    { blocked: ['+*', '00*'], ofTarget: prefix('0', '+49') },
    '030123456',
    '+4930123456',
  ],
  [
    'the same in another format',
    { blocked: ['00*'], sender: DE, ofTarget: { format: 'International' } },
    '+4930123456',
    '004930123456',
  ],
  [
    'the same by the dialing of the target alone',
    { blocked: ['+*', '00*'], receiver: DE },
    '030123456',
    '030123456',
  ],
  [
    'E.164 without its plus',
    { blocked: ['4*'], sender: DE, ofTarget: PLUSLESS },
    '+4930123456',
    '4930123456',
  ],
  [
    'a foreign number without its plus',
    { blocked: ['+34905*'], sender: ES, ofTarget: PLUSLESS },
    '+905321234567',
    '905321234567',
  ],
  [
    'a stripped outside line',
    { ...GERMAN, allowed: ['0*'], hasCatchAll: true, ofRoute: prefix('0', '') },
    '00033123456789',
    '0033123456789',
  ],
  [
    'an extension',
    { ...GERMAN, hasCatchAll: true, ofRoute: prefix('+4930123456', '') },
    '+493012345620',
    '20',
  ],
  [
    'a long extension where all public numbers are blocked',
    { blocked: ['+*'], sender: { country: 'IT' } },
    '812345',
    '812345',
  ],
])('a call goes out with %s', (_, plan, user, sent) => {
  expect(outcome(plan, user)).toBe(sent);
});

test('a route before a block is an exception to it', () => {
  const config = configOf({ ...GERMAN, allowed: ['5000'], ofRoute: { user: '+88216123456' } });
  const pod = called({ ...config, routes: config.routes.toReversed() }, inviteTo('5000'));
  expect(atCarrier(pod)).toBe('+88216123456');
});

describe.each(Object.keys(WAYS).filter((way) => way !== 'table'))('by the way of %s', (way) => {
  const plan = { ...NATIONAL, blocked: ['+49900*', 'admin'], allowed: undefined };

  test.each([
    ['+4930123456', '030123456'],
    ['+490049900123456', undefined],
    ['admin', undefined],
  ])('%s reaches the carrier as %s', (user, sent) => {
    expect(WAYS[way](plan, user)).toBe(sent);
  });
});

test('the context of a Contact does not hide its digits', () => {
  expect(WAYS.redirect({ ...GERMAN, allowed: undefined }, '0900123456;phone-context=+33')).toBeUndefined();
});

test('a redirect may repeat the number with the technical prefix that its sender has got', () => {
  const config = configOf({ blocked: ['99*'], ofRoute: prefix('', '99') }, { to: 'first' });
  expect(atCarrier(responding(called(config, inviteTo('030123456')), 302, '99030123456'))).toBe(
    '99030123456',
  );
});

test('a hook cannot pass a blocked number off as a technical prefix', () => {
  const config = configOf({ blocked: ['0900*'] }, { to: 'carrier', hook: HOOK });
  const pod = called(config, inviteTo('123456'), { rewrite: { requestUri: prefix('', '0900') } });
  expect(pod.finalStatuses).toEqual(['403']);
});

test('the refusal has the response of the block, and its CDR, trace and metric name it', async () => {
  const [pod, decisions] = [new TestPod(configOf(NATIONAL)), []];
  pod.runtime.decisions.tap = { aboutRequest: (_request, code, text) => decisions.push(`${code}: ${text}`) };
  pod.receive(inviteTo('+490088216123456'));
  const chosenBy = 'routes[0] (from public): target carrier would dial +88216123456';
  expect(pod.lines).toEqual(['SIP/2.0 403 Barred']);
  expect(pod.cdrs).toMatchObject([{ status: 403, cause: 'refused', rule: 'route_reject', chosenBy }]);
  expect(decisions.find((each) => each.startsWith('refused'))).toContain(chosenBy);
  expect(previewInvite(inviteTo('+490088216123456'), configOf(NATIONAL), CALLER).chosenBy).toBe(chosenBy);
  expect(await pod.metric('rehome_route_answers_total{status="403"}')).toBe(1);
});

test('only the target that would dial a blocked number is left out', () => {
  const config = configOf(NATIONAL, { to: 'carrier', overflow: ['first'] });
  const invite = inviteTo('+490088216123456');
  const pod = called(config, invite);
  expect([atCarrier(pod), pod.sentTo(FIRST, 'INVITE').length]).toEqual([undefined, 1]);
  expect(previewInvite(invite, config, CALLER)).toMatchObject({
    target: 'first',
    steps: expect.arrayContaining([expect.stringContaining('leaves out target carrier')]),
  });
});

test('a MESSAGE is judged like a call', () => {
  const pod = called(configOf(NATIONAL), requestText('MESSAGE', 'sip:+490088216123456@b'));
  expect([pod.sentTo(CARRIER), pod.finalStatuses]).toEqual([[], ['403']]);
});

test('a header that is too long for a block does not take a number past it', () => {
  const config = configOf({ blocked: ['0900*'], ofRoute: prefix('8', '') });
  const [block, route] = config.routes;
  const routes = [{ ...block, match: { ...block.match, headers: { 'X-Class': '*' } } }, route];
  const invite = inviteTo('80900123456').replace('Call-ID', `X-Class: ${'a,'.repeat(70)}a\r\nCall-ID`);
  expect(called({ ...config, routes }, invite).finalStatuses).toEqual(['400']);
});

test('a new server gets the user that was judged, whatever the caller has said since', () => {
  const rewrite = { requestUri: { copyFrom: 'Diversion' } };
  const pod = new TransferringPod({ agents: { rewrite, replacement: { calls: 'All' } } });
  const answer = pod.talk({ headers: [[H.Diversion, '<sip:030123456@b>']] });
  pod.callerSends('UPDATE', answer, { headers: [[H.Diversion, '<sip:0900123456@b>']] });
  pod.kill(ONE);
  expect(pod.callsAt(TWO)[0].target.user).toBe('030123456');
});

test('without blocks and lists of allowed numbers, nothing is judged', () => {
  const { routes } = new TestPod(configOf({ blocked: [], ofTarget: prefix('+49', '0') })).pod;
  const [one, other] = ['1', '2'].map((user) => routes.find(message(inviteTo(user)), CALLER));
  expect([one === other, one.origin.blocks]).toEqual([true, undefined]);
});

describe('a public number that becomes a blocked extension', () => {
  const DID = '+4930123200';
  const RANGE = { blocked: ['2*'], allowed: ['+4930123*'], ofRoute: prefix('+4930123', '') };
  const SINGLE = { ...RANGE, allowed: [DID] };

  test.each([
    ['the route names the whole number', SINGLE],
    ['the route names the extension', { ...RANGE, ofRoute: { user: '200' } }],
    ['a rule names both', { ...RANGE, ofRoute: { prefixes: [{ strip: DID, add: '200', length: 10 }] } }],
  ])('is connected without a warning if %s', (_, plan) => {
    expect([outcome(plan, DID), outcome(plan, '200'), warningsAbout(configOf(plan))]).toEqual([
      '200',
      403,
      [],
    ]);
  });

  test.each([
    ['a range', RANGE],
    ['all numbers', { ...RANGE, allowed: undefined }],
    ['a rule of the target', { ...RANGE, ofRoute: undefined, ofTarget: RANGE.ofRoute }],
    ['a format', { ...RANGE, sender: DE, ofRoute: { format: 'National', ...prefix('030123', '') } }],
    ['an added digit', { ...RANGE, blocked: ['72*'], ofRoute: prefix('+4930123', '7') }],
    ['a name', { ...SINGLE, blocked: ['admin'], ofRoute: { user: 'admin' } }],
  ])('is rejected for %s, with a warning whose advice connects it', (_, plan) => {
    const config = configOf(plan);
    const advised = { ...config, routes: config.routes.toReversed() };
    expect(outcome(plan, DID)).toBe(403);
    expect(warningsAbout(config)).toEqual([expect.stringContaining('move routes[1] before routes[0]')]);
    expect([atCarrier(called(advised, inviteTo(DID))), warningsAbout(advised)]).toEqual([
      expect.any(String),
      [],
    ]);
  });

  test('stays blocked if a header, a hook or a redirect has chosen the extension', () => {
    const answer = { rewrite: { requestUri: { user: '201' } } };
    const pods = [
      called(configOf({ ...SINGLE, ofRoute: { copyFrom: 'To' } }), inviteTo(DID, '201')),
      called(configOf(SINGLE, { to: 'carrier', hook: HOOK }), inviteTo(DID), answer),
      responding(called(configOf(SINGLE, { to: 'first' }), inviteTo(DID)), 302, '201'),
    ];
    expect(pods.map(atCarrier)).toEqual([undefined, undefined, undefined]);
  });

  test.each([
    { ...RANGE, allowed: ['+49301233*'] },
    { blocked: ['0900*', '118*'], ofRoute: prefix('+49', '0') },
    { blocked: ['1900*'], ofRoute: prefix('9', '') },
  ])('is not suspected in %j', (plan) => {
    expect(warningsAbout(configOf(plan))).toEqual([]);
  });
});
