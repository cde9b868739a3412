import { describe, expect, test } from '@jest/globals';
import {
  checkSipClusterChange,
  checkSipClusterName,
  parseSipClusterSpec,
} from '../../../../src/schema/resources/sip-cluster.ts';
import { sampleSpec } from '../sample-spec.ts';
import { problemsIn, problemsOf, specOf } from '../spec-problems.ts';

test('a spec needs only listeners; all other fields have a default', () => {
  const parsed = parseSipClusterSpec({ listeners: [{ name: 'public' }] });
  expect(parsed.ok && parsed.value).toEqual({
    replicas: 3,
    shards: 12,
    image: 'rehome:0.10.0',
    podTemplate: {
      labels: {},
      annotations: {},
      resources: {},
      tolerations: [],
      topologySpreadConstraints: [],
      imagePullSecrets: [],
      env: [],
    },
    nodeSelector: {},
    hostNetwork: false,
    portStep: 0,
    listeners: [
      {
        name: 'public',
        transports: ['UDP'],
        port: 5060,
        hostPort: false,
        trusted: true,
        endpoints: { reach: 'Auto', media: 'RTP' },
        advertise: { from: 'PodIP' },
      },
    ],
    routes: [],
    targets: [],
    service: {
      enabled: true,
      type: 'ClusterIP',
      annotations: {},
      labels: {},
      externalTrafficPolicy: 'Local',
      loadBalancerSourceRanges: [],
      listeners: [],
    },
    networkPolicy: { enabled: true, httpFrom: [] },
    keys: { rotateEveryMs: 0 },
    deletionWaitMs: 30_000,
    relayWaitMs: 32_000,
    drain: {
      taints: [
        'node.kubernetes.io/unschedulable',
        'ToBeDeletedByClusterAutoscaler',
        'karpenter.sh/disrupted',
        'karpenter.sh/disruption',
      ],
    },
    replication: { factor: 2, durability: 'acknowledged', protectTimeoutMs: 50 },
    rehoming: {
      method: 'Reinvite',
      body: 'Outbound',
      legsPerSecond: 4_000,
      perPeer: { legsPerSecond: 1_000, maxInFlight: 200 },
    },
    failover: { suspectAfterMs: 1_000, delayMs: 0, trustReset: true, unreadyAfterMs: 5_000 },
    rollout: { maxSurge: 1 },
    rebalance: { enabled: true, maxShardsInFlight: 2 },
    calls: { maxDurationMs: 43_200_000 },
    topologyHiding: {
      callId: 'pass',
      untrustedHeaders: ['P-*', 'X-*', 'Remote-Party-ID', 'Diversion', 'History-Info'],
    },
    sip: { t1Ms: 500, t2Ms: 4_000, t4Ms: 5_000, batchDelayMs: 8 },
    registrations: { header: 'Path', registrarExpiresMs: 3_600_000 },
    log: { level: 'info' },
    limits: {
      maxDialogs: 200_000,
      heldMessages: 10_000,
      transactions: 200_000,
      connections: 20_000,
      connectionsPerSource: 1_000,
      callsPerSource: 1_000,
      callsPerSecondPerSource: 100,
      registrations: 200_000,
    },
    bans: {
      requestsPerSecond: 2_000,
      durationMs: 300_000,
      userAgents: expect.arrayContaining(['friendly-scanner']) as unknown,
    },
  });
});

test('a parsed spec is immutable', () => {
  expect(Object.isFrozen(specOf().listeners[0])).toBe(true);
});

describe('replication.factor', () => {
  test.each([
    [1, 0],
    [2, 1],
    [3, 2],
    [5, 2],
  ])('for %i replicas is %i by default', (replicas, factor) => {
    expect(specOf({ replicas }).replication.factor).toBe(factor);
  });

  test('must be below replicas', () => {
    expect(problemsIn({ replicas: 2, replication: { factor: 2 } })).toEqual([
      'spec.replication.factor CONFIG_CONFLICT',
    ]);
  });

  test('can stay unchanged when replicas is reduced below it', () => {
    const former = sampleSpec({ replicas: 3, replication: { factor: 2 } });
    const spec = sampleSpec({ replicas: 2, replication: { factor: 2 } });
    expect(parseSipClusterSpec(spec, former).ok).toBe(true);
    expect(parseSipClusterSpec({ ...spec, replication: { factor: 3 } }, former).ok).toBe(false);
    expect(parseSipClusterSpec(spec, 'nonsense').ok).toBe(false);
  });

  test('can have any value for a single pod', () => {
    expect(problemsIn({ replicas: 1, replication: { factor: 2 } })).toEqual([]);
  });
});

test('replicas cannot exceed shards', () => {
  expect(problemsIn({ replicas: 5, shards: 4 })).toEqual(['spec.replicas CONFIG_CONFLICT']);
});

test('a SipCluster cannot have a body for re-homing requests without one', () => {
  const rehoming = { method: 'Update', body: 'Inbound' };
  expect(problemsIn({ rehoming })).toEqual(['spec.rehoming.body CONFIG_CONFLICT']);
});

test.each<[string, Record<string, unknown>]>([
  ['spec.replicas', { replicas: 0 }],
  ['spec.replicas', { replicas: 51, shards: 100 }],
  ['spec.shards', { shards: 1025 }],
  ['spec.image', { image: 'two words' }],
  ['spec.image', { image: 'registry.example/rehome:0.9.0:0.1.0' }],
  ['spec.image', { image: 'registry.example/Rehome' }],
  ['spec.replication.factor', { replication: { factor: 17 } }],
  ['spec.failover.suspectAfter', { failover: { suspectAfter: '99ms' } }],
  ['spec.failover.unreadyAfter', { failover: { unreadyAfter: 'soon' } }],
  ['spec.rollout.maxSurge', { rollout: { maxSurge: 2 } }],
  ['spec.rebalance.maxShardsInFlight', { rebalance: { maxShardsInFlight: 0 } }],
  ['spec.rehoming.method', { rehoming: { method: 'Invite' } }],
  ['spec.podTemplate.labels.a', { podTemplate: { labels: { a: 'not a label' } } }],
  ['spec.podTemplate.labels.a b', { podTemplate: { labels: { 'a b': '1' } } }],
  [
    'spec.podTemplate.annotations.sip.rehome.dev/cordon',
    { podTemplate: { annotations: { 'sip.rehome.dev/cordon': '' } } },
  ],
])('%s is rejected when it is out of bounds', (path, changes) => {
  expect(problemsIn(changes)).toEqual([`${path} CONFIG_VALUE`]);
});

test('a route must refer to existing listeners and targets, but not to an existing group', () => {
  const routes = [
    { from: 'publik', to: 'meda', overflow: ['media', 'pbx'], via: 'internal', shardGroup: 'premium' },
  ];
  expect(problemsOf(sampleSpec({ routes })).map(({ path, message }) => `${path}: ${message}`)).toEqual([
    'spec.routes[0].from: there is no listener publik; did you mean public?',
    'spec.routes[0].to: there is no target meda; did you mean media?',
    'spec.routes[0].overflow[1]: there is no target pbx',
  ]);
});

test('the registrations of phones do not follow calls to the targets in overflow', () => {
  const problemsWith = (methods: string[], overflow: string[]): string[] =>
    problemsIn({ routes: [{ from: 'public', match: { methods }, to: 'media', overflow, via: 'internal' }] });
  expect(problemsWith(['REGISTER', 'INVITE'], ['media'])).toEqual([
    'spec.routes[0].match.methods CONFIG_CONFLICT',
  ]);
  expect(problemsWith(['REGISTER', 'INVITE'], [])).toEqual([]);
  expect(problemsWith(['REGISTER', 'SUBSCRIBE'], ['media'])).toEqual([]);
});

test('a route must send from a listener that has the transports of its target', () => {
  const routes = [{ from: 'public', to: 'media', via: 'internal' }];
  const withAddress = (address: string, transport = 'UDP'): string[] => {
    const listeners = [{ name: 'public' }, { name: 'internal', port: 5070, transports: [transport] }];
    const targets = [{ name: 'media', addresses: [address] }];
    return problemsOf(sampleSpec({ listeners, routes, targets })).map(
      ({ path, message }) => `${path}: ${message}`,
    );
  };
  expect(withAddress('10.0.3.11')).toEqual([]);
  expect(withAddress('media.example', 'TCP')).toEqual([]);
  expect(withAddress('10.0.3.11;transport=tcp')).toEqual([
    'spec.routes[0].via: is internal, which has no TCP, but target media has an address with TCP',
  ]);
});

test('the names of targets are unique', () => {
  const target = { name: 'media', addresses: ['10.0.3.10'] };
  expect(problemsIn({ targets: [target, target] })).toEqual(['spec.targets[1].name CONFIG_DUPLICATE']);
});

test.each([
  [{ listeners: [{ name: 'a', port: '5060' }] }, 'must be a number, is "5060": remove the quotes'],
  [{ podTemplate: { env: [{ name: 'A', value: 5 }] } }, 'must be a string, is a number: put it in quotes'],
  [{ sip: { t1: 500 } }, 'from 10ms to 1m, is 500 (a number without a unit is seconds)'],
  [{ routes: [{ from: 'public', to: '10.0.0.1:5060', via: 'public' }] }, 'must be the name of a target, is'],
  [{ service: 'NodePort' }, 'must be an object, is a string: known settings are enabled, type,'],
])('the message for %j says what to write instead', (change, message) => {
  expect(problemsOf({ ...sampleSpec(), ...change })[0]?.message).toContain(message);
});

test('all problems are reported at once, with suggestions for typing errors', () => {
  const problems = problemsOf({ replica: 3, shards: '12', listeners: [{ nam: 'public' }] });
  expect(problems.map(({ path, message }) => `${path}: ${message}`)).toEqual([
    'spec.replica: unknown setting: did you mean replicas?',
    'spec.shards: must be a number, is "12": remove the quotes',
    'spec.listeners[0].nam: unknown setting: did you mean name?',
    'spec.listeners[0].name: is missing: Name of the listener. Routes refer to it, and calls that move keep it.',
  ]);
});

test.each([undefined, null, 1, 'text', [], [{}]])('%j is not a spec', (spec) => {
  expect(problemsOf(spec).map(({ path, code }) => `${path} ${code}`)).toEqual(['spec CONFIG_TYPE']);
});

describe('a change of a SipCluster', () => {
  test('can increase shards', () => {
    expect(checkSipClusterChange(specOf(), specOf({ shards: 13 }))).toEqual([]);
  });

  test('cannot reduce shards', () => {
    const problems = checkSipClusterChange(specOf(), specOf({ shards: 11 }));
    expect(problems.map(({ path, code }) => `${path} ${code}`)).toEqual(['spec.shards CONFIG_CONFLICT']);
  });
});

describe('the name of a SipCluster', () => {
  test.each(['edge', 'e', 'edge-2', 'e2e', 'a'.repeat(48)])('can be %s', (name) => {
    expect(checkSipClusterName(name)).toEqual([]);
  });

  test.each(['Edge', 'edge.west', '-edge', 'edge-', '', '3com', 'a'.repeat(49)])('cannot be %j', (name) => {
    expect(checkSipClusterName(name)).toMatchObject([{ path: 'metadata.name', code: 'CONFIG_VALUE' }]);
  });
});
