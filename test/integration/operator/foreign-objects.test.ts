import { describe, expect, it } from '@jest/globals';
import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import { KubeError, type KubeApi, type ResourceKind } from '../../../src/kube/api.ts';
import {
  apiVersionOf,
  CONFIG_MAPS,
  ENDPOINT_SLICES,
  NETWORK_POLICIES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  SECRETS,
  SERVICES,
} from '../../../src/kube/kinds.ts';
import { forbiddingApi } from '../../unit/operator/forbidding-api.ts';
import { NAMESPACE } from '../../unit/operator/memory.ts';
import { World } from './world.ts';

const KINDS = [
  PODS,
  CONFIG_MAPS,
  SERVICES,
  NETWORK_POLICIES,
  SECRETS,
  ENDPOINT_SLICES,
  POD_DISRUPTION_BUDGETS,
];
const SMALL = { replicas: 1, shards: 1 };

function foreign(kind: ResourceKind, name: string, namespace = NAMESPACE): KubeObject {
  const spec = kind === PODS ? { containers: [], nodeName: 'elsewhere' } : { selector: {} };
  return {
    apiVersion: apiVersionOf(kind),
    kind: kind.kind,
    metadata: { name, namespace },
    spec,
  } as KubeObject;
}

/** An API that records the names of all objects that lists and watches deliver. */
function recording(inner: KubeApi, names: Set<string>): KubeApi {
  return {
    ...forbiddingApi(inner, new Set()),
    list: async (kind, selection) => {
      const result = await inner.list(kind, selection);
      for (const { metadata } of result.items) names.add(metadata.name);
      return result;
    },
    watch: (kind, options, onEvent) =>
      inner.watch(kind, options, (event) => {
        if (event.type !== 'BOOKMARK') names.add(event.object.metadata.name);
        onEvent(event);
      }),
  };
}

async function referencesOf(world: World): Promise<string> {
  const found = (await world.cluster()).status?.conditions.find(({ type }) => type === 'ReferencesFound');
  return `${found?.reason ?? ''}: ${found?.message ?? ''}`;
}

describe('objects of others', () => {
  it('reach the operator neither in a list nor in a watch', async () => {
    const world = new World();
    const create = async (name: string): Promise<void> => {
      for (const kind of KINDS as ResourceKind[])
        for (const namespace of [NAMESPACE, 'shop'])
          await world.api.create(kind, foreign(kind, name, namespace));
    };
    await create('foreign-listed');
    await world.api.create<KubeObject>(SERVICES, foreign(SERVICES, 'media'));
    const names = new Set<string>();
    const targets = [{ name: 'media', service: { name: 'media', port: 5060 } }];
    await world.start({ ...SMALL, targets }, undefined, recording(world.api, names));
    await create('foreign-watched');
    await world.until(() => names.has('edge-0') && names.has('media'), 'it has seen its pod and its target');
    expect([...names].filter((name) => name.startsWith('foreign'))).toEqual([]);
  });

  it('are left alone if they have a name of the cluster, until they are deleted', async () => {
    const world = new World();
    const taken = [
      [CONFIG_MAPS, 'edge-proxy'],
      [SERVICES, 'edge'],
      [SERVICES, 'edge-mesh'],
      [NETWORK_POLICIES, 'edge'],
      [POD_DISRUPTION_BUDGETS, 'edge'],
    ] as [ResourceKind, string][];
    for (const [kind, name] of taken) await world.api.create(kind, foreign(kind, name));
    await world.start({ ...SMALL, networkPolicy: { enabled: true } });
    await world.untilSaid('ReferenceMissing');
    await world.until(
      async () => (await referencesOf(world)).startsWith('NameTaken'),
      'the condition says so',
    );
    expect(await world.pods()).toEqual([]);
    for (const [kind, name] of taken) {
      expect(await referencesOf(world)).toContain(`${kind.kind} ${name} exists`);
      const { metadata } = await world.api.get(kind, { namespace: NAMESPACE, name });
      expect(metadata.ownerReferences).toBeUndefined();
    }
    for (const [kind, name] of taken) await world.api.delete(kind, { namespace: NAMESPACE, name });
    await world.until(async () => (await referencesOf(world)).startsWith('AsDesired'), 'the names are free');
    await world.until(async () => (await world.pods()).length === 1, 'the pod is created');
  });

  it('make new pods take other names, without a failed step', async () => {
    const world = new World();
    for (const name of ['edge-0', 'edge-1']) await world.api.create(PODS, foreign(PODS, name));
    await world.start(SMALL);
    await world.until(async () => (await world.pods()).length === 3, 'the pod is created');
    expect((await world.pod('edge-2')).metadata.ownerReferences).toHaveLength(1);
    expect(await world.metrics.text()).not.toMatch(/^rehome_operator_steps_total.*failed/m);
  });

  it('are not overwritten while their names cannot be looked up', async () => {
    const world = new World();
    await world.api.create<KubeObject>(CONFIG_MAPS, foreign(CONFIG_MAPS, 'edge-proxy'));
    const failing: KubeApi = {
      ...forbiddingApi(world.api, new Set()),
      get: (kind, ref) =>
        kind.kind === 'ConfigMap'
          ? Promise.reject(new KubeError(0, 'Unreachable', 'no response'))
          : world.api.get(kind, ref),
    };
    await world.start(SMALL, undefined, failing);
    await world.until(async () => (await world.cluster()).status !== undefined, 'the other steps are done');
    const { metadata } = await world.api.get(CONFIG_MAPS, { namespace: NAMESPACE, name: 'edge-proxy' });
    expect(metadata.ownerReferences).toBeUndefined();
    expect(await world.pods()).toEqual([]);
  });
});

describe('an object of the cluster that has lost its label', () => {
  it('gets the label again', async () => {
    const world = new World();
    await world.start(SMALL);
    await world.until(async () => (await world.pods()).length === 1, 'the objects are created');
    await world.patch(CONFIG_MAPS, 'edge-proxy', [{ op: 'remove', path: '/metadata/labels' }]);
    await world.until(async () => {
      const { metadata } = await world.api.get(CONFIG_MAPS, { namespace: NAMESPACE, name: 'edge-proxy' });
      return metadata.labels !== undefined;
    }, 'the label is back');
    expect(world.reasons).not.toContain('ReferenceMissing');
  });
});
