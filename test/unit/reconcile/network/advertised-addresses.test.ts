import { describe, expect, it } from '@jest/globals';
import { conditionIn } from '../../../../src/reconcile/status/status.ts';
import { checkPlan } from '../invariants.ts';
import { eventCounts, settled } from '../settled.ts';
import { EARLIER_IMAGE, memberOf } from '../sim-pod.ts';
import { SimulatedCluster } from '../world.ts';

const KEY = 'example.com/address';
const ANNOTATED = { from: 'Annotation', annotation: KEY };
const OF_NODE = { from: 'NodeExternalIP' };

function specWith(advertise: object, more: object = {}): Record<string, unknown> {
  return { shards: 6, listeners: [{ name: 'public', advertise, ...more }] };
}

function annotate(cluster: SimulatedCluster, pod: string, value: string): void {
  const { metadata } = cluster.pod(pod);
  metadata.annotations = { ...metadata.annotations, [KEY]: value };
}

/** Gives the node of each pod these external addresses, and waits. */
function address(cluster: SimulatedCluster, ...addresses: string[][]): void {
  for (const [index, each] of addresses.entries())
    cluster.node(cluster.pod(`edge-${index}`).node).externalAddresses = each;
  cluster.settle(300, (_, planned) => {
    checkPlan(cluster, planned);
    expect(cluster.pods.some(({ ready }) => ready)).toBe(true);
  });
}

function publicCluster(more: object = {}, written: object = {}): SimulatedCluster {
  const cluster = settled({ ...specWith(OF_NODE, more), ...written });
  address(cluster, ...cluster.pods.map((_, index) => [`203.0.113.${index}`]));
  eventCounts(cluster);
  return cluster;
}

const advertised = ({ status }: SimulatedCluster): unknown[] =>
  (status?.pods ?? []).map((pod) => pod.advertised?.map((each) => `${each.address} ${each.port}`).join());
const missing = ({ status }: SimulatedCluster): unknown =>
  conditionIn(status?.conditions, 'ReferencesFound')?.message;
const uids = ({ pods }: SimulatedCluster): string[] => pods.map(({ metadata }) => metadata.uid);

describe('the address of a node', () => {
  it('is advertised in the IP family of the pod', () => {
    const cluster = settled(specWith(OF_NODE));
    address(cluster, ['2001:db8::1', '203.0.113.1'], ['203.0.113.2'], ['2001:db8::3']);
    expect(cluster.pod('edge-0').state?.addresses).toEqual({
      public: { address: '203.0.113.1', port: 5060 },
    });
    expect(advertised(cluster)).toEqual(['203.0.113.1 5060', '203.0.113.2 5060', '2001:db8::3 5060']);
  });

  it('is awaited until it is a reserved one, and the condition says so', () => {
    const cluster = settled(specWith(OF_NODE, { reservedAddresses: ['203.0.113.0/30', '192.0.2.9'] }));
    address(cluster, [], ['203.0.113.4'], ['198.51.100.1', '192.0.2.9']);
    const [first, second] = cluster.pods.map(({ node }) => node);
    expect(missing(cluster)).toBe(
      `edge-0 has no address to advertise: node ${first} has no address of type ExternalIP, ` +
        `edge-1 has no address to advertise: 203.0.113.4 of node ${second} is not in reservedAddresses`,
    );
    expect(advertised(cluster)).toEqual([undefined, undefined, '192.0.2.9 5060']);
  });
});

it('a pod that waits for its address is the last standby of every shard', () => {
  const cluster = settled(specWith(OF_NODE));
  address(cluster, [], ['203.0.113.1'], ['203.0.113.2']);
  const waiting = memberOf(cluster.pod('edge-0'));
  const ranks = cluster.pod('edge-1').state?.shards.map(({ placement }) => placement.indexOf(waiting));
  // The simulated pod is ready, and so owns some shards.
  expect(new Set(ranks)).toEqual(new Set([0, 2]));
});

describe('an annotation', () => {
  it.each([
    ['198.51.100.1', '198.51.100.1 5060'],
    ['sip:a.example:15060', 'a.example 15060'],
    ['[2001:db8::1]:5062', '2001:db8::1 5062'],
  ])('%s is advertised as %s', (value, expected) => {
    const cluster = settled(specWith(ANNOTATED));
    annotate(cluster, 'edge-1', value);
    cluster.settle();
    expect(advertised(cluster)).toEqual([undefined, expected, undefined]);
    expect(cluster.pod('edge-1').state?.addresses?.['public']?.internalMedia).toBe(true);
    expect(missing(cluster)).toContain(`edge-0 has no address to advertise: it lacks the annotation ${KEY}`);
  });

  it.each(['', '0.0.0.0', 'a b', '192.0.2.1:70000', '192.0.2.300'])('"%s" is named as malformed', (value) => {
    const cluster = settled(specWith(ANNOTATED));
    annotate(cluster, 'edge-0', value);
    cluster.settle();
    expect(cluster.pod('edge-0').state?.addresses).toBeUndefined();
    expect(missing(cluster)).toContain(`its annotation ${KEY} must be host or host:port, is "${value}"`);
  });
});

describe('an address that changes', () => {
  it('is taken only by a pod without shards, which then gets its share again', () => {
    const cluster = publicCluster();
    const before = uids(cluster);
    for (const [index, { node }] of cluster.pods.entries())
      cluster.node(node).externalAddresses = [`198.51.100.${index}`];
    const shardsAtChange: unknown[] = [];
    cluster.settle(300, (_, { steps }) => {
      expect(cluster.pods.some(({ ready }) => ready)).toBe(true);
      for (const step of steps)
        if (step.type === 'sendState' && step.state.changeAddresses)
          shardsAtChange.push(cluster.owned()[step.pod]);
    });
    expect(shardsAtChange).toEqual([[], [], []]);
    expect(advertised(cluster)).toEqual(['198.51.100.0 5060', '198.51.100.1 5060', '198.51.100.2 5060']);
    expect([uids(cluster), cluster.counts()]).toEqual([before, [2, 2, 2]]);
    expect(eventCounts(cluster)['AddressChanged']).toBe(3);
  });

  it.each([1, 2])('is taken by all pods of a cluster of %i', (replicas) => {
    const cluster = publicCluster({}, { replicas });
    address(cluster, ...cluster.pods.map(() => ['198.51.100.7']));
    expect(advertised(cluster)).toEqual(cluster.pods.map(() => '198.51.100.7 5060'));
  });

  it('waits while its pod is the only one that reaches a target, and holds up no other pod', () => {
    const cluster = publicCluster();
    const missedBy = cluster.pods.slice(1).map(memberOf);
    cluster.pod('edge-0').scarceTargets = () => [{ target: 'carrier', missedBy }];
    address(cluster, ['198.51.100.0'], ['198.51.100.1']);
    expect(cluster.status?.pods[0]).toMatchObject({ phase: 'Ready', waitsFor: 'OnlyPath', shards: 2 });
    expect(advertised(cluster).slice(0, 2)).toEqual(['203.0.113.0 5060', '198.51.100.1 5060']);
    delete cluster.pod('edge-0').scarceTargets;
    cluster.settle();
    expect(advertised(cluster)[0]).toBe('198.51.100.0 5060');
  });

  it('does not drain the last pod beside the drain of a node', () => {
    const cluster = publicCluster({}, { replicas: 2 });
    cluster.node(cluster.pod('edge-0').node).unschedulable = true;
    cluster.run(1);
    cluster.node(cluster.pod('edge-1').node).externalAddresses = ['198.51.100.7'];
    cluster.run(40, () => {
      expect(cluster.pods.some(({ ready }) => ready)).toBe(true);
    });
    expect(advertised(cluster)).toContain('198.51.100.7 5060');
  });

  it('to one that is not reserved drains the pod until it has a reserved one', () => {
    const cluster = publicCluster({ reservedAddresses: ['203.0.113.0/24'] });
    address(cluster, ['198.51.100.7']);
    expect(cluster.status?.pods[0]).toMatchObject({ phase: 'Draining', cause: 'AddressChanged', shards: 0 });
    address(cluster, ['203.0.113.7']);
    expect([advertised(cluster)[0], cluster.counts()]).toEqual(['203.0.113.7 5060', [2, 2, 2]]);
  });

  it('drains no pod if all lose theirs, or if the nodes cannot be read', () => {
    const cluster = publicCluster();
    address(cluster, [], [], []);
    cluster.nodesHidden = 'forbidden';
    cluster.settle();
    expect(eventCounts(cluster)['AddressChanged']).toBeUndefined();
    expect(advertised(cluster)[0]).toBe('203.0.113.0 5060');
  });

  it('with the spec does not reach pods that are about to be replaced', () => {
    const cluster = publicCluster();
    cluster.change(specWith(OF_NODE, { port: 5062 }));
    cluster.settle(300, (_, { steps }) => {
      expect(steps.filter((step) => step.type === 'sendState' && step.state.changeAddresses)).toEqual([]);
    });
    expect(advertised(cluster)).toEqual(cluster.pods.map(() => expect.stringMatching(/ 5062$/)));
  });
});

describe('a host name from a template', () => {
  it.each([
    ['{pod}.sip.example', 'edge-1.sip.example'],
    ['sbc{index}.{node}.example', 'sbc1.ip-10-0-0-2.example'],
    ['{ip}.sip.example', '203-0-113-1.sip.example'],
  ])('%s becomes %s, and the status keeps the address behind it', (hostname, name) => {
    const nodes = [1, 2, 3].map((each) => `ip-10-0-0-${each}.ec2.internal`);
    const cluster = settled(specWith({ ...OF_NODE, hostname }), nodes);
    address(cluster, [], ['203.0.113.1']);
    expect(cluster.status?.pods[1]?.advertised).toMatchObject([{ address: name, ip: '203.0.113.1' }]);
  });

  it('is named if DNS cannot have it', () => {
    const cluster = settled(specWith({ hostname: `${'x'.repeat(60)}{pod}.example` }));
    expect(missing(cluster)).toContain('xedge-0.example, which is not a valid DNS name');
  });

  it.each([
    ['{pod}.sip.example', 30],
    ['{ip}.sip.example', 0],
  ])('%s reaches a new pod after %i s, with a dns.lag of 30 s', (hostname, seconds) => {
    const cluster = new SimulatedCluster({ ...specWith({ hostname }), dns: { lag: '30s' } });
    const assigned = (): unknown => cluster.pod('edge-0').addresses;
    cluster.run(20);
    expect(assigned() === undefined).toBe(seconds > 0);
    cluster.run(12);
    expect(assigned()).toBeDefined();
  });
});

describe('pods of an earlier release', () => {
  it('have their addresses in the status, and are not replaced for reservedAddresses, services or dns', () => {
    const cluster = publicCluster({}, { image: EARLIER_IMAGE });
    const before = uids(cluster);
    cluster.change({
      ...specWith(OF_NODE, { reservedAddresses: ['203.0.113.0/24'] }),
      services: [{ name: 'more' }],
      dns: { annotations: { name: 'sip.example' } },
    });
    cluster.settle();
    expect([uids(cluster), advertised(cluster)[2]]).toEqual([before, '203.0.113.2 5060']);
  });
});
