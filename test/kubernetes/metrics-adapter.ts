import { once } from 'node:events';
import { createServer } from 'node:https';
import { pemIn, TestAuthority } from '../test-authority.ts';
import type { E2eCluster } from './e2e-cluster.ts';
import { applyObjects, kubectl, kubectlWait, listObjects, tryKubectl } from './kubectl.ts';
import { addressOfNode, addressTowards } from './nodes.ts';

const AVAILABLE_WITHIN_SECONDS = 60;

/** Stands in for Prometheus and prometheus-adapter: `rehome_dialogs` of the pods, as a custom metric. */
export const CALLS = {
  group: 'custom.metrics.k8s.io',
  version: 'v1beta2',
  resource: { name: 'pods/rehome_dialogs', kind: 'MetricValueList', verbs: ['get'] },
  path: 'pods/*/rehome_dialogs',
  kind: 'MetricValueList',
  itemOf: callsOf,
};

/** Stands in for metrics-server: the CPU use of the pods, as their kubelets measure it. */
export const CPU = {
  group: 'metrics.k8s.io',
  version: 'v1beta1',
  resource: { name: 'pods', kind: 'PodMetrics', verbs: ['list'] },
  path: 'pods',
  kind: 'PodMetricsList',
  itemOf: cpuOf,
};

/**
 * Serves a metric of a cluster's pods to Kubernetes, from this machine. Resolves to a function that removes it. `onRead` is awaited each
 * time that the autoscaler reads the metric.
 */
export async function startMetricsAdapter(
  cluster: E2eCluster,
  metric: typeof CALLS,
  onRead: () => Promise<void>,
) {
  const { group, version } = metric;
  const [apiVersion, apiService] = [`${group}/${version}`, `${version}.${group}`];
  const { namespace } = cluster;
  const address = await addressTowards(await addressOfNode(cluster.nodes[0]));
  const authority = new TestAuthority();
  const pem = pemIn(authority.issue('adapter', `DNS:adapter.${namespace}.svc`));

  async function answerTo({ pathname, searchParams }: URL) {
    const resources = [{ ...metric.resource, namespaced: true }];
    if (pathname === `/apis/${apiVersion}`)
      return { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: apiVersion, resources };
    if (decodeURIComponent(pathname) !== `/apis/${apiVersion}/namespaces/${namespace}/${metric.path}`)
      return undefined;
    await onRead();
    const pods = (await listObjects('pods', namespace)).filter(({ metadata }) =>
      termsOf(searchParams, 'labelSelector').every(([key, value]) => metadata.labels?.[key] === value),
    );
    const items = await Promise.all(pods.map((pod) => metric.itemOf(pod, searchParams)));
    return { kind: metric.kind, apiVersion, metadata: {}, items: items.filter(Boolean) };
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
      metadata: { name: apiService },
      spec: {
        group,
        version,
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
    await kubectl('delete', 'apiservice', apiService);
  };
  try {
    await kubectlWait(AVAILABLE_WITHIN_SECONDS, `apiservice/${apiService}`, '--for=condition=Available');
  } catch (error) {
    await stop();
    throw error;
  }
  return stop;
}

function termsOf(query: URLSearchParams, name: string): string[][] {
  return (
    query
      .get(name)
      ?.split(',')
      .map((term) => term.split('=')) ?? []
  );
}

/** The sum of a pod's series that have the labels of the request; undefined if it does not answer. */
async function callsOf({ metadata: { name, namespace } }, query: URLSearchParams) {
  const path = `/api/v1/namespaces/${namespace}/pods/${name}:9090/proxy/metrics`;
  const { stdout } = await tryKubectl('get', '--raw', path, '--request-timeout=5s');
  const series = [...stdout.matchAll(/^rehome_dialogs\{(.*)\} (\d+)$/gm)].filter(([, labels]) =>
    termsOf(query, 'metricLabelSelector').every(([key, value]) => labels.includes(`${key}="${value}"`)),
  );
  if (series.length === 0) return undefined;
  return {
    describedObject: { apiVersion: 'v1', kind: 'Pod', namespace, name },
    metric: { name: 'rehome_dialogs' },
    timestamp: new Date().toISOString(),
    value: String(series.reduce((sum, [, , count]) => sum + Number(count), 0)),
  };
}

/** The CPU use of a pod's container; undefined until its kubelet has measured it. */
async function cpuOf({ metadata: { name, namespace, labels, uid }, spec }) {
  if (spec.nodeName === undefined) return undefined;
  const path = `/api/v1/nodes/${spec.nodeName}/proxy/stats/summary?only_cpu_and_memory=true`;
  const { pods } = JSON.parse(await kubectl('get', '--raw', path));
  const { cpu } = pods.find(({ podRef }) => podRef.uid === uid)?.containers?.[0] ?? {};
  if (!cpu?.usageNanoCores) return undefined;
  const containers = [{ name: 'proxy', usage: { cpu: `${cpu.usageNanoCores}n` } }];
  return { metadata: { name, namespace, labels }, timestamp: cpu.time, window: '15s', containers };
}
