import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';
import { VERSION } from '../../src/runtime/version.ts';
import { CLUSTER, E2eCluster } from './e2e-cluster.ts';
import { helm, kubectl, kubectlWait } from './kubectl.ts';
import {
  installOperator,
  OPERATOR_NAMESPACE,
  OPERATOR_RELEASE,
  operatorRolledOut,
} from './operator-release.ts';
import { faultsWhile, type Scene } from './scene.ts';
import { imageParts, readSettings } from './settings.ts';

const START_MS = 300_000;
const TIMEOUT_MS = 900_000;
const REPLICAS = 3;
/** A light load, because all nodes may share two cores with the start of six pods, and an overloaded pod refuses new calls. */
const LOAD = { calls: 30, talkEveryMs: 2000, freshPerSecond: 2 };
const { image, lastImage } = readSettings();

(lastImage === '' ? describe.skip : describe)('a cluster of the last release, with live calls,', () => {
  let root: string;
  let cluster: E2eCluster;

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'rehome-last-release-'));
    execFileSync(join(ROOT, '.ci/last-release'), [root]);
    cluster = await E2eCluster.start('upgrade', { release: { root, image: lastImage } });
  }, START_MS);

  afterAll(async () => {
    rmSync(root, { recursive: true, force: true });
    await cluster.stop();
    await installOperator();
  }, START_MS);

  function upgrade(release: string, chart: string, namespace: string): Promise<string> {
    const values = ['--reset-then-reuse-values', '--set-json', `image=${JSON.stringify(imageParts(image))}`];
    return helm('upgrade', release, chart, '-n', namespace, ...values);
  }

  async function rollOut(scene: Scene, change: () => Promise<unknown>): Promise<void> {
    const old = await cluster.pods();
    await change();
    await scene.untilAway(old);
    await kubectlWait(300, '-n', cluster.namespace, `sipcluster/${CLUSTER}`, '--for=condition=UpToDate');
    await cluster.settled(REPLICAS);
  }

  /** The versions that the pods have logged at their start, by the pods' uids. */
  async function versions(): Promise<Record<string, string>> {
    const found = {};
    for (const { metadata } of await cluster.pods()) {
      if (metadata.deletionTimestamp) continue;
      const log = await kubectl('logs', metadata.name, '-n', cluster.namespace, '--limit-bytes=4096');
      found[metadata.uid] = /"version":"([^"]+)"/.exec(log)?.[1];
    }
    return found;
  }

  /** Changes the operator, which must replace no pod. */
  async function replaceOperator(change: () => Promise<unknown>): Promise<void> {
    const before = await versions();
    await change();
    await operatorRolledOut();
    await cluster.settled(REPLICAS);
    expect(await versions()).toEqual(before);
  }

  test(
    'is upgraded and rolled back by the commands of the manual, and loses no message and no new call',
    async () => {
      const last = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version;
      const faults = await faultsWhile(cluster, LOAD, async (scene) => {
        await replaceOperator(() => upgrade(OPERATOR_RELEASE, 'helm/rehome-operator', OPERATOR_NAMESPACE));
        await rollOut(scene, () => upgrade(CLUSTER, 'helm/rehome-cluster', cluster.namespace));
        expect(Object.values(await versions())).toEqual(Array(REPLICAS).fill(VERSION));

        await rollOut(scene, () => helm('rollback', CLUSTER, '-n', cluster.namespace));
        await replaceOperator(() => helm('rollback', OPERATOR_RELEASE, '-n', OPERATOR_NAMESPACE));
        expect(Object.values(await versions())).toEqual(Array(REPLICAS).fill(last));
      });
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
