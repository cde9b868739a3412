import { createHash } from 'node:crypto';
import { beforeAll, describe, expect, test } from '@jest/globals';
import type { AccountTable } from '../../../../../src/proxy/base/accounts/accounts.ts';
import { H, type SipMessage } from '../../../../../src/sip/index.ts';
import { CALLER } from '../../test-pod.ts';
import { AccountPod, AGENT, CARRIER, OFFICE, TABLE, tableOf, textOf } from './account-pod.ts';

const STRANGER = { ...CALLER, address: '192.0.2.66' };

let table: AccountTable;

beforeAll(async () => {
  table = await tableOf(TABLE);
});

function isStale(response: SipMessage | undefined): boolean {
  return response?.get(H.ProxyAuthenticate)?.includes('stale=true') === true;
}

test('a challenge is one short response, without a transaction or a CDR', () => {
  const pod = new AccountPod(table);
  const text = textOf({});
  const response = pod.sendText(text);
  pod.clock.advance(40_000);
  expect(response?.all(H.ProxyAuthenticate)).toEqual([
    expect.stringMatching(/^Digest realm="rehome", nonce="[\w-]+", qop="auth", algorithm=MD5$/),
  ]);
  expect(response?.text.length).toBeLessThan(1.5 * text.length);
  expect([pod.lines.length, pod.cdrs]).toEqual([1, []]);
});

test('a source passes without a challenge', () => {
  const pod = new AccountPod(table, {}, { sources: [CALLER.address] });
  pod.send({});
  expect(pod.invites).toHaveLength(1);
});

test.each([
  ['MD5', {}, OFFICE, 1],
  ['no qop', {}, OFFICE, 0],
  ['SHA-256', { algorithms: ['MD5', 'SHA-256'] }, OFFICE, 1],
  ['a password in UTF-8', {}, AGENT, 1],
  ['a domain after the name', {}, { ...OFFICE, username: 'office@sip.example' }, 1],
])(
  'a call with %s leaves without its credentials, and its CDR has the account',
  (_name, settings, login, nc) => {
    const pod = new AccountPod(table, {}, { accounts: { file: 'accounts.csv', ...settings } });
    const foreign = 'Digest username="a", realm="carrier", nonce="1", uri="sip:a", response="0"';
    pod.send(pod.authorised({ lines: [`Proxy-Authorization: ${foreign}`] }, login, nc));
    const [invite] = pod.sentTo(CARRIER.address, 'INVITE');
    pod.answer(invite, 486);
    expect(invite.all(H.ProxyAuthorization)).toEqual([foreign]);
    expect(pod.cdrs.map(({ account }) => account)).toEqual([login.username.split('@')[0]]);
  },
);

test('an ha1 is enough', async () => {
  const ha1 = createHash('md5').update('office:rehome:secret').digest('hex');
  const pod = new AccountPod(await tableOf(`username,ha1\noffice,${ha1.toUpperCase()}`));
  pod.send(pod.authorised({}));
  expect(pod.invites).toHaveLength(1);
});

test('another pod accepts the answer, unless it hears that a pod has had it', () => {
  const [first, second, third] = [1, 2, 3].map(() => new AccountPod(table));
  const request = first.authorised({});
  second.mesh.setAlive('b');
  second.send(request);
  const used = second.mesh.sent.find(({ message }) => message.kind === 'digestUsed');
  third.pod.inbox.deliver('b', used.message);
  expect(isStale(third.send(request))).toBe(true);
  expect([second.invites.length, third.invites.length]).toEqual([1, 0]);
});

test.each([
  ['from another address', { flow: STRANGER, contact: '<sip:pbx@192.0.2.1:5060>' }],
  ['to another number', { user: '0900' }],
  ['in another call', { callId: 'other' }],
  ['with another Contact', { contact: '<sip:thief@192.0.2.1>' }],
  ['with another From', { from: '110' }],
])('credentials place no call %s', (_name, change) => {
  const pod = new AccountPod(table);
  expect(isStale(pod.send({ ...pod.authorised({}), ...change }))).toBe(true);
  expect(pod.invites).toEqual([]);
});

test('credentials place one call, although their request is repeated', () => {
  const pod = new AccountPod(table);
  const request = pod.authorised({});
  const text = textOf(request);
  pod.sendText(text);
  expect(pod.sendText(text)).toBeUndefined();
  pod.answer(pod.sentTo(CARRIER.address, 'INVITE')[0], 486);
  expect(isStale(pod.send({ ...request, cseq: 2 }))).toBe(true);
  pod.clock.advance(40_000);
  pod.sendText(text);
  expect(pod.invites).toHaveLength(1);
});

test('a challenge expires', () => {
  const pod = new AccountPod(table);
  const request = pod.authorised({});
  pod.clock.advance(31_000);
  expect(isStale(pod.send(request))).toBe(true);
});

test('an unknown name, a wrong password and an account without one get the same response', () => {
  const pod = new AccountPod(table);
  const logins = [
    { username: 'nobody', password: '' },
    { username: 'office', password: 'wrong' },
    { username: 'locked', password: '' },
  ];
  const responses = logins.map((login) => pod.send(pod.authorised({}, login)));
  expect(responses.map((each) => each.status)).toEqual([403, 403, 403]);
});

test('a forged source gets nobody banned', () => {
  const pod = new AccountPod(table);
  for (let guess = 0; guess < 30; guess++)
    pod.send({ ...pod.authorised({ flow: STRANGER }, { ...OFFICE, password: 'wrong' }), flow: CALLER });
  expect(pod.register().status).toBe(200);
});

test.each([
  [false, 'AGENT', 403],
  [false, '%61gent', 403],
  [false, 'office', undefined],
  [true, 'agent', undefined],
])('with trusted: %s, a call of office from %s gets %s', (trusted, from, status) => {
  const pod = new AccountPod(table, {}, { trusted });
  expect(pod.send(pod.authorised({ from }))?.status).toBe(status);
});

test('match.account chooses the route', () => {
  const routes = [
    { from: 'public', match: { account: 'AG*' }, reject: { status: 402 } },
    { from: 'public', match: { account: ['office'] }, reject: { status: 603 } },
  ];
  const pod = new AccountPod(table, { routes }, { sources: [STRANGER.address] });
  const requests = [pod.authorised({}, AGENT), pod.authorised({}), { flow: STRANGER }];
  expect(requests.map((each) => pod.send(each)?.status)).toEqual([402, 603, 404]);
});

test('maxCalls counts the calls of an account on all pods', () => {
  const pod = new AccountPod(table);
  const call = (): number | undefined => pod.send(pod.authorised({}, AGENT))?.status;
  pod.mesh.setAlive('b');
  expect([call(), call()]).toEqual([undefined, 503]);
  pod.clock.advance(200);
  const told = pod.mesh.sent.find(({ message }) => message.kind === 'limitedCalls');
  pod.answer(pod.sentTo(CARRIER.address, 'INVITE')[0], 486);
  pod.pod.inbox.deliver('b', told.message);
  expect(call()).toBe(503);
  pod.pod.inbox.deliver('b', { kind: 'limitedCalls', counts: [] });
  expect(call()).toBeUndefined();
});

test('without a table, a stranger gets 503', () => {
  expect(new AccountPod(undefined).send({})?.status).toBe(503);
});

const PRIVATE = '<sip:pbx@192.168.7.2:5060>';

test.each([
  ['its public address', '<sip:pbx@192.0.2.1:5060>', 200],
  ['another port and parameters', '<sip:pbx@192.0.2.1:40000;transport=udp;ob>', 200],
  ['its public address, and removes the private one', `<sip:pbx@192.0.2.1>, ${PRIVATE};expires=0`, 200],
  ['another host', '<sip:pbx@192.0.2.66>', 401],
  ['another host beside its own', '<sip:pbx@192.0.2.1>, <sip:pbx@192.0.2.66>', 401],
  ['another host in maddr', '<sip:pbx@192.0.2.1;maddr=192.0.2.66>', 401],
  ['all bindings', '*', 401],
])(
  'a client that answers its challenge with a Contact for %s gets the right status',
  (_name, contact, status) => {
    const pod = new AccountPod(table);
    const request = pod.authorised({ method: 'REGISTER', to: 'office', contact: PRIVATE });
    expect(pod.send({ ...request, contact }).status).toBe(status);
  },
);

test('a caller may correct its Contact, too', () => {
  const pod = new AccountPod(table);
  pod.send({ ...pod.authorised({ contact: PRIVATE }), contact: '<sip:pbx@192.0.2.1>' });
  expect(pod.invites).toHaveLength(1);
});

describe('a source at a listener with a route for accounts', () => {
  const open = { from: 'public', to: 'carrier', via: 'trunk' };
  const forAccounts = { ...open, match: { account: '*', requestUri: '1*' } };
  const reject = { from: 'public', reject: { status: 603 } };
  const podWith = (routes) => new AccountPod(table, { routes }, { sources: [CALLER.address] });

  test.each([
    ['no other route', [forAccounts]],
    ['a later route that rejects', [forAccounts, reject]],
  ])('is challenged if there is %s, and then calls', (_name, routes) => {
    const pod = podWith(routes);
    expect(pod.send({}).status).toBe(407);
    expect(pod.send(pod.authorised({}, { ...OFFICE, password: 'old' })).status).toBe(403);
    pod.send(pod.authorised({}));
    expect(pod.invites).toHaveLength(1);
  });

  test.each([
    ['a later route takes its call', [forAccounts, open], '100', undefined],
    ['an earlier route rejects it', [{ ...reject, match: { requestUri: '10*' } }, forAccounts], '100', 603],
    ['no account could dial that number', [forAccounts], '200', 404],
  ])('is not challenged if %s', (_name, routes, user, status) => {
    expect(podWith(routes).send({ user })?.status).toBe(status);
  });
});
