import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import type { ObjectMeta } from '../../src/schema/resources/object-type.ts';
import { checkSipClusterName, parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import type { SipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { networkPolicy } from '../../src/reconcile/network/network.ts';
import { HELM, objectsIn, outputOf, runTool, type Ended, type Rendered } from './chart-tools.ts';
import { MEDIA_RELAYS, VALUES_CASES, type ValuesCase } from './chart-values.ts';

const WIDE = [
  'ClusterRole',
  'ClusterRoleBinding',
  'CustomResourceDefinition',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
];

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-chart-'));
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

function template(chart: ValuesCase['chart'], values: Record<string, unknown>): Promise<Ended> {
  return withValues(values, (file) => ['template', 'rehome', `helm/${chart}`, '-n', 'sip', '-f', file]);
}

function withValues(values: Record<string, unknown>, args: (file: string) => string[]): Promise<Ended> {
  const file = join(folder, 'values.json');
  writeFileSync(file, JSON.stringify(values));
  return runTool(HELM, args(file));
}

async function rendered(chart: ValuesCase['chart'], values: Record<string, unknown>): Promise<Rendered[]> {
  return objectsIn(await outputOf(template(chart, values)));
}

function ofKind(objects: readonly Rendered[], kind: string): Rendered[] {
  return objects.filter((object) => object.kind === kind);
}

describe.each([...VALUES_CASES, MEDIA_RELAYS])('$name', ({ chart, values }) => {
  test('passes helm lint --strict', async () => {
    const { code, stdout } = await withValues(values, (file) => [
      'lint',
      '--strict',
      `helm/${chart}`,
      '-f',
      file,
    ]);
    expect(stdout).toContain('1 chart(s) linted, 0 chart(s) failed');
    expect(code).toBe(0);
  });

  test('has the recommended labels of Kubernetes, and selects by name, instance and component only', async () => {
    const objects = await rendered(chart, values);
    expect(objects.length).toBeGreaterThan(0);
    for (const { metadata, kind } of objects) {
      const labels = metadata.labels ?? {};
      expect([kind, labels['app.kubernetes.io/instance']]).toEqual([kind, 'rehome']);
      expect(labels['app.kubernetes.io/part-of']).toBe('rehome');
    }
    for (const { spec } of ofKind(objects, 'Deployment')) {
      const { selector } = spec as { selector: { matchLabels: Record<string, string> } };
      expect(Object.keys(selector.matchLabels).sort()).toEqual([
        'app.kubernetes.io/component',
        'app.kubernetes.io/instance',
        'app.kubernetes.io/name',
      ]);
    }
  });

  test('gives each namespaced object a namespace, and no other object', async () => {
    const objects = await rendered(chart, values);
    expect(objects).not.toEqual([]);
    for (const { kind, metadata } of objects) {
      const { namespace } = metadata;
      const isWide = WIDE.includes(kind);
      expect([kind, metadata.name, namespace === undefined]).toEqual([kind, metadata.name, isWide]);
    }
  });
});

describe('rehome-operator', () => {
  test('creates no cluster-wide objects for a single namespace', async () => {
    const objects = await rendered('rehome-operator', {
      watchNamespace: 'telephony',
      rbac: { nodes: false, aggregate: false },
      crds: { enabled: false },
      policy: { admission: false },
    });
    expect(objects.filter(({ kind }) => WIDE.includes(kind))).toEqual([]);
    const roles = ofKind(objects, 'Role').map(({ metadata }) => metadata.namespace);
    expect(roles.sort()).toEqual(['sip', 'telephony', 'telephony']);
  });

  test('has the same rules in a Role as in a ClusterRole', async () => {
    const rulesOf = (objects: Rendered[], kind: string): unknown[] =>
      ofKind(objects, kind).map(({ rules }) => rules);
    const wide = rulesOf(await rendered('rehome-operator', { rbac: { aggregate: false } }), 'ClusterRole');
    const one = rulesOf(await rendered('rehome-operator', { watchNamespace: 'telephony' }), 'Role');
    expect(one).toEqual(
      expect.arrayContaining([wide.find((rules) => JSON.stringify(rules).includes('sip.rehome.dev'))]),
    );
  });

  test('has pods that the NetworkPolicies of clusters accept, with any release name', async () => {
    const [deployment] = ofKind(await rendered('rehome-operator', { nameOverride: 'other' }), 'Deployment');
    const { template } = deployment?.spec as { template: { metadata: ObjectMeta } };
    const cluster = { name: 'edge', namespace: 'sip', uid: 'u' };
    const parsed = parseSipClusterSpec({ listeners: [{ name: 'sip' }] });
    const { ingress } = networkPolicy(cluster, (parsed as { value: SipClusterSpec }).value, 'sip')
      .spec as unknown as {
      ingress: {
        from?: { podSelector: { matchLabels: Record<string, string> }; namespaceSelector?: object }[];
      }[];
    };
    const operators = ingress
      .flatMap(({ from = [] }) => from)
      .filter(({ namespaceSelector }) => namespaceSelector !== undefined);
    expect(operators.length).toBeGreaterThan(0);
    for (const { podSelector } of operators)
      expect(template.metadata.labels).toMatchObject(podSelector.matchLabels);
  });

  test('keeps the definitions only with crds.keep', async () => {
    const policies = async (keep: boolean): Promise<unknown[]> =>
      ofKind(await rendered('rehome-operator', { crds: { keep } }), 'CustomResourceDefinition').map(
        ({ metadata }) => metadata.annotations?.['helm.sh/resource-policy'],
      );
    expect(await policies(true)).toEqual(['keep', 'keep']);
    expect(await policies(false)).toEqual([undefined, undefined]);
  });

  test('prefers image.digest to image.tag, and uses the version of the chart by default', async () => {
    const imageOf = async (image: Record<string, string>): Promise<unknown> => {
      const [deployment] = ofKind(await rendered('rehome-operator', { image }), 'Deployment');
      const { template } = deployment?.spec as { template: { spec: { containers: { image: string }[] } } };
      return template.spec.containers[0]?.image;
    };
    const digest = `sha256:${'a'.repeat(64)}`;
    expect(await imageOf({ tag: '1.2.3' })).toBe('rehome:1.2.3');
    expect(await imageOf({ tag: '1.2.3', digest })).toBe(`rehome@${digest}`);
    expect(await imageOf({})).toMatch(/^rehome:\d+\.\d+\.\d+$/);
  });
});

/** Release names that helm accepts, but that are not valid as names of Services, labels or pods. */
const RELEASES = ['calls', 'a.b', '2024', `${'long-'.repeat(10)}abc`, `${'x'.repeat(47)}-${'y'.repeat(5)}`];

test.each(RELEASES)('the objects of a release %s have valid names', async (release) => {
  const args = (chart: string): string[] => ['template', release, `helm/${chart}`, '-n', 'sip'];
  const [ofOperator = [], ofCluster = []] = await Promise.all(
    ['rehome-operator', 'rehome-cluster'].map(async (chart) =>
      objectsIn(await outputOf(runTool(HELM, args(chart)))),
    ),
  );
  const names = [...ofOperator, ...ofCluster]
    .filter(({ kind }) => ![...WIDE, 'Role', 'RoleBinding'].includes(kind))
    .map(({ metadata }) => metadata.name);
  expect(names.length).toBeGreaterThan(6);
  for (const name of names) expect(name).toMatch(/^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/);
  const [cluster] = ofKind(ofCluster, 'SipCluster');
  expect(checkSipClusterName(cluster?.metadata.name ?? '')).toEqual([]);
});

test('names that look like numbers remain texts', async () => {
  for (const [chart, set] of [
    ['rehome-operator', 'watchNamespace=12e4'],
    ['rehome-cluster', 'mediaRelays.enabled=true,mediaRelays.image=rtpengine'],
  ] as const) {
    const args = ['template', '2024', `helm/${chart}`, '-n', '1e3', '--set', set];
    const objects = objectsIn(await outputOf(runTool(HELM, args)));
    expect(objects).not.toEqual([]);
    for (const { metadata } of objects)
      for (const each of [metadata.name, metadata.namespace ?? '', ...Object.values(metadata.labels ?? {})])
        expect(typeof each).toBe('string');
  }
});

test('labels of the user replace those that only inform', async () => {
  const labels = { 'app.kubernetes.io/part-of': 'voice', 'app.kubernetes.io/instance': 'other' };
  const objects = [
    ...ofKind(await rendered('rehome-operator', { commonLabels: labels }), 'Deployment'),
    ...ofKind(await rendered('rehome-cluster', { labels }), 'SipCluster'),
  ];
  expect(objects).toHaveLength(2);
  for (const { metadata } of objects)
    expect(metadata.labels).toMatchObject({ ...labels, 'app.kubernetes.io/instance': 'rehome' });
});

test('a cluster has no replicas if the value is null', async () => {
  const [cluster] = ofKind(await rendered('rehome-cluster', { spec: { replicas: null } }), 'SipCluster');
  expect(cluster?.spec).toHaveProperty('shards');
  expect(cluster?.spec).not.toHaveProperty('replicas');
});

test('large numbers are rendered without an exponent', async () => {
  const spec = { limits: { maxDialogs: 1_000_000 } };
  const [cluster] = ofKind(await rendered('rehome-cluster', { spec }), 'SipCluster');
  expect(cluster?.spec).toMatchObject(spec);
  const text = await outputOf(template('rehome-operator', {}));
  expect(text).not.toMatch(/\d[eE]\+\d/);
});

test('the SipCluster has the media relays of the chart among its targets', async () => {
  const objects = await rendered('rehome-cluster', MEDIA_RELAYS.values);
  const [cluster] = ofKind(objects, 'SipCluster');
  const parsed = parseSipClusterSpec(cluster?.spec);
  const { targets } = (parsed as { value: SipClusterSpec }).value;
  const [service] = ofKind(objects, 'Service');
  expect(targets).toHaveLength(3);
  expect(targets[2]).toMatchObject({
    service: { name: service?.metadata.name, port: 'ng' },
    mediaRelays: { whenUnavailable: 'Bypass' },
  });
});

test('media relays in another namespace allow the SipCluster to use them', async () => {
  const mediaRelays = { enabled: true, image: 'rtpengine', namespace: 'media' };
  const objects = await rendered('rehome-cluster', { mediaRelays });
  const [service] = ofKind(objects, 'Service');
  expect(service?.metadata).toMatchObject({
    namespace: 'media',
    annotations: { 'sip.rehome.dev/allow-from': 'sip' },
  });
  const [cluster] = ofKind(objects, 'SipCluster');
  expect(cluster?.spec).toMatchObject({ targets: [{ service: { namespace: 'media' } }] });
});

test('helm test uses a listener that anyone can ask', async () => {
  const asked = async (...transports: string[][]): Promise<unknown[]> => {
    const tls = { secretNames: ['sip'], clients: { secretName: 'ca' } };
    const listeners = transports.map((each, index) => ({
      name: `l${index}`,
      port: 5060 + index,
      transports: each,
      ...(each.includes('TLS') && { tls: each.length > 1 ? tls : { secretNames: ['sip'] } }),
    }));
    const pods = ofKind(await rendered('rehome-cluster', { spec: { listeners } }), 'Pod');
    return pods.flatMap(({ spec }) =>
      (spec as { containers: { env: { value: string }[] }[] }).containers[0]?.env
        .slice(1)
        .map(({ value }) => value),
    );
  };
  expect(await asked(['TLS'], ['WS', 'UDP'])).toEqual(['5061', 'UDP']);
  expect(await asked(['ws', 'tcp'])).toEqual(['5060', 'TCP']);
  expect(await asked(['WS'], ['TLS'])).toEqual(['5061', 'TLS']);
  // Without a certificate of its own, the pod could not connect.
  expect(await asked(['TLS', 'WSS'])).toEqual([]);
});

test('media relays need an image', async () => {
  const { stderr } = await template('rehome-cluster', { mediaRelays: { enabled: true } });
  expect(stderr).toContain('mediaRelays.image is missing');
});

interface Wrong {
  chart: ValuesCase['chart'];
  values: Record<string, unknown>;
  message: string;
}

const WRONG: Wrong[] = [
  {
    chart: 'rehome-operator',
    values: { replicas: 2 },
    message: "additional properties 'replicas' not allowed",
  },
  {
    chart: 'rehome-operator',
    values: { replicaCount: '2' },
    message: "at '/replicaCount': got string, want integer",
  },
  {
    chart: 'rehome-operator',
    values: { image: { tagg: '1' } },
    message: "at '/image': additional properties 'tagg'",
  },
  { chart: 'rehome-operator', values: { image: { digest: 'abc' } }, message: "at '/image/digest'" },
  ...(['rehome-operator', 'rehome-cluster'] as const).map((chart) => ({
    chart,
    values: { image: { repository: 'registry.example/rehome:0.1.0' } },
    message: "at '/image/repository'",
  })),
  { chart: 'rehome-cluster', values: { spec: null }, message: "missing property 'spec'" },
  {
    chart: 'rehome-cluster',
    values: { mediaRelays: { enabled: true, image: 'rtpengine', ports: { min: 40_000 } } },
    message: 'mediaRelays.ports.min is above mediaRelays.ports.max',
  },
  {
    chart: 'rehome-operator',
    values: { crds: { keep: 'yes' } },
    message: "at '/crds/keep': got string, want boolean",
  },
  { chart: 'rehome-operator', values: { logLevel: 'loud' }, message: "at '/logLevel'" },
  {
    chart: 'rehome-operator',
    values: { fullnameOverride: 'My_Operator' },
    message: "at '/fullnameOverride'",
  },
  { chart: 'rehome-operator', values: { watchNamespace: ['a', 'b'] }, message: "at '/watchNamespace'" },
  {
    chart: 'rehome-operator',
    values: { extraEnv: [{ value: 'x' }] },
    message: "at '/extraEnv/0': missing property 'name'",
  },
  {
    chart: 'rehome-cluster',
    values: { spec: { replcas: 3 } },
    message: "at '/spec': additional properties 'replcas'",
  },
  {
    chart: 'rehome-cluster',
    values: { spec: { replicas: 0 } },
    message: "at '/spec/replicas': minimum: got 0, want 1",
  },
  {
    chart: 'rehome-cluster',
    values: { spec: { image: 'x' } },
    message: "at '/spec': additional properties 'image'",
  },
  { chart: 'rehome-cluster', values: { spec: { listeners: [] } }, message: "at '/spec/listeners': minItems" },
  { chart: 'rehome-cluster', values: { nameOverride: 'Edge' }, message: "at '/nameOverride'" },
  {
    chart: 'rehome-cluster',
    values: { dialogShards: { one: { shard: 'x' } } },
    message: "additional properties 'shard'",
  },
  {
    chart: 'rehome-cluster',
    values: { spec: { failover: { suspectAfter: 500 } } },
    message: "at '/spec/failover/suspectAfter': maximum: got 500, want 60",
  },
  {
    chart: 'rehome-cluster',
    values: { spec: { targets: [{ name: 'a', rewrite: { to: { prefixes: [{ add: 49 }] } } }] } },
    message: "at '/spec/targets/0/rewrite/to/prefixes/0/add': value must be 'in quotes",
  },
  {
    chart: 'rehome-cluster',
    values: { spec: { rehoming: { method: 'Invite' } } },
    message: "value must be one of 'Reinvite'",
  },
];

test.each(WRONG)('$chart rejects $values', async ({ chart, values, message }) => {
  const { code, stderr } = await template(chart, values);
  expect(code).not.toBe(0);
  expect(stderr).toContain(message);
});

test.each([
  [{}, undefined],
  [{ limits: { cpu: '2' } }, { cpu: '250m' }],
  [
    { limits: { memory: '1Gi' }, requests: { cpu: '1' } },
    { cpu: '1', memory: '256Mi' },
  ],
  [{ requests: { cpu: null } }, undefined],
  [{ limits: { cpu: '2' }, requests: null }, undefined],
])(
  'with the resources %j, the chart requests %j, and leaves the rest to the operator',
  async (given, requests) => {
    const file = join(folder, 'resources.json');
    writeFileSync(file, JSON.stringify({ spec: { podTemplate: { resources: given } } }));
    const rendered = await outputOf(runTool(HELM, ['template', 'calls', 'helm/rehome-cluster', '-f', file]));
    const { spec } = objectsIn(rendered).find(({ kind }) => kind === 'SipCluster');
    expect([spec.podTemplate?.resources?.requests, parseSipClusterSpec(spec).ok]).toEqual([requests, true]);
  },
);
