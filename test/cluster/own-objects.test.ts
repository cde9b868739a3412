import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import { NETWORK_POLICIES, PODS } from '../../src/kube/kinds.ts';
import { isRejection } from '../../src/operator/rejected-pods.ts';
import { createPod } from '../../src/operator/steps/objects.ts';
import type { Step } from '../../src/reconcile/step.ts';
import { SimulatedCluster } from '../unit/reconcile/world.ts';
import { ChartApi } from './chart-api.ts';
import { outputOf } from './chart-tools.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

const KINDS = ['Service', 'NetworkPolicy'];
const NAMESPACE = 'default';
const LISTENERS = [
  { name: 'public', transports: ['UDP', 'TCP'] },
  { name: 'Trunks_of.the-north', port: 5070 },
];
const EVERYTHING = {
  resources: { requests: { cpu: '100m' }, limits: { memory: '256Mi' } },
  imagePullSecrets: ['pull'],
  imagePullPolicy: 'Always',
  tolerations: [{ key: 'sip', operator: 'Exists' }],
  topologySpreadConstraints: [{ topologyKey: 'topology.kubernetes.io/zone' }],
  env: [{ name: 'ZONE', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
};
const SPECS: [string, Record<string, unknown>][] = [
  ['says nothing', {}],
  ['opens ports of the nodes', { service: { type: 'NodePort' }, portStep: 100 }],
  [
    'asks for a load balancer',
    {
      service: {
        type: 'LoadBalancer',
        loadBalancerClass: 'example.com/lb',
        annotations: { lb: 'yes' },
        loadBalancerSourceRanges: ['192.0.2.0/24'],
      },
      targets: [{ name: 'media', addresses: ['192.0.2.9'], credentials: { secretName: 'trunk.login' } }],
      routes: [],
      podTemplate: EVERYTHING,
    },
  ],
  ['takes the load balancer back', { service: { type: 'ClusterIP' }, networkPolicy: { enabled: true } }],
];

const api = new ChartApi();
beforeAll(async () => {
  await api.start();
  const label = 'pod-security.kubernetes.io/enforce=restricted';
  await outputOf(api.kubectl(['label', 'namespace', NAMESPACE, label]));
});
afterAll(async () => {
  await api.stop();
});

function appliedIn(steps: readonly Step[]): KubeObject[] {
  return steps.flatMap((step) =>
    step.type === 'applyObject' && KINDS.includes(step.object.kind) ? [step.object] : [],
  );
}

async function applied(object: KubeObject): Promise<KubeObject> {
  const apply = [
    'apply',
    '--server-side',
    '--force-conflicts',
    '--field-manager=rehome-operator',
    '-o=json',
    '-f=-',
  ];
  return JSON.parse(await outputOf(api.kubectl(apply, JSON.stringify(object)))) as KubeObject;
}

/** Applied one after the other, so that each one finds the objects of the previous one. */
test.each(SPECS)(
  'the objects of a cluster that %s are accepted, and need no further update',
  async (_, written) => {
    const cluster = new SimulatedCluster({ listeners: LISTENERS, ...written });
    const live = await outputOf(api.kubectl(['get', 'services,networkpolicies', '-o=json']));
    cluster.objects = (JSON.parse(live) as { items: KubeObject[] }).items;
    for (const object of appliedIn(cluster.plan().steps)) {
      const found = await applied(object);
      cluster.objects = [
        ...cluster.objects.filter(({ metadata }) => metadata.uid !== found.metadata.uid),
        found,
      ];
    }
    expect(cluster.objects.filter(({ metadata }) => metadata.name.startsWith('edge'))).toHaveLength(3);
    expect(appliedIn(cluster.plan().steps)).toEqual([]);
  },
);

test('a policy with an unknown field counts as rejected', async () => {
  const httpFrom = [{ namespace: 'monitoring' }];
  const { steps } = new SimulatedCluster({ networkPolicy: { httpFrom } }).plan();
  const [policy] = appliedIn(steps).filter(({ kind }) => kind === 'NetworkPolicy');
  if (policy === undefined) throw new Error('the plan has no NetworkPolicy');
  const client = api.client();
  const error: unknown = await client
    .apply(NETWORK_POLICIES, policy, { fieldManager: 'rehome-operator' })
    .catch((caught: unknown) => caught);
  client.close();
  expect(String(error)).toContain('from[0].namespace: field not declared in schema');
  expect(isRejection(error)).toBe(true);
});

test.each(SPECS)('the pods of a cluster that %s satisfy Pod Security restricted', async (_, written) => {
  const cluster = new SimulatedCluster({ listeners: LISTENERS, ...written });
  const pods = cluster.plan().steps.flatMap((step) => (step.type === 'createPod' ? [step.object] : []));
  expect(pods).toHaveLength(3);
  for (const pod of pods) {
    const create = ['create', '--dry-run=server', '--validate=strict', '-o=name', '-f=-'];
    const { code, stdout, stderr } = await api.kubectl(create, JSON.stringify(pod));
    expect([code, stdout.trim(), stderr]).toEqual([0, `pod/${pod.metadata.name}`, '']);
  }
});

test.each([
  ['no-range', undefined, { cpu: '250m', memory: '256Mi' }],
  ['low-limit', { default: { cpu: '100m' } }, { cpu: '100m', memory: '256Mi' }],
  ['high-requests', { defaultRequest: { cpu: '1' }, min: { memory: '1Gi' } }, { cpu: '1', memory: '1Gi' }],
  ['required-requests', { type: 'Pod', min: { cpu: '100m' } }, { cpu: '250m', memory: '256Mi' }],
])('in the namespace %s with the LimitRange %j, a pod requests %j', async (namespace, limit, requests) => {
  const limits = limit === undefined ? [] : [{ type: 'Container', ...limit }];
  const items = [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    { apiVersion: 'v1', kind: 'LimitRange', metadata: { name: 'range', namespace }, spec: { limits } },
  ];
  await outputOf(api.kubectl(['create', '-f=-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items })));
  const [step] = new SimulatedCluster().plan().steps.filter((each) => each.type === 'createPod');
  step.object.metadata.namespace = namespace;
  const client = api.client();
  await createPod({ api: client, writes: { record: () => undefined } }, step);
  const { spec } = await client.get(PODS, { namespace, name: step.name });
  client.close();
  expect(spec.containers[0].resources?.requests).toEqual(requests);
});
