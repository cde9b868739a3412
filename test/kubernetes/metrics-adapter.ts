import { once } from 'node:events';
import { createServer } from 'node:https';
import { pemIn, TestAuthority } from '../test-authority.ts';
import type { E2eCluster } from './e2e-cluster.ts';
import { applyObjects, kubectl, kubectlWait, listObjects, tryKubectl } from './kubectl.ts';
import { addressOfNode, addressTowards } from './nodes.ts';

const GROUP = 'custom.metrics.k8s.io';
const VERSION = 'v1beta2';
const API_SERVICE = `${VERSION}.${GROUP}`;
const ROOT = `/apis/${GROUP}/${VERSION}`;
const AVAILABLE_WITHIN_SECONDS = 60;

const RESOURCES = {
  kind: 'APIResourceList',
  apiVersion: 'v1',
  groupVersion: `${GROUP}/${VERSION}`,
  resources: [{ name: 'pods/rehome_dialogs', namespaced: true, kind: 'MetricValueList', verbs: ['get'] }],
};

/**
 * Stands in for Prometheus and prometheus-adapter: serves `rehome_dialogs` of a cluster's pods as a custom metric of Kubernetes, from this
 * machine. Resolves to a function that removes it. `onRead` is awaited each time that the autoscaler reads the metric.
 */
export async function startMetricsAdapter(cluster: E2eCluster, onRead: () => Promise<void>) {
  const { namespace } = cluster;
  const address = await addressTowards(await addressOfNode(cluster.nodes[0]));
  const authority = new TestAuthority();
  const pem = pemIn(authority.issue('adapter', `DNS:adapter.${namespace}.svc`));

  async function answerTo({ pathname, searchParams }: URL) {
    if (pathname === ROOT) return RESOURCES;
    if (decodeURIComponent(pathname) !== `${ROOT}/namespaces/${namespace}/pods/*/rehome_dialogs`)
      return undefined;
    await onRead();
    return metricValues(namespace, searchParams);
  }

  const server = createServer(pem, async (request, response) => {
    const body = await answerTo(new URL(request.url, 'https://adapter')).catch(() => undefined);
    response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }).listen(0, address);
  await once(server, 'listening');
  const service = { name: 'adapter', namespace };
  await applyObjects(
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: service,
      spec: { type: 'ExternalName', externalName: address },
    },
    {
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: API_SERVICE },
      spec: {
        group: GROUP,
        version: VERSION,
        groupPriorityMinimum: 100,
        versionPriority: 100,
        service: { ...service, port: server.address().port },
        caBundle: Buffer.from(authority.certificate).toString('base64'),
      },
    },
  );
  authority.remove();
  const stop = async () => {
    server.close();
    server.closeAllConnections();
    // No namespace can be deleted while an APIService does not answer.
    await kubectl('delete', 'apiservice', API_SERVICE);
  };
  try {
    await kubectlWait(AVAILABLE_WITHIN_SECONDS, `apiservice/${API_SERVICE}`, '--for=condition=Available');
  } catch (error) {
    await stop();
    throw error;
  }
  return stop;
}

/** For each pod that answers, the sum of its series that have the labels of the request. */
async function metricValues(namespace: string, query: URLSearchParams) {
  const termsOf = (name: string) =>
    query
      .get(name)
      ?.split(',')
      .map((term) => term.split('=')) ?? [];
  const pods = (await listObjects('pods', namespace)).filter(({ metadata }) =>
    termsOf('labelSelector').every(([key, value]) => metadata.labels?.[key] === value),
  );
  const items = pods.map(async ({ metadata: { name } }) => {
    const path = `/api/v1/namespaces/${namespace}/pods/${name}:9090/proxy/metrics`;
    const { stdout } = await tryKubectl('get', '--raw', path, '--request-timeout=5s');
    const series = [...stdout.matchAll(/^rehome_dialogs\{(.*)\} (\d+)$/gm)].filter(([, labels]) =>
      termsOf('metricLabelSelector').every(([key, value]) => labels.includes(`${key}="${value}"`)),
    );
    if (series.length === 0) return [];
    return {
      describedObject: { apiVersion: 'v1', kind: 'Pod', namespace, name },
      metric: { name: 'rehome_dialogs' },
      timestamp: new Date().toISOString(),
      value: String(series.reduce((sum, [, , count]) => sum + Number(count), 0)),
    };
  });
  const apiVersion = `${GROUP}/${VERSION}`;
  return { kind: 'MetricValueList', apiVersion, metadata: {}, items: (await Promise.all(items)).flat() };
}
