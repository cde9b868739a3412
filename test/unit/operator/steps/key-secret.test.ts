import { beforeEach, describe, expect, test } from '@jest/globals';
import type { ObjectMeta } from '../../../../src/schema/resources/object-type.ts';
import { SECRETS, SIP_CLUSTERS } from '../../../../src/kube/kinds.ts';
import type { Secret } from '../../../../src/kube/objects.ts';
import { keyIdsIn, keysIn, writeKeys } from '../../../../src/operator/steps/key-secret.ts';
import type { StepContext } from '../../../../src/operator/steps/step-context.ts';
import type { MemoryKubernetes } from '../../../../workbench/kubernetes/api/memory-api.ts';
import { NAMESPACE, newKubernetes, sipCluster } from '../memory.ts';

const REF = { namespace: NAMESPACE, name: 'rehome-keys' };
const CLUSTERS = 12;

let api: MemoryKubernetes;
const secret = (): Promise<Secret> => api.get(SECRETS, REF);

function contextOf(cluster: ObjectMeta, lastKeys?: StepContext['lastKeys']): StepContext {
  return {
    api,
    namespace: NAMESPACE,
    cluster,
    leads: () => true,
    wallMs: () => 0,
    writes: { record: () => undefined },
    links: { setState: () => undefined },
    event: () => undefined,
    ...(lastKeys && { lastKeys }),
  };
}

const change = (from: string[], to: string[]): Parameters<typeof writeKeys>[1] => ({
  type: 'writeKeys',
  ring: 'mesh',
  from,
  to,
  reason: '',
});

describe('the keys of a cluster', () => {
  let cluster: ObjectMeta;

  beforeEach(async () => {
    api = newKubernetes();
    ({ metadata: cluster } = await api.create(SIP_CLUSTERS, sipCluster('edge')));
  });

  test('are created once, and kept when others are added', async () => {
    const context = contextOf(cluster);
    await writeKeys(context, change([], ['a']));
    const [first] = keysIn(await secret(), 'edge', 'mesh') ?? [];
    expect(first?.secret.length).toBeGreaterThanOrEqual(32);
    await writeKeys(context, change([], ['b']));
    await writeKeys(context, change(['a'], ['b', 'a']));
    expect(keysIn(await secret(), 'edge', 'mesh')).toEqual([{ id: 'b', secret: expect.any(String) }, first]);
  });

  test('are not changed if they are not those of the plan any more', async () => {
    const data = { 'edge.mesh': Buffer.from('not valid').toString('base64') };
    await api.create(SECRETS, { apiVersion: 'v1', kind: 'Secret', metadata: REF, data });
    for (const from of [[], ['a']]) await writeKeys(contextOf(cluster), change(from, ['b']));
    expect((await secret()).data).toEqual(data);
    expect(keyIdsIn(await secret(), 'edge')).toEqual({ mesh: [] });
  });

  test('are restored after someone has deleted them', async () => {
    const lost = [{ id: 'a', secret: 'the-key-that-all-pods-still-have' }];
    await writeKeys(contextOf(cluster, { mesh: lost }), change([], ['b']));
    expect(keysIn(await secret(), 'edge', 'mesh')).toEqual(lost);
  });

  test('survive the writes of all other clusters of the namespace at the same time', async () => {
    const names = Array.from({ length: CLUSTERS }, (_, index) => `edge-${index}`);
    const all = await Promise.all(names.map((name) => api.create(SIP_CLUSTERS, sipCluster(name))));
    await Promise.all(all.map(({ metadata }) => writeKeys(contextOf(metadata), change([], [metadata.name]))));
    const made = await secret();
    expect(names.map((name) => keyIdsIn(made, name))).toEqual(names.map((name) => ({ mesh: [name] })));
    expect(made.metadata.ownerReferences?.map(({ name }) => name).sort()).toEqual([...names].sort());
  });

  test('are removed with the cluster, and the Secret with the last one', async () => {
    const { metadata: other } = await api.create(SIP_CLUSTERS, sipCluster('other'));
    await writeKeys(contextOf(cluster), change([], ['a']));
    await writeKeys(contextOf(other), change([], ['b']));
    await api.delete(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' });
    await writeKeys(contextOf({ name: 'edge', namespace: NAMESPACE }), change(['a'], []));
    expect(Object.keys((await secret()).data ?? {})).toEqual(['other.mesh']);
    await api.delete(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'other' });
    await writeKeys(contextOf({ name: 'other', namespace: NAMESPACE }), change(['b'], []));
    await expect(secret()).rejects.toMatchObject({ reason: 'NotFound' });
  });
});
