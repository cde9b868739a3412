import { spawn } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { DemoCluster } from '../../workbench/demo/demo-cluster.ts';
import { until } from '../../workbench/until.ts';
import { testNetwork } from '../sipp/network.ts';
import { ROOT } from '../../scripts/repository.ts';
import { KUBECTL, outputOf, runTool, type Ended } from './chart-tools.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(180_000);
const SEEN_WITHIN_MS = 60_000;

const manifest = (spec: string): string => `apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  ${spec}
  shards: 4
  listeners: [{ name: public }]
  routes: [{ from: public, to: media, via: public }]
  targets: [{ name: media, addresses: ['127.0.0.9:5060'] }]
`;

describe('kubectl with rehome local', () => {
  let local: DemoCluster;
  let env: Readonly<Record<string, string>>;

  beforeAll(async () => {
    local = await DemoCluster.start({
      network: await testNetwork(),
      manifest: manifest('replicas: 2'),
    });
    const PATH = [join(ROOT, 'bin'), process.env['PATH']].join(delimiter);
    // Its home is where kubectl keeps what it discovered.
    env = { KUBECONFIG: local.kubeconfig, HOME: local.folder, PATH };
    await kubectl('wait', 'sipcluster/edge', '--for=condition=Ready', '--timeout=90s');
  });

  afterAll(() => local.stop());

  function run(args: readonly string[], input = ''): Promise<Ended> {
    return runTool(KUBECTL, args, { env, input });
  }

  function kubectl(...args: string[]): Promise<string> {
    return outputOf(run(args));
  }

  test('prints tables with the columns of the CRD and of built-in kinds', async () => {
    expect(await kubectl('get', 'sipclusters')).toMatch(
      /^NAME +READY +PODS .*PHASE +PROTECTED +HEALTHY +VERSION +REASON +AGE\nedge +2 +2 .* \d+\.\d+\.\d+ /,
    );
    expect(await kubectl('get', 'pods', '-A', '-o', 'wide')).toMatch(
      /^NAMESPACE +NAME +READY +STATUS +RESTARTS +AGE +IP +NODE\ndefault +edge-0 +1\/1 +Running +0 /,
    );
    expect(await kubectl('get', 'all')).toMatch(/^pod\/edge-1 [^]*\nservice\/edge /m);
    expect(await kubectl('get', 'pods', '-l', 'sip.rehome.dev/cluster in (edge),!none', '-o', 'name')).toBe(
      'pod/edge-0\npod/edge-1\n',
    );
  });

  test('watches SipClusters while one is scaled', async () => {
    const watch = spawn(KUBECTL, ['get', 'sipclusters', '-w'], { env: { ...process.env, ...env } });
    let text = '';
    watch.stdout.setEncoding('utf8').on('data', (part: string) => {
      text += part;
    });
    try {
      await until(() => text.includes('edge'), SEEN_WITHIN_MS, 'the first row');
      expect(await kubectl('scale', 'sipcluster/edge', '--replicas=3')).toContain('edge scaled');
      await until(() => /^edge +3 +3 /m.test(text), SEEN_WITHIN_MS, 'a row with three pods');
    } finally {
      watch.kill();
    }
  });

  test('explains, describes and finds Events', async () => {
    expect(await kubectl('explain', 'sipcluster.spec.replicas')).toMatch(/FIELD: replicas <integer>/);
    expect(await kubectl('explain', 'pod')).toContain('KIND:       Pod');
    expect(await kubectl('describe', 'sipcluster', 'edge')).toMatch(/^Events:\n +Type +Reason/m);
    expect(await kubectl('describe', 'pod', 'edge-0')).toMatch(/Normal +Started +/);
    expect(await kubectl('describe', 'node', 'node-0')).toMatch(/Non-terminated Pods: /);
    expect(await kubectl('events', '--for', 'pod/edge-0')).toContain('Successfully assigned default/edge-0');
  });

  test('applies on both sides, shows differences, and refuses what the schema does not know', async () => {
    const three = manifest('replicas: 3');
    const apply = (text: string, ...options: string[]): Promise<Ended> =>
      run(['apply', '-f', '-', ...options], text);
    expect(await apply(three)).toMatchObject({ code: 0, stderr: '' });
    const generation = (): Promise<string> =>
      kubectl('get', 'sipcluster', 'edge', '-o=jsonpath={.metadata.generation}');
    const before = await generation();
    expect(await apply(three)).toMatchObject({ code: 0 });
    expect(await generation()).toBe(before);
    expect(await run(['diff', '-f', '-'], manifest('replicas: 4'))).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('+  replicas: 4') as unknown,
    });
    expect((await apply(manifest('replica: 3'))).stderr).toContain('"spec.replica", did you mean replicas?');
    expect((await apply(manifest('replicas: 99'))).stderr).toContain('spec.replicas: Invalid value: 99');
    expect(await apply(three, '--server-side', '--force-conflicts')).toMatchObject({ code: 0 });
  });

  test('changes labels, annotations and fields', async () => {
    await kubectl('label', 'pod', 'edge-0', 'tier=front');
    await kubectl('annotate', 'pod', 'edge-0', 'why=test');
    await kubectl(
      'patch',
      'sipcluster',
      'edge',
      '--type=merge',
      '-p',
      '{"spec":{"rehoming":{"method":"Update"}}}',
    );
    const path = '-o=jsonpath={.metadata.labels.tier} {.metadata.annotations.why}';
    expect(await kubectl('get', 'pod', 'edge-0', path)).toBe('front test');
    expect(await kubectl('create', 'configmap', 'made', '--from-literal=a=b')).toContain('created');
    expect(await kubectl('auth', 'can-i', 'delete', 'pods')).toBe('yes\n');
  });

  test('reads logs, also those of the previous process', async () => {
    expect(await kubectl('logs', 'edge-0', '--tail=1')).toMatch(/^\{.*\}\n$/);
    expect(await kubectl('rehome', 'kill', 'edge-0')).toMatch(/^pod\/edge-0 killed \(process \d+\)\n$/);
    await until(
      async () => (await run(['logs', 'edge-0', '--previous'])).stdout.includes('"message":"started"'),
      SEEN_WITHIN_MS,
      'the log of the killed process',
    );
    await kubectl('wait', 'pod/edge-0', '--for=condition=Ready', '--timeout=60s');
    expect(await kubectl('rehome', 'status', 'edge')).toMatch(/^edge-0 +proxy +/m);
  });

  test('asks the pods for traces, and they follow capture.recent', async () => {
    const trace = (): Promise<Ended> => run(['rehome', 'trace', 'edge', '--party', 'nobody']);
    expect(await trace()).toMatchObject({ code: 0, stderr: expect.stringMatching(/^Nothing matches/) });
    await kubectl('patch', 'sipcluster', 'edge', '--type=merge', '-p', '{"spec":{"capture":{"recent":0}}}');
    const isOff = async (): Promise<boolean> => (await trace()).stderr.includes('edge-0: keeps no messages');
    await until(isOff, SEEN_WITHIN_MS, 'the pods to keep no messages');
  });

  test('drains a node and takes it back', async () => {
    const node = await kubectl('get', 'pod', 'edge-1', '-o=jsonpath={.spec.nodeName}');
    const options = ['--ignore-daemonsets', '--delete-emptydir-data', '--timeout=120s'];
    expect(await kubectl('drain', node, ...options)).toMatch(new RegExp(`node/${node} drained\n$`));
    expect(await kubectl('get', 'node', node)).toContain('SchedulingDisabled');
    expect(await kubectl('uncordon', node)).toBe(`node/${node} uncordoned\n`);
  });

  test('rolls out and deletes a Deployment', async () => {
    const operator = ['deployment/rehome-operator', '-n', 'rehome-system'];
    await kubectl('rollout', 'restart', ...operator);
    expect(await kubectl('rollout', 'status', ...operator, '--timeout=90s')).toContain(
      'successfully rolled out',
    );
    await kubectl('delete', ...operator);
    const pods = async (): Promise<string> => kubectl('get', 'pods', '-n', 'rehome-system', '-o', 'name');
    await until(async () => (await pods()) === '', SEEN_WITHIN_MS, 'the pods of the Deployment to be gone');
  });
});
