import { describe, expect, it } from '@jest/globals';
import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import { KubeError, type KubeApi, type ResourceKind } from '../../../src/kube/api.ts';
import { SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import { NAMESPACE, sipCluster } from '../../unit/operator/memory.ts';
import { World } from './world.ts';

/** An API with a quota: it rejects the pods of cluster edge while `isFull`. */
function withQuota(inner: KubeApi, quota: { isFull: boolean; asked: number }): KubeApi {
  return new Proxy(inner, {
    get(api, name, receiver) {
      if (name !== 'create') return (Reflect.get(api, name, receiver) as () => unknown).bind(api);
      return async <T extends KubeObject>(
        kind: ResourceKind<T>,
        object: T,
        options?: Parameters<KubeApi['create']>[2],
      ): Promise<T> => {
        if (kind.kind !== 'Pod' || !object.metadata.name.startsWith('edge-'))
          return api.create(kind, object, options);
        quota.asked++;
        if (quota.isFull) throw new KubeError(403, 'Forbidden', 'pods "edge" is forbidden: exceeded quota');
        return api.create(kind, object, options);
      };
    },
  });
}

describe('pods that Kubernetes rejects', () => {
  it('are reported in an Event and created again later, without delaying other clusters', async () => {
    const world = new World();
    const quota = { isFull: true, asked: 0 };
    await world.start({ replicas: 2, shards: 2 }, ['n1', 'n2', 'n3'], withQuota(world.api, quota));
    await world.api.create(SIP_CLUSTERS, sipCluster('core', { replicas: 1, shards: 1 }));
    await world.untilSaid('PodRefused');
    const event = world.events.find(({ eventReason }) => eventReason === 'PodRefused');
    expect(event).toMatchObject({ eventType: 'Warning', about: { kind: 'SipCluster', name: 'edge' } });
    expect(event?.note).toContain('exceeded quota');
    expect(
      world.events.filter(({ note, eventReason }) => eventReason === 'PodCreated' && note.startsWith('edge')),
    ).toEqual([]);
    await world.until(
      async () => {
        const { status } = await world.api.get(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'core' });
        return status?.phase === 'Ready';
      },
      'the other cluster is ready',
      60_000,
    );
    await world.until(async () => {
      const { status } = await world.cluster();
      const ready = status?.conditions.find(({ type }) => type === 'Ready');
      return ready?.status === 'False' && ready.message.includes('exceeded quota');
    }, 'the condition has the words of the quota');
    await world.until(async () => {
      const stalled = (await world.cluster()).status?.conditions.find(({ type }) => type === 'Stalled');
      return stalled?.status === 'True' && stalled.message.includes('raise the ResourceQuota');
    }, 'it is stalled');
    quota.isFull = false;
    await world.until(
      async () => (await world.cluster()).status?.phase === 'Ready',
      'the cluster is ready when its pods are accepted',
      90_000,
    );
  }, 240_000);
});
