import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { HostAddresses } from '../../../../../src/proxy/transport/dns/host-addresses.ts';
import { newDns } from '../../../../../src/proxy/transport/dns/name-servers.ts';
import { parseSearchRules } from '../../../../../src/proxy/transport/dns/system-files.ts';
import { DnsServer } from '../../../../dns-server.ts';

let server: DnsServer;
let folder: string;
let hosts: HostAddresses;
/** The names that the system knows without DNS. */
const IN_SYSTEM = { localhost: ['127.0.0.1'], 'pbx.ldap.example': ['192.0.2.7'] };

beforeEach(async () => {
  server = await DnsServer.open();
  folder = mkdtempSync(join(tmpdir(), 'rehome-etc-'));
  writeFileSync(join(folder, 'resolv.conf'), 'search sip.svc.test svc.test\noptions ndots:2\n');
  hosts = new HostAddresses(
    newDns(() => [server.address]),
    folder,
    (name) => Promise.resolve(IN_SYSTEM[name] ?? []),
  );
});

afterEach(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

function namesAsked(): string[] {
  return server.asked.filter((question) => question.endsWith(' A')).map((question) => question.slice(0, -2));
}

test('the hosts file comes before DNS, and is read again when it changes', async () => {
  server.zone = { 'pbx.a.example A': ['192.0.2.9'] };
  const lines = [
    '\uFEFF# servers',
    '192.0.2.1\tother PBX.a.example # first',
    '2001:db8::1 pbx.a.example',
    '#192.0.2.2 pbx.a.example',
  ];
  writeFileSync(join(folder, 'hosts'), lines.join('\r\n'));
  expect([await hosts.of('pbx.A.example.'), server.asked]).toEqual([['192.0.2.1', '2001:db8::1'], []]);
  writeFileSync(join(folder, 'hosts'), '');
  expect(await hosts.of('pbx.a.example')).toEqual(['192.0.2.9']);
});

test.each([
  ['pbx.voice', ['pbx.voice.sip.svc.test', 'pbx.voice.svc.test', 'pbx.voice']],
  ['pbx.a.example', ['pbx.a.example', 'pbx.a.example.sip.svc.test', 'pbx.a.example.svc.test']],
  ['pbx.voice.', ['pbx.voice']],
])('%s is looked for as %j', async (name, candidates) => {
  await expect(hosts.of(name)).rejects.toHaveProperty('code', 'ENOTFOUND');
  expect(namesAsked()).toEqual(candidates);
});

test('the search ends at the first name with an address, and tells its TTL', async () => {
  Object.assign(server, {
    ttlSeconds: 5,
    zone: { 'pbx.voice.svc.test A': ['192.0.2.1'], 'pbx.voice A': ['192.0.2.2'] },
  });
  const ttls = [];
  expect([await hosts.of('pbx.voice', { noteTtl: (ttl) => ttls.push(ttl) }), ttls]).toEqual([
    ['192.0.2.1'],
    [5],
  ]);
});

test('a failure for one search domain is not taken for a name that does not exist', async () => {
  server.zone = { 'pbx.voice.svc.test A': 'fails' };
  await expect(hosts.of('pbx.voice')).rejects.toHaveProperty('code', 'ESERVFAIL');
});

test('a silent search domain does not hide the name as it is written', async () => {
  server.zone = { 'pbx.voice.svc.test A': 'silent', 'pbx.voice A': ['192.0.2.2'] };
  expect(await hosts.of('pbx.voice')).toEqual(['192.0.2.2']);
}, 30_000);

test('a name whose own query fails is still found with a search domain', async () => {
  server.zone = { 'pbx.a.example A': 'fails', 'pbx.a.example.svc.test A': ['192.0.2.1'] };
  const found = [];
  const addresses = await hosts.of('pbx.a.example', { noteName: (name) => found.push(name) });
  expect([addresses, found]).toEqual([['192.0.2.1'], ['pbx.a.example.svc.test']]);
});

test('the search ends when the query that gave the last answer fails', async () => {
  server.zone = { 'pbx.sip.svc.test A': 'fails', 'pbx.svc.test A': ['192.0.2.80'] };
  await expect(hosts.of('pbx', { foundAs: 'pbx.sip.svc.test' })).rejects.toHaveProperty('code', 'ESERVFAIL');
});

test.each([
  ['fails at the first lookup', 'fails', undefined],
  ['has vanished', [], 'pbx.a.example'],
])('a name that %s does not take the wildcard of a search domain', async (_what, records, foundAs) => {
  server.zone = { 'pbx.a.example A': records, '*.svc.test A': ['192.0.2.80'] };
  await expect(hosts.of('pbx.a.example', { foundAs })).rejects.toThrow();
});

test('a name that is meant for a wildcard keeps it while an earlier search domain fails', async () => {
  server.zone = { '*.svc.test A': ['192.0.2.80'], 'pbx.sip.svc.test A': [] };
  expect(await hosts.of('pbx')).toEqual(['192.0.2.80']);
  server.zone['pbx.sip.svc.test A'] = 'fails';
  expect(await hosts.of('pbx', { foundAs: 'pbx.svc.test' })).toEqual(['192.0.2.80']);
});

test('a full name is left to the system only if the question says so', async () => {
  await expect(hosts.of('pbx.ldap.example')).rejects.toHaveProperty('code', 'ENOTFOUND');
  expect(await hosts.of('pbx.ldap.example', { mayBeLocal: true })).toEqual(['192.0.2.7']);
});

test('the addresses of one IP version stay while only their query fails', async () => {
  server.zone = { 'pbx.a.example A': 'fails', 'pbx.a.example AAAA': ['2001:db8::2'] };
  const former = ['192.0.2.1', '2001:db8::1'];
  expect(await hosts.of('pbx.a.example', { former })).toEqual(['2001:db8::2', '192.0.2.1']);
});

test('a local name that DNS does not know is left to the system', async () => {
  expect(await hosts.of('localhost')).toContain('127.0.0.1');
});

test.each([
  ['domain a.test\nsearch b.test. c.test ; old\n', {}, { domains: ['b.test', 'c.test'], ndots: 1 }],
  ['search b.test\r\ndomain a.test\r\noptions edns0 ndots:99\r\n', {}, { domains: ['a.test'], ndots: 15 }],
  ['search .\noptions ndots:x ndots:0', {}, { domains: [], ndots: 0 }],
  [
    'search a.test\noptions ndots:5',
    { LOCALDOMAIN: 'b.test', RES_OPTIONS: 'ndots:3' },
    { domains: ['b.test'], ndots: 3 },
  ],
])('resolv.conf %j with the variables %j has the rules %j', (text, variables, rules) => {
  expect(parseSearchRules(text, variables)).toEqual(rules);
});
