import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { ChartApi } from './chart-api.ts';
import { HELM, objectsIn, outputOf, runTool, untilCrdsEstablished } from './chart-tools.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

const RELEASE = ['calls', 'helm/rehome-cluster'];
const ENABLED = 'autoscaling.enabled=true';

const template = (...values) => runTool(HELM, ['template', ...RELEASE, '--no-hooks', '--set', values.join()]);

async function rendered(...values) {
  const objects = objectsIn(await outputOf(template(...values)));
  return Object.fromEntries(objects.map(({ kind, spec }) => [kind, spec]));
}

describe('the values for autoscaling', () => {
  test.each(['autoscaling.enabled=false', 'autoscaling=null'])('change nothing with %s', async (value) => {
    expect(await rendered(value)).toEqual({ SipCluster: expect.objectContaining({ replicas: 3 }) });
  });

  test('keep three pods and scale by CPU by default, and take the number of pods out of the SipCluster', async () => {
    const { HorizontalPodAutoscaler, SipCluster } = await rendered(ENABLED, 'spec.replicas=5');
    expect(SipCluster).not.toHaveProperty('replicas');
    expect(HorizontalPodAutoscaler).toMatchObject({
      scaleTargetRef: { kind: 'SipCluster', name: 'calls' },
      minReplicas: 3,
      metrics: [{ resource: { name: 'cpu', target: { averageUtilization: 60 } } }],
    });
  });

  test.each(['0', 'null'])('scale by calls alone if the target for the CPU is %s', async (off) => {
    const targets = [
      `autoscaling.targetCPUUtilizationPercentage=${off}`,
      'autoscaling.targetCallsPerPod=900',
    ];
    expect((await rendered(ENABLED, ...targets)).HorizontalPodAutoscaler.metrics).toMatchObject([
      { pods: { metric: { name: 'rehome_dialogs' }, target: { averageValue: '900' } } },
    ]);
  });

  test.each([
    ['minReplicas=1', 'minReplicas'],
    ['minReplicas=7', 'minReplicas is above autoscaling.maxReplicas'],
    ['maxReplicas=13', 'only 12 pods can carry calls: raise spec.shards'],
    ['targetCPUUtilizationPercentage=0', 'needs targetCPUUtilizationPercentage or targetCallsPerPod'],
    ['maxReplica=5', 'maxReplica'],
  ])('are rejected with %s', async (value, message) => {
    const { code, stderr } = await template(ENABLED, `autoscaling.${value}`);
    expect([code, stderr]).toEqual([1, expect.stringContaining(message)]);
  });
});

describe('a cluster that its autoscaler has scaled', () => {
  const api = new ChartApi();
  const helm = (...args) => outputOf(runTool(HELM, args, { env: api.env }));
  const kubectl = (...args) => outputOf(api.kubectl(args));
  const replicas = () => kubectl('get', 'sipcluster/calls', '-o', 'jsonpath={.spec.replicas}');

  beforeAll(async () => {
    await api.start();
    await kubectl('apply', '-f', 'crds');
    await untilCrdsEstablished((args) => api.kubectl(args));
  });
  afterAll(() => api.stop());

  test('keeps its number of pods in an upgrade and a rollback', async () => {
    await helm('install', ...RELEASE, '--set', 'spec.replicas=4');
    await helm('upgrade', ...RELEASE, '--set', `${ENABLED},autoscaling.targetCallsPerPod=900`);
    expect(await replicas()).toBe('3');
    await kubectl('scale', 'sipcluster/calls', '--replicas=5');
    await helm('upgrade', ...RELEASE, '--reset-then-reuse-values', '--set', 'image.tag=9.9.9');
    expect(await replicas()).toBe('5');
    await helm('rollback', 'calls');
    expect(await replicas()).toBe('5');
  });
});
