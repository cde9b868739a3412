import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { readFile, ROOT } from '../../scripts/repository.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { pause, until } from '../../workbench/until.ts';
import { driverOf } from '../interop/drivers.ts';
import { KINDS } from '../interop/kinds.ts';
import { Program } from '../interop/program.ts';
import { E2eCluster } from './e2e-cluster.ts';
import { kubectlWith } from './kubectl.ts';
import { addressOfNode, addressTowards, doToNode, nodeReady, nodesCan, workerNodes } from './nodes.ts';
import { mustRun } from './run-command.ts';

const TIMEOUT_MS = 900_000;
/** Longer than a transaction. */
const REQUEST_MS = 35_000;
const REPLICAS = 3;
const BALANCER_PORT = 25_060;
const PASSWORD = 'a-long-password';
const LOGS = join(ROOT, 'build/interop/kubernetes');
/** HAProxy gives each node two of the six phones of a test. */
const USERS = Array.from({ length: 12 }, (_, index) => `phone-${index}`);

const hasPrograms = spawnSync('sh', ['-c', 'haproxy -v && pkg-config --exists sofia-sip-ua']).status === 0;
const runs = hasPrograms && nodesCan('kill', 'start') ? describe : describe.skip;

/** The recipe's config for a Service, with these addresses. */
function haproxyConfig(entrance, nodes) {
  const [defaults] = readFile('examples/recipes/one-address/haproxy.cfg').split('backend pods');
  const [section] = /^listen outside\n(?: .*\n)+/m.exec(readFile('docs/start/install-kubernetes.md'));
  // Only root can change its user.
  return (defaults + section)
    .replace(/^ +(?:user|group) haproxy\n/gm, '')
    .replace('198.51.100.1:5060', entrance)
    .replace(/10\.0\.0\.1(\d)/g, (_, number) => nodes[number - 1]);
}

runs('phones that no pod can dial, and a PBX, behind HAProxy and a Service', () => {
  const programs = [];
  let cluster, entrance, nodes, pbx;

  beforeAll(async () => {
    rmSync(LOGS, { recursive: true, force: true });
    mkdirSync(LOGS, { recursive: true });
    await mustRun(join(ROOT, '.ci/stacks'), ['sofia'], { timeoutMs: TIMEOUT_MS });
    nodes = await Promise.all((await workerNodes()).map(addressOfNode));
    const address = await addressTowards(nodes[0]);
    entrance = hostPort({ address, port: BALANCER_PORT });
    pbx = await Phone.open({ address, transport: 'TCP' });
    const listener = {
      name: 'public',
      transports: ['TCP'],
      contact: entrance,
      contactTransports: ['TCP'],
      proxyProtocol: { from: [address] },
      trusted: false,
      accounts: { secretName: 'accounts' },
    };
    const spec = {
      listeners: [listener],
      routes: [{ from: 'public', to: 'pbx', via: 'public' }],
      targets: [{ name: 'pbx', addresses: [`${hostPort(pbx.local)};transport=tcp`] }],
      services: [{ name: 'outside', type: 'NodePort', listeners: ['public'], nodePorts: { public: 30_060 } }],
    };
    const table = ['username,password', ...USERS.map((user) => `${user},${PASSWORD}`)].join('\n');
    cluster = await E2eCluster.start('one-address', {
      spec,
      secrets: { accounts: { 'accounts.csv': table } },
    });
  }, TIMEOUT_MS);

  afterEach(() => {
    for (const program of programs.splice(0)) program.stop();
  });

  afterAll(async () => {
    await pbx.close();
    for (const node of cluster.spareNodes(0)) await doToNode('start', node).catch(() => undefined);
    for (const node of cluster.spareNodes(0)) await nodeReady(node, true);
    await cluster.stop();
  }, TIMEOUT_MS);

  function start(name, command) {
    programs.push(new Program(undefined, command, join(LOGS, `${name}.log`)));
    return programs.at(-1);
  }

  /** The phone is on loopback, so only its own connection reaches it. */
  async function beginCall(user) {
    const port = BALANCER_PORT + 1 + USERS.indexOf(user);
    const login = { server: entrance, user, password: PASSWORD, expires: 3_600 };
    const account = { host: '127.0.0.1', port, transport: 'tcp', ...login };
    const phone = start(user, driverOf(KINDS['Sofia-SIP, TCP'], account, LOGS).command);
    await until(() => phone.output.includes('@registered'), REQUEST_MS, `${user} to register`);
    phone.type('call');
    await until(() => pbx.named(user)?.state === 'answered', REQUEST_MS, `the call of ${user}`);
    return { user, phone, call: pbx.named(user) };
  }

  /** Returns what has become of each call. Half of the phones hang up after the failure, and the PBX ends the other calls. */
  async function outcomesOf(users, fail) {
    await cluster.spread(REPLICAS);
    writeFileSync(join(LOGS, 'haproxy.cfg'), haproxyConfig(entrance, nodes));
    start('haproxy', ['haproxy', '-db', '-f', join(LOGS, 'haproxy.cfg')]);
    await cluster.settled(REPLICAS);
    const calls = [];
    for (const user of users) calls.push(await beginCall(user));
    await Promise.all([fail(), pause(REQUEST_MS)]);
    await cluster.settled(REPLICAS);

    const endsOver = ({ call, phone }) => [call.state === 'ended', phone.output.includes('@ended')];
    const dropped = calls.filter((each) => endsOver(each).some(Boolean));
    expect(calls.filter(({ call }) => call.ledger.reinvites().length > 0).length).toBeGreaterThan(0);
    for (const { phone } of calls.slice(0, REPLICAS)) phone.type('bye');
    for (const { call } of calls.slice(REPLICAS)) void call.bye();
    const outcomeOf = async (each) => {
      if (dropped.includes(each)) return 'dropped';
      const ended = until(() => endsOver(each).every(Boolean), REQUEST_MS, 'the BYE');
      return ended.then(
        () => 'BYE arrived',
        () => 'BYE lost',
      );
    };
    return Promise.all(calls.map(outcomeOf));
  }

  test(
    'keep their calls when a pod is deleted, and either end can hang up',
    async () => {
      const outcomes = await outcomesOf(USERS.slice(0, 6), async () => {
        const [{ metadata }] = await cluster.pods();
        await kubectlWith({ timeoutMs: TIMEOUT_MS }, 'delete', 'pod', '-n', cluster.namespace, metadata.name);
      });
      expect(outcomes).toEqual(Array(6).fill('BYE arrived'));
    },
    TIMEOUT_MS,
  );

  test(
    'keep their calls when a node is switched off, and either end can hang up',
    async () => {
      const outcomes = await outcomesOf(USERS.slice(6), async () => {
        const [node] = cluster.spareNodes(1);
        await doToNode('kill', node);
        await nodeReady(node, false);
      });
      expect(outcomes).toEqual(Array(6).fill('BYE arrived'));
    },
    TIMEOUT_MS,
  );
});
