import { expect, test } from '@jest/globals';
import { ENDPOINT_SLICES, SERVICES } from '../../src/kube/kinds.ts';
import type { EndpointSlice } from '../../src/kube/objects.ts';
import type { PodDetails } from '../../src/schema/reports/pod-report.ts';
import { until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { NAMESPACE } from './cluster-fleet.ts';
import { CALLS, openScene } from './fleet-scene.ts';

const TIMEOUT_MS = 240_000;
const SHOWN_MS = 60_000;
const METADATA = { namespace: NAMESPACE, name: 'agents' };
/** The API server accepts no endpoint on loopback. Nothing is sent to this one, because its target has no route. */
const ENDPOINT = { addresses: ['192.0.2.21'] };
const PORTS = [{ name: 'sip', protocol: 'UDP', port: 5060 }];
const CORDON = 'sip.rehome.dev/cordon-servers';

nightlyDescribe('all pods', () => {
  const scene = openScene();

  async function urls(path: string): Promise<string[]> {
    return (await scene.fleet.pods()).map(({ metadata, status }) => {
      const url = new URL(path, `http://${status?.podIP ?? ''}:9090`);
      url.searchParams.set('token', metadata.uid ?? '');
      return url.href;
    });
  }

  /** Waits until all pods show the state and the calls of the server of a target like this. */
  async function untilShown(name: string, shown: string): Promise<void> {
    const isShownAt = async (url: string): Promise<boolean> => {
      const { targets = [] } = (await (await fetch(url)).json()) as PodDetails;
      const server = targets.find(({ target }) => target === name);
      return `${String(server?.drains ?? server?.state)}: ${String(server?.calls)}` === shown;
    };
    const pages = await urls('/debug/status');
    await until(async () => (await Promise.all(pages.map(isShownAt))).every(Boolean), SHOWN_MS, shown);
  }

  async function setEndpoint(fields: object): Promise<void> {
    const value = [{ ...ENDPOINT, ...fields }];
    await scene.fleet.api.patch(ENDPOINT_SLICES, METADATA, [{ op: 'add', path: '/endpoints', value }]);
  }

  async function addService(): Promise<void> {
    const { api, phones } = scene.fleet;
    await api.create(SERVICES, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: METADATA,
      spec: { ports: PORTS },
    });
    await api.create(ENDPOINT_SLICES, {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...METADATA, labels: { 'kubernetes.io/service-name': 'agents' } },
      addressType: 'IPv4',
      endpoints: [ENDPOINT],
      ports: PORTS,
    } satisfies EndpointSlice);
    await scene.fleet.apply({
      spec: `  failover: { suspectAfter: 6s }
  targets:
    - { name: phones, addresses: ["${phones.target}"], whenServerLost: HangUp }
    - { name: agents, service: { name: agents, port: sip } }`,
    });
  }

  test(
    'follow the endpoints of a Service, the cordon of their node, and the annotation that cordons a server',
    async () => {
      const { fleet } = scene;
      await addService();
      await untilShown('agents', 'up: 0');
      await setEndpoint({ conditions: { ready: false } });
      await untilShown('agents', 'unready: 0');
      const used = (await fleet.pods()).map(({ spec }) => spec.nodeName);
      const nodes = (await fleet.kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].metadata.name}')).split(
        ' ',
      );
      const nodeName = nodes.find((node) => !used.includes(node)) ?? '';
      await setEndpoint({ nodeName });
      await fleet.kubectl('cordon', nodeName);
      await untilShown('agents', 'its node is cordoned: 0');

      const [url = ''] = await urls('/servers/drain?target=agents');
      const drained = fetch(url);
      await setEndpoint({ conditions: { ready: false, serving: false, terminating: true } });
      await untilShown('agents', 'its pod is terminating: 0');
      expect((await drained).status).toBe(200);

      await fleet.kubectl('annotate', 'sipcluster', 'edge', `${CORDON}=${fleet.phones.target}`);
      await untilShown('phones', `cordoned: ${String(CALLS)}`);
      expect(await fleet.useAll(scene.calls)).toEqual([]);
      await fleet.kubectl('annotate', 'sipcluster', 'edge', `${CORDON}-`);
      await untilShown('phones', 'up: 0');
    },
    TIMEOUT_MS,
  );
});
