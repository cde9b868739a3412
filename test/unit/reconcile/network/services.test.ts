import { describe, expect, it } from '@jest/globals';
import { plan } from '../../../../src/reconcile/plan.ts';
import type { Service } from '../../../../src/reconcile/network/services.ts';
import { conditionIn } from '../../../../src/reconcile/status/status.ts';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { settled } from '../settled.ts';
import { SimulatedCluster } from '../world.ts';

const listeners = [
  { name: 'public', transports: ['UDP', 'TCP'] },
  { name: 'internal', port: 5070 },
];
const SPLIT = {
  shards: 3,
  listeners,
  service: { type: 'LoadBalancer', listeners: ['public'], protocols: ['UDP'] },
  services: [
    { name: 'tcp', type: 'LoadBalancer', protocols: ['TCP'] },
    { name: 'internal', listeners: ['internal'] },
  ],
};

function servicesOf({ objects }: SimulatedCluster): Record<string, Service> {
  const all = objects.filter((each): each is Service => each.kind === 'Service');
  return Object.fromEntries(all.map((each) => [each.metadata.name, each]));
}

const portsOf = (service?: Service): unknown => service?.spec.ports?.map(({ name }) => name);

function balancers(cluster: SimulatedCluster): unknown {
  cluster.settle();
  return conditionIn(cluster.status?.conditions, 'LoadBalancersReady');
}

describe('the node port of a listener', () => {
  const service = { type: 'NodePort', nodePorts: { public: 30060 } };

  it('holds for both protocols, and follows the listener to another port', () => {
    const cluster = settled({ shards: 3, listeners, service });
    const fixed = (): unknown =>
      servicesOf(cluster)
        .edge.spec.ports.filter(({ nodePort }) => nodePort === 30060)
        .map(({ port, protocol }) => `${protocol} ${port}`);
    expect(fixed()).toEqual(['UDP 5060', 'TCP 5060']);
    cluster.change({ listeners: [{ ...listeners[0], port: 5062 }, listeners[1]] });
    cluster.run(1);
    expect(fixed()).toEqual(['UDP 5062', 'TCP 5062']);
  });

  it.each([
    [{ service: { ...service, type: 'ClusterIP' } }, 'is only for the types'],
    [{ service: { ...service, listeners: ['internal'] } }, 'does not expose'],
    [{ service: { ...service, nodePorts: { outside: 30060 } } }, 'outside'],
    [{ service, services: [{ name: 'tcp', ...service }] }, 'of another listener or Service'],
  ])('is refused with %j', (settings, problem) => {
    const routes = [{ from: 'public', to: 'pbx', via: 'internal' }];
    const targets = [{ name: 'pbx', addresses: ['10.0.0.9'] }];
    const { problems } = parseSipClusterSpec({ listeners, routes, targets, ...settings });
    expect(problems).toMatchObject([{ message: expect.stringContaining(problem) }]);
  });
});

describe('further Services', () => {
  it('have the ports of their listeners and protocols', () => {
    const all = servicesOf(settled(SPLIT));
    const ports = ['edge', 'edge-tcp', 'edge-internal'].map((name) => portsOf(all[name]));
    expect(ports).toEqual([['public-udp'], ['public-tcp'], ['internal-udp']]);
  });

  it('keep a former port during a rollout', () => {
    const cluster = settled(SPLIT);
    cluster.change({ listeners: [{ ...listeners[0], port: 5062 }, listeners[1]] });
    cluster.run(1);
    expect(portsOf(servicesOf(cluster)['edge-tcp'])).toEqual(['public-tcp', 'tcp-5060']);
    cluster.settle();
    expect(portsOf(servicesOf(cluster)['edge-tcp'])).toEqual(['public-tcp']);
  });

  it('are deleted when the spec no longer has them, unlike those of the user', () => {
    const cluster = settled({ ...SPLIT, dns: {} });
    const { metadata, ...rest } = servicesOf(cluster)['edge-tcp'] as Service;
    cluster.apply({ ...rest, metadata: { ...metadata, name: 'edge-0', annotations: {} } });
    cluster.apply({ ...rest, metadata: { ...metadata, name: 'edge-1', ownerReferences: [] } });
    const forCopy = cluster.plan().steps.filter(({ name }) => name === 'edge-1');
    expect(forCopy.map(({ type }) => type)).toEqual(['adoptObject']);
    const ownerReferences = [{ ...metadata.ownerReferences[0], uid: 'other' }];
    cluster.apply({ ...rest, metadata: { ...metadata, name: 'edge-1', ownerReferences } });
    cluster.change({ services: undefined, dns: undefined });
    cluster.settle();
    expect(Object.keys(servicesOf(cluster)).sort()).toEqual(['edge', 'edge-0', 'edge-1', 'edge-mesh']);
    expect(conditionIn(cluster.status?.conditions, 'ReferencesFound')?.status).toBe('True');
  });

  it('do not take the name of a Service of another owner', () => {
    const cluster = new SimulatedCluster(SPLIT);
    cluster.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'edge-tcp' }, spec: {} } as Service);
    cluster.settle();
    expect(cluster.status?.message).toBe('Service edge-tcp exists, but does not belong to this cluster');
  });
});

describe('the headless Services for DNS', () => {
  const dns = {
    annotations: { name: 'sip' },
    listeners: ['public'],
    podNames: true,
    podAnnotations: { name: 'pods' },
  };

  it('list the ready pods for new calls, and all pods for their own names', () => {
    const { 'edge-ready': ready, 'edge-pods': pods } = servicesOf(settled({ shards: 3, listeners, dns }));
    expect(ready).toMatchObject({ metadata: { annotations: { name: 'sip' } }, spec: { clusterIP: 'None' } });
    expect([ready?.spec.publishNotReadyAddresses, portsOf(ready)]).toEqual([
      undefined,
      ['public-udp', 'public-tcp'],
    ]);
    expect(pods).toMatchObject({
      metadata: { annotations: { name: 'pods' } },
      spec: { publishNotReadyAddresses: true },
    });
  });

  it('give pods a host name, and a grace period that covers the lag', () => {
    const { steps } = new SimulatedCluster({ listeners, dns: { ...dns, lag: '90s' } }).plan();
    expect(steps.find(({ type }) => type === 'createPod')).toMatchObject({
      object: {
        spec: { hostname: 'edge-0', subdomain: 'edge-pods', terminationGracePeriodSeconds: 143 + 90 },
      },
    });
  });
});

describe('the condition LoadBalancersReady', () => {
  it('is absent without load balancers', () => {
    expect(balancers(new SimulatedCluster())).toBeUndefined();
  });

  it('has the warning of the provider, and a hint if UDP and TCP are mixed', () => {
    const cluster = settled({ shards: 3, listeners, service: { type: 'LoadBalancer' } });
    const { steps } = plan({ ...cluster.observed(), serviceWarnings: { edge: 'Failed: no' } }, cluster.nowMs);
    const message =
      /^the load balancer of Service edge has no address; its provider reports Failed: no; it has UDP and TCP/;
    expect(steps).toContainEqual(
      expect.objectContaining({
        status: expect.objectContaining({ phase: 'Ready', message: expect.stringMatching(message) }),
      }),
    );
  });

  it('is true when all have an address, and no port has an error', () => {
    const cluster = settled(SPLIT);
    const give = (name: string, ingress: object): void => {
      Object.assign(servicesOf(cluster)[name] ?? {}, { status: { loadBalancer: { ingress: [ingress] } } });
    };
    give('edge', { ip: '203.0.113.1' });
    expect(balancers(cluster)).toMatchObject({
      message: 'the load balancer of Service edge-tcp has no address',
    });
    give('edge-tcp', { ports: [{ port: 5060, protocol: 'TCP', error: 'Refused' }] });
    expect(balancers(cluster)).toMatchObject({
      message: expect.stringContaining('fails on TCP port 5060 (Refused)'),
    });
    give('edge-tcp', { hostname: 'lb.example' });
    const message = 'Service edge has 203.0.113.1; Service edge-tcp has lb.example';
    expect(balancers(cluster)).toMatchObject({ status: 'True', message });
  });
});
