import { expect, jest, test } from '@jest/globals';
import { KubeError } from '../../../src/kube/api.ts';
import {
  CONFIG_MAPS,
  DIALOG_SHARDS,
  NETWORK_POLICIES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  SECRETS,
  SERVICES,
  SIP_CLUSTERS,
} from '../../../src/kube/kinds.ts';
import { addressesAndKeys, areAdopted, asRestored, isOfOperator } from '../../backup.ts';
import { forbiddingApi } from '../../unit/operator/forbidding-api.ts';
import { dialogShard, NAMESPACE } from '../../unit/operator/memory.ts';
import { World } from './world.ts';

jest.setTimeout(300_000);

const KINDS = [
  SECRETS,
  CONFIG_MAPS,
  PODS,
  SERVICES,
  DIALOG_SHARDS,
  NETWORK_POLICIES,
  POD_DISRUPTION_BUDGETS,
  SIP_CLUSTERS,
];
const LABELS = { 'sip.rehome.dev/cluster': 'edge' };

const kindOf = (object) => KINDS.find(({ kind }) => kind === object.kind);

async function objectsIn({ api }: World) {
  const lists = await Promise.all(KINDS.map((kind) => api.list(kind, { namespace: NAMESPACE })));
  return lists.flatMap(({ items }) => items);
}

/** The restorable objects of a cluster with one pod, the SipCluster last. */
async function takeBackup() {
  const world = new World();
  await world.start({ replicas: 1, shards: 1 });
  await world.until(async () => (await world.cluster()).status?.phase === 'Ready', 'it is ready');
  await world.operator.stop();
  return (await objectsIn(world)).map(asRestored);
}

async function restored(backup, api = (inner) => inner): Promise<World> {
  const world = new World();
  await world.fleet.start(['n1']);
  await world.startOperator(api(world.api));
  for (const object of backup) {
    if (object.kind === 'SipCluster') await world.untilIdle();
    await world.api.create(kindOf(object), object);
  }
  return world;
}

test('a restored cluster adopts its own objects and no others, replaces a lost pod, and is deleted whole', async () => {
  const backup = await takeBackup();
  const metadata = { name: 'edge-extra', namespace: NAMESPACE, labels: LABELS };
  const replicaSet = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'other', controller: true };
  const world = await restored([
    { apiVersion: 'v1', kind: 'Service', metadata, spec: {} },
    { ...dialogShard('edge', 'gold'), metadata },
    ...backup,
  ]);
  await world.api.create(PODS, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...metadata,
      ownerReferences: [{ ...replicaSet, uid: (await world.node('n1')).metadata.uid }],
    },
    spec: { containers: [] },
  });
  await world.until(async () => areAdopted(await objectsIn(world)), 'all is adopted');
  expect(addressesAndKeys(await objectsIn(world))).toEqual(addressesAndKeys(backup));
  await world.api.delete(PODS, { namespace: NAMESPACE, name: 'edge-0' });
  await world.until(() => world.reasons.some((reason) => /^Pod(Created|Replaced)/.test(reason)), 'a new pod');
  await world.api.delete(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' });
  await world.until(async () => !(await objectsIn(world)).some(isOfOperator), 'its objects are gone');
  const left = (await objectsIn(world)).map(({ kind, metadata: { name } }) => `${kind} ${name}`);
  expect(left).toEqual(['Pod edge-extra', 'Service edge-extra', 'DialogShard edge-extra']);
});

test('a cluster whose deletion the cache has missed adopts nothing', async () => {
  let asked = 0;
  const world = await restored(await takeBackup(), (inner) => ({
    ...forbiddingApi(inner, new Set()),
    get: (kind, ref) => {
      if (kind !== SIP_CLUSTERS) return inner.get(kind, ref);
      asked++;
      return Promise.reject(new KubeError(404, 'NotFound', 'not found'));
    },
  }));
  await world.until(() => asked > 1, 'it has asked again');
  expect((await objectsIn(world)).flatMap(({ metadata }) => metadata.ownerReferences ?? [])).toEqual([]);
});
