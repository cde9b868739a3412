import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { EVENTS, NODES, PODS } from '../../../src/kube/kinds.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { DemoCluster } from '../../../workbench/demo/demo-cluster.ts';
import { startTimeOf } from '../../../workbench/kubernetes/kubelet/orphan-guard.ts';
import { until } from '../../../workbench/until.ts';
import { testNetwork } from '../../sipp/network.ts';

const WAIT_MS = 60_000;
const TEST_MS = 300_000;

/** A proxy that makes up a cluster of its own, and a pod that ends at once. */
const MANIFEST = `
apiVersion: v1
kind: ConfigMap
metadata: { name: lone }
data:
  config.yaml: |
    cluster: lone
    pod: lone
    dataDir: /var/lib/rehome
    roster: { number: 1, members: [{ pod: lone, mesh: '$(POD_IP):7946' }] }
    shards: 2
    mesh: { keyFile: /etc/rehome/keys/mesh }
    listeners: [{ name: public, bind: $(POD_IP), port: 5060, transports: [UDP], sources: [any] }]
    routes: [{ from: public, to: callees, via: public }]
    targets: [{ name: callees, addresses: ['127.0.0.9:5060'] }]
    http: { bind: '$(POD_IP):9090', token: '$(POD_UID)' }
---
apiVersion: v1
kind: Secret
metadata: { name: lone }
data: { mesh: ${Buffer.from('first a-secret-of-sixteen-letters\n').toString('base64')} }
---
apiVersion: v1
kind: Pod
metadata: { name: lone, labels: { sip.rehome.dev/cluster: lone } }
spec:
  terminationGracePeriodSeconds: 20
  containers:
    - name: proxy
      image: rehome
      command: [rehome, proxy, --config, /etc/rehome/config.yaml]
      env:
        - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
        - { name: POD_UID, valueFrom: { fieldRef: { fieldPath: metadata.uid } } }
      ports: [{ name: http, containerPort: 9090 }]
      readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 1 }
      volumeMounts:
        - { name: config, mountPath: /etc/rehome }
        - { name: keys, mountPath: /etc/rehome/keys }
        - { name: data, mountPath: /var/lib/rehome }
  volumes:
    - { name: config, configMap: { name: lone } }
    - { name: keys, secret: { secretName: lone } }
    - { name: data, emptyDir: {} }
---
apiVersion: v1
kind: Pod
metadata: { name: once }
spec:
  restartPolicy: Never
  containers: [{ name: version, image: rehome, command: [rehome, --version] }]
`;

let cluster: DemoCluster;
beforeAll(async () => {
  cluster = await DemoCluster.start({ network: await testNetwork(), manifest: MANIFEST, nodes: 2 });
}, TEST_MS);
afterAll(async () => {
  await cluster.stop();
}, TEST_MS);

async function pod(name: string): Promise<Pod | undefined> {
  return (await cluster.pods()).find(({ metadata }) => metadata.name === name);
}

async function logOf(name: string): Promise<string> {
  const uid = (await pod(name))?.metadata.uid ?? '';
  return readFileSync(join(cluster.folder, 'local', 'pods', uid, 'log'), 'utf8');
}

function isReady(found: Pod | undefined): boolean {
  return (
    found?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false
  );
}

async function reasons(name: string): Promise<string[]> {
  const events = await cluster.list(EVENTS);
  return events.filter(({ regarding }) => regarding.name === name).map(({ reason }) => reason);
}

/** Lines of the list of processes that were started, those that still run. */
function running(): string[] {
  const list = readFileSync(join(cluster.folder, 'local', 'processes'), 'utf8')
    .trim()
    .split('\n');
  return list.filter((line) => startTimeOf(Number(line.split(' ')[0])) === line.split(' ')[1]);
}

describe('rehome local', () => {
  test(
    'runs a proxy as a pod with its own address and volumes',
    async () => {
      await until(async () => isReady(await pod('lone')), WAIT_MS, 'the proxy to be ready');
      const { status, spec } = (await pod('lone')) ?? {};
      expect(status).toMatchObject({
        phase: 'Running',
        podIP: `127.0.${cluster.network}.${status?.podIP?.split('.')[3] ?? ''}`,
      });
      expect(['node-0', 'node-1']).toContain(spec?.nodeName);
      expect(await cluster.must('status')).toMatch(/^lone +proxy +yes /m);
      expect(await cluster.must('calls')).toBe('lone: 0 calls\n');
      expect(await logOf('lone')).toContain('"message":"started"');
      expect(await reasons('lone')).toEqual(expect.arrayContaining(['Scheduled', 'Started']));
    },
    TEST_MS,
  );

  test(
    'runs the operator as a pod and replaces it when it is deleted',
    async () => {
      const operators = (): Promise<Pod[]> => cluster.list(PODS, 'rehome-system');
      await until(async () => isReady((await operators())[0]), WAIT_MS, 'the operator to be ready');
      await cluster.steps.deletePods(['rehome-operator-0'], { namespace: 'rehome-system' });
      await until(
        async () =>
          (await operators()).some((each) => each.metadata.name === 'rehome-operator-1' && isReady(each)),
        WAIT_MS,
        'the next operator to be ready',
      );
      expect((await operators()).map(({ metadata }) => metadata.name)).toEqual(['rehome-operator-1']);
    },
    TEST_MS,
  );

  test(
    'does not restart a finished pod with restartPolicy Never',
    async () => {
      await until(async () => (await pod('once'))?.status?.phase === 'Succeeded', WAIT_MS, 'the pod to end');
      expect(await logOf('once')).toMatch(/^\d+\.\d+\.\d+\n$/);
      await cluster.steps.deletePods(['once']);
    },
    TEST_MS,
  );

  test(
    'restarts a killed process in the same pod at the same address',
    async () => {
      await until(async () => isReady(await pod('lone')), WAIT_MS, 'the proxy to be ready');
      const before = await pod('lone');
      expect(await cluster.must('kill', 'lone')).toMatch(/^pod\/lone killed \(process \d+\)\n$/);
      await until(
        async () => (await pod('lone'))?.status?.containerStatuses?.[0]?.restartCount === 1,
        WAIT_MS,
        'the restart',
      );
      await until(async () => isReady(await pod('lone')), WAIT_MS, 'the proxy to be ready again');
      const after = await pod('lone');
      expect(after?.metadata.uid).toBe(before?.metadata.uid);
      expect(after?.status?.podIP).toBe(before?.status?.podIP);
      expect(after?.status?.containerStatuses?.[0]?.lastState?.terminated).toMatchObject({
        exitCode: 137,
        signal: 9,
      });
    },
    TEST_MS,
  );

  test(
    'marks a paused pod unready, and ready again after it resumes',
    async () => {
      await cluster.must('pause', 'lone');
      await until(async () => !isReady(await pod('lone')), WAIT_MS, 'the proxy to be unready');
      await cluster.must('resume', 'lone');
      await until(async () => isReady(await pod('lone')), WAIT_MS, 'the proxy to be ready again');
      expect((await pod('lone'))?.status?.containerStatuses?.[0]?.restartCount).toBe(1);
    },
    TEST_MS,
  );

  test(
    'lets the proxy exit by SIGTERM when its node is drained',
    async () => {
      const node = (await pod('lone'))?.spec.nodeName ?? '';
      await cluster.steps.drainNode(node);
      expect(await pod('lone')).toBeUndefined();
      const [drained] = (await cluster.list(NODES)).filter(({ metadata }) => metadata.name === node);
      expect(drained?.spec.unschedulable).toBe(true);
      await cluster.steps.uncordonNode(node);
    },
    TEST_MS,
  );

  test(
    'refuses to run twice with one state folder',
    async () => {
      const second = await cluster.run('local', '--network', String(cluster.network));
      expect(second).toMatchObject({ code: 1, stdout: '' });
      expect(second.stderr).toMatch(/^rehome local: process \d+ uses the folder/);
    },
    TEST_MS,
  );

  test(
    'leaves no pod running when it is killed with SIGKILL',
    async () => {
      await cluster.steps.apply(MANIFEST);
      await until(async () => isReady(await pod('lone')), WAIT_MS, 'the proxy to be ready');
      expect(running().length).toBeGreaterThan(1);
      const watching = cluster.run('status', '--watch');
      process.kill(cluster.pid ?? 0, 'SIGKILL');
      await until(() => running().length === 0, WAIT_MS, 'all pods to be gone');
      expect((await watching).code).toBe(1);
      const { code, stderr } = await cluster.run('status');
      expect(code).toBe(1);
      expect(stderr).toMatch(/^error: the API server does not answer/);
    },
    TEST_MS,
  );
});
