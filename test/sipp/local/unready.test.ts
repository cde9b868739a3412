import { expect } from '@jest/globals';
import { EVENTS } from '../../../src/kube/kinds.ts';
import { until } from '../../../workbench/until.ts';
import { nightlyTest } from '../../nightly.ts';
import { LocalFleet } from './local-fleet.ts';

const TIMEOUT_MS = 300_000;
const CALLS_OF_EACH = 3;

/**
 * A pod is alive but unready when its copies are outdated. Here, the owner of a shard freezes for longer than its
 * heartbeats are valid, and for less than it takes to be declared dead. With one copy per shard, only one pod is affected.
 */
nightlyTest(
  'a pod that is unready for too long hands over its calls without a loss and gets shards again later',
  async () => {
    const fleet = await LocalFleet.start({
      replicas: 4,
      nodes: 4,
      shards: 4,
      spec: '  failover: { suspectAfter: 10s, unreadyAfter: 1s }\n  replication: { factor: 1 }',
    });
    try {
      const { shards } = await fleet.look();
      const [shard] = shards;
      const owner = shard?.status?.owner ?? '';
      const [standby = ''] = shard?.status?.standbysInSync ?? [];
      const unready = await fleet.pod(standby);
      const others = (await fleet.pods()).filter(({ metadata }) => metadata.name !== owner);
      const calls = await fleet.hold(CALLS_OF_EACH * others.length, others);
      expect(fleet.at(calls, [unready])).toHaveLength(CALLS_OF_EACH);
      const faults = await fleet.faultsWhile(calls, async () => {
        await fleet.rehome('pause', owner);
        const isEmpty = async (): Promise<boolean> => (await fleet.shardsOf(standby)).length === 0;
        await until(isEmpty, TIMEOUT_MS, `${standby} to be emptied`);
        await fleet.untilAway(calls, [unready]);
        await fleet.rehome('resume', owner);
        await fleet.settled(4);
      });
      expect(faults).toEqual([]);
      // On a busy machine, the pod is also unready for over a second at its start.
      const said = (await fleet.cluster.list(EVENTS)).filter(
        ({ reason, regarding }) => reason === 'PodUnready' && regarding.name === standby,
      );
      expect(said.map(({ note }) => note)).toContainEqual(expect.stringContaining('not in sync'));
      expect((await fleet.pod(standby)).metadata.uid).toBe(unready.metadata.uid);
      expect(await fleet.shardsOf(standby)).not.toEqual([]);
      expect(await fleet.useAll(calls)).toEqual([]);
    } finally {
      await fleet.stop();
    }
  },
  TIMEOUT_MS,
);
