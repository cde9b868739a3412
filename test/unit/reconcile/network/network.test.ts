import { describe, expect, it } from '@jest/globals';
import type { KubeObject } from '../../../../src/schema/resources/object-type.ts';
import type { Step } from '../../../../src/reconcile/step.ts';
import { settled } from '../settled.ts';
import { SimulatedCluster } from '../world.ts';

type Applied = KubeObject & { spec: Record<string, unknown> };

function started(written: Record<string, unknown> = {}): SimulatedCluster {
  const cluster = new SimulatedCluster({ shards: 3, ...written });
  cluster.settle();
  return cluster;
}

function objectOf({ objects }: SimulatedCluster, kind: string, name: string): Applied | undefined {
  return objects.find((each) => each.kind === kind && each.metadata.name === name) as Applied | undefined;
}

function stepsAbout(cluster: SimulatedCluster, kind: string): Step[] {
  return cluster.plan().steps.filter((step) => {
    if (step.type === 'applyObject') return step.object.kind === kind;
    return step.type === 'deleteObject' && step.kind === kind;
  });
}

describe('the Services of a cluster', () => {
  it('lead new calls to ready pods, and list unready pods for the mesh', () => {
    const listeners = [
      { name: 'public', transports: ['UDP', 'TCP'], port: 5060 },
      { name: 'trunks', port: 5070 },
    ];
    const cluster = started({ listeners });
    const selector = { 'sip.rehome.dev/cluster': 'edge' };
    const entry = objectOf(cluster, 'Service', 'edge');
    expect(entry?.spec).toEqual({
      type: 'ClusterIP',
      selector,
      ports: [
        { name: 'public-udp', protocol: 'UDP', port: 5060, targetPort: 'public-udp' },
        { name: 'public-tcp', protocol: 'TCP', port: 5060, targetPort: 'public-tcp' },
        { name: 'trunks-udp', protocol: 'UDP', port: 5070, targetPort: 'trunks-udp' },
      ],
    });
    const mesh = objectOf(cluster, 'Service', 'edge-mesh');
    expect(mesh?.spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true, selector });
    expect(mesh?.metadata.ownerReferences?.[0]).toMatchObject({ name: 'edge', controller: true });
  });

  it('follow the spec', () => {
    const service = {
      type: 'LoadBalancer',
      annotations: { lb: 'yes' },
      labels: { team: 'voice' },
      loadBalancerClass: 'example.com/lb',
      loadBalancerSourceRanges: ['192.0.2.0/24'],
      listeners: ['b'],
    };
    const cluster = started({
      service,
      portStep: 100,
      listeners: [
        { name: 'a', port: 5060 },
        { name: 'b', port: 5070 },
      ],
    });
    const entry = objectOf(cluster, 'Service', 'edge');
    expect(entry?.metadata).toMatchObject({
      labels: { team: 'voice', 'sip.rehome.dev/cluster': 'edge' },
      annotations: { lb: 'yes' },
    });
    expect(entry?.spec).toMatchObject({
      type: 'LoadBalancer',
      externalTrafficPolicy: 'Local',
      loadBalancerClass: 'example.com/lb',
      loadBalancerSourceRanges: ['192.0.2.0/24'],
      ports: [{ port: 5070, targetPort: 'b-udp' }],
    });
  });

  it('lead a changed port to old and new pods, and the former port too until the rollout is done', () => {
    const cluster = started({ listeners: [{ name: 'public', transports: ['UDP', 'TCP'], port: 5060 }] });
    const ports = (): string[] => {
      const all = objectOf(cluster, 'Service', 'edge')?.spec['ports'] as {
        port: number;
        targetPort: string;
      }[];
      return all.map(({ port, targetPort }) => `${port} ${targetPort}`);
    };
    cluster.change({ listeners: [{ name: 'public', transports: ['UDP', 'TCP'], port: 5062 }] });
    cluster.run(3);
    expect(cluster.pods.length).toBeGreaterThan(3);
    const changed = ['5062 public-udp', '5062 public-tcp'];
    expect(ports()).toEqual([...changed, '5060 public-udp', '5060 public-tcp']);
    cluster.settle();
    expect(ports()).toEqual(changed);
  });

  it('lead to old and new pods while a listener gets another name, or two swap their ports', () => {
    const cluster = started({
      listeners: [{ name: 'a' }, { name: 'b', port: 5070 }, { name: 'c', port: 5080 }],
    });
    const ports = (): string[] => {
      const all = objectOf(cluster, 'Service', 'edge')?.spec['ports'] as {
        port: number;
        targetPort: unknown;
      }[];
      return all.map(({ port, targetPort }) => `${port} ${String(targetPort)}`);
    };
    cluster.change({ listeners: [{ name: 'b' }, { name: 'a', port: 5070 }, { name: 'd', port: 5080 }] });
    cluster.run(3);
    expect(ports()).toEqual(['5060 b-udp', '5070 a-udp', '5080 5080']);
    cluster.settle();
    expect(ports()).toEqual(['5060 b-udp', '5070 a-udp', '5080 d-udp']);
  });

  it('do not keep the port of a listener that is hidden during a rollout', () => {
    const listeners = [
      { name: 'a', port: 5060 },
      { name: 'b', port: 5070 },
    ];
    const cluster = started({ listeners });
    cluster.change({ image: 'rehome:2', service: { listeners: ['a'] } });
    cluster.run(3);
    expect(objectOf(cluster, 'Service', 'edge')?.spec['ports']).toHaveLength(1);
  });

  it('are not updated because of fields that Kubernetes sets', () => {
    const cluster = started();
    cluster.objects = cluster.objects.map((object) => {
      const { metadata } = object;
      const spec = { ...(object as Applied).spec, sessionAffinity: 'None', clusterIPs: ['10.96.0.7'] };
      return {
        ...object,
        metadata: { ...metadata, annotations: { ...metadata.annotations, other: 'x' } },
        spec,
      };
    });
    expect(cluster.plan().steps).toEqual([]);
  });

  it('are updated when someone changed them, or when a field was removed from the spec', () => {
    const cluster = started({ service: { annotations: { lb: 'yes' } } });
    const entry = objectOf(cluster, 'Service', 'edge');
    if (entry !== undefined) entry.spec['selector'] = { app: 'another' };
    expect(stepsAbout(cluster, 'Service')).toHaveLength(1);
    cluster.settle();
    cluster.change({ service: {} });
    expect(stepsAbout(cluster, 'Service')).toHaveLength(1);
    cluster.settle();
    expect(objectOf(cluster, 'Service', 'edge')?.metadata.annotations).not.toHaveProperty('lb');
  });

  it('are deleted when they are disabled', () => {
    const cluster = started();
    cluster.change({ service: { enabled: false }, networkPolicy: { enabled: false } });
    cluster.settle();
    expect(cluster.objects.map(({ metadata }) => metadata.name)).toEqual(['edge-mesh']);
  });

  it('are left alone if someone else created them', () => {
    const cluster = settled({ shards: 3 });
    const theirs = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'edge', uid: 'theirs' }, spec: {} };
    cluster.objects = cluster.objects.map((each) =>
      each.kind === 'Service' && each.metadata.name === 'edge' ? theirs : each,
    );
    expect(stepsAbout(cluster, 'Service')).toEqual([]);
    cluster.run(1);
    expect(cluster.status?.conditions.find(({ type }) => type === 'ReferencesFound')).toMatchObject({
      reason: 'NameTaken',
      message: 'Service edge exists, but does not belong to this cluster',
    });
    cluster.change({ service: { enabled: false } });
    expect(stepsAbout(cluster, 'Service')).toEqual([]);
  });
});

describe('the NetworkPolicy of a cluster', () => {
  it('keeps the ports of removed and renamed listeners open until the rollout is done', () => {
    const cluster = started({ listeners: [{ name: 'a' }, { name: 'b', port: 5070 }] });
    const open = (): unknown => {
      const [sip] = objectOf(cluster, 'NetworkPolicy', 'edge')?.spec['ingress'] as {
        ports: { port: unknown }[];
      }[];
      return sip?.ports.map(({ port }) => port);
    };
    cluster.change({ listeners: [{ name: 'c' }] });
    cluster.run(3);
    expect(open()).toEqual(['c-udp', 'a-udp', 'b-udp']);
    cluster.settle();
    expect(open()).toEqual(['c-udp']);
  });

  it('allows only the given peers to read health and metrics', () => {
    const httpFrom = [
      { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'monitoring' } } },
    ];
    const policy = objectOf(started({ networkPolicy: { httpFrom } }), 'NetworkPolicy', 'edge');
    expect(policy?.spec['ingress']).toContainEqual({
      from: httpFrom,
      ports: [{ protocol: 'TCP', port: 'http' }],
    });
  });

  it('allows SIP and health from everywhere, the mesh from pods and operator, and the control API from the operator', () => {
    const policy = objectOf(started(), 'NetworkPolicy', 'edge');
    const pods = { podSelector: { matchLabels: { 'sip.rehome.dev/cluster': 'edge' } } };
    const operator = {
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'rehome-system' } },
      podSelector: { matchLabels: { 'sip.rehome.dev/component': 'operator' } },
    };
    expect(policy?.spec).toEqual({
      ...pods,
      policyTypes: ['Ingress'],
      ingress: [
        { ports: [{ protocol: 'UDP', port: 'public-udp' }] },
        { ports: [{ protocol: 'TCP', port: 'http' }] },
        {
          from: [pods, operator],
          ports: [
            { protocol: 'TCP', port: 'mesh' },
            { protocol: 'UDP', port: 'mesh-probes' },
          ],
        },
        { from: [operator], ports: [{ protocol: 'TCP', port: 'control' }] },
      ],
    });
  });
});
