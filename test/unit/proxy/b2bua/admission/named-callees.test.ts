import { beforeAll, describe, expect, test } from '@jest/globals';
import { H } from '../../../../../src/sip/index.ts';
import { AccountPod, CARRIER, TABLE, tableOf } from '../registrar/account-pod.ts';
import { CALLER } from '../../test-pod.ts';

const [PREMIUM, USUAL] = ['+8821234567', '+4940123456'];
const DESK = { ...CALLER, address: '192.0.2.50' };
const INBOUND = { from: 'trunk', match: { requestUri: '+4930*' }, to: 'office', via: 'public' };
const OUTBOUND = { from: 'public', to: 'carrier', via: 'trunk' };
const BLOCK = { from: 'public', match: { requestUri: '+882*' }, reject: { status: 603 } };
const ONLY_HOME = { ...OUTBOUND, match: { requestUri: '+49*' } };
const REJECT_ALL = { from: 'public', reject: { status: 403 } };

let table;
let pod;
let hook;

beforeAll(async () => {
  table = await tableOf(TABLE);
});

function begin(routes, carrier = {}) {
  const targets = [
    { name: 'carrier', addresses: [CARRIER.address], ...carrier },
    { name: 'office', account: 'office' },
  ];
  const post = (_hook, json, use) => {
    pod.runtime.wheel.set(10, () => use(JSON.stringify(hook(JSON.parse(json)))));
    return () => undefined;
  };
  const listener = { sources: [DESK.address], dialing: { country: 'DE' } };
  pod = new AccountPod(table, { routes: [INBOUND, ...routes], targets }, listener, { post });
  pod.register();
}

const atCarrier = () => pod.sentTo(CARRIER.address, 'INVITE');
const lastRecord = () => [...pod.pod.calls.values()].at(-1).record;
const call = (request) => pod.send(pod.authorised(request))?.status;

/** The requests by which the office can name the other party of a call. */
function waysTo(uri, replaces) {
  const lines = [`Replaces: ${replaces}`];
  return { Contact: { uri }, 'Contact and Replaces': { uri, lines }, Replaces: { user: USUAL, lines } };
}

function inbound(from, contactUser = `${from}@`) {
  pod.send({ flow: CARRIER, user: '+4930123', from, contact: `<sip:${contactUser}${CARRIER.address}>` });
  const [invite] = pod.sentTo(CALLER.address, 'INVITE');
  pod.answer(invite, 200);
  return waysTo(invite.contact.uri, `${invite.callId};to-tag=${invite.fromTag};from-tag=far`);
}

function outbound() {
  call({ user: USUAL, uri: `sip:${USUAL}@${CARRIER.address}` });
  pod.clock.advance(20);
  pod.answer(atCarrier()[0], 200);
  const answer = pod.sentTo(CALLER.address, 'SIP/2.0 200').at(-1);
  return waysTo(answer.contact.uri, `${answer.callId};to-tag=${answer.toTag};from-tag=1`);
}

describe.each(['Contact', 'Contact and Replaces', 'Replaces'])('a new call by %s', (way) => {
  test.each([
    ['From and Contact', PREMIUM, undefined],
    ['From alone', PREMIUM, ''],
    ['Contact alone', USUAL, `${PREMIUM}@`],
  ])('does not reach a blocked caller whose number is in %s', (_name, from, contactUser) => {
    begin([BLOCK, OUTBOUND]);
    expect([call(inbound(from, contactUser)[way]), atCarrier()]).toEqual([603, []]);
  });

  test.each([
    ['no route', []],
    ['routes only for other numbers', [ONLY_HOME, REJECT_ALL]],
    ['a route only to another side', [{ from: 'public', to: 'office', via: 'public' }]],
  ])('does not reach the carrier from an account with %s', (_name, routes) => {
    begin(routes);
    call(inbound(PREMIUM)[way]);
    expect(atCarrier()).toEqual([]);
  });

  test('is put to the hook with the number of its callee', () => {
    begin([{ ...OUTBOUND, hook: { url: 'http://hook.example' } }]);
    hook = ({ account, requestUri }) =>
      account === 'office' && requestUri.user === PREMIUM ? { reject: { status: 402 } } : {};
    call(inbound(PREMIUM)[way]);
    pod.clock.advance(20);
    expect([pod.finalStatuses.at(-1), atCarrier()]).toEqual(['402', []]);
  });

  test('has the terms of its route, and a CDR that can be billed', () => {
    begin([{ ...OUTBOUND, hook: { url: 'http://hook.example' } }]);
    hook = () => ({ maxDuration: 8 });
    call(inbound(PREMIUM)[way]);
    pod.clock.advance(20);
    expect(lastRecord().terms.maxDurationMs).toBe(8_000);
    pod.answer(atCarrier()[0], 486);
    expect(pod.cdrs).toMatchObject([{ account: 'office', target: 'carrier', calledNumber: PREMIUM }]);
  });
});

test('another user in the Contact hides no blocked number', () => {
  begin([BLOCK, OUTBOUND]);
  expect(call({ uri: inbound(PREMIUM).Contact.uri.replace(PREMIUM, USUAL) })).toBe(603);
});

test('a MESSAGE to the Contact of a blocked caller is blocked', () => {
  begin([BLOCK, OUTBOUND]);
  expect(call({ ...inbound(PREMIUM).Contact, method: 'MESSAGE' })).toBe(603);
});

test('a call to a Contact gets the caller ID that its route sets', () => {
  begin([{ ...OUTBOUND, rewrite: { from: { user: '+4930999' } } }]);
  call(inbound(USUAL).Contact);
  expect(atCarrier()[0].from).toContain('+4930999');
});

test('a full target takes no call to a Contact, and only one call that replaces another', () => {
  begin([OUTBOUND], { maxCalls: 1 });
  const ways = outbound();
  expect([ways.Contact, ways.Replaces, ways.Replaces].map(call)).toEqual([503, undefined, 503]);
});

test('a call that replaces another has only the rest of its time', () => {
  begin([{ ...OUTBOUND, maxDuration: '20s' }]);
  const ways = outbound();
  pod.clock.advance(15_000);
  call(ways.Replaces);
  expect(lastRecord().terms.maxDurationMs).toBe(5_000);
});

test('a carrier replaces an outbound call in a transfer, without a route to its number', () => {
  begin([{ ...OUTBOUND, maxDuration: '20s' }]);
  pod.send({ ...outbound()['Contact and Replaces'], flow: CARRIER });
  expect(atCarrier()[1].has(H.Replaces)).toBe(true);
  expect(lastRecord()).toMatchObject({ target: 'carrier', terms: { maxDurationMs: 20_000 } });
});

test.each([
  [[ONLY_HOME, REJECT_ALL], 1],
  [[BLOCK, OUTBOUND], 0],
])(
  'a source takes over a call from a number that it may not dial, unless that is blocked (%#)',
  (routes, invites) => {
    begin(routes);
    pod.send({ ...inbound(PREMIUM)['Contact and Replaces'], flow: DESK });
    expect(atCarrier()).toHaveLength(invites);
  },
);

test('an account needs a route to call the Contact of a registered phone', () => {
  begin([OUTBOUND]);
  const uri = `sip:${PREMIUM}@203.0.113.1;rh=${pod.pod.registrations.all[0].id}c`;
  expect([call({ uri }), pod.invites]).toEqual([403, []]);
});
