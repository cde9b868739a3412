import { describe, expect, test } from '@jest/globals';
import { SimulatedCluster } from '../world.ts';

const targetAt = (port: number) => [{ name: 'pbx', addresses: [`192.0.2.1:${port}`] }];
const SPEC = {
  listeners: [{ name: 'sip', port: 5060, hostPort: true }],
  targets: targetAt(5082),
  podTemplate: { securityContext: { runAsUser: 1000 }, tolerations: [{ key: 'sip', operator: 'Exists' }] },
};

const withoutPeerPorts = ({ spec: { containers } }) => {
  containers[0].ports = containers[0].ports.filter(({ name }) => name !== undefined);
};

/** The pods that an operator of 0.9.0 replaces, after `creator` has created them and `change` has edited the manifest of edge-1. */
function replaced(creator: string | undefined, change, laterSpec = {}): string[] {
  const cluster = new SimulatedCluster(SPEC);
  cluster.operatorVersion = creator;
  cluster.settle();
  const before = [...cluster.pods];
  change(cluster.pod('edge-1').manifest);
  cluster.operatorVersion = '0.9.0';
  cluster.change(laterSpec);
  cluster.run(150);
  expect(cluster.status).toMatchObject({ phase: 'Ready', readyReplicas: 3 });
  expect(cluster.status.pods.filter(({ outdated }) => outdated)).toEqual([]);
  return before.filter((pod) => !cluster.pods.includes(pod)).map(({ metadata }) => metadata.name);
}

describe.each([undefined, '0.8.1'])('a pod from an operator that has marked it with %s', (creator) => {
  test.each([
    ['the ports of its peers', withoutPeerPorts],
    ['a variable', ({ spec }) => spec.containers[0].env.pop()],
    ['a probe', ({ spec }) => delete spec.containers[0].startupProbe],
    ['a label', ({ metadata }) => delete metadata.labels['app.kubernetes.io/part-of']],
  ])('is replaced if it lacks %s', (_, change) => {
    expect(replaced(creator, change)).toEqual(['edge-1']);
  });

  test('stays if Kubernetes and webhooks have changed it', () => {
    const admit = ({ spec }) => {
      const [proxy] = spec.containers;
      Object.assign(proxy, { image: 'mirror.example/rehome', resources: {} });
      proxy.readinessProbe.httpGet = { path: '/app-health/proxy/readyz', port: 15020 };
      spec.containers.unshift({ name: 'agent', image: 'agent' });
      spec.tolerations.unshift({ key: 'node.kubernetes.io/not-ready' });
      delete spec.nodeSelector;
    };
    expect(replaced(creator, admit)).toEqual([]);
  });

  test('stays after a change of the targets', () => {
    expect(replaced(creator, () => undefined, { targets: targetAt(5090) })).toEqual([]);
  });
});

test('a pod from an operator of this release stays, whatever a webhook has removed', () => {
  expect(replaced('0.9.0', withoutPeerPorts)).toEqual([]);
});
