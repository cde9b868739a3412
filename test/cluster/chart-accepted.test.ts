import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { podObject } from '../../src/reconcile/pods/pod-template.ts';
import { ChartApi } from './chart-api.ts';
import { HELM, objectsIn, outputOf, runTool, type Rendered, untilCrdsEstablished } from './chart-tools.ts';
import { MEDIA_RELAYS, VALUES_CASES, type ValuesCase } from './chart-values.ts';
import { fullSpec } from './full-spec.ts';

const NAMESPACE = 'sip';

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

/** The parts of prometheus-operator's definitions that a dry run needs. */
const MONITORING = ['PodMonitor', 'ServiceMonitor', 'PrometheusRule'].map((kind) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${kind.toLowerCase()}s.monitoring.coreos.com` },
  spec: {
    group: 'monitoring.coreos.com',
    scope: 'Namespaced',
    names: {
      kind,
      listKind: `${kind}List`,
      plural: `${kind.toLowerCase()}s`,
      singular: kind.toLowerCase(),
    },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
}));

const api = new ChartApi();
let folder = '';

function textOf(objects: readonly unknown[]): string {
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
}

async function rendered(
  { chart, values }: Omit<ValuesCase, 'name'>,
  namespace = NAMESPACE,
): Promise<Rendered[]> {
  const file = join(folder, 'values.json');
  writeFileSync(file, JSON.stringify(values));
  const args = ['template', 'rehome', `helm/${chart}`, '-n', namespace, '-f', file];
  return objectsIn(await outputOf(runTool(HELM, args)));
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-chart-'));
  await api.start();
  const crds = (await rendered({ chart: 'rehome-operator', values: {} })).filter(
    ({ kind }) => kind === 'CustomResourceDefinition',
  );
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE, labels } };
  await outputOf(
    api.kubectl(['apply', '--server-side', '-f', '-'], textOf([namespace, ...MONITORING, ...crds])),
  );
  await untilCrdsEstablished((args) => api.kubectl(args));
});

afterAll(async () => {
  await api.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe.each(VALUES_CASES)('$name', (given) => {
  test('is accepted by the API server without a warning', async () => {
    const objects = await rendered(given);
    const args = ['apply', '--server-side', '--force-conflicts', '--dry-run=server', '-f', '-'];
    const { code, stdout, stderr } = await api.kubectl(args, textOf(objects));
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout.trim().split('\n')).toHaveLength(objects.length);
  });

  test('creates pods that satisfy Pod Security `restricted`', async () => {
    const pods = (await rendered(given)).flatMap(podsOf);
    expect(await Promise.all(pods.map(refusalOf))).toEqual(pods.map(() => ''));
  });
});

test('the chart passes on every field of a SipCluster', async () => {
  const { image, ...spec } = fullSpec('rehome');
  const values = { image: { repository: 'example/rehome', tag: '1' }, spec };
  const objects = await rendered({ chart: 'rehome-cluster', values });
  expect(objects.find(({ kind }) => kind === 'SipCluster')).toMatchObject({ spec: { ...spec, image } });
});

test('media relays are accepted where Pod Security is `privileged`', async () => {
  const labels = { 'pod-security.kubernetes.io/enforce': 'privileged' };
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'media', labels } };
  await outputOf(api.kubectl(['apply', '--server-side', '-f', '-'], textOf([namespace])));
  const objects = await rendered(MEDIA_RELAYS, 'media');
  const args = ['apply', '--server-side', '--dry-run=server', '-f', '-'];
  const { code, stderr } = await api.kubectl(args, textOf(objects));
  expect([code, stderr]).toEqual([0, '']);
});

/** Errors and warnings of the API server for a pod. */
async function refusalOf(pod: Rendered): Promise<string> {
  const { stderr } = await api.kubectl(['create', '--dry-run=server', '-f', '-'], textOf([pod]));
  return stderr;
}

/** The pods that an object creates. */
function podsOf(object: Rendered): Rendered[] {
  if (object.kind === 'Pod') return [object];
  if (object.kind !== 'Deployment' && object.kind !== 'StatefulSet') return [];
  const { template, volumeClaimTemplates = [] } = object.spec as {
    template: { metadata: object; spec: { volumes?: object[] } };
    volumeClaimTemplates?: { metadata: { name: string } }[];
  };
  const metadata = { ...template.metadata, name: 'of-the-deployment', namespace: NAMESPACE };
  const claimed = volumeClaimTemplates.map(({ metadata: { name } }) => ({
    name,
    persistentVolumeClaim: { claimName: name },
  }));
  const volumes = [...(template.spec.volumes ?? []), ...claimed];
  return [{ apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...template.spec, volumes } }];
}

/** A proxy pod, as the operator creates it. */
function proxyPod(written: Record<string, unknown>): Rendered {
  const parsed = parseSipClusterSpec({ listeners: [{ name: 'sip', port: 5060 }], ...written });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const metadata = { name: 'edge', namespace: NAMESPACE, uid: '0b1c2d3e-4f50-6172-8394-a5b6c7d8e9f0' };
  return { ...podObject({ metadata, spec: parsed.value, templateHash: 'abc' }, 'edge-0') };
}

test('a proxy pod satisfies Pod Security `restricted`', async () => {
  expect(await refusalOf(proxyPod({}))).toBe('');
});

test('a proxy pod with hostNetwork is rejected by Pod Security `restricted` with a reason', async () => {
  expect(await refusalOf(proxyPod({ hostNetwork: true }))).toContain('hostNetwork=true');
});
