import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { pause, until } from '../../workbench/until.ts';
import { E2eCluster } from './e2e-cluster.ts';
import { applyObjects, kubectl, kubectlWait, tryKubectl } from './kubectl.ts';
import { faultsWhile } from './scene.ts';
import { readSettings } from './settings.ts';

const START_MS = 300_000;
const TIMEOUT_MS = 900_000;
const WITHIN_MS = 300_000;
const REPLICAS = 3;
const VOLUME = 'rehome-e2e-decks';
/** The test needs no storage class: each node has its own copy of the deck in this folder. */
const HOST_PATH = { path: `/tmp/${VOLUME}`, type: 'DirectoryOrCreate' };
/** Rows of 100 bytes. */
const ROWS = 250_000;

/** A program that writes a deck with so many rows, and one more that takes the calls of the phones. */
const writerOf = (rows: number): string => `
  const fs = require('node:fs');
  const row = (_, at) => (4910000000 + at + ',0.01,"33, 43, 49",Mobile').padEnd(99, '.') + '\\n';
  const rows = Array.from({ length: ${rows} }, row).join('');
  fs.writeFileSync('/decks/new', 'Prefix,Rate,Origination Prefixes,Description\\n*,0.5,,Others\\n' + rows);
  fs.renameSync('/decks/new', '/decks/carrier.csv');`;

describe('a rate deck of 25 MB on a volume, in pods of 512 MiB', () => {
  let cluster: E2eCluster;
  let writers = 0;

  beforeAll(async () => {
    cluster = await E2eCluster.start('deck-volume', {
      podSecurity: 'privileged',
      spec: { podTemplate: { resources: { limits: { memory: '512Mi' } } } },
    });
    await kubectl('delete', 'persistentvolume', VOLUME, '--ignore-not-found');
    const shared = { accessModes: ['ReadOnlyMany'], storageClassName: '' };
    const size = { storage: '100Mi' };
    await applyObjects(
      {
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata: { name: VOLUME },
        spec: { ...shared, capacity: size, hostPath: HOST_PATH },
      },
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'decks', namespace: cluster.namespace },
        spec: { ...shared, volumeName: VOLUME, resources: { requests: size } },
      },
    );
  }, START_MS);

  afterAll(async () => {
    await cluster.stop();
    await tryKubectl('delete', 'persistentvolume', VOLUME);
  }, START_MS);

  async function write(rows: number): Promise<void> {
    const { namespace, nodes } = cluster;
    const container = {
      name: 'writer',
      image: readSettings().image,
      imagePullPolicy: 'IfNotPresent',
      command: ['node', '-e', writerOf(rows)],
      securityContext: { runAsUser: 0 },
      volumeMounts: [{ name: 'decks', mountPath: '/decks' }],
    };
    for (const nodeName of nodes) {
      const name = `writer-${++writers}`;
      await applyObjects({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, namespace },
        spec: {
          nodeName,
          restartPolicy: 'Never',
          containers: [container],
          volumes: [{ name: 'decks', hostPath: HOST_PATH }],
        },
      });
      await kubectlWait(120, `pod/${name}`, '-n', namespace, '--for=jsonpath={.status.phase}=Succeeded');
    }
  }

  async function eventually(what: string, holds: () => Promise<boolean>): Promise<void> {
    await until(async () => (await holds()) || (await pause(1_000), false), WITHIN_MS, what);
  }

  /** Waits until each pod has logged the deck that `write` has made of so many rows. */
  function untilInForce(rows: number): Promise<void> {
    return eventually(`a deck of ${rows} rows on all pods`, async () => {
      const pods = await cluster.pods();
      const logs = await Promise.all(
        pods.map(({ metadata }) => tryKubectl('logs', metadata.name, '-n', cluster.namespace)),
      );
      return logs.length === REPLICAS && logs.every(({ stdout }) => stdout.includes(`"numbers":${rows + 1}`));
    });
  }

  test(
    'comes with new pods and changes without them, while no call is affected',
    async () => {
      await write(ROWS);
      const faults = await faultsWhile(cluster, {}, async (scene) => {
        const old = await cluster.pods();
        const numbers = {
          claimName: 'decks',
          international: true,
          decks: [{ target: 'phones', file: 'carrier.csv' }],
        };
        const match = { source: ['0.0.0.0/0', '::/0'] };
        await cluster.upgrade({ routes: [{ from: 'public', match, numbers, via: 'internal' }] });
        await scene.untilAway(old);
        await untilInForce(ROWS);
        await cluster.settled(REPLICAS);
        await write(ROWS + 1);
        await untilInForce(ROWS + 1);
      });
      expect(faults).toEqual([]);
      const pods = (await cluster.pods()).map(({ spec, status }) => [
        spec.containers[0].resources.limits.memory,
        status.containerStatuses[0].restartCount,
      ]);
      expect(pods).toEqual(Array(REPLICAS).fill(['512Mi', 0]));
    },
    TIMEOUT_MS,
  );

  test(
    'stays in force when the file grows to 40 MB, even on a pod that starts afterwards',
    async () => {
      const faults = await faultsWhile(cluster, {}, async () => {
        await write(400_000);
        await eventually('the refusal', async () => {
          const { status } = await cluster.sipCluster();
          return status.conditions.some(({ message }) =>
            message.includes('carrier.csv is larger than 32 MiB'),
          );
        });
        await kubectl('scale', 'sipcluster/edge', '-n', cluster.namespace, `--replicas=${REPLICAS + 1}`);
        await cluster.settled(REPLICAS + 1);
      });
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
