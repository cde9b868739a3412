import { describe, expect, test } from '@jest/globals';
import type { SipCluster } from '../../../../../src/schema/resources/sip-cluster.ts';
import {
  CONFIG_MAPS,
  EVENTS,
  NODES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  SIP_CLUSTERS,
} from '../../../../../src/kube/kinds.ts';
import type { KubeEvent, Node } from '../../../../../src/kube/objects.ts';
import { BINDINGS, bindingOf } from '../../../../../workbench/kubernetes/api/binding.ts';
import { memoryKubernetes } from '../../../kube/memory-kubernetes.ts';
import { budget, cluster, configMap, EDGE, pod } from '../../../kube/samples.ts';
import { settled } from '../../../kube/virtual-clock.ts';

const conflict = expect.objectContaining({ reason: 'Conflict', code: 409 });

function event(serial: number): KubeEvent {
  return {
    apiVersion: 'events.k8s.io/v1',
    kind: 'Event',
    metadata: { namespace: 'default', name: `event-${String(serial)}` },
    eventTime: '2026-01-01T00:00:00.000000Z',
    type: 'Normal',
    reason: 'Tested',
    action: 'Test',
    note: '',
    reportingController: 'test',
    reportingInstance: 'test',
    regarding: { apiVersion: 'v1', kind: 'Pod', name: 'p' },
  };
}

describe('MemoryKubernetes', () => {
  test('refuses a create or change with all problems that its validation finds', async () => {
    const api = memoryKubernetes({
      validate: (kind, object) =>
        kind === SIP_CLUSTERS && typeof object['spec'] !== 'object' ? ['spec: no object', 'spec: truly'] : [],
    });
    await expect(api.create(SIP_CLUSTERS, cluster('text'))).rejects.toThrow(
      'SipCluster.sip.rehome.dev "edge" is invalid: spec: no object, spec: truly',
    );
    await api.create(SIP_CLUSTERS, cluster());
    const bad = [{ op: 'replace', path: '/spec', value: 1 }] as const;
    await expect(api.patch(SIP_CLUSTERS, EDGE, bad)).rejects.toThrow('spec: no object');
    expect(await api.get(SIP_CLUSTERS, EDGE)).toMatchObject({ spec: { replicas: 3 } });
  });

  test('keeps the newest thousand Events', async () => {
    const api = memoryKubernetes();
    for (let serial = 0; serial < 1005; serial++) await api.create(EVENTS, event(serial));
    await settled();
    const { items } = await api.list(EVENTS, {});
    expect(items).toHaveLength(1000);
    const names = items.map(({ metadata }) => metadata.name);
    expect(names).not.toContain('event-4');
    expect(names).toContain('event-5');
    expect(names).toContain('event-1004');
  });

  test('lets a watch start from any of the last thousand changes', async () => {
    const api = memoryKubernetes();
    const { resourceVersion } = await api.list(CONFIG_MAPS, {});
    for (let serial = 0; serial <= 1000; serial++)
      await api.apply(CONFIG_MAPS, configMap('m', { v: String(serial) }), { fieldManager: 'x' });
    const { signal } = new AbortController();
    const late = api.watch(CONFIG_MAPS, { resourceVersion, signal }, () => undefined);
    await expect(late).rejects.toEqual(expect.objectContaining({ reason: 'Expired', code: 410 }));
  });

  test('answers Expired to a version that it never issued', async () => {
    const { signal } = new AbortController();
    const watch = memoryKubernetes().watch(PODS, { resourceVersion: '99', signal }, () => undefined);
    await expect(watch).rejects.toEqual(expect.objectContaining({ reason: 'Expired' }));
  });

  test('updates the status of a PodDisruptionBudget', async () => {
    const api = memoryKubernetes();
    await api.create(POD_DISRUPTION_BUDGETS, budget(1));
    for (const name of ['a', 'b']) {
      await api.create(PODS, pod(name, { app: 'edge' }));
      const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
      const operation = { op: 'replace', path: '/status', value: status } as const;
      await api.patch(PODS, { namespace: 'default', name }, [operation], { subresource: 'status' });
    }
    await settled();
    expect((await api.get(POD_DISRUPTION_BUDGETS, EDGE)).status).toEqual({
      observedGeneration: 1,
      disruptionsAllowed: 1,
      currentHealthy: 2,
      desiredHealthy: 1,
      expectedPods: 2,
    });
  });

  test('evicts an unready pod if its budget is met or allows it', async () => {
    const api = memoryKubernetes();
    const ref = { namespace: 'default', name: 'sick' };
    await api.create(POD_DISRUPTION_BUDGETS, budget(1));
    await api.create(PODS, pod('sick', { app: 'edge' }));
    const running = [{ op: 'replace', path: '/status', value: { phase: 'Running' } }] as const;
    await api.patch(PODS, ref, running, { subresource: 'status' });
    await expect(api.evict(ref)).rejects.toEqual(expect.objectContaining({ code: 429 }));
    const allow = [{ op: 'add', path: '/spec/unhealthyPodEvictionPolicy', value: 'AlwaysAllow' }] as const;
    await api.patch(POD_DISRUPTION_BUDGETS, EDGE, allow);
    await api.evict(ref);
    await expect(api.get(PODS, ref)).rejects.toEqual(expect.objectContaining({ code: 404 }));
  });

  test('changes of the spec of a pod only the images and, once, the node', async () => {
    const api = memoryKubernetes();
    await api.create(PODS, pod('p'));
    const set = (path: string, value: unknown): Promise<unknown> =>
      api.patch(PODS, { namespace: 'default', name: 'p' }, [{ op: 'add', path, value }]);
    await set('/spec/nodeName', 'one');
    await set('/spec/containers/0/image', 'rehome:2');
    for (const [path, value] of [
      ['/spec/nodeName', 'two'],
      ['/spec/restartPolicy', 'Never'],
      ['/spec/containers/0/command', ['x']],
    ] as const)
      await expect(set(path, value)).rejects.toEqual(expect.objectContaining({ code: 422 }));
  });

  test('binds a pod once, and only if the Binding has its uid or none', async () => {
    const api = memoryKubernetes();
    const made = await api.create(PODS, pod('p'));
    const bind = (uid: string | undefined, node: string): Promise<unknown> =>
      api.create(BINDINGS, bindingOf({ ...made, metadata: { ...made.metadata, uid: uid ?? '' } }, node));
    await expect(bind('another', 'one')).rejects.toMatchObject({ code: 409 });
    await bind(made.metadata.uid, 'one');
    expect((await api.get(PODS, { namespace: 'default', name: 'p' })).spec.nodeName).toBe('one');
    await expect(bind(made.metadata.uid, 'two')).rejects.toMatchObject({ code: 409 });
  });

  test('never extends the grace period of a pod, and gives none to a finished one', async () => {
    const api = memoryKubernetes();
    const ref = { namespace: 'default', name: 'p' };
    await api.create(PODS, pod('p'));
    await api.patch(PODS, ref, [{ op: 'add', path: '/spec/nodeName', value: 'one' }]);
    const grace = async (): Promise<unknown> =>
      (await api.get(PODS, ref)).metadata.deletionGracePeriodSeconds;
    await api.delete(PODS, ref);
    expect(await grace()).toBe(30);
    await api.delete(PODS, ref, { gracePeriodSeconds: 60 });
    expect(await grace()).toBe(30);
    await api.delete(PODS, ref, { gracePeriodSeconds: 5 });
    expect(await grace()).toBe(5);
    const failed = [{ op: 'replace', path: '/status/phase', value: 'Failed' }] as const;
    await api.patch(PODS, ref, failed, { subresource: 'status' });
    await api.delete(PODS, ref);
    await expect(api.get(PODS, ref)).rejects.toEqual(expect.objectContaining({ code: 404 }));
  });

  test('keeps an object while one of its owners exists', async () => {
    const api = memoryKubernetes();
    const owners = await Promise.all(['one', 'two'].map((name) => api.create(CONFIG_MAPS, configMap(name))));
    const child = configMap('child');
    child.metadata.ownerReferences = owners.map(({ metadata: { name, uid = '' } }) => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      name,
      uid,
    }));
    await api.create(CONFIG_MAPS, child);
    await api.delete(CONFIG_MAPS, { namespace: 'default', name: 'one' });
    await settled();
    await api.get(CONFIG_MAPS, { namespace: 'default', name: 'child' });
    await api.delete(CONFIG_MAPS, { namespace: 'default', name: 'two' });
    await settled();
    expect((await api.list(CONFIG_MAPS, {})).items).toEqual([]);
  });

  test('refuses an apply without force that conflicts with another manager', async () => {
    const api = memoryKubernetes();
    await api.apply(CONFIG_MAPS, configMap('m', { a: '1' }), { fieldManager: 'one' });
    const options = { fieldManager: 'two', force: false };
    await expect(api.apply(CONFIG_MAPS, configMap('m', { a: '2' }), options)).rejects.toEqual(conflict);
    await api.apply(CONFIG_MAPS, configMap('m', { a: '1', b: '1' }), options);
    await api.apply(CONFIG_MAPS, configMap('m', { a: '3' }), { fieldManager: 'one' });
    const result = await api.apply(CONFIG_MAPS, configMap('m', { b: '1' }), options);
    expect(result.data).toEqual({ a: '3', b: '1' });
  });

  test('keeps a patched field when its former manager leaves it out', async () => {
    const api = memoryKubernetes();
    await api.apply(SIP_CLUSTERS, cluster({ replicas: 3, shards: 12 }), { fieldManager: 'user' });
    await api.patch(SIP_CLUSTERS, EDGE, [{ op: 'replace', path: '/spec/replicas', value: 5 }]);
    const { spec } = await api.apply(SIP_CLUSTERS, cluster({ shards: 12 }), { fieldManager: 'user' });
    expect(spec).toMatchObject({ replicas: 5, shards: 12 });
  });

  test('creates a Node with its status', async () => {
    const api = memoryKubernetes();
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'one' }, spec: {}, status } as Node;
    expect(await api.create(NODES, node)).toMatchObject({ status });
  });

  test('refuses an object of another kind or without a namespace', async () => {
    const api = memoryKubernetes();
    const other = { ...cluster(), kind: 'ConfigMap' } as unknown as SipCluster;
    await expect(api.create(SIP_CLUSTERS, other)).rejects.toEqual(expect.objectContaining({ code: 400 }));
    const nowhere = { ...cluster(), metadata: { name: 'edge' } };
    await expect(api.create(SIP_CLUSTERS, nowhere)).rejects.toEqual(expect.objectContaining({ code: 422 }));
  });

  test('ends only the watch whose receiver throws', async () => {
    const api = memoryKubernetes();
    const { signal } = new AbortController();
    const options = { resourceVersion: '0', signal };
    const seen: string[] = [];
    const broken = api.watch(PODS, options, () => {
      throw new Error('broken receiver');
    });
    void api.watch(PODS, options, ({ type }) => {
      seen.push(type);
    });
    await api.create(PODS, pod('p'));
    await expect(broken).rejects.toThrow('broken receiver');
    await api.create(PODS, pod('q'));
    await settled();
    expect(seen).toEqual(['ADDED', 'ADDED']);
    api.endWatches();
  });
});
