import { applyObjects, kubectl } from './kubectl.ts';
import { readSettings } from './settings.ts';

const NAMESPACE = 'rehome-e2e-neighbours';

/** The ports of MetalLB's speaker: for its members, and for its metrics. */
const DECLARED = [
  { containerPort: 7946, protocol: 'TCP' },
  { containerPort: 7946, protocol: 'UDP' },
  { containerPort: 7472, protocol: 'TCP' },
];

/** It also binds 9090 without declaring it, so that Kubernetes knows as little of that port as of a Cockpit on the node. */
const PROGRAM = `
require('node:dgram').createSocket('udp4').bind(7946);
for (const port of [7946, 7472, 9090]) require('node:net').createServer((socket) => socket.destroy()).listen(port);
`;

/** Takes the ports that common programs have on each node. A DaemonSet holds them, so they return with a node that was off. */
export async function startNeighbours(): Promise<void> {
  const labels = { app: 'neighbours' };
  const container = {
    name: 'ports',
    image: readSettings().image,
    command: ['node', '-e', PROGRAM],
    ports: DECLARED,
    startupProbe: { tcpSocket: { port: 9090 }, periodSeconds: 1, failureThreshold: 60 },
  };
  const spec = { hostNetwork: true, terminationGracePeriodSeconds: 1, containers: [container] };
  await applyObjects(
    {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: NAMESPACE, labels: { 'pod-security.kubernetes.io/enforce': 'privileged' } },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata: { name: 'neighbours', namespace: NAMESPACE },
      spec: {
        selector: { matchLabels: labels },
        updateStrategy: { rollingUpdate: { maxUnavailable: '100%' } },
        template: { metadata: { labels }, spec },
      },
    },
  );
  await kubectl('rollout', 'status', 'daemonset/neighbours', '-n', NAMESPACE);
}
