import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { ChartApi } from './chart-api.ts';
import { HELM, outputOf, runTool } from './chart-tools.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(240_000);

const FIXED_USER = /runAsUser|runAsGroup|fsGroup/;
const RELAYS = ['--set', 'mediaRelays.enabled=true,mediaRelays.image=rtpengine'];

/** The pods and Deployments of a chart. */
async function workloads(chart: string, ...args: string[]): Promise<string[]> {
  const text = await outputOf(runTool(HELM, ['template', 'rehome', `helm/${chart}`, ...args]));
  return text.split(/^---$/m).filter((document) => /^kind: (Pod|Deployment)$/m.test(document));
}

describe('for OpenShift, which assigns a user,', () => {
  test.each([
    ['rehome-operator', 2],
    ['rehome-cluster', 1],
  ])('the pods of %s name none', async (chart, count) => {
    const pods = await workloads(chart);
    expect(pods).toHaveLength(count);
    for (const pod of pods) {
      expect(pod).toContain('runAsNonRoot: true');
      expect(pod).not.toMatch(FIXED_USER);
    }
  });

  test('media relays name none, although they do elsewhere', async () => {
    const there = await workloads('rehome-cluster', ...RELAYS, '--api-versions', 'security.openshift.io/v1');
    expect(there).toHaveLength(2);
    expect(there.join()).not.toMatch(FIXED_USER);
    expect((await workloads('rehome-cluster', ...RELAYS)).join()).toContain('runAsUser: 1000\n');
  });
});

test('the test pod of a cluster has the user of its proxies', async () => {
  const [pod] = await workloads(
    'rehome-cluster',
    '--set-json',
    'spec.podTemplate.securityContext={"runAsUser":1000680000}',
  );
  expect(pod).toContain('runAsUser: 1000680000\n');
});

describe('an installed operator', () => {
  const api = new ChartApi();
  const release = ['rehome-operator', 'helm/rehome-operator', '-n', 'default'];

  beforeAll(async () => {
    await api.start();
    await outputOf(
      runTool(HELM, ['install', ...release, '--set', 'podSecurityContext.runAsUser=1000'], { env: api.env }),
    );
  });

  afterAll(() => api.stop());

  test('keeps user 1000 in an upgrade', async () => {
    await outputOf(runTool(HELM, ['upgrade', ...release, '--reset-values'], { env: api.env }));
    const path = 'jsonpath={.spec.template.spec.securityContext}';
    const context = await outputOf(
      api.kubectl(['get', 'deployment/rehome-operator', '-n', 'default', '-o', path]),
    );
    expect(JSON.parse(context)).toMatchObject({ runAsUser: 1000, runAsGroup: 1000 });
  });

  test.each(['update sipclusters.sip.rehome.dev --subresource=finalizers', 'delete secrets/rehome-keys'])(
    'may %s, which OpenShift demands for its owner references',
    async (question) => {
      const user = 'system:serviceaccount:default:rehome-operator';
      const { stdout } = await api.kubectl(['auth', 'can-i', ...question.split(' '), '--as', user]);
      expect(stdout.trim()).toBe('yes');
    },
  );
});
