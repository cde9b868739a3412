import { afterEach, describe, expect, test } from '@jest/globals';
import type { PodStatus } from '../../../src/schema/reports/pod-report.ts';
import type { StaticPod } from '../../../workbench/static/static-pod.ts';
import { until } from '../../../workbench/until.ts';
import { hangUp, requestThrough, type Fleet } from '../../sipp/fleet.ts';
import { startListedFleet } from './listed-fleet.ts';

const TIMEOUT_MS = 400_000;
const WITHIN_MS = 90_000;

async function untilStatus(
  pod: StaticPod,
  what: string,
  holds: (status: PodStatus) => boolean,
): Promise<void> {
  await until(
    async () => {
      const status = await pod.status();
      return status !== undefined && holds(status);
    },
    WITHIN_MS,
    `${pod.name} ${what}`,
  );
}

describe('sites with fixed voters', () => {
  let fleet: Fleet | undefined;

  afterEach(async () => {
    await fleet?.stop();
  });

  test(
    'share calls without their operators, through a restart of everything and the death of a site',
    async () => {
      fleet = await startListedFleet({ proxies: ['a', 'b'], voters: ['a', 'b', 'c'] });
      const [a, b, , voterB, voterC] = [fleet.pod(0), fleet.pod(1), fleet.pod(2), fleet.pod(3), fleet.pod(4)];
      await Promise.all(fleet.pods.map((pod) => pod.kill()));
      for (const pod of fleet.pods) pod.start();
      await fleet.cluster.ready();
      await untilStatus(b, 'to have a remote copy', ({ shards }) =>
        shards.some(
          ({ shard, acting, remoteCopiesInSync }) => shard === 'b-0' && acting && remoteCopiesInSync === 1,
        ),
      );
      expect(await voterC.status()).toMatchObject({
        site: 'c',
        lists: { held: [{ site: 'a', pods: 1, shards: 1 }, { site: 'b' }], problems: [] },
        shards: expect.arrayContaining([expect.objectContaining({ shard: 'b-0', home: 'b' })]),
      });
      const [call] = await fleet.hold(1, b);
      if (call === undefined) throw new Error('no call');
      expect(await requestThrough(call, 'caller', a)).toBe(200);

      await Promise.all([b.kill(), voterB.kill()]);
      await fleet.allRehomed([call]);
      await hangUp(call, 'callee');

      await voterC.kill();
      await untilStatus(
        a,
        'to miss the majority',
        ({ members }) => members.filter(({ alive }) => alive).length === 1,
      );
      expect(await a.ready()).toBe(true);
      expect(await fleet.ring(a).established).toBe(200);
    },
    TIMEOUT_MS,
  );

  test(
    'a voter renews the leases of a pod that it cannot reach at the listed address',
    async () => {
      fleet = await startListedFleet({
        proxies: ['a'],
        voters: ['a'],
        listedAddress: ({ mesh }) => `${mesh.address}:${String(mesh.port + 1)}`,
      });
      await untilStatus(fleet.pod(0), 'to act', ({ shards }) => shards.some(({ acting }) => acting));
      expect(await fleet.ring(fleet.pod(0)).established).toBe(200);
    },
    TIMEOUT_MS,
  );
});
