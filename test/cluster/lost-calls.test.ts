import { expect, test } from '@jest/globals';
import type { SipCluster } from '../../src/schema/resources/sip-cluster.ts';
import { EVENTS, PODS, SIP_CLUSTERS } from '../../src/kube/kinds.ts';
import { pause, until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { NAMESPACE } from './cluster-fleet.ts';
import { CALLS, openScene } from './fleet-scene.ts';

const TIMEOUT_MS = 240_000;
/** The operator asks each pod for its counts every 2 s, and they may be a second old. */
const COUNTED_MS = 4000;
const EDGE = { namespace: NAMESPACE, name: 'edge' };
const LABELS = `{sipcluster_namespace="${NAMESPACE}",sipcluster="edge"}`;

nightlyDescribe('the operator', () => {
  const scene = openScene();

  async function notesOf(wanted: string, kind = 'SipCluster'): Promise<string[]> {
    const { items } = await scene.fleet.api.list(EVENTS, { namespace: NAMESPACE });
    return items
      .filter(({ reason, regarding }) => reason === wanted && regarding.kind === kind)
      .map(({ note }) => note);
  }

  async function areCounted(): Promise<boolean> {
    return (await scene.fleet.api.get(SIP_CLUSTERS, EDGE)).status?.dialogs === CALLS;
  }

  test(
    'keeps the condition Ready during planned moves',
    async () => {
      const { api } = scene.fleet;
      const seen = new Set<string | undefined>();
      const ended = new AbortController();
      const { resourceVersion } = await api.list(SIP_CLUSTERS, {});
      const watch = api.watch<SipCluster>(
        SIP_CLUSTERS,
        { resourceVersion, signal: ended.signal },
        (event) => {
          if (event.type !== 'BOOKMARK')
            seen.add(event.object.status?.conditions.find(({ type }) => type === 'Ready')?.reason);
        },
      );
      for (const { metadata, status } of (await scene.fleet.look()).shards) {
        const to = status?.owner === 'edge-0' ? 'edge-1' : 'edge-0';
        await scene.fleet.kubectl('annotate', 'dialogshard', metadata.name, `sip.rehome.dev/move-to=${to}`);
        const hasArrived = async (): Promise<boolean> =>
          (await scene.fleet.shardsOf(to)).some((shard) => shard.metadata.name === metadata.name);
        await until(hasArrived, TIMEOUT_MS, 'the shard to move');
      }
      ended.abort();
      await watch;
      expect([...seen]).toEqual(['AsDesired']);
    },
    TIMEOUT_MS,
  );

  test.each([
    ['it runs on', false],
    ['it is replaced', true],
  ])(
    'reports one restart and no loss when all processes are killed and restore their calls from disk, if %s',
    async (_, isReplaced) => {
      const { fleet } = scene;
      await until(areCounted, TIMEOUT_MS, 'all calls to be counted');
      await fleet.kubectl('delete', 'events', '--all');
      for (const { metadata } of await fleet.pods()) fleet.kill(metadata.uid ?? '');
      if (isReplaced) await fleet.replaceOperator();
      const counts = new Set<number | undefined>();
      const isReported = async (): Promise<boolean> => {
        counts.add((await fleet.api.get(SIP_CLUSTERS, EDGE)).status?.dialogs);
        return (await notesOf('AllPodsRestarted')).length > 0;
      };
      await until(isReported, TIMEOUT_MS, 'the Event');
      const { shards } = await fleet.settled(3);
      expect(shards.flatMap(({ status }) => status?.lastLoss ?? [])).toEqual([]);
      await until(areCounted, TIMEOUT_MS, 'all calls to be counted again');
      expect(await notesOf('AllPodsRestarted')).toEqual([
        `all pods restarted; ${CALLS} calls were restored from disk`,
      ]);
      expect(await notesOf('FailoverRecorded', 'DialogShard')).toEqual([]);
      expect(counts).not.toContain(0);
    },
    TIMEOUT_MS,
  );

  test(
    'reports the calls that were lost with all pods in one Event and in metrics, which the next operator has, too',
    async () => {
      const { fleet } = scene;
      expect(await fleet.operator.metrics()).toContain(`cluster_calls_lost_total${LABELS} 0\n`);
      await pause(COUNTED_MS);
      const pods = await fleet.pods();
      // Frozen pods cannot hand over or end their calls before they are gone.
      for (const { metadata } of pods) fleet.machine.kubelet.signal(metadata.uid ?? '', 'SIGSTOP');
      for (const { metadata } of pods)
        await fleet.api.delete(
          PODS,
          { namespace: NAMESPACE, name: metadata.name },
          { gracePeriodSeconds: 0 },
        );
      const isCounted = async (): Promise<boolean> =>
        (await fleet.api.get(SIP_CLUSTERS, EDGE)).status?.callsLost !== undefined;
      await until(isCounted, TIMEOUT_MS, 'the loss to be counted');
      await until(async () => (await notesOf('CallsLost')).length > 0, TIMEOUT_MS, 'the Event');
      const standby = fleet.startOperator();
      await until(async () => (await standby.metrics()).includes(LABELS), TIMEOUT_MS, 'its metrics');
      const metrics = await standby.metrics();
      expect(metrics).toContain(`cluster_calls_lost_total${LABELS} ${CALLS}\n`);
      expect(metrics).toContain(`cluster_last_loss_calls${LABELS} ${CALLS}\n`);
      expect(await notesOf('CallsLost')).toEqual([expect.stringMatching(`^${CALLS} calls were lost`)]);
    },
    TIMEOUT_MS,
  );
});
