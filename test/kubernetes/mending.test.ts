import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { until } from '../../workbench/until.ts';
import { CLUSTER, E2eCluster } from './e2e-cluster.ts';
import { helm, kubectl, tryKubectl } from './kubectl.ts';
import { doToNode, nodesCan } from './nodes.ts';
import { mustRun, runCommand } from './run-command.ts';
import { faultsWhile, Scene } from './scene.ts';

const START_MS = 300_000;
const TIMEOUT_MS = 900_000;
const CALLS = { calls: 20, freshPerSecond: 0 };

describe('a cluster that deployment tools and quotas act on', () => {
  let cluster: E2eCluster;
  let inNamespace: string[];

  beforeAll(async () => {
    cluster = await E2eCluster.start('mending');
    inNamespace = ['-n', cluster.namespace];
  }, START_MS);

  afterAll(async () => {
    await cluster.stop();
  }, START_MS);

  const rehome = (...args: string[]): Promise<string> =>
    mustRun('bin/rehome', [...args, ...inNamespace], { timeoutMs: TIMEOUT_MS });
  const uids = async (): Promise<string[]> =>
    (await cluster.pods()).map(({ metadata }) => metadata.uid ?? '');
  const setQuota = (): Promise<string> => kubectl('create', 'quota', 'full', '--hard=pods=4', ...inNamespace);
  const removeQuota = (): Promise<unknown> => tryKubectl('delete', 'quota', 'full', ...inNamespace);

  test('has no problem at rest', async () => {
    expect(await rehome('status', '--check')).toMatch(/^OK/);
  });

  test(
    'is rolled back by Helm after an upgrade to an image that does not exist',
    async () => {
      const before = await uids();
      const upgrade = helm(
        'upgrade',
        CLUSTER,
        'helm/rehome-cluster',
        ...inNamespace,
        '--reuse-values',
        '--set=image.tag=missing',
        '--rollback-on-failure',
        '--timeout=100s',
      );
      // The new pod does not answer, so the command exits with 1.
      const status = () => runCommand('bin/rehome', ['status', ...inNamespace], { timeoutMs: TIMEOUT_MS });
      const isNamed = async (): Promise<boolean> =>
        /^WARNING: SipCluster edge: .*image/m.test((await status()).stdout);
      const named = until(isNamed, 100_000, 'the status to name the image');
      await expect(upgrade).rejects.toThrow(/rolled back/);
      await named;
      await cluster.settled(3);
      expect((await uids()).sort()).toEqual(before.sort());
    },
    TIMEOUT_MS,
  );

  test(
    'keeps its calls through rehome restart, which waits for the last pod',
    async () => {
      const before = await uids();
      const faults = await faultsWhile(cluster, CALLS, async () => {
        await rehome('restart');
        expect(new Set([...before, ...(await uids())]).size).toBe(6);
        await cluster.settled(3);
      });
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'keeps its calls when all pods go at once without surge',
    async () => {
      await cluster.upgrade({ rollout: { maxSurge: 0 } });
      const faults = await faultsWhile(cluster, CALLS, async (scene) => {
        const old = await cluster.pods();
        await kubectl(
          'delete',
          'pods',
          '-l',
          `sip.rehome.dev/cluster=${CLUSTER}`,
          '--wait=false',
          ...inNamespace,
        );
        await scene.untilAway(old);
        await cluster.settled(3);
      });
      await cluster.upgrade({ rollout: { maxSurge: 1 } });
      expect(faults).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'says how many calls have ended when all pods go at once under a full quota',
    async () => {
      const scene = await Scene.open(cluster, CALLS);
      await setQuota();
      const old = await uids();
      await kubectl(
        'delete',
        'pods',
        '-l',
        `sip.rehome.dev/cluster=${CLUSTER}`,
        '--wait=false',
        ...inNamespace,
      );
      await until(async () => (await uids()).some((uid) => !old.includes(uid)), START_MS, 'a new pod');
      await cluster.settled(3).finally(removeQuota);
      await scene.close();
      const events = await kubectl('get', 'events', ...inNamespace);
      const ended = [...events.matchAll(/calls that it has ended: (\d+)/g)].map(([, count]) => Number(count));
      expect(ended.reduce((sum, count) => sum + count, 0)).toBe(CALLS.calls);
      expect(events).not.toContain('CallsLost');
    },
    TIMEOUT_MS,
  );

  (nodesCan('kill', 'start') ? describe : describe.skip)('with a dead node', () => {
    test(
      'replaces the pod of a dead node under a full quota',
      async () => {
        const victim = (await cluster.pods()).find(({ spec }) =>
          cluster.spareNodes(1).includes(spec.nodeName ?? ''),
        );
        const node = victim?.spec.nodeName ?? '';
        await setQuota();
        await doToNode('kill', node);
        const isReplaced = async (): Promise<boolean> => {
          const { status } = await cluster.sipCluster();
          return status?.readyReplicas === 3 && status.pods.every(({ uid }) => uid !== victim?.metadata.uid);
        };
        await until(isReplaced, START_MS, 'its successor').finally(() =>
          Promise.all([removeQuota(), doToNode('start', node)]),
        );
        expect(await kubectl('get', 'events', ...inNamespace)).toContain('the quota needs its room');
      },
      TIMEOUT_MS,
    );
  });
});
