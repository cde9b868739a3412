import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { readFile } from '../../scripts/repository.ts';
import { H } from '../../src/sip/index.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { openTls } from '../../workbench/phones/phone-socket.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { pause, until } from '../../workbench/until.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';
import { removeNamespace } from './e2e-cluster.ts';
import { kubectl, kubectlWait, kubectlWith, listObjects } from './kubectl.ts';
import { addressOfNode, addressTowards, workerNodes } from './nodes.ts';
import { installOperator } from './operator-release.ts';
import { PROGRAM_VOLUMES, programsObject, running } from './program-files.ts';
import { readSettings } from './settings.ts';

const NAMESPACE = 'rehome-e2e-recipes';
const TIMEOUT_MS = 300_000;
const WITHIN_MS = 60_000;
const NUMBER = '+4930123456';
/** The Service chooses one of three pods for each call, so among so many, some go to another node. */
const CALLS_OF_A_SERVER = 3;
const STRANGER = 'stranger';

const recipe = (name) => `examples/recipes/${name}/kubernetes.yaml`;

let nodes, addresses, machine, tls, servers;
let carriers = [];

function apply(...items) {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  return kubectlWith({ input }, 'apply', '--server-side', '-n', NAMESPACE, '-f', '-');
}

function pbxPod(name, nodeName) {
  const container = {
    name: 'pbx',
    ...running('pbx', readSettings().image),
    env: [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }],
    readinessProbe: { httpGet: { path: '/', port: 8080 }, periodSeconds: 1 },
    resources: { requests: { cpu: '100m' } },
  };
  const metadata = { name, labels: { app: name === STRANGER ? STRANGER : 'pbx' } };
  const spec = { nodeName, containers: [container], volumes: PROGRAM_VOLUMES };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec };
}

function pbxService(name) {
  const spec = { selector: { app: 'pbx' }, ports: [{ name: 'sip', port: 5060, protocol: 'UDP' }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec };
}

const secret = (name, stringData) => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData });

function deck(name) {
  const data = { [`${name}.csv`]: readFile(`examples/recipes/${name}.csv`) };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data };
}

beforeAll(async () => {
  await installOperator();
  await removeNamespace(NAMESPACE);
  await kubectl('create', 'namespace', NAMESPACE);
  nodes = await workerNodes();
  addresses = await Promise.all(nodes.map(addressOfNode));
  machine = await addressTowards(addresses[0]);
  servers = nodes.map((_, index) => `pbx-${index}`);
  const authority = new TestAuthority();
  const names = [machine, ...addresses].map((address) => `IP:${address}`).join();
  tls = { ...pemIn(authority.issue('all', names)), ca: authority.certificate };
  authority.remove();
  await apply(
    await programsObject('pbx'),
    ...['pbx', 'pbxs', 'livekit-sip'].map(pbxService),
    ...['carrier', 'telnyx', 'twilio', 'trunk'].map((name) => secret(name, { username: 'a', password: 'b' })),
    secret('edge-tls', { 'tls.crt': tls.cert, 'tls.key': tls.key, 'ca.crt': tls.ca }),
    ...['budget', 'standard'].map(deck),
    ...servers.map((name, index) => pbxPod(name, nodes[index])),
    pbxPod(STRANGER, nodes[0]),
  );
  await kubectlWait(WITHIN_MS / 1000, 'pods', '--all', '-n', NAMESPACE, '--for=condition=Ready');
}, TIMEOUT_MS);

afterEach(async () => {
  // The pods go first: as dependents of a deleted SipCluster, they would keep their host ports for half a minute.
  await kubectl('annotate', 'sipclusters', '--all', '-n', NAMESPACE, 'sip.rehome.dev/paused=');
  await kubectl('delete', 'pods', '-l', 'sip.rehome.dev/cluster', '-n', NAMESPACE, '--grace-period=1');
  await kubectl('delete', 'sipclusters', '--all', '-n', NAMESPACE);
  await Promise.all(carriers.map((phone) => phone.close()));
  carriers = [];
}, TIMEOUT_MS);

afterAll(() => removeNamespace(NAMESPACE), TIMEOUT_MS);

/** Opens a carrier on this machine for a target, and gives the target its address. */
async function openCarrier(target) {
  const transport = /;transport=(\w+)/.exec(target.addresses[0])?.[1].toUpperCase() ?? 'UDP';
  const outsideRule = (request) => {
    const headers = request.list(H.Contact).map((contact) => [H.Contact, contact]);
    return request.method === 'REGISTER' ? { status: 200, parts: { toTag: 'carrier', headers } } : undefined;
  };
  const openSocket = transport === 'TLS' ? openTls(tls) : undefined;
  const phone = await Phone.open({ address: machine, transport, outsideRule, openSocket });
  target.addresses = [`${hostPort(phone.local)};transport=${transport.toLowerCase()}`];
  if (target.sources) target.sources = [machine];
  if (transport === 'TLS') target.tls = { caSecretName: 'edge-tls' };
  return phone;
}

/**
 * Applies a shipped SipCluster with the suite's image and the addresses of this machine and the nodes, which have no
 * external ones. Resolves to it when it has these conditions; by default, when its calls are safe.
 */
async function start(file, change = (text) => text, conditions = ['Protected']) {
  const cluster = parse(
    change(readFile(file))
      .replaceAll('NodeExternalIP', 'HostIP')
      .replace('hostname: node-0', `hostname: ${nodes[0]}`)
      .replace('contact: 203.0.113.10', `contact: ${addresses[0]}`)
      .replace(/sources: \[(192\.0\.2\.0\/24|198\.51\.100\.5)\]/, `sources: [${machine}]`),
  );
  cluster.metadata.namespace = NAMESPACE;
  cluster.spec.image = readSettings().image;
  const outside = cluster.spec.targets.filter((target) => target.addresses);
  carriers = await Promise.all(outside.map(openCarrier));
  await apply(cluster);
  const name = `sipcluster/${cluster.metadata.name}`;
  for (const condition of ['Ready', ...conditions, 'Quorum', 'Applied'])
    await kubectlWait(WITHIN_MS / 1000, name, '-n', NAMESPACE, `--for=condition=${condition}`).catch(
      async () => {
        throw new Error(await kubectl('describe', name, '-n', NAMESPACE));
      },
    );
  return cluster;
}

async function ask(pod, page, body = {}) {
  const path = `/api/v1/namespaces/${NAMESPACE}/pods/${pod}:8080/proxy/${page}`;
  return JSON.parse(await kubectlWith({ input: JSON.stringify(body) }, 'create', '--raw', path, '-f', '-'));
}

/** Where the servers send their calls. */
async function insideAddress() {
  const services = await listObjects('services', NAMESPACE);
  const { spec } = services.find((each) => each.spec.ports.some(({ port }) => port === 5070));
  return { address: spec.clusterIP, port: 5070 };
}

const atCarriers = () => carriers.flatMap(({ calls }) => calls).filter(({ state }) => state === 'answered');

/** The server that has a call. */
async function busyServer() {
  let busy;
  const find = async () => {
    const states = await Promise.all(servers.map((server) => ask(server, 'state')));
    busy = servers.find((_, index) => states[index].includes('answered'));
    return busy !== undefined;
  };
  await until(find, WITHIN_MS, 'a call at a server');
  return busy;
}

/** The server transfers its call to the carrier, and the calls end. Either the pod dials the new party, or the carrier is asked to. */
async function transfer(server, side, { spec }) {
  const [party] = atCarriers();
  const headers = [[H.ReferTo, `tel:${NUMBER}`]];
  expect(await ask(server, 'request', { side, method: 'REFER', headers })).toBe(202);
  if (spec.targets.some(({ transfers }) => transfers === 'Handle')) {
    const hasLeft = async () => !(await ask(server, 'state')).includes('answered');
    await until(hasLeft, WITHIN_MS, 'the BYE at the server');
    expect(atCarriers()).toHaveLength(2);
  }
  expect((await party.bye()).status).toBe(200);
  await until(() => atCarriers().length === 0, WITHIN_MS, 'the BYEs');
}

describe('with a carrier outside the cluster and a server on each node,', () => {
  test.each([
    [recipe('voice-agents'), NUMBER],
    [recipe('pbx-farm'), NUMBER],
    [recipe('carrier-trunk'), NUMBER],
    [recipe('least-cost-routing'), undefined],
    [recipe('telnyx'), '+13125550100'],
    [recipe('twilio'), '+14155550100'],
    ['examples/carrier.yaml', NUMBER],
  ])(
    '%s carries the calls of both and a transfer, and refuses another pod',
    async (file, ownNumber) => {
      const cluster = await start(file);
      const { listeners, targets } = cluster.spec;
      const outbound = { to: await insideAddress(), name: NUMBER };
      const gapMs = targets.some(({ clusterCallsPerSecond }) => clusterCallsPerSecond === 1) ? 1100 : 0;
      const callOut = async (server) => {
        await pause(gapMs);
        expect(await ask(server, 'call', outbound)).toBe(200);
        await until(() => atCarriers().length === 1, WITHIN_MS, 'the ACK');
      };
      const hangUp = async (server, side) => {
        expect(await ask(server, 'request', { side, method: 'BYE' })).toBe(200);
        await until(() => atCarriers().length === 0, WITHIN_MS, 'the BYE');
      };
      const callIn = async (address) => {
        const call = carriers[0].place({ address, port: listeners[0].port ?? 5060 }, ownNumber);
        expect(await call.established).toBe(200);
        expect(addresses).toContain(call.farContact.split(':')[0]);
        return busyServer();
      };

      expect(await ask(STRANGER, 'call', outbound)).toBe(403);
      for (const server of servers.flatMap((each) => Array(CALLS_OF_A_SERVER).fill(each))) {
        await callOut(server);
        await hangUp(server, 'caller');
      }
      if (ownNumber === undefined) {
        await callOut(servers[0]);
        await transfer(servers[0], 'caller', cluster);
        return;
      }
      for (const address of addresses) await hangUp(await callIn(address), 'callee');
      await transfer(await callIn(addresses[0]), 'callee', cluster);
    },
    TIMEOUT_MS,
  );

  test(
    'hostNetwork would not do: the NAT of the nodes hides the servers, and their calls get 403',
    async () => {
      await start(recipe('pbx-farm'), (text) =>
        text.replace('hostPort: true, ', '').replace('spec:\n', '$&  hostNetwork: true\n'),
      );
      const statuses = [];
      for (const address of addresses)
        statuses.push(await ask(servers[0], 'call', { to: { address, port: 5070 }, name: NUMBER }));
      expect(statuses).toEqual([200, 403, 403]);
    },
    TIMEOUT_MS,
  );
});

describe('with hostNetwork and all peers outside the cluster,', () => {
  test(
    'examples/same-address.yaml carries a call through each of its pods, and the operator votes',
    async () => {
      await start('examples/same-address.yaml', undefined, ['UpToDate']);
      await kubectlWait(
        WITHIN_MS / 1000,
        'dialogshards',
        '--all',
        '-n',
        NAMESPACE,
        '--for=condition=Protected',
      );
      for (const port of [5060, 5160])
        expect(await carriers[0].place({ address: addresses[0], port }, NUMBER).established).toBe(200);
      const [{ status }] = await listObjects('sipclusters', NAMESPACE);
      expect(status.conditions.find(({ type }) => type === 'Quorum').message).toMatch(/^3 of 3 voters/);
      // Both pods share a node, so they protect their calls only from the loss of a pod.
      expect(status.conditions.find(({ type }) => type === 'Protected').reason).toBe('NodeHasMajority');
    },
    TIMEOUT_MS,
  );

  test(
    'the recipe for OpenAI starts beside the neighbours',
    async () => {
      await start(recipe('openai'));
      const [{ status }] = await listObjects('sipclusters', NAMESPACE);
      expect(status.readyReplicas).toBe(3);
    },
    TIMEOUT_MS,
  );

  test.each([
    ['mesh: 7946', /didn't have free ports.* It needs UDP 5060, 5070, 7946 and TCP .*spec\.ports/],
    ['http: 9090', /cannot bind .*TCP .*9090 on its node.*spec\.ports/],
  ])(
    'the status names the ports and a remedy if a neighbour has the port of %s',
    async (setting, text) => {
      const cluster = parse(`${readFile('examples/same-address.yaml')}  ports: { ${setting} }\n`);
      const { image } = readSettings();
      await apply({ ...cluster, spec: { ...cluster.spec, image, nodeSelector: undefined } });
      const isNamed = async () => text.test(await kubectl('describe', 'sipcluster', '-n', NAMESPACE));
      await until(isNamed, WITHIN_MS, 'the ports in the status');
      const [{ status }] = await listObjects('sipclusters', NAMESPACE);
      expect(status.conditions.find(({ type }) => type === 'Ready').message).toMatch(text);
    },
    TIMEOUT_MS,
  );
});
