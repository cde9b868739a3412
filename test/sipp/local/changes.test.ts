import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { hostPort } from '../../../workbench/phones/phone-address.ts';
import { Phone } from '../../../workbench/phones/phone.ts';
import { pause, until } from '../../../workbench/until.ts';
import { podAt } from '../../../workbench/demo/demo-view.ts';
import { nightlyTest } from '../../nightly.ts';
import { PUBLIC_PORT } from './local-fleet.ts';
import { openScene } from './local-scene.ts';

const TIMEOUT_MS = 300_000;
const CALLS = 20;
const CHANGED_WITHIN_MS = 2000;
/** A command takes some hundred milliseconds to start. */
const COMMAND_MS = 1500;

describe('during live calls, a change of a SipCluster', () => {
  const scene = openScene(CALLS, { replicas: 3, nodes: 5 });
  let others: Phone;

  beforeAll(async () => {
    others = await Phone.open({ address: scene.fleet.phones.callees.local.address, port: 5066 });
  });

  afterAll(async () => {
    await others.close();
  });

  async function acceptedIs(status: string): Promise<string> {
    const condition = (await scene.fleet.cluster.sipCluster()).status?.conditions.find(
      ({ type }) => type === 'Accepted',
    );
    return condition?.status === status ? `${condition.reason} ${condition.message}` : '';
  }

  test(
    'to its targets applies to new calls within 2 s without a restart of pods',
    async () => {
      const [pod] = await scene.fleet.pods();
      if (pod === undefined) throw new Error('no pod');
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await scene.fleet.apply({
          spec: `  targets: [{ name: phones, addresses: ["${hostPort(others.local)}"] }]`,
        });
        await pause(CHANGED_WITHIN_MS);
        const caller = scene.fleet.phones.callers.place(podAt(pod, PUBLIC_PORT), 'newcomer');
        expect(await caller.established).toBe(200);
        expect(others.named('newcomer')?.state).toBe('answered');
        expect((await caller.bye()).status).toBe(200);
        await scene.fleet.apply({});
        await pause(CHANGED_WITHIN_MS);
      });
      expect(faults).toEqual([]);
      expect((await scene.fleet.pod(pod.metadata.name)).metadata.uid).toBe(pod.metadata.uid);
    },
    TIMEOUT_MS,
  );

  test(
    'that is invalid is reported with all its problems, and the last valid spec stays in force',
    async () => {
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await expect(scene.fleet.apply({ replicas: 99 })).rejects.toThrow('spec.replicas: Invalid value');
        await scene.fleet.apply({
          spec: '  routes: [{ from: nowhere, to: phones, via: internal }]\n  replication: { factor: 3 }',
        });
        let told = '';
        await until(
          async () => (told = await acceptedIs('False')) !== '',
          CHANGED_WITHIN_MS + COMMAND_MS,
          'the spec to be refused',
        );
        for (const path of ['spec.replication.factor', 'spec.routes[0].from']) expect(told).toContain(path);
        const fresh = await scene.fleet.hold(3);
        expect(await scene.fleet.useAll(fresh)).toEqual([]);
        await scene.fleet.apply({});
        await until(async () => (await acceptedIs('True')) !== '', TIMEOUT_MS, 'the spec to be taken');
      });
      expect(faults).toEqual([]);
      expect(await scene.fleet.pods()).toHaveLength(3);
    },
    TIMEOUT_MS,
  );

  nightlyTest(
    'from 3 to 5 and then to 2 replicas moves the calls without a loss',
    async () => {
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await scene.fleet.steps.scale('edge', 5);
        const grown = await scene.fleet.settled(5);
        expect(scene.fleet.at(scene.calls, grown.pods)).toHaveLength(CALLS);
        await scene.fleet.steps.scale('edge', 2);
        await scene.fleet.settled(2);
      });
      expect(faults).toEqual([]);
      const left = await scene.fleet.pods();
      expect(scene.fleet.at(scene.calls, left)).toHaveLength(CALLS);
      await scene.fleet.steps.scale('edge', 3);
      await scene.fleet.settled(3);
    },
    TIMEOUT_MS,
  );

  nightlyTest(
    'to its image replaces one pod after the other without a loss',
    async () => {
      const before = await scene.fleet.pods();
      const uids = new Set(before.map(({ metadata }) => metadata.uid));
      const faults = await scene.fleet.faultsWhile(scene.calls, async () => {
        await scene.fleet.apply({ spec: '  image: rehome:next' });
        await until(
          async () => (await scene.fleet.pods()).every(({ metadata }) => !uids.has(metadata.uid)),
          TIMEOUT_MS,
          'every pod to be replaced',
        );
        await scene.fleet.settled(3);
      });
      expect(faults).toEqual([]);
      expect(scene.fleet.at(scene.calls, await scene.fleet.pods())).toHaveLength(CALLS);
      expect(await scene.fleet.useAll(scene.calls)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
