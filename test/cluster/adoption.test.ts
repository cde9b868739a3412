import { expect, jest, test } from '@jest/globals';
import { pause, until } from '../../workbench/until.ts';
import { addressesAndKeys, areAdopted, asRestored, BACKED_UP_KINDS, isOfOperator } from '../backup.ts';
import { nightlyDescribe } from '../nightly.ts';
import { openScene } from './fleet-scene.ts';

jest.setTimeout(240_000);
const WAIT_MS = 90_000;
const SPEC = '  service: { type: NodePort, annotations: { own: a } }\n  deletionWait: 1s\n  relayWait: 1s';

nightlyDescribe.each([3, 2])('a SipCluster of %i pods', (replicas) => {
  const scene = openScene(SPEC, { replicas, shards: 3 });
  const objects = async () => JSON.parse(await scene.fleet.kubectl('get', BACKED_UP_KINDS, '-o=json')).items;
  const create = (items) =>
    scene.fleet.kubectlWith(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }), 'create', '-f=-');
  const clusterIn = (all) => all.find(({ kind }) => kind === 'SipCluster');

  async function untilManaged(name: string): Promise<void> {
    await until(async () => areAdopted(await objects()), WAIT_MS, 'the adoption');
    for (const type of ['Quorum', 'Ready', 'Protected'])
      await scene.fleet.kubectl('wait', 'sipcluster', name, `--for=condition=${type}`, '--timeout=90s');
    await scene.fleet.settled(replicas);
  }

  async function deleteAll(name: string): Promise<void> {
    await scene.fleet.kubectl('delete', 'sipcluster', name);
    await until(async () => !(await objects()).some(isOfOperator), WAIT_MS, 'its objects to be gone');
  }

  test('that is deleted with --cascade=orphan and created again keeps its pods, calls, keys and addresses', async () => {
    const { calls, fleet } = scene;
    const before = await objects();
    const { name } = clusterIn(before).metadata;
    const uids = async () => (await fleet.pods()).map(({ metadata }) => metadata.uid);
    const pods = await uids();
    const faults = await fleet.faultsWhile(calls, async () => {
      await fleet.kubectl('delete', 'sipcluster', name, '--cascade=orphan');
      await pause(2000);
      await create([asRestored(clusterIn(before))]);
      await untilManaged(name);
    });
    expect([faults, await uids()]).toEqual([[], pods]);
    expect(addressesAndKeys(await objects())).toEqual(addressesAndKeys(before));
    const pod = await scene.anyPod();
    const hit = fleet.at(calls, [pod]);
    fleet.kill(pod.metadata.uid);
    await fleet.untilAway(hit, [pod]);
    await fleet.settled(replicas);
    expect(await fleet.useAll(calls)).toEqual([]);
  });

  test('that is restored from a backup is managed again, follows its spec, and leaves nothing behind', async () => {
    const { fleet } = scene;
    const saved = (await objects()).filter((each) => isOfOperator(each) || each.kind === 'SipCluster');
    const { name } = clusterIn(saved).metadata;
    await deleteAll(name);
    const backup = saved.map(asRestored);
    const entrance = (all) => all.find(({ kind, metadata }) => kind === 'Service' && metadata.name === name);
    entrance(backup).metadata.annotations.foreign = 'b';
    const copy = structuredClone(entrance(backup));
    Object.assign(copy, {
      metadata: { ...copy.metadata, name: `${name}-copy` },
      spec: { ports: [{ port: 1 }] },
    });
    await create([copy, ...backup]);
    await untilManaged(name);
    await fleet.kubectl('delete', 'service', copy.metadata.name);
    expect(addressesAndKeys(await objects())).toEqual(addressesAndKeys(saved));
    expect(await fleet.useAll(await fleet.hold(replicas))).toEqual([]);

    const change = [{ op: 'remove', path: '/spec/service/annotations' }];
    await fleet.kubectl('patch', 'sipcluster', name, '--type=json', '-p', JSON.stringify(change));
    const annotations = async () => entrance(await objects()).metadata.annotations;
    await until(async () => (await annotations()).own === undefined, WAIT_MS, 'the annotation to go');
    expect((await annotations()).foreign).toBe('b');
    await deleteAll(name);
  });
});
