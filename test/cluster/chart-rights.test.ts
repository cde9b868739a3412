import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { CommandLine } from '../../src/cli/command-line.ts';
import { COMMANDS } from '../../src/cli/command-table.ts';
import { hangUpAccess } from '../../src/cli/hangup/hang-up-access.ts';
import { processContext } from '../../src/cli/process-context.ts';
import { until } from '../../workbench/until.ts';
import { ROOT } from '../../scripts/repository.ts';
import { ChartApi } from './chart-api.ts';
import { HELM, outputOf, runTool, type Ended } from './chart-tools.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(240_000);
const WAIT_MS = 180_000;
const LOG_END = 3000;
const SYSTEM = 'rehome-system';
const SERVED = 'telephony';
const OTHER = 'elsewhere';

const api = new ChartApi();
let folder = '';
let operator: ChildProcess | undefined;

function kubectl(...args: string[]): Promise<Ended> {
  return api.kubectl(args);
}

function helm(...args: string[]): Promise<string> {
  return outputOf(runTool(HELM, args, { env: api.env }));
}

/** Response of the API server to a request with an operator's ServiceAccount. */
async function may(account: string, question: string, namespace: string, home = SYSTEM): Promise<string> {
  const user = `system:serviceaccount:${home}:${account}`;
  const args = ['auth', 'can-i', ...question.split(' '), '-n', namespace, '--as', user];
  return (await kubectl(...args)).stdout.trim();
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-rights-'));
  await api.start();
  for (const name of [SYSTEM, SERVED, OTHER]) await outputOf(kubectl('create', 'namespace', name));
  await helm('install', 'wide', 'helm/rehome-operator', '-n', SYSTEM, '--set', 'fullnameOverride=wide');
  await helm(
    'install',
    'narrow',
    'helm/rehome-operator',
    '-n',
    SYSTEM,
    '--set',
    'fullnameOverride=narrow',
    '--set',
    `watchNamespace=${SERVED},crds.enabled=false,rbac.nodes=false,rbac.aggregate=false`,
  );
});

afterAll(async () => {
  operator?.kill('SIGKILL');
  await api.stop();
  rmSync(folder, { recursive: true, force: true });
});

const NEVER = [
  'create deployments',
  'create pods --subresource=exec',
  'create pods --subresource=attach',
  'create pods --subresource=portforward',
  'get pods --subresource=log',
  'update pods',
  'patch pods --subresource=ephemeralcontainers',
  'create serviceaccounts',
  'create serviceaccounts --subresource=token',
  'create roles.rbac.authorization.k8s.io',
  'create rolebindings.rbac.authorization.k8s.io',
  'create clusterrolebindings.rbac.authorization.k8s.io',
  'escalate roles.rbac.authorization.k8s.io',
  'escalate clusterroles.rbac.authorization.k8s.io',
  'bind clusterroles.rbac.authorization.k8s.io',
  'update sipclusters.sip.rehome.dev',
  'delete sipclusters.sip.rehome.dev',
  'delete customresourcedefinitions.apiextensions.k8s.io',
  'update nodes',
  'patch nodes',
  'patch nodes --subresource=status',
  'delete nodes',
  'get nodes --subresource=proxy',
  'impersonate users',
  'create namespaces',
  'delete namespaces',
  'get secrets',
  'list secrets',
  'watch secrets',
  'patch secrets',
  'update secrets',
  'delete secrets',
  'delete persistentvolumeclaims',
  'create mutatingwebhookconfigurations.admissionregistration.k8s.io',
  'approve signers.certificates.k8s.io',
  'create tokenreviews.authentication.k8s.io',
  'delete leases.coordination.k8s.io',
];

describe.each(['wide', 'narrow'])('the operator of the release %s', (account) => {
  test.each(NEVER)('has no permission to %s', async (question) => {
    const namespaces = [SYSTEM, SERVED, OTHER, 'kube-system'];
    const answers = await Promise.all(namespaces.map((namespace) => may(account, question, namespace)));
    expect(answers).toEqual(['no', 'no', 'no', 'no']);
  });

  test('has the necessary permissions in its namespaces', async () => {
    for (const question of [
      'create pods',
      'delete pods',
      'get secrets/rehome-keys',
      'watch secrets/rehome-keys',
      'patch sipclusters --subresource=status',
    ])
      expect([question, await may(account, question, SERVED)]).toEqual([question, 'yes']);
  });
});

test('an operator with watchNamespace cannot read other namespaces or nodes', async () => {
  for (const question of ['get secrets/rehome-keys', 'create pods', 'list sipclusters'])
    expect([question, await may('narrow', question, OTHER)]).toEqual([question, 'no']);
  expect(await may('narrow', 'list nodes', SERVED)).toBe('no');
  expect(await may('narrow', 'get secrets/rehome-keys', SYSTEM)).toBe('no');
  expect(await may('wide', 'list nodes', SERVED)).toBe('yes');
});

test('the role view can read resources, and edit can change them, but not their status', async () => {
  const args = ['get', 'clusterrole', '-o', 'json', `${SYSTEM}:wide-view`, `${SYSTEM}:wide-edit`];
  const { items } = JSON.parse(await outputOf(kubectl(...args))) as {
    items: {
      metadata: { labels: Record<string, string> };
      rules: { resources: string[]; verbs: string[] }[];
    }[];
  };
  const [view, edit] = items;
  expect(view?.metadata.labels).toHaveProperty(['rbac.authorization.k8s.io/aggregate-to-view'], 'true');
  expect(view?.rules.flatMap(({ verbs }) => verbs)).toEqual(['get', 'list', 'watch']);
  expect(edit?.metadata.labels).not.toHaveProperty(['rbac.authorization.k8s.io/aggregate-to-view']);
  expect(edit?.rules.flatMap(({ resources }) => resources).join()).not.toContain('status');
});

describe('the role for the commands', () => {
  const PROXIES = ['edge-0', 'edge-1'];
  /** In the operator's namespace, rbac.test.ts would take their requests for those of an operator. */
  const PEOPLE = 'default';

  async function kubeconfigOf(account: string): Promise<string> {
    const config = JSON.parse(readFileSync(api.address.kubeconfig, 'utf8'));
    config.users[0].user.token = (await outputOf(kubectl('create', 'token', account, '-n', PEOPLE))).trim();
    writeFileSync(join(folder, account), JSON.stringify(config));
    return join(folder, account);
  }

  /** Runs a command as a ServiceAccount. */
  async function rehome(account: string, ...args: string[]): Promise<Ended> {
    const env = { KUBECONFIG: await kubeconfigOf(account), NODE_OPTIONS: '' };
    return runTool(join(ROOT, 'bin/rehome'), [...args, '-n', OTHER], { env });
  }

  async function bind(account: string, role: string, namespace: string): Promise<void> {
    const subject = `--serviceaccount=${PEOPLE}:${account}`;
    await outputOf(kubectl('create', 'serviceaccount', account, '-n', PEOPLE));
    await outputOf(kubectl('create', 'rolebinding', account, role, subject, '-n', namespace));
  }

  beforeAll(async () => {
    await bind('viewer', '--clusterrole=system:aggregate-to-view', OTHER);
    await bind('support', `--clusterrole=${SYSTEM}:wide-commands`, OTHER);
    await bind('tenant', `--role=${SYSTEM}:narrow-commands`, SERVED);
    const running = ['--subresource=status', '-p', '{"status":{"podIP":"127.0.0.79"}}'];
    for (const pod of PROXIES) {
      await outputOf(kubectl('run', pod, '--image=rehome', '-l', 'sip.rehome.dev/cluster=edge', '-n', OTHER));
      await outputOf(kubectl('patch', 'pod', pod, ...running, '-n', OTHER));
    }
  });

  test('gets the requests of a command past the authorization', async () => {
    // An API server connects to no pod at a loopback address.
    const { stderr } = await rehome('support', 'status');
    expect(stderr).toBe(PROXIES.map((pod) => `${pod}: address not allowed\n`).join(''));
    expect(await may('tenant', 'get pods --subresource=proxy', SERVED, PEOPLE)).toBe('yes');
  });

  test('does not allow a hang-up, which the role edit does', async () => {
    await helm('install', 'edge', 'helm/rehome-cluster', '-n', OTHER);
    await bind('night-shift', `--clusterrole=${SYSTEM}:wide-edit`, OTHER);
    // The standard role edit includes view.
    const readers = ['support', 'night-shift'].map((account) => `--serviceaccount=${PEOPLE}:${account}`);
    const binding = ['reads', `--clusterrole=${SYSTEM}:wide-view`, ...readers];
    await outputOf(kubectl('create', 'rolebinding', ...binding, '-n', OTHER));
    const key = '0123456789abcdef';
    const request = async (account: string, keys: string[]): Promise<string> => {
      const line = new CommandLine(COMMANDS.hangup, [
        'edge',
        '-n',
        OTHER,
        '--kubeconfig',
        await kubeconfigOf(account),
      ]);
      await (await hangUpAccess(line, processContext())).request(keys);
      return outputOf(
        kubectl('get', 'sipcluster', 'edge', '-n', OTHER, '-o', 'jsonpath={.metadata.annotations}'),
      );
    };
    try {
      await expect(request('support', [key])).rejects.toThrow('patch the SipCluster edge');
      expect(await request('night-shift', [key])).toContain(`"sip.rehome.dev/hang-up":"${key}"`);
      expect(await request('night-shift', [])).not.toContain('hang-up');
    } finally {
      await helm('uninstall', 'edge', '-n', OTHER);
    }
  });

  test('has three permissions, and is part of no standard role', async () => {
    const role = await outputOf(kubectl('get', 'clusterrole', `${SYSTEM}:wide-commands`, '-o', 'json'));
    expect(role).not.toContain('aggregate-to');
    expect(JSON.parse(role).rules).toEqual([
      { apiGroups: [''], resources: ['pods'], verbs: ['list'] },
      { apiGroups: [''], resources: ['pods/proxy'], verbs: ['get'] },
      { apiGroups: ['sip.rehome.dev'], resources: ['sipclusters'], verbs: ['list'] },
    ]);
  });

  test.each([
    ['viewer', 'status --watch', 'get resource "pods/proxy"'],
    ['viewer', 'trace --from 4930', 'get resource "pods/proxy"'],
    ['tenant', 'calls', 'list resource "pods"'],
  ])('is named in one line if a %s runs `rehome %s` without it', async (account, command, right) => {
    const line = `^error: User .* cannot ${right} .* the role ${SYSTEM}:rehome-operator-commands .*\n$`;
    expect(await rehome(account, ...command.split(' '))).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(line),
    });
  });
});

/** Runs `rehome operator` with the permissions of a release. */
async function startOperator(account: string): Promise<{ log: string; token: string }> {
  const [log, token] = [join(folder, 'log'), join(folder, 'token')];
  writeFileSync(token, await outputOf(kubectl('create', 'token', account, '-n', SYSTEM)));
  const { url, caFile } = api.server;
  const output = openSync(log, 'w');
  const args = ['operator', '--api-server', url, '--token-file', token, '--ca-file', caFile];
  operator = spawn(join(ROOT, 'bin/rehome'), args, {
    env: { ...process.env, NODE_OPTIONS: '', POD_NAMESPACE: SYSTEM, POD_IP: '127.0.0.78' },
    stdio: ['ignore', output, output],
  });
  return { log, token };
}

test('an operator with these permissions creates the pods of a cluster, and `helm test` passes', async () => {
  const { log, token } = await startOperator('wide');
  await helm('install', 'calls', 'helm/rehome-cluster', '-n', SERVED);
  const made = async (): Promise<boolean> =>
    (await outputOf(kubectl('get', 'pods', '-o', 'name', '-n', SERVED))).split('\n').length > 3;
  await until(made, WAIT_MS, 'three pods').catch((error: unknown) => {
    throw new Error(`the operator said: ${readFileSync(log, 'utf8').slice(-LOG_END)}`, { cause: error });
  });
  const { hostname, port } = new URL(api.server.url);
  const check = readFileSync(join(ROOT, 'helm/rehome-operator/files/check-operator.mjs'), 'utf8');
  const said = await outputOf(
    runTool(process.execPath, ['--input-type=module', '--eval', check], {
      env: {
        NODE_OPTIONS: '',
        NODE_EXTRA_CA_CERTS: api.server.caFile,
        TOKEN_FILE: token,
        KUBERNETES_SERVICE_HOST: hostname,
        KUBERNETES_SERVICE_PORT: port,
        OPERATOR: 'http://127.0.0.78:9090',
        LEASE: `/apis/coordination.k8s.io/v1/namespaces/${SYSTEM}/leases/rehome-operator`,
        RESOURCES: '/apis/sip.rehome.dev/v1alpha1',
      },
    }),
  );
  expect(said).toMatch(/Definitions are installed\nan operator is ready\n\S+ is the leader\n/);
  expect(readFileSync(log, 'utf8')).not.toContain('Forbidden');
});
