import { beforeEach, expect, test } from '@jest/globals';
import { H } from '../../../../../src/sip/index.ts';
import { CALLER } from '../../test-pod.ts';
import { AccountPod, AGENT, CARRIER, TABLE, tableOf } from './account-pod.ts';

const MOVED = { ...CALLER, address: '192.0.2.2', port: 6000 };

let pod: AccountPod;

beforeEach(async () => {
  pod = new AccountPod(await tableOf(TABLE));
});

function call(user: string): number | undefined {
  return pod.send({ user, flow: CARRIER })?.status;
}

function listed(): string[] | undefined {
  return pod.register({ contact: '' })?.list(H.Contact);
}

test('the newest binding gets the dialled number first, and then the one before', () => {
  pod.register();
  pod.clock.advance(10_000);
  expect(pod.register({ flow: MOVED, lines: ['Expires: 60'] })?.list(H.Contact)).toEqual([
    '<sip:pbx@192.0.2.2:6000>;expires=60',
    '<sip:pbx@192.0.2.1:5060>;expires=3590',
  ]);
  call('+4930123');
  pod.answer(pod.sentTo(MOVED.address, 'INVITE')[0], 503);
  expect(pod.invites).toEqual([
    '192.0.2.2:6000 sip:+4930123@192.0.2.2:6000',
    '192.0.2.1:5060 sip:+4930123@192.0.2.1:5060',
  ]);
});

test('the address of an account that is in a call still needs a password', () => {
  pod.register();
  call('office');
  pod.answer(pod.sentTo(CALLER.address, 'INVITE')[0], 200);
  expect(pod.send({})?.status).toBe(407);
  expect(pod.pod.targets.reports.map(({ target }) => target)).not.toContain('dialled');
});

test('an account that is called by its name gets its own Contact, at the address of its NAT', () => {
  pod.register({ contact: '<sip:x7@192.168.1.5;line=2>' }, AGENT);
  call('Agent');
  expect(pod.invites).toEqual(['192.0.2.1:5060 sip:x7@192.168.1.5;line=2']);
});

test.each([
  ['it has expired', () => pod.clock.advance(61_000)],
  ['it is removed', () => pod.register({ lines: ['Expires: 0'] })],
  ['all are removed', () => pod.register({ contact: '*', lines: ['Expires: 0'] })],
  ['its account has left the table', async () => (pod.table = await tableOf('username,password\n'))],
])('a call gets 480 instead of a binding when %s', async (_name, end) => {
  pod.register({ lines: ['Expires: 60'] });
  await end();
  expect(call('office')).toBe(480);
  expect(pod.cdrs.map(({ rule }) => rule)).toEqual(['unregistered']);
});

test('overflow applies without a binding, and may lead to an account', async () => {
  pod = new AccountPod(await tableOf(TABLE), {
    routes: [{ from: 'trunk', to: 'dialled', overflow: ['office'], via: 'public' }],
  });
  pod.register();
  call('agent');
  expect(pod.invites).toEqual(['192.0.2.1:5060 sip:agent@192.0.2.1:5060']);
});

test.each([
  ['another account in To', { to: 'agent' }, 403],
  ['a short lifetime', { lines: ['Expires: 5'] }, 423],
  ['* with a lifetime', { contact: '*' }, 400],
  ['a Contact that is no SIP URI', { contact: '<mailto:a@b>' }, 400],
])('a REGISTER with %s changes nothing', (_name, request, status) => {
  expect(pod.register(request)?.status).toBe(status);
  expect(listed()).toEqual([]);
});

test('a REGISTER that was overtaken changes nothing', () => {
  pod.register({ callId: 'one', cseq: 5 });
  expect(pod.register({ callId: 'one', cseq: 4, lines: ['Expires: 0'] })?.status).toBe(500);
  expect(listed()).toHaveLength(1);
});

test('credentials register no other Contact, nor the same one at another port', () => {
  const request = pod.authorised({ method: 'REGISTER', to: 'office', contact: '<sip:pbx@10.1.1.1>' });
  expect(pod.send({ ...request, contact: '<sip:thief@192.0.2.1>' })?.status).toBe(401);
  expect(pod.send(request)?.status).toBe(200);
  expect(pod.send({ ...request, cseq: 2, flow: { ...CALLER, port: 6666 } })?.status).toBe(401);
  expect(pod.pod.registrations.all.map(({ flow }) => flow.port)).toEqual([5060]);
});

test('an account keeps its newest ten bindings', () => {
  for (let port = 1; port <= 12; port++) pod.register({ flow: { ...CALLER, port } });
  expect(
    listed()
      ?.map((each) => /:(\d+)>/.exec(each)?.[1])
      .join(),
  ).toBe('12,11,10,9,8,7,6,5,4,3');
});

test('an instance replaces its flow', () => {
  const instance = ';+sip.instance="<urn:uuid:1>";reg-id=1';
  pod.register({ contact: `<sip:a@one.invalid>${instance}` });
  const response = pod.register({
    contact: `<sip:b@two.invalid>${instance}`,
    lines: ['Supported: outbound'],
  });
  expect(response?.list(H.Contact)).toEqual([`<sip:b@two.invalid>${instance};expires=3600`]);
  expect(response?.get(H.Require)).toBe('outbound');
});

test('a route takes the REGISTER instead, after the challenge of a proxy', async () => {
  pod = new AccountPod(await tableOf(TABLE), {
    routes: [{ from: 'public', match: { methods: ['REGISTER'] }, to: 'carrier', via: 'trunk' }],
  });
  expect(pod.send({ method: 'REGISTER' })?.status).toBe(407);
  pod.register();
  expect(pod.sentTo(CARRIER.address, 'REGISTER').map((each) => each.has(H.ProxyAuthorization))).toEqual([
    false,
  ]);
});

test('an extension in Require that the registrar lacks gets 420, and makes no binding', () => {
  const response = pod.register({ lines: ['Require: gin, outbound, foo'] });
  expect([response.status, response.get(H.Unsupported), pod.pod.registrations.size]).toEqual([
    420,
    'gin, foo',
    0,
  ]);
});

test('Path is returned, and is the Route of calls, which still go to the source', () => {
  const path = ['<sip:flow@192.0.2.99;lr>', '<sip:edge.example;lr>'];
  const response = pod.register({ lines: ['Require: path', `Path: ${path.join()}`] });
  pod.send({ flow: CARRIER, user: 'office' });
  expect([response.list(H.Path), pod.sentTo(CALLER.address, 'INVITE')[0].list(H.Route)]).toEqual([
    path,
    path,
  ]);
});
