import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Pod } from '../../../src/kube/objects.ts';
import { VERSION } from '../../../src/runtime/version.ts';
import type { TalkCall } from '../../../workbench/phones/talk.ts';
import { until } from '../../../workbench/until.ts';
import { Releases, type Version } from '../releases.ts';
import { LocalFleet } from './local-fleet.ts';

const CALLS = 12;
const WITHIN_MS = 240_000;

describe('a SipCluster of the last release, with live calls,', () => {
  let releases: Releases;
  let fleet: LocalFleet;
  let calls: TalkCall[];

  beforeAll(async () => {
    releases = new Releases();
    // The operator has the image `rehome`.
    const programs = {
      rehome: releases.install('released'),
      'rehome:released': releases.program('released'),
      'rehome:current': releases.program('current'),
    };
    const REHOME_LOCAL_IMAGES = Object.entries(programs)
      .map((entry) => entry.join('='))
      .join();
    const env = { REHOME_LOCAL_IMAGES };
    fleet = await LocalFleet.start({ spec: '  image: rehome:released', env });
    calls = await fleet.hold(CALLS);
  });

  afterAll(async () => {
    await fleet.stop();
    releases.remove();
  });

  async function versionsOf(pods: Pod[]): Promise<Version[]> {
    const pids = pods.map(({ metadata: { namespace = '', uid = '' } }) =>
      fleet.cluster.processOf({ namespace, uid }),
    );
    return (await Promise.all(pids)).map((pid) => releases.versionOf(pid));
  }

  /** Waits until the operator has replaced all pods that differ from its template. */
  async function rolledOut(): Promise<void> {
    const isUpToDate = async (): Promise<boolean> => {
      const { metadata, status } = await fleet.cluster.sipCluster();
      const condition = status?.conditions.find(({ type }) => type === 'UpToDate');
      return status?.observedGeneration === metadata.generation && condition?.status === 'True';
    };
    await until(isUpToDate, WITHIN_MS, 'all pods to be up to date');
    await fleet.settled(3);
    calls.push(...(await fleet.hold(3)));
  }

  async function replaceOperator(version: Version): Promise<void> {
    releases.install(version);
    await fleet.replaceOperator();
    expect(await versionsOf(await fleet.cluster.operators())).toEqual([version]);
  }

  async function applyImage(image: Version): Promise<void> {
    await fleet.apply({ spec: `  image: rehome:${image}` });
    await rolledOut();
    expect(await versionsOf(await fleet.pods())).toEqual([image, image, image]);
  }

  test('goes on under the current operator, which also starts pods of the released image', async () => {
    expect(await versionsOf(await fleet.cluster.operators())).toEqual(['released']);
    const faults = await fleet.faultsWhile([...calls], async () => {
      await replaceOperator('current');
      await fleet.steps.deletePods((await fleet.pods()).slice(0, 1).map(({ metadata }) => metadata.name));
      await applyImage('released');
    });
    expect(faults).toEqual([]);
  });

  test('gets the current image pod by pod without a lost message', async () => {
    expect(await fleet.faultsWhile([...calls], () => applyImage('current'))).toEqual([]);
    const { status } = await fleet.cluster.sipCluster();
    expect(status?.pods.map(({ version }) => version)).toEqual([VERSION, VERSION, VERSION]);
  });

  test('is rolled back, the operator first, without a lost message', async () => {
    const faults = await fleet.faultsWhile([...calls], async () => {
      await replaceOperator('released');
      await applyImage('released');
    });
    expect(faults).toEqual([]);
    expect(await fleet.useAll(calls)).toEqual([]);
  });
});
