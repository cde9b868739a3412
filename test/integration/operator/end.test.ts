import { describe, expect, test } from '@jest/globals';
import { KubeError, type KubeApi } from '../../../src/kube/api.ts';
import { DIALOG_SHARDS, PODS, SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import { NAMESPACE } from '../../unit/operator/memory.ts';
import { World } from './world.ts';

const LIMIT_MS = 300_000;
const QUIET_MS = 1000;

/** The same API with some of its methods replaced. */
function but(inner: KubeApi, played: Partial<KubeApi>): KubeApi {
  return {
    get: (kind, ref) => inner.get(kind, ref),
    list: (kind, selection) => inner.list(kind, selection),
    watch: (kind, options, onEvent) => inner.watch(kind, options, onEvent),
    create: (kind, object, options) => inner.create(kind, object, options),
    apply: (kind, object, options) => inner.apply(kind, object, options),
    patch: (kind, ref, operations, options) => inner.patch(kind, ref, operations, options),
    delete: (kind, ref, options) => inner.delete(kind, ref, options),
    evict: (ref, options) => inner.evict(ref, options),
    ...played,
  };
}

describe('after the end of a cluster, the operator', () => {
  test(
    'creates nothing in a namespace that is being deleted, after one attempt',
    async () => {
      const world = new World();
      let isEnding = false;
      let refused = 0;
      const api = but(world.api, {
        create: async (kind, object, options) => {
          if (!isEnding) return world.api.create(kind, object, options);
          if (options?.isDryRun !== true) refused++;
          const why = `unable to create new content in namespace ${NAMESPACE} because it is being terminated`;
          throw new KubeError(403, 'Forbidden', `${kind.plural} "x" is forbidden: ${why}`);
        },
      });
      await world.start({}, undefined, api);
      await world.untilSettled(3);
      isEnding = true;
      // The namespace controller deletes one kind after the other, and the SipCluster last.
      for (const { metadata } of await world.shards())
        await world.api.delete(DIALOG_SHARDS, { namespace: NAMESPACE, name: metadata.name });
      for (const { metadata } of await world.pods())
        await world.api.delete(PODS, { namespace: NAMESPACE, name: metadata.name });
      await world.until(async () => (await world.pods()).length === 0, 'the pods are gone');
      await new Promise((resolve) => setTimeout(resolve, QUIET_MS));
      expect(await world.pods()).toEqual([]);
      // These are all steps of one plan.
      expect(refused).toBeGreaterThan(0);
      expect(refused).toBeLessThanOrEqual(8);
      await world.api.delete(SIP_CLUSTERS, { namespace: NAMESPACE, name: 'edge' });
    },
    LIMIT_MS,
  );

  test(
    'creates nothing for a cluster that waits for the deletion of its dependents',
    async () => {
      const world = new World();
      await world.start();
      await world.untilSettled(3);
      // A foreground deletion leaves the object in this state.
      const ref = { namespace: NAMESPACE, name: 'edge' };
      await world.patch(SIP_CLUSTERS, 'edge', [
        { op: 'add', path: '/metadata/finalizers', value: ['foregroundDeletion'] },
      ]);
      await world.api.delete(SIP_CLUSTERS, ref);
      await world.until(
        async () => (await world.cluster()).status?.phase === 'Deleting',
        'the status says that it is being deleted',
      );
      const creations = world.reasons.filter((reason) => reason === 'PodCreated').length;
      for (const { metadata } of await world.pods())
        await world.api.delete(PODS, { namespace: NAMESPACE, name: metadata.name });
      await world.until(async () => (await world.pods()).length === 0, 'the pods are gone');
      await new Promise((resolve) => setTimeout(resolve, QUIET_MS));
      expect(await world.pods()).toEqual([]);
      expect(world.reasons.filter((reason) => reason === 'PodCreated')).toHaveLength(creations);
    },
    LIMIT_MS,
  );
});
