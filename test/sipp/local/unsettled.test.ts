import { expect } from '@jest/globals';
import { POD_DISRUPTION_BUDGETS } from '../../../src/kube/kinds.ts';
import { isReady } from '../../../workbench/demo/demo-view.ts';
import { pause, until } from '../../../workbench/until.ts';
import { nightlyTest } from '../../nightly.ts';
import { LocalFleet } from './local-fleet.ts';

const TIMEOUT_MS = 300_000;
/** Longer than two failed readiness probes and `unreadyAfter`. */
const WOULD_DRAIN_MS = 4000;
const CALLS_OF_EACH = 3;

/**
 * A pod is ready but unsettled when its copies are outdated. Here, the owner of a shard freezes for longer than its
 * heartbeats are valid, and for less than it takes to be declared dead. With one copy per shard, only one pod is affected.
 */
nightlyTest(
  'a pod whose copy is outdated keeps its calls and stays ready, while evictions are forbidden',
  async () => {
    const fleet = await LocalFleet.start({
      replicas: 4,
      nodes: 4,
      shards: 4,
      spec: '  failover: { suspectAfter: 20s, unreadyAfter: 1s }\n  replication: { factor: 1 }',
    });
    try {
      const { shards } = await fleet.look();
      const [shard] = shards;
      const owner = shard?.status?.owner ?? '';
      const [standby = ''] = shard?.status?.standbysInSync ?? [];
      const unsettled = await fleet.pod(standby);
      const others = (await fleet.pods()).filter(({ metadata }) => metadata.name !== owner);
      const calls = await fleet.hold(CALLS_OF_EACH * others.length, others);
      expect(fleet.at(calls, [unsettled])).toHaveLength(CALLS_OF_EACH);
      const faults = await fleet.faultsWhile(calls, async () => {
        await fleet.rehome('pause', owner);
        const isClosed = async (): Promise<boolean> =>
          (await fleet.cluster.list(POD_DISRUPTION_BUDGETS)).some(({ spec }) => spec.minAvailable === 4);
        await until(isClosed, TIMEOUT_MS, 'evictions to be forbidden');
        await pause(WOULD_DRAIN_MS);
        expect(isReady(await fleet.pod(standby))).toBe(true);
        expect(fleet.at(calls, [unsettled])).toHaveLength(CALLS_OF_EACH);
        await fleet.rehome('resume', owner);
        await fleet.settled(4);
      });
      expect(faults).toEqual([]);
      expect((await fleet.pod(standby)).metadata.uid).toBe(unsettled.metadata.uid);
      expect(await fleet.shardsOf(standby)).not.toEqual([]);
      expect(await fleet.useAll(calls)).toEqual([]);
    } finally {
      await fleet.stop();
    }
  },
  TIMEOUT_MS,
);
