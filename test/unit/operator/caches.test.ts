import { afterEach, describe, expect, test } from '@jest/globals';
import type { KubeApi } from '../../../src/kube/api.ts';
import {
  CONFIG_MAPS,
  DIALOG_SHARDS,
  ENDPOINT_SLICES,
  LEASES,
  NODES,
  PODS,
  SECRETS,
  SERVICES,
  SIP_CLUSTERS,
} from '../../../src/kube/kinds.ts';
import type { KubeLease, Node, Pod, Secret, Service } from '../../../src/kube/objects.ts';
import type { MemoryKubernetes } from '../../../workbench/kubernetes/api/memory-api.ts';
import { Caches } from '../../../src/operator/caches.ts';
import { observeService } from '../../../src/operator/observe.ts';
import { ownedMetadata } from '../../../src/reconcile/owner.ts';
import { systemClock } from '../../../src/runtime/clock.ts';
import { until } from '../../../workbench/until.ts';
import { forbiddingApi } from './forbidding-api.ts';
import { dialogShard, NAMESPACE, newKubernetes, NO_POLICY, sipCluster } from './memory.ts';

const KEY = `${NAMESPACE}/edge`;
const LIMIT_MS = 60_000;
const LEASE_REF = { namespace: 'kube-node-lease', name: 'n1' };
const running: Caches[] = [];

afterEach(async () => {
  for (const caches of running.splice(0)) await caches.stop();
});

async function kubernetes(): Promise<MemoryKubernetes> {
  const api = newKubernetes();
  const node: Node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' }, spec: {} };
  const lease: KubeLease = {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: LEASE_REF,
    spec: { renewTime: '2026-11-24T10:00:00.000000Z' },
  };
  await api.create(NODES, node);
  await api.create(LEASES, lease);
  await api.create(SIP_CLUSTERS, sipCluster('edge'));
  return api;
}

function open(
  api: KubeApi,
  changed: string[] = [],
  wallMs: () => number = Date.now,
  onRelist: (kind: string) => void = () => undefined,
): Caches {
  const caches = new Caches({
    api,
    namespace: '',
    policy: NO_POLICY,
    clock: systemClock,
    random: () => 0,
    wallMs,
    onRelist,
    onFailure: () => undefined,
  });
  caches.onChange = (key) => changed.push(key);
  running.push(caches);
  caches.start();
  return caches;
}

describe('the caches of the operator', () => {
  test('work without permission to read nodes, and list the nodes when it is granted', async () => {
    const forbidden = new Set(['nodes', 'leases']);
    const changed: string[] = [];
    const caches = open(forbiddingApi(await kubernetes(), forbidden), changed);
    await until(() => caches.missing.length === 0, LIMIT_MS, 'all else is read');
    expect(caches.objectsOf(KEY)).toMatchObject({
      nodes: [],
      nodesHidden: expect.stringContaining('nodes is forbidden'),
    });
    changed.length = 0;
    forbidden.clear();
    await until(() => caches.objectsOf(KEY)?.nodes.length === 1, LIMIT_MS, 'nodes are seen');
    expect(caches.objectsOf(KEY)?.nodesHidden).toBeUndefined();
    await until(() => changed.includes(KEY), LIMIT_MS, 'the cluster hears of it');
  });

  test('return only the names of pods that belong to a deleted cluster with the same name', async () => {
    const api = await kubernetes();
    const { uid = '' } = (await api.get(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' })).metadata;
    const pod = (name: string, owner: string): Pod => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { ...ownedMetadata({ name: 'edge', namespace: NAMESPACE, uid: owner }, name) },
      spec: { containers: [] },
    });
    // The other owner exists, so that Kubernetes does not delete its pod.
    const { metadata: other } = await api.create(SIP_CLUSTERS, sipCluster('other'));
    await api.create(PODS, pod('edge-0', other.uid ?? ''));
    await api.create(PODS, pod('edge-1', uid));
    const caches = open(api);
    await until(() => caches.missing.length === 0, LIMIT_MS, 'all is read');
    const objects = caches.objectsOf(KEY);
    expect(objects?.pods.map(({ metadata }) => metadata.name)).toEqual(['edge-1']);
    expect(objects?.takenNames).toEqual(['edge-0']);
  });

  test('contain objects of other clusters with a name that the cluster needs, and report their deletion', async () => {
    const api = await kubernetes();
    const metadata = {
      name: 'edge-proxy',
      namespace: NAMESPACE,
      labels: { 'sip.rehome.dev/cluster': 'other' },
    };
    await api.create(CONFIG_MAPS, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { a: 'b' } });
    await api.create(DIALOG_SHARDS, dialogShard('other', 'edge-03'));
    await api.create(DIALOG_SHARDS, dialogShard('edge', 'edge-04'));
    const changed: string[] = [];
    const caches = open(api, changed);
    await until(() => caches.missing.length === 0, LIMIT_MS, 'all is read');
    const { objects = [] } = caches.objectsOf(KEY) ?? {};
    expect(objects.map((object) => `${object.kind} ${object.metadata.name}`)).toEqual([
      'ConfigMap edge-proxy',
      'DialogShard edge-03',
    ]);
    expect(objects[0]).not.toHaveProperty('data');
    changed.length = 0;
    await api.delete(CONFIG_MAPS, metadata);
    await until(() => changed.includes(KEY), LIMIT_MS, 'the cluster is planned again');
  });

  test('contain no Secret but that with the keys, and report its changes to all clusters of the namespace', async () => {
    const api = await kubernetes();
    const secret = (name: string): Secret => ({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name, namespace: NAMESPACE },
      data: { 'edge.mesh': '', 'gone.tokens': '' },
    });
    const listed: unknown[] = [];
    const list = api.list.bind(api);
    api.list = async (kind, selection) => {
      const result = await list(kind, selection);
      if (kind.kind === 'Secret') listed.push(...result.items.map(({ metadata }) => metadata.name));
      return result;
    };
    await api.create(SECRETS, secret('release'));
    await api.create(SECRETS, secret('rehome-keys'));
    const changed: string[] = [];
    const caches = open(api, changed);
    await until(() => caches.missing.length === 0, LIMIT_MS, 'all is read');
    expect(listed).toEqual(['rehome-keys']);
    expect(caches.objectsOf(KEY)?.keySecret?.metadata.name).toBe('rehome-keys');
    expect(caches.keys()).toEqual([KEY]);
    changed.length = 0;
    await api.delete(SECRETS, { namespace: NAMESPACE, name: 'rehome-keys' });
    await until(() => changed.includes(KEY), LIMIT_MS, 'the cluster is planned again');
    expect(caches.objectsOf(KEY)?.keySecret).toBeUndefined();
  });

  test('report the last contact for EndpointSlices only while a cluster refers to a Service', async () => {
    const api = await kubernetes();
    const relisted: string[] = [];
    const caches = open(api, [], Date.now, (kind) => relisted.push(kind));
    const kinds = (): string[] => caches.lastContactMs().map(([kind]) => kind);
    await until(() => caches.missing.length === 0, LIMIT_MS, 'all is read');
    expect(kinds()).not.toContain('endpointslices');
    const ref = { namespace: NAMESPACE, name: 'edge' };
    const targets = [{ name: 'media', service: { name: 'media', port: 5060 } }];
    await api.patch(SIP_CLUSTERS, ref, [{ op: 'replace', path: '/spec/targets', value: targets }]);
    await until(() => relisted.includes('endpointslices'), LIMIT_MS, 'the endpoints are listed');
    expect(kinds()).toContain('endpointslices');
    await api.delete(SIP_CLUSTERS, ref);
    await until(() => !kinds().includes('endpointslices'), LIMIT_MS, 'the endpoints are left');
  });

  test('have the endpoints of a Service in another namespace only if its annotation allows that', async () => {
    const api = await kubernetes();
    const targets = [{ name: 'media', service: { name: 'pbx', namespace: 'office', port: 5060 } }];
    const ref = { namespace: 'office', name: 'pbx' };
    const service: Service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: ref,
      spec: { ports: [{ port: 5060 }] },
    };
    await api.create(SERVICES, service);
    await api.patch(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' }, [
      { op: 'replace', path: '/spec/targets', value: targets },
    ]);
    const caches = open(api);
    await until(() => caches.missing.length === 0, LIMIT_MS, 'all is read');
    const isAllowed = (): boolean | undefined => caches.objectsOf(KEY)?.serviceOf?.('office/pbx').isAllowed;
    await until(
      () => caches.objectsOf(KEY)?.serviceOf?.('office/pbx').isPending === false,
      LIMIT_MS,
      'the Service is read',
    );
    expect(isAllowed()).toBe(false);
    const allow = (value: string): Promise<unknown> =>
      api.patch(SERVICES, ref, [
        { op: 'add', path: '/metadata/annotations', value: { 'sip.rehome.dev/allow-from': value } },
      ]);
    await allow(`lab, ${NAMESPACE}`);
    await until(() => isAllowed() === true, LIMIT_MS, 'the namespace is allowed');
    await allow('lab');
    await until(() => isAllowed() === false, LIMIT_MS, 'the namespace is no longer allowed');
  });

  test.each([
    ['None', true],
    ['10.96.0.9', undefined],
  ])(
    'know whether the Service of a target with the cluster IP %s is headless',
    async (clusterIP, isHeadless) => {
      const api = await kubernetes();
      const metadata = { name: 'agents', namespace: NAMESPACE };
      const spec = { clusterIP, ports: [{ name: 'sip', protocol: 'UDP', port: 5060 }] };
      await api.create(SERVICES, { apiVersion: 'v1', kind: 'Service', metadata, spec });
      await api.patch(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' }, [
        {
          op: 'add',
          path: '/spec/targets/-',
          value: { name: 'agents', service: { name: 'agents', port: 'sip' } },
        },
      ]);
      const caches = open(api);
      const objects = () => caches.objectsOf(KEY)?.serviceOf?.(`${NAMESPACE}/agents`);
      await until(() => objects()?.service !== undefined, LIMIT_MS, 'the Service is known');
      expect(observeService(objects()).isHeadless).toBe(isHeadless);
    },
  );

  test.each([{ app: 'relay' }, {}])(
    'know the cordoned and deleted pods behind a Service with the selector %j',
    async (selector) => {
      const api = await kubernetes();
      const metadata = { name: 'relays', namespace: NAMESPACE };
      await api.create(SERVICES, { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector } });
      const target = { name: 'relays', service: { name: 'relays', port: 'ng' }, mediaRelays: {} };
      await api.patch(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' }, [
        { op: 'add', path: '/spec/targets/-', value: target },
      ]);
      const relay = { name: 'relay-a', namespace: NAMESPACE };
      const pod: Pod = {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { ...relay, labels: selector },
        spec: { containers: [] },
      };
      await api.create(PODS, pod);
      await api.create(ENDPOINT_SLICES, {
        apiVersion: 'discovery.k8s.io/v1',
        kind: 'EndpointSlice',
        addressType: 'IPv4',
        metadata: { ...relay, labels: { 'kubernetes.io/service-name': 'relays' } },
        endpoints: [
          { addresses: ['10.9.0.1'], nodeName: 'n1', targetRef: { kind: 'Pod', ...relay } },
          { addresses: ['10.9.0.2'], conditions: { ready: false, serving: true, terminating: true } },
        ],
        ports: [{ name: 'ng', protocol: 'UDP', port: 2223 }],
      });
      const changed: string[] = [];
      const caches = open(api, changed);
      const endpoints = (index = 0): unknown => {
        const objects = caches.objectsOf(KEY)?.serviceOf?.(`${NAMESPACE}/relays`);
        return objects && observeService(objects).endpoints[index];
      };
      await until(() => endpoints() !== undefined, LIMIT_MS, 'the endpoint is known');
      const known = {
        address: '10.9.0.1',
        portName: 'ng',
        port: 2223,
        transport: 'UDP',
        ready: true,
        node: 'n1',
      };
      expect(endpoints()).toEqual(known);
      expect(endpoints(1)).toMatchObject({ ready: false, cordoned: true });
      changed.length = 0;
      await api.patch(PODS, relay, [
        { op: 'add', path: '/metadata/annotations', value: { 'sip.rehome.dev/cordon': 'new kernel' } },
      ]);
      await until(() => changed.includes(KEY), LIMIT_MS, 'the cluster is planned again');
      expect(endpoints()).toEqual({ ...known, cordoned: true });
    },
  );

  test('keep only a few fields of nodes and of the Services of targets', async () => {
    const api = await kubernetes();
    const bulk = 'x'.repeat(100_000);
    const annotate = [{ op: 'add', path: '/metadata/annotations', value: { bulk } }] as const;
    const targets = [{ name: 'media', service: { name: 'pbx', port: 5060 } }];
    await api.patch(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' }, [
      { op: 'replace', path: '/spec/targets', value: targets },
    ]);
    const metadata = { name: 'pbx', namespace: NAMESPACE, annotations: { bulk } };
    await api.create(SERVICES, { apiVersion: 'v1', kind: 'Service', metadata, spec: {} });
    await api.patch(NODES, { namespace: '', name: 'n1' }, annotate);
    const caches = open(api);
    await until(() => caches.missing.length === 0, LIMIT_MS, 'all is read');
    await api.create(NODES, {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'n2', labels: { zone: 'a' }, annotations: { bulk } },
      spec: { unschedulable: true },
      status: {
        images: [{ names: [bulk] }],
        conditions: [{ type: 'Ready', status: 'False', message: bulk }],
      },
    });
    const service = (): unknown => caches.objectsOf(KEY)?.serviceOf?.(`${NAMESPACE}/pbx`).service;
    await until(
      () => caches.objectsOf(KEY)?.nodes.length === 2 && service() !== undefined,
      LIMIT_MS,
      'all is seen',
    );
    const objects = caches.objectsOf(KEY);
    expect(objects?.nodes[1]).toMatchObject({
      metadata: { labels: { zone: 'a' } },
      spec: { unschedulable: true },
    });
    expect(JSON.stringify([objects, service()]).length).toBeLessThan(3000);
  });

  test('are incomplete without permission to read any other kind', async () => {
    const caches = open(forbiddingApi(await kubernetes(), new Set(['secrets'])));
    await until(() => caches.missing.length === 1, LIMIT_MS, 'all else is read');
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect(caches.missing).toEqual(['secrets']);
  });

  test('record the renewal of a node Lease by the clock of the operator', async () => {
    const api = await kubernetes();
    let nowMs = 5000;
    const caches = open(api, [], () => nowMs);
    const heardAtMs = (): number | undefined => caches.objectsOf(KEY)?.nodesRenewedAtMs?.get('n1');
    await until(() => heardAtMs() === 5000, LIMIT_MS, 'the Lease is seen');
    nowMs = 9000;
    const renew = (value: string): Promise<unknown> =>
      api.patch(LEASES, LEASE_REF, [{ op: 'add', path: '/spec/renewTime', value }]);
    await api.patch(LEASES, LEASE_REF, [{ op: 'add', path: '/metadata/labels', value: { a: 'b' } }]);
    // The clock of the node is an hour behind.
    await renew('2026-11-24T09:00:00.000000Z');
    await until(() => heardAtMs() !== 5000, LIMIT_MS, 'the renewal is seen');
    expect(heardAtMs()).toBe(9000);
  });

  test('return nodes without their renewals if Leases are forbidden', async () => {
    const caches = open(forbiddingApi(await kubernetes(), new Set(['leases'])));
    await until(() => caches.missing.length === 0, LIMIT_MS, 'all else is read');
    expect(caches.objectsOf(KEY)?.nodes).toHaveLength(1);
    expect(caches.objectsOf(KEY)?.nodesRenewedAtMs).toBeUndefined();
  });
});
