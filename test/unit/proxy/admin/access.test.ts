import { hostname } from 'node:os';
import { expect, test } from '@jest/globals';
import { clientOf as clientWith, refusalOf } from '../../../../src/proxy/admin/access.ts';

const POD = '10.0.0.7';
const NODE = { 'accept-language': '*', 'sec-fetch-mode': 'cors', 'user-agent': 'node' };
const TOKENS = { token: 'secret', adminToken: 'admin' };

const clientOf = (request, given, rules) => clientWith(request, given, rules, true);
const from = (remoteAddress, headers = {}) => ({ headers, socket: { localAddress: POD, remoteAddress } });
const mayUse = (page, headers, given = null) =>
  refusalOf(page, clientOf(from(POD, headers), given, given === null ? {} : TOKENS)) === undefined;

test.each([
  ['127.0.0.1', null, false],
  [POD, null, false],
  [POD, 'wrong', false],
  [POD, 'secret', true],
  ['10.0.0.8', null, false],
  ['10.0.0.8', 'secreT', false],
  ['10.0.0.8', 'secret1', false],
  ['10.0.0.8', 'secret', true],
  [undefined, null, false],
])('a client at %s with the token %s has access: %s', (remoteAddress, given, expected) => {
  expect(clientOf(from(remoteAddress), given, TOKENS).hasAccess).toBe(expected);
});

test.each([
  [{}, '127.0.0.1', null, [true, true]],
  [{}, '::ffff:127.0.0.1', null, [true, true]],
  [{}, '::1', null, [true, true]],
  [{}, POD, null, [true, true]],
  [{ token: 'secret' }, POD, null, [false, false]],
  [{ token: 'secret' }, POD, 'secret', [true, true]],
  [{ token: 'secret' }, '10.0.0.8', 'secret', [true, false]],
  [{ adminToken: 'admin' }, POD, null, [false, false]],
  [TOKENS, POD, null, [false, false]],
  [TOKENS, POD, 'secret', [true, false]],
  [{ token: 'secret', isManaged: true }, POD, null, [false, false]],
  [{ token: 'secret', isManaged: true }, POD, 'secret', [true, false]],
])(
  'with %j, a client at %s with the token %s may read and end calls: %j',
  (rules, address, given, rights) => {
    const { hasAccess, isAdmin } = clientOf(from(address), given, rules);
    expect([hasAccess, isAdmin]).toEqual(rights);
  },
);

test.each([
  'forwarded',
  'via',
  'x-forwarded-for',
  'x-forwarded-proto',
  'x-original-forwarded-for',
  'x-real-ip',
  'x-client-ip',
  'true-client-ip',
  'cf-connecting-ip',
  'x-envoy-external-address',
])('a request with the header %s is not local, but its token counts', (name) => {
  const rights = (given: string | null): boolean[] => {
    const client = clientOf(from('127.0.0.1', { [name]: '' }), given, given === null ? {} : TOKENS);
    const pages = [{ isPrivate: true }, { isPrivate: true, endsCalls: true }, {}];
    return [...pages.map((page) => refusalOf(page, client) === undefined), client.hasAccess, client.isAdmin];
  };
  expect(rights(null)).toEqual([false, false, true, false, false]);
  expect(rights('secret')).toEqual([true, false, true, true, false]);
  expect(rights('admin')).toEqual([true, true, true, true, true]);
});

test.each([
  ['1.0', { connection: 'close' }, false],
  ['1.0', {}, true],
  ['1.1', { connection: 'close' }, true],
  ['1.1', NODE, true],
])('a request of HTTP/%s with %j from the machine may end calls: %s', (httpVersion, headers, expected) => {
  expect(clientOf({ ...from(POD, headers), httpVersion }, null, {}).isAdmin).toBe(expected);
});

test('without a token, nobody has access from elsewhere', () => {
  expect(refusalOf({ isPrivate: true }, clientOf(from('10.0.0.8', NODE), '', {}))).toContain('token');
});

test.each([
  { origin: 'null' },
  { referer: 'http://site.example/' },
  { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' },
  { 'accept-language': 'de' },
  { 'accept-language': '', 'user-agent': 'curl/8.5.0' },
  { 'accept-language': '*', 'user-agent': 'node' },
  { 'user-agent': 'Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0' },
])('a request with %j changes nothing', (headers) => {
  expect(mayUse({ changes: true }, headers)).toBe(false);
});

test.each([
  NODE,
  { 'user-agent': 'curl/8.5.0', host: 'edge-mesh:9090' },
  { 'user-agent': 'kube-lifecycle/1.34', 'accept-encoding': 'gzip' },
  { 'user-agent': 'Mozilla/5.0 (Linux; Debian; en-US) PowerShell/7.4.0' },
])('a program with %j may drain a server', (headers) => {
  expect(mayUse({ changes: true }, headers)).toBe(true);
});

test('the token admits a program with the headers of a browser, but no web page', () => {
  expect(mayUse({ changes: true }, { 'accept-language': '*' }, 'secret')).toBe(true);
  expect(mayUse({ changes: true }, { origin: 'http://site.example' }, 'secret')).toBe(false);
});

test.each(['site.example:9090', 'site.example', '10.0.0.7.site.example', 'localhost.site.example:9090'])(
  'a private page under the name %s is only for the token and the commands',
  (host) => {
    expect(mayUse({ isPrivate: true }, { host })).toBe(false);
    expect(mayUse({ isPrivate: true }, { host }, 'secret')).toBe(true);
    expect(mayUse({ isPrivate: true }, { ...NODE, host })).toBe(true);
  },
);

test('a browser shows a private page under an address, localhost or the name of the machine', () => {
  const hosts = [POD, `${POD}:9090`, '[::1]', '[::1]:9090', 'LocalHost:9090', `${hostname()}:9090`];
  expect(hosts.filter((host) => !mayUse({ isPrivate: true }, { host, 'accept-language': 'de' }))).toEqual([]);
});

test('without a token, another user of the machine may neither read nor end calls', () => {
  expect(clientWith(from('127.0.0.1'), null, {}, false)).toMatchObject({ hasAccess: false, isAdmin: false });
});
