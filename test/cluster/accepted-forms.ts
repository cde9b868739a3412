import { INTERNAL, internal, MEDIA, PUBLIC, ROUTE, toleration } from './form-parts.ts';

const NUMBERS = Array.from({ length: 3000 }, (_, index) => index);
const NETWORKS = NUMBERS.map((index) => `10.${String(index >> 8)}.${String(index & 0xff)}.0/24`);
const PREFIXES = NUMBERS.map((index) => ({ strip: String(10_000 + index), add: '+' }));

/** Changes that both accept. */
export const ACCEPTED: readonly { what: string; change: Record<string, unknown> }[] = [
  { what: 'every field', change: {} },
  {
    what: 'thousands of networks and prefixes',
    change: {
      ...internal({ sources: NETWORKS }),
      routes: [
        { ...ROUTE, match: { source: NETWORKS }, media: 'relays', rewrite: { to: { prefixes: PREFIXES } } },
      ],
    },
  },
  {
    what: 'a single pod with any replication.factor',
    change: { replicas: 1, replication: { factor: 16 } },
  },
  {
    what: 'one port for two listeners with different transports',
    change: {
      listeners: [
        { ...PUBLIC, transports: ['UDP'] },
        { ...INTERNAL, port: 5060, transports: ['TCP'] },
      ],
      routes: [],
      portStep: 0,
    },
  },
  { what: 'UDP on the port for health and metrics', change: { ...internal({ port: 9090 }), portStep: 0 } },
  {
    what: 'the external address of the node',
    change: { ...internal({ advertise: { from: 'NodeExternalIP' } }), hostNetwork: true },
  },
  {
    what: 'a Service with a port number',
    change: { targets: [{ name: 'media', service: { name: 'pbx', port: 5060 } }], routes: [] },
  },
  {
    what: 'durations with several units',
    change: { deletionWait: '1m30s', ...rotating('1h0m0s') },
  },
  {
    what: 'quantities in all formats of a PodSpec',
    change: {
      podTemplate: {
        resources: { requests: { cpu: 2, memory: '1.5Gi' }, limits: { cpu: '.5', memory: '1e9' } },
      },
    },
  },
  ...[
    'rehome',
    'localhost/rehome:dev',
    'registry.example:5000/voice/re_home:1.0-rc.1',
    `docker.io/library/rehome:1@sha256:${'0'.repeat(64)}`,
  ].map((image) => ({ what: `the image ${image}`, change: { image } })),
  {
    what: 'durations as people write them',
    change: { deletionWait: '5 min', relayWait: 0, ...rotating('30d'), sip: { t1: 0.5 } },
  },
  { what: 'a fraction of a CPU', change: { podTemplate: { resources: { requests: { cpu: 0.5 } } } } },
  {
    what: 'words in any letter case',
    change: {
      ...internal({ transports: ['udp', 'Tcp'], sources: ['ANY'] }),
      rehoming: { method: 'auto', body: 'none' },
      service: { type: 'loadbalancer', loadBalancerSourceRanges: ['192.0.2.0/24'] },
    },
  },
  {
    what: 'SIP URIs as addresses',
    change: {
      routes: [],
      targets: [
        {
          name: 'media',
          addresses: ['sip:pbx.example', '<SIP:[2001:db8::1]:5060; transport=TCP;lr>', 'sips:pbx.example'],
          register: { address: '<sip:4930123@carrier.example>', via: 'public', expiresSeconds: '10 min' },
        },
      ],
    },
  },
  {
    what: 'a port of a Service in quotes',
    change: { targets: [{ name: 'media', service: { name: 'pbx', port: '5060' } }], routes: [] },
  },
  ...[
    [4_096, 60],
    [4_096, 2_048],
  ].map(([routes = 0, targets = 0]) => ({
    what: `${String(routes)} routes and ${String(targets)} targets`,
    change: {
      listeners: [PUBLIC, INTERNAL],
      routes: Array.from({ length: routes }, (_, at) => ({
        ...ROUTE,
        match: { requestUri: `n${String(at)}` },
        to: `t${String(at % targets)}`,
      })),
      targets: Array.from({ length: targets }, (_, at) => ({ name: `t${String(at)}`, addresses: ['pbx'] })),
    },
  })),
  { what: 'neither targets nor routes', change: { targets: [], routes: [] } },
  { what: 'a toleration of all taints', change: toleration({ operator: 'Exists' }) },
];

/** Changes that only the operator rejects, and why the API server cannot. */
export const ONLY_PARSER: readonly { what: string; change: Record<string, unknown>; why: string }[] = [
  {
    what: 'a duration out of its range',
    change: { failover: { suspectAfter: '99ms' } },
    why: 'no rule can read a value that may be a number',
  },
  {
    what: 'an empty condition',
    change: {
      routes: [{ ...ROUTE, match: { source: null }, media: 'relays' }],
      listeners: [PUBLIC, INTERNAL],
    },
    why: 'no rule can see an empty value',
  },
  { what: 'an empty section', change: { calls: { keepAlive: null } }, why: 'no rule can see an empty value' },
  {
    what: 'a malformed IPv6 network',
    change: { routes: [{ ...ROUTE, match: { source: ['1::2::3/64'] } }] },
    why: 'a pattern that checks IPv6 would be too long, and CEL can do it only since Kubernetes 1.31',
  },
  {
    what: 'a port above 65535',
    change: { targets: [{ ...MEDIA, addresses: ['10.0.0.1:99999'] }], routes: [] },
    why: 'a pattern cannot compare numbers',
  },
  {
    what: 'listeners whose annotations would have the same variable',
    change: {
      listeners: ['a.b', 'A-b'].map((name, index) => ({
        name,
        port: 5080 + index,
        advertise: { from: 'Annotation', annotation: 'example.org/a' },
      })),
      routes: [],
      service: {},
      portStep: 0,
    },
    why: 'it is rare, and the rule would be long',
  },
  {
    what: 'a malformed label key',
    change: { podTemplate: { labels: { 'a b': 'c' } } },
    why: 'a schema cannot check keys, and a rule for keys of unlimited length exceeds the cost limit',
  },
];

/** Only a cluster without sites rotates its keys. Its pods have other names, so the listeners have no map. */
function rotating(rotateEvery: string): Record<string, unknown> {
  const routing = { listeners: [{ name: 'public' }], routes: [], targets: [], service: {} };
  return { keys: { rotateEvery }, sites: undefined, networkPolicy: {}, ...routing };
}
