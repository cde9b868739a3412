import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { PodStatus } from '../../../src/schema/reports/pod-report.ts';
import { HTTP_PORT } from '../../../src/schema/resources/pod-ports.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { podAt } from '../../../workbench/demo/demo-view.ts';
import { hostPort } from '../../../workbench/phones/phone-address.ts';
import type { TalkCall } from '../../../workbench/phones/talk.ts';
import { pause, until } from '../../../workbench/until.ts';
import { nightlyDescribe } from '../../nightly.ts';
import { LocalFleet, PUBLIC_PORT } from './local-fleet.ts';

const START_MS = 120_000;
const TIMEOUT_MS = 300_000;
const BACK_WITHIN_MS = 60_000;
const CALLS = 9;
const SHARDS = 6;
const TALK_MS = 1500;
const SAVED_MS = 2000;

nightlyDescribe.each([1, 2, 3])('with an operator and %i pods,', (replicas) => {
  test(
    'calls survive the kill of all containers, and no pod is replaced and no call reported as lost',
    async () => {
      const fleet = await LocalFleet.start({ replicas, shards: SHARDS });
      try {
        const pods = await fleet.pods();
        const calls = await fleet.hold(CALLS, pods);
        await pause(SAVED_MS);
        await Promise.all(pods.map(({ metadata }) => fleet.rehome('kill', metadata.name)));
        const isInvited = ({ caller }: TalkCall): boolean =>
          caller.ledger.entries.some(
            ({ method, status, way }) => way === 'received' && status === 0 && method === 'ACK',
          );
        await until(() => calls.every(isInvited), BACK_WITHIN_MS, 'the re-INVITEs');
        await fleet.settled(replicas);
        expect(await fleet.useAll(calls)).toEqual([]);
        expect((await fleet.pods()).map(({ metadata }) => metadata.uid)).toEqual(
          pods.map(({ metadata }) => metadata.uid),
        );
        const { shards } = await fleet.look();
        expect(shards.map(({ status }) => status?.lastMove?.failed)).toEqual(shards.map(() => 0));
      } finally {
        await fleet.stop();
      }
    },
    TIMEOUT_MS,
  );
});

nightlyDescribe('while the operator is frozen,', () => {
  let fleet: LocalFleet;
  let pods: Pod[];

  beforeAll(async () => {
    fleet = await LocalFleet.start({ shards: SHARDS });
    pods = await fleet.pods();
    await signalOperator('pause');
  }, START_MS);

  afterAll(async () => {
    await fleet.stop();
  });

  async function signalOperator(signal: 'pause' | 'resume'): Promise<void> {
    const [operator] = await fleet.cluster.operators();
    await fleet.rehome(signal, operator?.metadata.name ?? '', '-n', 'rehome-system');
  }

  /** The status report of a pod; undefined when it does not respond. */
  async function statusOf(pod: Pod): Promise<PodStatus | undefined> {
    const url = `http://${hostPort(podAt(pod, HTTP_PORT))}/debug/status?token=${pod.metadata.uid ?? ''}`;
    const answer = await fetch(url).catch(() => undefined);
    return (await answer?.json()) as PodStatus | undefined;
  }

  /** Waits until a new process of the pod is ready. */
  async function startedAgain(pod: Pod, boot: string): Promise<void> {
    let last: PodStatus | undefined;
    const isBack = async (): Promise<boolean> => {
      last = await statusOf(pod);
      return last?.boot !== boot && last?.settled === true;
    };
    await until(isBack, BACK_WITHIN_MS, 'the pod to be ready again').catch((error: unknown) => {
      throw new Error(`${String(error)}: ${last?.reason ?? 'it does not answer'}`, { cause: error });
    });
  }

  /** Sends an INFO from the caller to another pod than that in its Contact; resolves to the final status. */
  async function infoThrough(pod: Pod, { caller }: TalkCall): Promise<number> {
    const remoteTarget = caller.dialog.remoteTarget.replace(
      caller.farContact,
      hostPort(podAt(pod, PUBLIC_PORT)),
    );
    return (await caller.request('INFO', { dialog: { ...caller.dialog, remoteTarget } })).status;
  }

  test(
    'a killed pod rejoins by its voter file, relays requests and stores copies again',
    async () => {
      const [, pod] = pods;
      if (pod === undefined) throw new Error('no pod');
      const calls = await fleet.hold(CALLS, pods);
      const { boot = '' } = (await statusOf(pod)) ?? {};
      const hit = fleet.at(calls, [pod]);
      expect(hit.length).toBeGreaterThan(0);
      const faults = await fleet.faultsWhile(calls, async () => {
        await pause(TALK_MS);
        fleet.noteDeath(hit);
        await fleet.rehome('kill', pod.metadata.name);
        await fleet.untilAway(hit, [pod]);
        await startedAgain(pod, boot);
        const fresh = await fleet.hold(3, [pod]);
        expect(fleet.at(fresh, [pod])).toEqual([]);
        expect(await fleet.useAll(fresh)).toEqual([]);
        const holdsCopies = async (): Promise<boolean> =>
          (await statusOf(pod))?.shards.every(({ role, inSync }) => role === 'standby' && inSync) === true;
        await until(holdsCopies, BACK_WITHIN_MS, 'the pod to hold a copy of every shard');
      });
      expect(faults).toEqual([]);
      for (const call of calls) expect(await infoThrough(pod, call)).toBe(200);
      expect(await fleet.useAll(calls)).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'all pods return to service after a simultaneous kill, and the operator accepts the result',
    async () => {
      const [first] = pods;
      if (first === undefined) throw new Error('no pod');
      const boots = await Promise.all(pods.map(async (pod) => (await statusOf(pod))?.boot ?? ''));
      const epochs = new Map((await statusOf(first))?.shards.map(({ shard, epoch }) => [shard, epoch]));
      expect(epochs.size).toBe(SHARDS);
      await Promise.all(pods.map(({ metadata }) => fleet.rehome('kill', metadata.name)));
      for (const [index, pod] of pods.entries()) await startedAgain(pod, boots[index] ?? '');
      const shards = (await statusOf(first))?.shards ?? [];
      expect(shards).toHaveLength(SHARDS);
      for (const { shard, epoch } of shards) expect(epoch).toBeGreaterThan(epochs.get(shard) ?? Infinity);
      const fresh = await fleet.hold(6, pods);
      expect(await fleet.useAll(fresh)).toEqual([]);
      await signalOperator('resume');
      await fleet.settled(3);
    },
    TIMEOUT_MS,
  );
});
