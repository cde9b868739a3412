import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';
import { until } from '../../workbench/until.ts';
import { ChartApi } from './chart-api.ts';
import { HELM, outputOf, runTool, type Ended, type Rendered } from './chart-tools.ts';

const OPERATOR = 'helm/rehome-operator';
const CLUSTER = 'helm/rehome-cluster';
const CRDS = ['dialogshards.sip.rehome.dev', 'sipclusters.sip.rehome.dev'];
const WAIT_MS = 30_000;

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

const api = new ChartApi();
let folder = '';
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-chart-'));
  await api.start();
});
afterAll(async () => {
  await api.stop();
  rmSync(folder, { recursive: true, force: true });
});

function helm(...args: string[]): Promise<Ended> {
  return runTool(HELM, args, { env: api.env });
}

function kubectl(...args: string[]): Promise<Ended> {
  return api.kubectl(args);
}

async function get(...args: string[]): Promise<Rendered> {
  return JSON.parse(await outputOf(kubectl('get', '-o', 'json', ...args))) as Rendered;
}

async function names(...args: string[]): Promise<string[]> {
  const text = await outputOf(kubectl('get', '-o', 'name', ...args));
  return text
    .split('\n')
    .filter((line) => line !== '')
    .sort();
}

/** All objects of a release, selected by the labels of the chart. */
function objectsOf(release: string, namespace: string): Promise<string[]> {
  const kinds =
    'deployments,services,serviceaccounts,roles,rolebindings,poddisruptionbudgets,networkpolicies,' +
    'clusterroles,clusterrolebindings,customresourcedefinitions';
  return names(kinds, '-n', namespace, '-l', `app.kubernetes.io/instance=${release}`);
}

/** An older version of the chart, in which a definition has no short name. */
function olderChart(): string {
  const chart = join(folder, 'older');
  cpSync(join(ROOT, OPERATOR), chart, { recursive: true });
  const file = join(chart, 'files/crds/sipclusters.sip.rehome.dev.yaml');
  const text = readFileSync(file, 'utf8');
  const older = text.replace(/\n {4}shortNames:\n {6}- sipc\n/, '\n');
  if (older === text) throw new Error('the definition has no short name');
  writeFileSync(file, older);
  return chart;
}

const RELEASE = ['rehome-operator', '-n', 'rehome-system'];

describe('the charts', () => {
  let uid: string | undefined;

  test('reject a cluster before the operator is installed, and name the missing kind', async () => {
    const { code, stderr } = await helm('install', 'early', CLUSTER, '-n', 'early', '--create-namespace');
    expect([code === 0, stderr]).toEqual([
      false,
      expect.stringContaining('no matches for kind "SipCluster"'),
    ]);
  });

  test('install the operator with its definitions, and a cluster', async () => {
    await outputOf(
      helm('install', 'rehome-operator', olderChart(), '-n', 'rehome-system', '--create-namespace'),
    );
    await until(
      async () => (await outputOf(kubectl('get', 'crd'))).includes('sipclusters'),
      WAIT_MS,
      'the definitions',
    );
    await outputOf(helm('install', 'calls', CLUSTER, '-n', 'telephony', '--create-namespace'));
    uid = (await get('sipcluster', 'calls', '-n', 'telephony')).metadata.uid;
    expect(uid).toBeDefined();
  });

  test('print the next commands with the names of the release', async () => {
    const notes = await outputOf(helm('get', 'notes', ...RELEASE));
    expect(notes).toContain('kubectl -n rehome-system rollout status deployment/rehome-operator');
    expect(notes).toContain('helm test rehome-operator -n rehome-system');
    const cluster = await outputOf(helm('get', 'notes', 'calls', '-n', 'telephony'));
    expect(cluster).toContain('kubectl -n telephony wait sipcluster/calls --for=condition=Ready');
    expect(cluster).toContain('There are no routes yet');
  });

  test('upgrade the definitions and the operator without changing a cluster', async () => {
    expect((await kubectl('get', 'sipc', '-n', 'telephony')).code).not.toBe(0);
    const before = await get('sipclusters', 'calls', '-n', 'telephony');
    await outputOf(
      helm('upgrade', 'rehome-operator', OPERATOR, '-n', 'rehome-system', '--set', 'replicaCount=3'),
    );
    await until(
      async () => (await kubectl('get', 'sipc', '-n', 'telephony')).code === 0,
      WAIT_MS,
      'the short name',
    );
    const { spec } = await get('deployment', ...RELEASE);
    expect(spec).toMatchObject({ replicas: 3 });
    const after = await get('sipclusters', 'calls', '-n', 'telephony');
    expect(after.metadata).toEqual(before.metadata);
  });

  test('write nothing except the release record in an upgrade without changes', async () => {
    const versions = async (): Promise<unknown[]> =>
      Promise.all(
        [['deployment', ...RELEASE], ...CRDS.map((name) => ['crd', name])].map(
          async (args) => (await get(...args)).metadata.generation,
        ),
      );
    const before = await versions();
    await outputOf(helm('upgrade', 'rehome-operator', OPERATOR, '-n', 'rehome-system', '--reuse-values'));
    expect(await versions()).toEqual(before);
  });

  test('upgrade the spec of a cluster without replacing the object', async () => {
    await outputOf(
      helm('upgrade', 'calls', CLUSTER, '-n', 'telephony', '--set', 'spec.replicas=4,image.tag=9.9.9'),
    );
    const { metadata, spec } = await get('sipcluster', 'calls', '-n', 'telephony');
    expect(metadata.uid).toBe(uid);
    expect(spec).toMatchObject({ replicas: 4, image: 'rehome:9.9.9' });
  });

  test('roll back the image without replacing the object', async () => {
    await outputOf(helm('rollback', 'calls', '1', '-n', 'telephony'));
    const { metadata, spec } = await get('sipcluster', 'calls', '-n', 'telephony');
    expect(metadata.uid).toBe(uid);
    expect(spec).toMatchObject({ replicas: 3, image: expect.not.stringContaining('9.9.9') });
  });

  test('roll back the operator without changing a cluster', async () => {
    const before = await get('sipclusters', 'calls', '-n', 'telephony');
    await outputOf(helm('rollback', 'rehome-operator', '1', '-n', 'rehome-system'));
    expect((await get('deployment', ...RELEASE)).spec).toMatchObject({ replicas: 2 });
    expect((await get('sipclusters', 'calls', '-n', 'telephony')).metadata).toEqual(before.metadata);
  });

  test('overwrite a scaled number of replicas only on request', async () => {
    await outputOf(kubectl('scale', 'sipcluster/calls', '-n', 'telephony', '--replicas=5'));
    const upgrade = ['upgrade', 'calls', CLUSTER, '-n', 'telephony', '--set', 'spec.replicas=3'];
    const refused = await helm(...upgrade);
    expect([refused.code === 0, refused.stderr]).toEqual([false, expect.stringContaining('.spec.replicas')]);
    await outputOf(helm(...upgrade, '--force-conflicts'));
    expect((await get('sipcluster', 'calls', '-n', 'telephony')).spec).toMatchObject({ replicas: 3 });
  });

  test('keep the definitions and the clusters when the operator is uninstalled', async () => {
    await outputOf(helm('uninstall', ...RELEASE));
    expect(await objectsOf('rehome-operator', 'rehome-system')).toEqual(
      CRDS.map((name) => `customresourcedefinition.apiextensions.k8s.io/${name}`),
    );
    expect((await get('sipcluster', 'calls', '-n', 'telephony')).metadata.uid).toBe(uid);
  });

  test('take over existing definitions when the operator is installed again', async () => {
    await outputOf(helm('install', 'rehome-operator', OPERATOR, '-n', 'rehome-system'));
    expect((await get('sipcluster', 'calls', '-n', 'telephony')).metadata.uid).toBe(uid);
  });

  test('keep existing definitions with crds.enabled: false', async () => {
    const upgrade = [
      'upgrade',
      'rehome-operator',
      OPERATOR,
      '-n',
      'rehome-system',
      '--reset-then-reuse-values',
    ];
    await outputOf(helm(...upgrade, '--set', 'crds.enabled=false'));
    expect((await get('sipcluster', 'calls', '-n', 'telephony')).metadata.uid).toBe(uid);
    await outputOf(helm(...upgrade, '--set', 'crds.enabled=true'));
    expect((await get('sipcluster', 'calls', '-n', 'telephony')).metadata.uid).toBe(uid);
  });

  test('delete the cluster when its release is uninstalled', async () => {
    await outputOf(helm('uninstall', 'calls', '-n', 'telephony'));
    expect(await names('sipclusters,dialogshards', '-n', 'telephony')).toEqual([]);
  });

  test('leave nothing behind with crds.keep: false', async () => {
    await outputOf(
      helm('upgrade', 'rehome-operator', OPERATOR, '-n', 'rehome-system', '--set', 'crds.keep=false'),
    );
    await outputOf(helm('uninstall', ...RELEASE));
    await until(
      async () => (await objectsOf('rehome-operator', 'rehome-system')).length === 0,
      WAIT_MS,
      'everything to go',
    );
    expect(await names('secrets', '-n', 'rehome-system')).toEqual([]);
  });
});
