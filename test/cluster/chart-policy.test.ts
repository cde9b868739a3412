import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { HARMLESS_SPEC, POLICY_CASES } from '../unit/schema/policy-cases.ts';
import { until } from '../../workbench/until.ts';
import { ChartApi } from './chart-api.ts';
import { HELM, outputOf, runTool, type Ended } from './chart-tools.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);
const ENFORCED_WITHIN_MS = 60_000;
const NAMESPACE = 'sip';
const RELEASE = ['upgrade', '--install', 'operator', 'helm/rehome-operator', '-n', NAMESPACE];

const api = new ChartApi();
let folder = '';

function install(policy: object): Promise<string> {
  const file = join(folder, 'values.json');
  writeFileSync(file, JSON.stringify({ policy }));
  return outputOf(runTool(HELM, [...RELEASE, '-f', file], { env: api.env }));
}

/** Writes a SipCluster in a dry run. */
function write(spec: Readonly<Record<string, unknown>>, name = 'edge'): Promise<Ended> {
  const cluster = {
    apiVersion: 'sip.rehome.dev/v1alpha1',
    kind: 'SipCluster',
    metadata: { name, namespace: NAMESPACE },
    spec: { listeners: [{ name: 'public' }], ...spec },
  };
  const args = ['apply', '--server-side', '--force-conflicts', '--dry-run=server', '-f', '-'];
  return api.kubectl(args, JSON.stringify(cluster));
}

/** Waits until the API server enforces a change of the policy. */
async function untilWritten(spec: Readonly<Record<string, unknown>>, isAccepted: boolean): Promise<void> {
  const isEnforced = async (): Promise<boolean> => ((await write(spec)).code === 0) === isAccepted;
  await until(isEnforced, ENFORCED_WITHIN_MS, 'the policy to be enforced');
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-policy-'));
  await api.start();
  await outputOf(api.kubectl(['create', 'namespace', NAMESPACE]));
});

afterAll(async () => {
  await api.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** Creates an object with the permissions of the operator, in a dry run. */
function createAsOperator(object: object): Promise<Ended> {
  const user = `system:serviceaccount:${NAMESPACE}:operator-rehome-operator`;
  const args = ['create', '--dry-run=server', '-f', '-', '--as', user];
  return api.kubectl(args, JSON.stringify({ apiVersion: 'v1', ...object }));
}

function pod(spec: object): object {
  const containers = [{ name: 'a', image: 'a' }];
  return {
    kind: 'Pod',
    metadata: { name: 'a', namespace: NAMESPACE },
    spec: { automountServiceAccountToken: false, containers, ...spec },
  };
}

describe('the API server with the policy of the chart', () => {
  test('rejects a SipCluster that uses anything without consent, and names the value of the chart', async () => {
    await install({});
    await untilWritten({ hostNetwork: true }, false);
    const answers = await Promise.all(POLICY_CASES.map(({ spec }) => write(spec)));
    const rejected = answers.map(({ stderr }, index) => [
      POLICY_CASES[index]?.path,
      /policy\.\w+/.exec(stderr)?.[0] ?? stderr,
    ]);
    expect(rejected).toEqual(
      POLICY_CASES.map(({ path, consent }) => [path, `policy.${Object.keys(consent).join()}`]),
    );
  });

  test('names what is not allowed', async () => {
    const spec = {
      listeners: [{ name: 'public', transports: ['TLS'], tls: { secretNames: ['web'] } }],
      podTemplate: { imagePullSecrets: ['registry'] },
    };
    expect((await write(spec)).stderr).toContain('registry, web is not allowed: add it to policy.secrets');
    const podTemplate = { securityContext: { runAsUser: 0, fsGroup: 0, sysctls: [] } };
    expect((await write({ podTemplate })).stderr).toMatch(
      /podTemplate uses (runAsUser, sysctls|sysctls, runAsUser)/,
    );
  });

  test('accepts a SipCluster that uses only what any pod may use', async () => {
    expect(await write(HARMLESS_SPEC)).toMatchObject({ code: 0, stderr: '' });
  });

  test('lets the token of the operator create only what the operator creates', async () => {
    const metadata = { name: 'a', namespace: NAMESPACE };
    expect(await createAsOperator(pod({}))).toMatchObject({ code: 0, stderr: '' });
    const keys = { kind: 'Secret', metadata: { ...metadata, name: 'rehome-keys' } };
    expect(await createAsOperator(keys)).toMatchObject({ code: 0, stderr: '' });
    const token = {
      kind: 'Secret',
      type: 'kubernetes.io/service-account-token',
      metadata: { ...metadata, annotations: { 'kubernetes.io/service-account.name': 'admin' } },
    };
    for (const [object, reason] of [
      [token, 'of type Opaque'],
      [{ kind: 'Secret', metadata }, 'only the Secrets rehome-keys'],
      [pod({ automountServiceAccountToken: true }), 'without a token'],
      [pod({ serviceAccountName: 'admin' }), 'policy.serviceAccounts'],
      [pod({ hostPID: true }), 'hostPID'],
      [pod({ volumes: [{ name: 'root', hostPath: { path: '/' } }] }), 'hostPath'],
      [pod({ hostNetwork: true }), 'policy.hostNetwork'],
    ] as const)
      expect((await createAsOperator(object)).stderr).toContain(reason);
  });

  test('lets the token of the operator change the readiness of its own pods, and nothing that diverts traffic', async () => {
    const user = `system:serviceaccount:${NAMESPACE}:operator-rehome-operator`;
    const patch = async (name: string, change: object): Promise<string> => {
      const args = ['patch', 'pod', name, '-n', NAMESPACE, '--subresource=status', '--as', user];
      return (await api.kubectl([...args, '-p', JSON.stringify(change)])).stderr;
    };
    for (const [name, label] of [
      ['own', 'sip.rehome.dev/cluster=edge'],
      ['other', 'app=web'],
    ] as const)
      await outputOf(api.kubectl(['run', name, '-n', NAMESPACE, '--image=a', `--labels=${label}`]));
    // kubectl reads the status before it writes it, which the operator does not.
    for (const args of [
      ['role', 'reader', '--verb=get', '--resource=pods/status'],
      ['rolebinding', 'reader', '--role=reader', `--user=${user}`],
    ])
      await outputOf(api.kubectl(['create', ...args, '-n', NAMESPACE]));
    await until(async () => (await patch('own', {})) === '', ENFORCED_WITHIN_MS, 'the role to be in force');
    const conditions = ['Ready', 'ContainersReady'].map((type) => ({ type, status: 'False' }));
    const unready = { status: { conditions } };
    const refusal = 'only of pods of SipClusters';
    expect(await patch('own', unready)).toBe('');
    expect(await patch('other', unready)).toContain(refusal);
    expect(await patch('own', { metadata: { labels: { app: 'web' } } })).toContain(refusal);
    expect(await patch('own', { status: { podIP: '192.0.2.1' } })).toContain(refusal);
    const patchPod = async (name: string, change: object): Promise<string> =>
      (await api.kubectl(['patch', 'pod', name, '-n', NAMESPACE, '--as', user, '-p', JSON.stringify(change)]))
        .stderr;
    const owner = { apiVersion: 'sip.rehome.dev/v1alpha1', kind: 'SipCluster', name: 'edge', uid: '1' };
    expect(await patchPod('own', { metadata: { ownerReferences: [owner] } })).toBe('');
    expect(await patchPod('other', { metadata: { ownerReferences: [owner] } })).toContain(refusal);
    expect(await patchPod('own', { spec: { containers: [{ name: 'own', image: 'b' }] } })).toContain(
      'neither the spec',
    );
  });

  test('accepts everything that the policy allows', async () => {
    const all = {
      capabilities: ['*'],
      volumeClaims: ['decks'],
      hooks: ['router:8080'],
      priorityClasses: ['*'],
      serviceAccounts: ['*'],
    };
    await install({
      privileged: true,
      hostNetwork: true,
      ...all,
      secrets: ['registry', 'trunk', 'sip/billing', 'web', 'own-ca', 'client'],
    });
    await untilWritten({ hostNetwork: true }, true);
    const answers = await Promise.all(POLICY_CASES.map(({ spec }) => write(spec)));
    expect(answers.map(({ stderr }) => stderr)).toEqual(POLICY_CASES.map(() => ''));
    expect((await write({ podTemplate: { imagePullSecrets: ['other'] } })).stderr).toContain(
      'policy.secrets',
    );
  });
});
