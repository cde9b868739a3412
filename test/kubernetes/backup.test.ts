import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { until } from '../../workbench/until.ts';
import { addressesAndKeys, areAdopted, asRestored, BACKED_UP_KINDS, isOfOperator } from '../backup.ts';
import { nightlyDescribe } from '../nightly.ts';
import { CLUSTER, E2eCluster } from './e2e-cluster.ts';
import { kubectl, kubectlWait, kubectlWith, listObjects } from './kubectl.ts';
import { faultsWhile } from './scene.ts';

jest.setTimeout(600_000);
const WAIT_MS = 150_000;
const CALLS = { calls: 12, freshPerSecond: 1 };

nightlyDescribe('a SipCluster that is created again', () => {
  let cluster: E2eCluster;
  const objects = () => listObjects(BACKED_UP_KINDS, cluster.namespace);
  const remove = (...args: string[]) => kubectl('delete', '-n', cluster.namespace, ...args);

  beforeAll(async () => {
    cluster = await E2eCluster.start('backup', { spec: { deletionWait: '1s', relayWait: '2s' } });
  });

  afterAll(() => cluster.stop());

  async function restore(saved): Promise<void> {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: saved.map(asRestored) });
    await kubectlWith({ input }, 'create', '-f', '-');
    await until(async () => areAdopted(await objects()), WAIT_MS, 'the adoption');
    await kubectlWait(
      WAIT_MS / 1000,
      '-n',
      cluster.namespace,
      `sipcluster/${CLUSTER}`,
      '--for=condition=Protected',
    );
    await cluster.settled(3);
  }

  async function deleteWhole(): Promise<void> {
    await remove('sipcluster', CLUSTER);
    await until(async () => !(await objects()).some(isOfOperator), WAIT_MS, 'its objects to be gone');
  }

  test('keeps its calls after --cascade=orphan, replaces a pod after a restore, and leaves nothing behind', async () => {
    const saved = (await objects()).filter((each) => isOfOperator(each) || each.kind === 'SipCluster');
    const orphaned = await faultsWhile(cluster, CALLS, async () => {
      await remove('sipcluster', CLUSTER, '--cascade=orphan');
      await restore(saved.filter(({ kind }) => kind === 'SipCluster'));
    });
    expect([orphaned, addressesAndKeys(await objects())]).toEqual([[], addressesAndKeys(saved)]);

    await deleteWhole();
    await restore(saved);
    const restored = await faultsWhile(cluster, CALLS, async (scene) => {
      const [pod] = await cluster.pods();
      await remove('pod', pod.metadata.name, '--wait=false');
      await scene.untilAway([pod]);
      await cluster.settled(3);
    });
    expect([restored, addressesAndKeys(await objects())]).toEqual([[], addressesAndKeys(saved)]);
    await deleteWhole();
  });
});
