import { describe, expect, test } from '@jest/globals';
import type { Node, Pod, Service } from '../../../src/kube/objects.ts';
import { observe, observeService, type ClusterObjects } from '../../../src/operator/observe.ts';
import type { LinkView } from '../../../src/operator/links/pod-link.ts';
import { dialogShard, NO_POLICY, sipCluster } from './memory.ts';

const OPERATOR = {
  namespace: 'rehome-system',
  controlKeys: [],
  member: 'operator.1',
  mesh: '127.0.0.1:7946',
  term: 2,
  vote: undefined,
};

const CONTAINER = { name: 'proxy', image: 'rehome', imageID: '' };

const objects = (change: Partial<ClusterObjects> = {}): ClusterObjects => ({
  cluster: sipCluster('edge'),
  shards: [],
  pods: [],
  nodes: [],
  configMap: undefined,
  keySecret: undefined,
  disruptionBudget: undefined,
  ...change,
});

const world = (change: Partial<ClusterObjects>): ReturnType<typeof observe> =>
  observe(objects(change), () => undefined, OPERATOR);

function pod(status: Pod['status'], metadata: Partial<Pod['metadata']> = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'edge-0', uid: 'u0', ...metadata },
    spec: { nodeName: 'n1', containers: [] },
    ...(status && { status }),
  };
}

describe('the observed state', () => {
  test('has the port of the mesh from the manifest of the pod, or the default', () => {
    const plain = pod({ podIP: '10.0.0.1' });
    const ports = [{ name: 'mesh', containerPort: 8046 }];
    const shifted = { ...plain, spec: { containers: [{ name: 'proxy', image: 'x', ports }] } };
    expect(world({ pods: [plain, shifted] }).pods.map(({ meshPort }) => meshPort)).toEqual([7946, 8046]);
  });

  test('has all problems of an invalid spec, and the last valid spec', () => {
    const cluster = sipCluster('edge', { replicas: -1, shards: 'many' });
    const specInForce = { generation: 4, json: JSON.stringify(sipCluster('edge').spec) };
    const status = { specInForce } as unknown as NonNullable<typeof cluster.status>;
    const { cluster: seen } = world({ cluster: { ...cluster, status } });
    expect(seen.spec).toBeUndefined();
    expect(seen.problems.map(({ path }) => path)).toEqual(['spec.replicas', 'spec.shards']);
    expect(seen.accepted).toMatchObject({ generation: 4, spec: { replicas: 3, shards: 4 } });
  });

  test('has a problem if shards was reduced, or if the name of the cluster is invalid', () => {
    const specInForce = { generation: 4, json: JSON.stringify(sipCluster('edge', { shards: 9 }).spec) };
    const cluster = sipCluster('Edge.1');
    const status = { specInForce } as unknown as NonNullable<typeof cluster.status>;
    const { cluster: seen } = world({ cluster: { ...cluster, status } });
    expect(seen.spec).toBeUndefined();
    expect(seen.problems.map(({ path }) => path)).toEqual(['metadata.name', 'spec.shards']);
  });

  test('has a problem if the policy does not allow the spec, and keeps the last valid spec', () => {
    const specInForce = { generation: 4, json: JSON.stringify(sipCluster('edge').spec) };
    const cluster = sipCluster('edge', { hostNetwork: true });
    const status = { specInForce } as unknown as NonNullable<typeof cluster.status>;
    const { cluster: seen } = world({ cluster: { ...cluster, status }, policy: NO_POLICY });
    expect(seen.problems.map(({ path }) => path)).toEqual(['spec.hostNetwork']);
    expect(seen.accepted?.spec.hostNetwork).toBe(false);
  });

  test('has a problem if the status would have no room for a copy of the spec', () => {
    const setHeaders = [{ name: 'X-Long', value: 'x'.repeat(1000) }];
    const route = { from: 'public', to: 'media', via: 'public', rewrite: { setHeaders } };
    const routes = Array.from({ length: 500 }, () => route);
    const { problems } = world({ cluster: sipCluster('edge', { routes }) }).cluster;
    expect(problems).toMatchObject([{ path: 'spec', message: expect.stringContaining('at most 500000') }]);
  });

  test('has no accepted spec if this version considers it invalid', () => {
    const specInForce = { generation: 4, json: '{"replicas":"x"}' };
    const cluster = sipCluster('edge');
    const status = { specInForce } as unknown as NonNullable<typeof cluster.status>;
    expect(world({ cluster: { ...cluster, status } }).cluster.accepted).toBeUndefined();
  });

  test('has the spec of a DialogShard, or its problems', () => {
    const bad = { ...dialogShard('edge', 'edge-01'), spec: { clusterRef: 7 } };
    const { shards } = world({ shards: [dialogShard('edge', 'edge-00'), bad] });
    expect(shards.map(({ spec }) => spec?.clusterRef)).toEqual(['edge', undefined]);
    expect(shards[1]?.problems.length).toBeGreaterThan(0);
  });

  test('combines the status of a pod with its own report', () => {
    const since = '2026-11-24T10:00:00Z';
    const running = pod({
      phase: 'Running',
      podIP: '10.0.0.1',
      conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: since }],
      containerStatuses: [
        { ...CONTAINER, ready: true, restartCount: 2, state: { running: { startedAt: since } } },
      ],
    });
    const link: LinkView = { report: undefined, reportedAtMs: 9, unreachableSinceMs: 8, sentState: 'abc' };
    const { pods } = observe(
      objects({ pods: [running] }),
      (uid) => (uid === 'u0' ? link : undefined),
      OPERATOR,
    );
    expect(pods[0]).toMatchObject({
      nodeName: 'n1',
      podIP: '10.0.0.1',
      phase: 'Running',
      ready: true,
      ended: false,
      readySinceMs: Date.parse(since),
      ...link,
    });
    expect(world({ pods: [pod(undefined)] }).pods[0]).toMatchObject({
      podIP: '',
      phase: 'Pending',
      ready: false,
    });
  });

  test('marks a pod as ended if its containers will not be restarted', () => {
    const terminated = { exitCode: 1, reason: 'Error', finishedAt: '2026-11-24T10:00:00Z' };
    const containerStatuses = [{ ...CONTAINER, ready: false, restartCount: 0, state: { terminated } }];
    const ended = (status: Pod['status'], metadata = {}): boolean | undefined =>
      world({ pods: [pod(status, metadata)] }).pods[0]?.ended;
    expect(ended({ phase: 'Failed', containerStatuses })).toBe(true);
    expect(ended({ phase: 'Running', containerStatuses })).toBe(false);
    expect(ended({ phase: 'Running', containerStatuses }, { deletionTimestamp: 'now' })).toBe(true);
    expect(ended({ phase: 'Failed' })).toBe(false);
  });

  test('has the cordon, the taints and the health of a node', () => {
    const node: Node = {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'n1' },
      spec: {
        unschedulable: true,
        taints: [
          { key: 'a', effect: 'NoSchedule' },
          { key: 'b', effect: 'PreferNoSchedule' },
        ],
      },
      status: { conditions: [{ type: 'Ready', status: 'Unknown' }] },
    };
    expect(world({ nodes: [node] }).nodes[0]).toMatchObject({
      unschedulable: true,
      taints: ['a'],
      ready: false,
    });
    expect(world({ nodes: [{ ...node, spec: {}, status: {} }] }).nodes[0]).toMatchObject({
      ready: true,
      taints: [],
    });
  });

  test('has the name of a Service that is only a name', () => {
    const service: Service = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'pbx' },
      spec: { type: 'ExternalName', externalName: 'pbx.example.com' },
    };
    const endpoints = { objects: [], hasSynced: true, failure: undefined };
    const seen = observeService({
      endpoints,
      service,
      isWatched: true,
      isPending: false,
      isAllowed: true,
      isCordoned: () => false,
    });
    expect(seen.problem).toBe('it has no endpoints: write its name, pbx.example.com, into addresses');
  });
});
