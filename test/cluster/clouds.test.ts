import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { NODES, PODS, SERVICES, SIP_CLUSTERS } from '../../src/kube/kinds.ts';
import type { SipClusterStatus } from '../../src/schema/resources/sip-cluster.ts';
import { podAt } from '../../workbench/demo/demo-view.ts';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import { until } from '../../workbench/until.ts';
import { readFile } from '../../scripts/repository.ts';
import { PUBLIC_PORT } from '../sipp/local/talking-fleet.ts';
import { cloudManifests } from './clouds-recipe.ts';
import { ClusterFleet, NAMESPACE } from './cluster-fleet.ts';

jest.setTimeout(300_000);
const WITHIN_MS = 90_000;
/** Without `dns.lag`, a pod without calls would have exited by then. */
const PAST_DRAIN_MS = 5000;
const KEY = 'example.com/address';

let fleet: ClusterFleet;
let nat: Socket[] = [];

beforeAll(async () => {
  fleet = await ClusterFleet.start({
    shards: 3,
    isIncomplete: true,
    values: 'policy.hostNetwork=true',
    advertise: `{ from: Annotation, annotation: ${KEY} }`,
    spec: '  failover: { suspectAfter: 6s }\n  dns: { lag: 5m, podNames: true }',
  });
});

afterAll(async () => {
  for (const socket of nat) socket.close();
  await fleet.stop();
});

const ref = (name: string): { namespace: string; name: string } => ({ namespace: NAMESPACE, name });
const annotate = (pod: string, value: string): Promise<string> =>
  fleet.kubectl('annotate', '--overwrite', 'pod', pod, `${KEY}=${value}`);

/** Waits until a part of the status of a SipCluster, as JSON, contains a text. */
async function untilStatus(cluster: string, part: keyof SipClusterStatus, text: string): Promise<void> {
  let shown = '';
  const has = async (): Promise<boolean> => {
    shown = JSON.stringify((await fleet.api.get(SIP_CLUSTERS, ref(cluster))).status?.[part] ?? '');
    return shown.includes(text);
  };
  await until(has, WITHIN_MS, text).catch((error: unknown) => {
    throw new Error(`${String(error)}: ${shown}`, { cause: error });
  });
}

/** Opens a public address of a pod, for the callers. The pod sees them at another address than its own public one. */
async function openNat(address: string, pod: SocketAddress): Promise<Socket[]> {
  const [outside, inside] = [createSocket('udp4'), createSocket('udp4')];
  const callers = fleet.phones.callers.local;
  outside.on('message', (datagram) => {
    inside.send(datagram, pod.port, pod.address);
  });
  inside.on('message', (datagram) => {
    outside.send(datagram, callers.port, callers.address);
  });
  await once(outside.bind(PUBLIC_PORT, address), 'listening');
  await once(inside.bind(0, callers.address), 'listening');
  return [outside, inside];
}

test('pods wait for their annotation without a restart, and the status says what is wrong with it', async () => {
  await untilStatus('edge', 'pods', `it has no address to advertise: it lacks the annotation ${KEY}`);
  await annotate('edge-1', 'no address');
  await untilStatus(
    'edge',
    'message',
    `edge-1 has no address to advertise: its annotation ${KEY} must be host`,
  );
  await untilStatus('edge', 'conditions', '3 of 3 voters');
  expect((await fleet.api.get(SIP_CLUSTERS, ref('edge'))).status?.readyReplicas).toBe(0);

  for (const pod of await fleet.pods()) await annotate(pod.metadata.name, podAt(pod, PUBLIC_PORT).address);
  await fleet.settled(3);
  const restarts = (await fleet.pods()).map(({ status }) => status?.containerStatuses?.[0]?.restartCount);
  expect(restarts).toEqual([0, 0, 0]);
  expect((await fleet.pod('edge-0')).spec).toMatchObject({ hostname: 'edge-0', subdomain: 'edge-pods' });
});

test('a pod whose annotation is edited during calls takes the new address, and no request is lost', async () => {
  const pod = await fleet.pod('edge-0');
  const address = `127.0.${String(fleet.network)}.250`;
  nat = await openNat(address, podAt(pod, PUBLIC_PORT));
  const calls = await fleet.hold(24);
  const contacts = (): string[] => calls.map(({ caller }) => caller.farContact.split(':')[0] ?? '');
  const faults = await fleet.faultsWhile(calls, async () => {
    await annotate('edge-0', address);
    await until(() => contacts().includes(address), WITHIN_MS, 'calls to return to the new address');
    await fleet.settled(3);
  });
  expect(faults).toEqual([]);
  expect(contacts()).not.toContain(podAt(pod, PUBLIC_PORT).address);
  expect((await fleet.pod('edge-0')).metadata.uid).toBe(pod.metadata.uid);
  await untilStatus('edge', 'pods', `"address":"${address}","listener":"public"`);
  expect(await fleet.useAll(calls)).toEqual([]);
});

test('a deleted pod passes new calls on for dns.lag', async () => {
  const pod = await fleet.pod('edge-2');
  await fleet.api.delete(PODS, ref('edge-2'), {});
  await until(async () => (await fleet.shardsOf('edge-2')).length === 0, WITHIN_MS, 'its shards to move');
  await pause(PAST_DRAIN_MS);
  expect(await fleet.useAll(await fleet.hold(4, [pod]))).toEqual([]);
});

test('a load balancer without an address shows the warning of its provider, and is deleted with its entry', async () => {
  const services = [{ name: 'lb', type: 'LoadBalancer', listeners: ['public'] }];
  await fleet.api.patch(SIP_CLUSTERS, ref('edge'), [{ op: 'add', path: '/spec/services', value: services }]);
  await untilStatus('edge', 'conditions', 'Service edge-lb has no address; it has UDP and TCP ports');
  const names = async (): Promise<string[]> =>
    (await fleet.api.list(SERVICES, { namespace: NAMESPACE })).items.map(({ metadata }) => metadata.name);
  await until(async () => (await names()).includes('edge-lb'), WITHIN_MS, 'the Service');

  const { uid } = (await fleet.api.get(SERVICES, ref('edge-lb'))).metadata;
  // Controllers of providers use the core API for Events.
  const event = {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'edge-lb.1' },
    involvedObject: { kind: 'Service', ...ref('edge-lb'), uid },
    type: 'Warning',
    reason: 'SyncLoadBalancerFailed',
    message: 'no quota',
  };
  await fleet.kubectlWith(JSON.stringify(event), 'create', '-f', '-');
  await untilStatus('edge', 'conditions', 'its provider reports SyncLoadBalancerFailed: no quota');

  const value = { ingress: [{ ip: '203.0.113.9' }] };
  const assigned = [{ op: 'add', path: '/status/loadBalancer', value }] as const;
  await fleet.api.patch(SERVICES, ref('edge-lb'), assigned, { subresource: 'status' });
  await untilStatus('edge', 'conditions', 'Service edge-lb has 203.0.113.9');

  await fleet.api.patch(SIP_CLUSTERS, ref('edge'), [{ op: 'remove', path: '/spec/services' }]);
  await until(async () => !(await names()).includes('edge-lb'), WITHIN_MS, 'the Service to be deleted');
  expect(await names()).toEqual(['edge', 'edge-mesh', 'edge-pods', 'edge-ready', 'kubernetes']);
});

test('a pod of the recipe waits until its node has a reserved address', async () => {
  const [manifest] = cloudManifests();
  const targets = ['pbx', 'carrier'].map((name) => ({ name, addresses: [fleet.phones.target] }));
  const spec = { ...manifest?.spec, replicas: 1, targets };
  const [node = ''] = (await fleet.api.list(NODES, {})).items.map(({ metadata }) => metadata.name);
  const give = (address: string): Promise<unknown> => {
    const patch = [
      { op: 'add', path: '/status/addresses/0', value: { type: 'ExternalIP', address } },
    ] as const;
    return fleet.api.patch(NODES, { namespace: '', name: node }, patch, { subresource: 'status' });
  };
  await fleet.kubectl('label', 'node', node, 'pool=sip');
  await give('198.51.100.7');
  await fleet.kubectlWith(JSON.stringify({ ...manifest, spec }), 'apply', '-f', '-');
  await untilStatus('calls', 'message', `198.51.100.7 of node ${node} is not in reservedAddresses`);

  await give('203.0.113.7');
  await untilStatus('calls', 'phase', 'Ready');
  const [, path = ''] = /-o (jsonpath=.*)/.exec(readFile('docs/start/clouds.md').replaceAll("'", '')) ?? [];
  expect(await fleet.kubectl('get', 'sipcluster', 'calls', '-o', path)).toBe('203.0.113.7');
  expect((await fleet.api.get(SERVICES, ref('calls-ready'))).spec.clusterIP).toBe('None');
});
