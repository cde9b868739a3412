import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { useCall } from '../../workbench/demo/demo-calls.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { ENDS, Fleet, type HeldCall } from './fleet.ts';
import { PATIENT } from './patient-phones.ts';

const WITHIN_MS = 90_000;
const TIMEOUT_MS = 600_000;

const configOf = (pod: StaticPod) => JSON.parse(readFileSync(pod.files.config, 'utf8'));

function writeRoster(pod: StaticPod, number: number, members: unknown[]): void {
  writeFileSync(pod.files.config, JSON.stringify({ ...configOf(pod), roster: { number, members } }));
}

async function stop(pod: StaticPod): Promise<void> {
  pod.signal('SIGTERM');
  expect(await pod.ended()).toBe(0);
}

nightlyDescribe('the steps of docs/operate/linux.md that change the machines, during calls', () => {
  const calls: HeldCall[] = [];
  let fleet: Fleet;
  let members: unknown[];

  beforeAll(async () => {
    fleet = await Fleet.start({ pods: 5, caller: { timing: PATIENT }, callee: { timing: PATIENT } });
    ({ members } = configOf(fleet.pod(0)).roster);
    for (const pod of fleet.pods) calls.push(...(await fleet.hold(3, pod)));
  }, TIMEOUT_MS);

  afterAll(() => fleet.stop());

  async function restartFirstThree(): Promise<void> {
    for (const pod of fleet.pods.slice(0, 3)) {
      await stop(pod);
      pod.start();
      await until(() => pod.ready(), WITHIN_MS, `${pod.name} to be ready`);
    }
  }

  async function killAndRestart(...pods: StaticPod[]): Promise<void> {
    await fleet.cluster.ready();
    calls.push(...(await fleet.hold(3, pods[0])));
    await Promise.all(pods.map((pod) => pod.kill()));
    const isAway = (call: HeldCall) => ENDS.every((end) => fleet.podShown(call, end)?.running);
    await until(() => calls.every(isAway), WITHIN_MS, 'the calls to be re-homed');
    for (const pod of pods) pod.start();
    await fleet.cluster.ready();
  }

  test(
    'remove two of five, and the other three survive the loss of one',
    async () => {
      await stop(fleet.pod(4));
      await fleet.cluster.ready();
      for (const pod of fleet.pods.slice(0, 3)) writeRoster(pod, 2, members.slice(0, 3));
      await restartFirstThree();
      expect(await fleet.pod(3).ended()).toBe(3);
      await killAndRestart(fleet.pod(0));
    },
    TIMEOUT_MS,
  );

  test(
    'add two to three, and the five survive the loss of two',
    async () => {
      for (const pod of fleet.pods) writeRoster(pod, 3, members);
      for (const pod of fleet.pods.slice(3)) {
        rmSync(configOf(pod).dataDir, { recursive: true });
        mkdirSync(configOf(pod).dataDir);
      }
      fleet.pod(3).start();
      await restartFirstThree();
      fleet.pod(4).start();
      await killAndRestart(fleet.pod(0), fleet.pod(1));
      expect(await Promise.all(fleet.pods.map((pod) => pod.ready()))).toEqual(Array(5).fill(true));
    },
    TIMEOUT_MS,
  );

  test('lose no call', async () => {
    for (const [index, call] of calls.entries()) expect(await useCall(call, index % 2 === 0)).toEqual([]);
  });
});
