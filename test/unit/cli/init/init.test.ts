import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { runInit } from '../../../../src/cli/init/command.ts';
import { findMachine } from '../../../../src/cli/init/environment.ts';
import { UNIT } from '../../../../src/cli/init/systemd-unit.ts';
import { planConfigChange } from '../../../../src/cli/plan/config-change.ts';
import { podAt } from '../../../../src/cli/pods/ask-pods.ts';
import { podsOfConfig, withTokenOf } from '../../../../src/cli/pods/local-pods.ts';
import { setupWarnings } from '../../../../src/cli/config-file/named-files-check.ts';
import { readProxyConfig } from '../../../../src/cli/config-file/proxy-config-file.ts';
import { warningsAbout } from '../../../../src/proxy/base/config-warnings/config-warnings.ts';
import { TestCluster } from '../cluster.ts';

let dir: string;
const PLAIN = {
  machines: '10.0.0.11,10.0.0.12,10.0.0.13',
  trunk: '198.51.100.9',
  servers: '10.0.0.21,10.0.0.22:5080',
};
const BALANCER = '198.51.100.1,10.0.0.1';
const HOSTS = {
  'a.example.com': ['10.0.0.11', 'fd00::1'],
  'b.example.com': ['10.0.0.12'],
  c: ['10.0.0.13'],
  self: ['127.0.1.1'],
  twice: ['10.0.0.14', '198.51.100.14'],
};
const NAMES = 'a.example.com,b.example.com,c';
const [OUTSIDE, INSIDE, PUBLIC] = ['198.51.100', '172.16.0', '203.0.113'].map(
  (net) => `${net}.11,${net}.12,${net}.13`,
);
const findAddresses = (host: string) =>
  HOSTS[host] ? Promise.resolve(HOSTS[host]) : Promise.reject(new Error('ENOTFOUND'));
const init = (options = {}) =>
  new TestCluster().run(
    'init',
    (line, output) => runInit(line, output, findAddresses),
    Object.entries({ ...PLAIN, dir, ...options }).map(([name, value]) =>
      value === true ? `--${name}` : `--${name}=${value}`,
    ),
  );
const fileOf = (pod: string) => join(dir, pod, 'config.yaml');
const configOf = (pod: string) => readProxyConfig(fileOf(pod), {}).value;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'rehome-init-'));
});
afterEach(() => rmSync(dir, { recursive: true }));

test.each([
  {},
  { machines: 'fd00::1,fd00::2,fd00::3', trunk: '2001:db8::1', servers: '[fd00::9]:5060' },
  {
    trunk: 'sip.example.com;transport=tcp',
    'trunk-sources': '198.51.100.0/24',
    public: '203.0.113.1,203.0.113.2,203.0.113.3',
  },
  { machines: 'a.example.com,b.example.com,c', trunk: 'sip.example.com', servers: 'pbx.example.com' },
  { outside: OUTSIDE, inside: INSIDE },
  { floating: '10.0.0.10', relays: '10.0.0.31:2223,relay.example.com:2223', compose: true },
  { public: PUBLIC, floating: '10.0.0.10', relays: '10.0.0.11:2223,10.0.0.12:2223' },
  { public: PUBLIC, balancer: '10.0.0.100' },
  { balancer: BALANCER, trunk: 'sip.example.com', servers: 'pbx.example.com' },
  { balancer: '10.0.0.1, 10.0.0.1', 'balancer-tls': 'sip.example.com', relays: '10.0.0.31:2223' },
])('the machines for %j share one config without a warning, which only its owner reads', async (options) => {
  expect(await init(options)).toMatchObject({ code: 0, stderr: '' });
  expect(warningsAbout(configOf('edge-0'))).toEqual([]);
  expect(readFileSync(fileOf('edge-2'), 'utf8')).toBe(readFileSync(fileOf('edge-0'), 'utf8'));
  expect(configOf('edge-2')).toMatchObject({ pod: 'edge-2', dataDir: '/var/lib/rehome/edge-2' });
  expect(statSync(fileOf('edge-1')).mode & 0o777).toBe(0o600);
});

test.each([
  [{}, undefined],
  [{ 'trunk-sources': '198.51.100.0/24,203.0.113.9' }, ['198.51.100.0/24', '203.0.113.9']],
  [{ 'trunk-sources': 'in.carrier.example,0.0.0.0/0' }, undefined],
])('with %j, the trunk gets its own host, and has the sources %j', async (options, sources) => {
  await init(options);
  const trunk = configOf('edge-0').targets.find(({ name }) => name === 'trunk');
  expect([trunk.requestHost, trunk.sources]).toEqual(['Own', sources]);
});

test.each([
  [{}, ['10.0.0.12 10.0.0.12', '10.0.0.12 10.0.0.12']],
  [{ outside: OUTSIDE }, ['198.51.100.12 198.51.100.12', '10.0.0.12 10.0.0.12']],
  [{ inside: INSIDE, public: OUTSIDE }, ['10.0.0.12 198.51.100.12', '172.16.0.12 172.16.0.12']],
  [{ machines: NAMES }, ['0.0.0.0 10.0.0.12', '0.0.0.0 10.0.0.12']],
  [{ machines: NAMES, outside: OUTSIDE }, ['198.51.100.12 198.51.100.12', '0.0.0.0 10.0.0.12']],
  [
    { machines: 'x,y,z', outside: OUTSIDE, inside: INSIDE },
    ['198.51.100.12 198.51.100.12', '172.16.0.12 172.16.0.12'],
  ],
])('with %j, the listeners of the second machine bind and advertise %j', async (options, addresses) => {
  await init(options);
  expect(configOf('edge-1').listeners.map(({ advertise, bind }) => `${bind} ${advertise.address}`)).toEqual(
    addresses,
  );
});

test.each(['self', 'twice', 'unknown'])(
  'the machine %s keeps its name, which does not tell its address, and the output says what to do',
  async (name) => {
    const { stdout } = await init({ machines: `a.example.com,b.example.com,${name}` });
    expect(stdout.match(/\S+(?= has no single IPv4 address)/g)).toEqual([name]);
    expect(configOf('edge-2').listeners.map(({ advertise }) => advertise.address)).toEqual([name, name]);
  },
);

test('a name that stands for loopback gets the addresses of this machine', async () => {
  const own = Object.values(networkInterfaces()).flatMap((all) => all.map(({ address }) => address));
  expect(await findMachine('localhost')).toEqual(own);
});

test('tokens have a key of their own', async () => {
  await init();
  const { mesh, tokens } = configOf('edge-0');
  expect(new Set([...mesh.keys, ...tokens.keys].map(({ secret }) => secret)).size).toBe(2);
});

test('a draft of the config in another folder is planned with the variables of the file in force', async () => {
  await init();
  const draft = join(dir, 'draft.yaml');
  writeFileSync(draft, readFileSync(fileOf('edge-1'), 'utf8').replace('LeastCalls', 'Ordered'));
  const planned = await new TestCluster().run('plan', planConfigChange, [
    '-f',
    draft,
    '--from',
    fileOf('edge-1'),
  ]);
  expect(planned).toMatchObject({ code: 0, stdout: expect.stringContaining('balance') });
});

test('each cluster gets its own key, and none is overwritten', async () => {
  await init();
  await init({ name: 'other' });
  expect(configOf('other-0').mesh.keys).not.toEqual(configOf('edge-0').mesh.keys);
  expect((await init()).stderr).toContain('edge-0 exists');
});

test.each([
  { machines: '10.0.0.1,10.0.0.2' },
  { machines: "a,b,c'" },
  { machines: '10.0.0.1,10.0.0.2,10.0.3' },
  { witness: '10.0.0.14' },
  { floating: '10.0.0.11' },
  { floating: '10.0.0.21' },
  { balancer: '198.51.100.1' },
  { balancer: '198.51.100.1,10.0.0.11' },
  { balancer: '198.51.100.1,$(id)' },
  { balancer: BALANCER, machines: 'a,b,c' },
  { balancer: BALANCER, floating: '10.0.0.10' },
  { balancer: BALANCER, 'balancer-tls': '/etc/sip.pem' },
  { 'balancer-tls': 'sip.example.com' },
  { floating: '10.0.0.10', machines: 'a,b,c' },
  { floating: '10.0.0.10', interface: 'eth0 }' },
  { relays: '10.0.0.31' },
  { 'trunk-user': 'alice' },
  { 'trunk-user': 'alice', 'trunk-password-file': 'missing.txt' },
  { servers: '' },
  { name: "../'" },
  { public: '203.0.113.1' },
  { public: `${PUBLIC},203.0.113.31` },
  { public: PUBLIC, balancer: BALANCER },
  { public: PUBLIC, balancer: '10.0.0.100', floating: '10.0.0.10' },
  { outside: '198.51.100.11' },
  { inside: 'a,b,c' },
  { outside: OUTSIDE, floating: '10.0.0.10' },
  { inside: INSIDE, balancer: BALANCER },
  { 'trunk-sources': 'x"y' },
])('%j is refused, and nothing is written', async (options) => {
  expect([(await init(options)).code, readdirSync(dir)]).toEqual([2, []]);
});

test('two machines get a witness, and the refusal of two alone names that option', async () => {
  const machines = '10.0.0.11,10.0.0.12';
  expect((await init({ machines })).stderr).toContain('--witness');
  await init({ machines, witness: '10.0.0.13', floating: '10.0.0.10' });
  expect([configOf('edge-witness').role, readdirSync(join(dir, 'edge-witness'))]).toEqual([
    'witness',
    ['config.yaml', 'environment', 'rehome.service'],
  ]);
  expect(warningsAbout(configOf('edge-1'))).toEqual([]);
  expect(readFileSync(join(dir, 'edge-1/keepalived.conf'), 'utf8')).toMatch(
    /unicast_peer \{\s+10.0.0.11\s+\}/,
  );
});

test('a balancer leads only to the proxies, and needs no certificate unless TLS is asked for', async () => {
  await init({ machines: '10.0.0.11,10.0.0.14', witness: '10.0.0.13', balancer: BALANCER, compose: true });
  const folder = join(dir, 'edge-balancer');
  const text = readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('');
  expect(readdirSync(folder)).toEqual(['haproxy.cfg', 'nat.sh', 'rehome-nat.service']);
  expect(text).toMatch(/server edge-1 10.0.0.14:5060[^]*^pods=10.0.0.11,10.0.0.14$/m);
  expect(text).not.toMatch(/witness| crt /);
});

test('the login of a trunk is written beside each config, however its password was saved', async () => {
  const file = join(dir, 'password.txt');
  writeFileSync(file, '\ufeffp#ss: word\r\n');
  const { stdout } = await init({
    trunk: 'sip.example.com',
    'trunk-user': '4930123',
    'trunk-password-file': file,
    'trunk-register': true,
  });
  const password = join(dir, 'edge-2/trunk/password');
  expect([readFileSync(password, 'utf8'), statSync(password).mode & 0o777]).toEqual(['p#ss: word\n', 0o600]);
  expect(configOf('edge-2').targets[1]).toMatchObject({
    credentials: { directory: '/etc/rehome/trunk' },
    register: { address: expect.stringContaining('4930123@sip.example.com') },
  });
  expect(stdout).toContain('-t /etc/rehome/trunk trunk/*');
});

test('each relay gets its config, with its public address behind NAT, and a service in the Compose file', async () => {
  const relays = '10.0.0.31:2223,10.0.0.12:2224';
  const { stdout } = await init({ relays, public: `${PUBLIC},203.0.113.31`, compose: true });
  const read = (path: string) => readFileSync(join(dir, path), 'utf8');
  expect(read('edge-1/rtpengine.conf')).toMatch(
    /^listen-ng = 10.0.0.12:2224$[^]*;public\/10.0.0.12!203.0.113.12$/m,
  );
  expect(read('edge-relay-0/rtpengine.conf')).toContain(
    '= private/10.0.0.31;public/10.0.0.31!203.0.113.31\n',
  );
  const servicesOf = (folder: string) => Object.keys(parse(read(`${folder}/compose.yaml`)).services);
  expect(['edge-0', 'edge-1', 'edge-relay-0'].map(servicesOf)).toEqual([
    ['rehome'],
    ['rehome', 'rtpengine'],
    ['rtpengine'],
  ]);
  expect(configOf('edge-0').listeners.map(({ endpoints }) => endpoints.mediaInterface)).toEqual([
    'public',
    'private',
  ]);
  expect(stdout).toMatch(
    /in edge-relay-0, edge-1 [^]* rtpengine-daemon[^]*open 20000 to 29999 [^]*2223 or 2224/,
  );
});

test('a relay whose public address is not known gets no config, and the output says what to add', async () => {
  const { stdout } = await init({ relays: '10.0.0.31:2223', public: PUBLIC });
  expect(readdirSync(dir)).toEqual(['edge-0', 'edge-1', 'edge-2']);
  expect(stdout).toMatch(/No rtpengine.conf was written for 10.0.0.31:2223[^]*to --public/);
});

test.each(['floating', 'balancer'])(
  'behind NAT, --%s gives only the servers a lasting Contact',
  async (option) => {
    await init({ public: PUBLIC, [option]: '10.0.0.10' });
    const [outside, inside] = configOf('edge-1').listeners;
    expect([outside.contact, outside.advertise.address]).toEqual([undefined, '203.0.113.12']);
    expect([JSON.stringify(inside.contact), inside.bind]).toEqual([
      expect.stringContaining('10.0.0.10'),
      '0.0.0.0',
    ]);
    expect(readdirSync(join(dir, 'edge-1')).includes('keepalived.conf')).toBe(option === 'floating');
  },
);

test('a Compose file gives a drain as much time as the unit does', async () => {
  await init({ image: 'registry.example/rehome:1' });
  const { rehome } = parse(readFileSync(join(dir, 'edge-0/compose.yaml'), 'utf8')).services;
  expect([rehome.image, `TimeoutStopSec=${parseInt(rehome.stop_grace_period)}`]).toEqual([
    'registry.example/rehome:1',
    /TimeoutStopSec=.*/.exec(UNIT)[0],
  ]);
});

test('a Compose file sends the log to the journal, which is bounded and outlives the container', async () => {
  await init({ compose: true });
  const { rehome } = parse(readFileSync(join(dir, 'edge-0/compose.yaml'), 'utf8')).services;
  expect(rehome.logging).toEqual({ driver: 'journald', options: { tag: 'rehome' } });
});

test('commands find all pods and the token in a config, with its variables and key file beside it', async () => {
  await init();
  const { adminToken } = configOf('edge-1').http;
  const text = readFileSync(fileOf('edge-1'), 'utf8');
  writeFileSync(fileOf('edge-1'), text.replace(/keys:.*\n.*/, 'keyFile: mesh.keys'));
  writeFileSync(join(dir, 'edge-1/mesh.keys'), `first ${'k'.repeat(32)}\n`);
  expect(podsOfConfig(fileOf('edge-1'), null).map(({ token, url }) => [url.host, token])).toEqual(
    [12, 11, 13].map((host) => [`10.0.0.${host}:9090`, adminToken]),
  );
});

test('a pod in --url gets the token of a config only if it is in its roster, and has no other', async () => {
  await init();
  const text = readFileSync(fileOf('edge-1'), 'utf8');
  writeFileSync(fileOf('edge-1'), text.replace('$(POD_IP):9090', '0.0.0.0:9090'));
  const { adminToken } = configOf('edge-1').http;
  const pods = ['10.0.0.12', '10.0.0.11:9090', '10.0.0.99', '10.0.0.11:80', '10.0.0.13?token=given'].map(
    (url) => podAt(url, null),
  );
  expect(withTokenOf(fileOf('edge-1'), pods).map(({ token }) => token)).toEqual([
    adminToken,
    adminToken,
    null,
    null,
    'given',
  ]);
});

test('a check warns about a dataDir that cannot be written', async () => {
  await init();
  const example = readProxyConfig('examples/static/edge-0.yaml', {}).value;
  expect(setupWarnings({ ...configOf('edge-0'), dataDir: join(dir, 'new/folder') })).toEqual([]);
  expect(setupWarnings({ ...example, dataDir: join(fileOf('edge-0'), 'data') })).toEqual([
    expect.stringContaining('ENOTDIR'),
  ]);
});

test('the example unit has all settings of the one that is written', () => {
  const example = readFileSync('examples/static/rehome.service', 'utf8').split('\n');
  const settings = UNIT.split('\n').filter((line) => !line.startsWith('Exec'));
  expect(example).toEqual(expect.arrayContaining(settings));
});
