import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { E2eCluster, PUBLIC_PORT } from './e2e-cluster.ts';
import { kubectl } from './kubectl.ts';
import { workerNodes } from './nodes.ts';
import { faultsWhile } from './scene.ts';

const START_MS = 300_000;
const TIMEOUT_MS = 900_000;
/** As OpenShift assigns it: a user that the image does not know, with the group of root. */
const ASSIGNED = { runAsUser: 1_000_680_000, runAsGroup: 0, fsGroup: 1_000_680_000 };

describe('a cluster with a host port on every node', () => {
  let cluster: E2eCluster;

  beforeAll(async () => {
    const listeners = [
      { name: 'public', transports: ['UDP', 'TCP'], port: PUBLIC_PORT, sources: ['any'], hostPort: true },
      { name: 'internal', port: 5070 },
    ];
    const { length: replicas } = await workerNodes();
    cluster = await E2eCluster.start('in-place', {
      podSecurity: 'privileged',
      replicas,
      spec: { listeners },
    });
  }, START_MS);

  afterAll(async () => {
    await cluster.stop();
  }, START_MS);

  test(
    'replaces its pods in place by pods with an assigned user: no call is affected and no new call fails',
    async () => {
      const replicas = cluster.nodes.length;
      const faults = await faultsWhile(cluster, { calls: 20, freshPerSecond: 2 }, async (scene) => {
        const old = await cluster.pods();
        await cluster.upgrade({ podTemplate: { securityContext: ASSIGNED } });
        await scene.untilAway(old);
        await cluster.settled(replicas);
      });
      expect(faults).toEqual([]);
      const users = (await cluster.pods()).map(({ spec }) => spec.securityContext?.runAsUser);
      expect(users).toEqual(Array(replicas).fill(ASSIGNED.runAsUser));
      const events = await kubectl('get', 'events', '-n', cluster.namespace);
      expect(events).toContain('replaced in place');
      expect(events).not.toContain('RolloutStuck');
    },
    TIMEOUT_MS,
  );
});
