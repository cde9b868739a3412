import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { useCall } from '../../workbench/demo/demo-calls.ts';
import { TalkLedger } from '../../workbench/phones/talk-ledger.ts';
import { Talk } from '../../workbench/phones/talk.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { ENDS, Fleet, type HeldCall } from './fleet.ts';
import { PATIENT } from './patient-phones.ts';
import { Releases, type Version } from './releases.ts';
import { untilProtected } from './replication.ts';

const CALLS_PER_STEP = 4;
const WITHIN_MS = 90_000;
/** A call file is written each second. */
const SAVED_AFTER_MS = 3_000;

describe('static pods of the last release, with live calls,', () => {
  const calls: HeldCall[] = [];
  let releases: Releases;
  let fleet: Fleet;

  beforeAll(async () => {
    releases = new Releases();
    fleet = await Fleet.start({
      program: releases.install('released'),
      caller: { timing: PATIENT },
      callee: { timing: PATIENT },
      configure: (config) => Object.assign(config, { sip: {}, drain: { relayWait: '3s' } }),
    });
    for (const pod of fleet.pods) calls.push(...(await fleet.hold(CALLS_PER_STEP, pod)));
  });

  afterAll(async () => {
    await fleet.stop();
    releases.remove();
  });

  const versions = () => fleet.pods.map(({ pid }) => releases.versionOf(pid));
  const callsAt = (pod: StaticPod) =>
    calls.filter((call) => ENDS.some((end) => fleet.podShown(call, end) === pod));

  /** Starts a pod on its data directory, waits for the copies, and adds calls. */
  async function startAs(version: Version, pod: StaticPod): Promise<void> {
    releases.install(version);
    pod.start();
    await fleet.cluster.ready();
    await untilProtected(fleet.pods);
    calls.push(...(await fleet.hold(CALLS_PER_STEP, pod)));
  }

  /** Stops and starts each pod while both ends of all calls send requests; returns their faults. */
  async function replaceAll(version: Version): Promise<string[]> {
    const talk = new Talk([...calls]);
    try {
      for (const pod of fleet.pods) {
        const ended = pod.ended();
        pod.signal('SIGTERM');
        expect(await ended).toBe(0);
        expect(callsAt(pod)).toEqual([]);
        await startAs(version, pod);
      }
    } finally {
      await talk.stop(WITHIN_MS);
    }
    return new TalkLedger(talk).faults();
  }

  /** Kills the pod of this version that has most calls, and starts it again as the other version. */
  async function crash(version: Version): Promise<void> {
    const [pod = fleet.pod(0)] = fleet.pods
      .filter(({ pid }) => releases.versionOf(pid) === version)
      .sort((one, other) => callsAt(other).length - callsAt(one).length);
    expect(callsAt(pod)).not.toEqual([]);
    await pod.kill();
    await until(() => callsAt(pod).length === 0, WITHIN_MS, 'its calls to be re-homed');
    await startAs(version === 'released' ? 'current' : 'released', pod);
  }

  test('are upgraded one by one without a lost message', async () => {
    expect(versions()).toEqual(['released', 'released', 'released']);
    expect(await replaceAll('current')).toEqual([]);
    expect(versions()).toEqual(['current', 'current', 'current']);
  });

  test('are rolled back one by one without a lost message', async () => {
    expect(await replaceAll('released')).toEqual([]);
    expect(versions()).toEqual(['released', 'released', 'released']);
  });

  test('keep all calls when pods crash while both versions run', async () => {
    for (let count = 0; count < 3; count++) await crash('released');
    // A pod gets shards only from one that goes, so the second crash leaves calls to a released pod.
    for (let count = 0; count < 2; count++) await crash('current');
    for (const [index, call] of calls.entries()) expect(await useCall(call, index % 2 === 0)).toEqual([]);
  });

  test('read each other’s voter files and messages without an error', () => {
    const lines = fleet.pods.flatMap(({ files }) => readFileSync(files.log, 'utf8').split('\n'));
    expect(lines.length).toBeGreaterThan(fleet.pods.length);
    expect(lines.filter((line) => line.includes('"level":"error"') || line.includes('damaged'))).toEqual([]);
  });
});

test('calls go on from the call files of the last release, and from the current ones after a rollback', async () => {
  const releases = new Releases();
  const phone = { timing: PATIENT };
  const fleet = await Fleet.start({ program: releases.install('released'), caller: phone, callee: phone });
  try {
    for (const version of ['current', 'released'] as const) {
      const calls = await fleet.hold(CALLS_PER_STEP, fleet.pod(0));
      await setTimeout(SAVED_AFTER_MS);
      await Promise.all(fleet.pods.map((pod) => pod.kill()));
      releases.install(version);
      for (const pod of fleet.pods) pod.start();
      await fleet.cluster.ready();
      await until(async () => (await legsAtHome(fleet)) === 2 * calls.length, WITHIN_MS, 'the calls');
      for (const call of calls) expect(await useCall(call, true)).toEqual([]);
    }
  } finally {
    await fleet.stop();
    releases.remove();
  }
});

async function legsAtHome({ pods }: Fleet): Promise<number> {
  const reports = await Promise.all(pods.map((pod) => pod.status()));
  return reports.reduce((sum, report) => sum + (report?.legs.home ?? 0), 0);
}
