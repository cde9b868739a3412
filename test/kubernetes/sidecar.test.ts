import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { E2eCluster } from './e2e-cluster.ts';
import { removeTools, signalPod } from './node-tools.ts';
import { startPodWebhook } from './pod-webhook.ts';
import { mustRun } from './run-command.ts';
import { faultsWhile } from './scene.ts';

const TIMEOUT_MS = 600_000;
const IDLE = "setInterval(() => {}, 1e6); process.on('SIGTERM', () => process.exit(0))";

/** Adds a sidecar of each kind. One comes first by its position and its name, and has a port with the name of the proxy's. */
function inject({ spec }) {
  const [{ image, securityContext }] = spec.containers;
  const sidecar = { image, securityContext, command: ['node', '-e', IDLE] };
  spec.containers.unshift({ ...sidecar, name: 'agent', ports: [{ name: 'http', containerPort: 8080 }] });
  spec.initContainers = [{ ...sidecar, name: 'logs', restartPolicy: 'Always' }];
}

describe('a cluster whose pods get sidecars from a webhook', () => {
  let cluster: E2eCluster;
  let stopWebhook;

  beforeAll(async () => {
    stopWebhook = await startPodWebhook('rehome-e2e-sidecar', inject);
    cluster = await E2eCluster.start('sidecar');
  }, TIMEOUT_MS);

  afterAll(async () => {
    await stopWebhook();
    await removeTools();
    await cluster.stop();
  }, TIMEOUT_MS);

  test(
    'answers rehome status, and loses no call in a kill -9 and a rollout',
    async () => {
      const status = await mustRun('bin/rehome', ['status', '-n', cluster.namespace], {
        timeoutMs: TIMEOUT_MS,
      });
      expect(status).toContain('3 of 3 ready');
      const faults = await faultsWhile(cluster, { calls: 24, freshPerSecond: 0 }, async (scene) => {
        const [pod] = await cluster.pods();
        await scene.noteDeath(pod);
        await signalPod({ uid: pod.metadata.uid, node: pod.spec.nodeName }, 'SIGKILL');
        await scene.untilTakenOver([pod]);
        await cluster.settled(3);
        const former = await cluster.pods();
        await cluster.upgrade({ podTemplate: { env: [{ name: 'ROLLOUT', value: 'one' }] } });
        await scene.untilAway(former);
        await cluster.settled(3);
      });
      expect(faults).toEqual([]);
      for (const { spec } of await cluster.pods())
        expect([...spec.initContainers, ...spec.containers].map(({ name }) => name)).toEqual([
          'logs',
          'agent',
          'proxy',
        ]);
    },
    TIMEOUT_MS,
  );
});
