import { INTERNAL, internal, MEDIA, PUBLIC, ROUTE, toleration } from './form-parts.ts';

/** A change of a valid spec that a rule rejects. */
export interface RefusedForm {
  what: string;
  /** Top-level fields of the spec that replace those of the full one. */
  change: Record<string, unknown>;
  /** Message of the API server. */
  says: string;
  /** Path of the first problem that the operator finds. */
  at: string;
}

/** Changes that both the operator and the API server reject, at least one for each rule. */
export const REFUSED: readonly RefusedForm[] = [
  {
    what: 'more pods than shards',
    change: { replicas: 5, shards: 4, ...internal({}) },
    says: 'replicas must be at most shards',
    at: 'spec.replicas',
  },
  {
    what: 'as many standbys as pods',
    change: { replication: { factor: 3 } },
    says: 'replication.factor must be below replicas',
    at: 'spec.replication.factor',
  },
  {
    what: 'a route from an unknown listener',
    change: { routes: [{ ...ROUTE, from: 'publik' }] },
    says: 'routes: from must be the name of a listener',
    at: 'spec.routes[0].from',
  },
  {
    what: 'a route via an unknown listener',
    change: { routes: [{ ...ROUTE, via: 'x' }] },
    says: 'routes: via must be the name of a listener',
    at: 'spec.routes[0].via',
  },
  {
    what: 'a route to an unknown target',
    change: { routes: [ROUTE, { ...ROUTE, to: 'x' }] },
    says: 'routes: to must be the name of a target',
    at: 'spec.routes[1].to',
  },
  {
    what: 'a route that both rejects and names a target',
    change: { routes: [{ ...ROUTE, reject: { status: 403 } }] },
    says: 'a route needs exactly one of to, ',
    at: 'spec.routes[0].reject',
  },
  {
    what: 'a number table in a file',
    change: { routes: [{ ...ROUTE, to: undefined, numbers: { file: 'numbers.csv' } }] },
    says: 'numbers needs configMaps',
    at: 'spec.routes[0].numbers.file',
  },
  {
    what: 'a route to a target without via',
    change: { routes: [{ ...ROUTE, via: undefined }] },
    says: 'via is required, unless the route rejects or redirects',
    at: 'spec.routes[0].via',
  },
  {
    what: 'a route that takes calls and registrations, with overflow',
    change: { routes: [{ ...ROUTE, match: { methods: ['INVITE', 'REGISTER'] }, overflow: ['media'] }] },
    says: 'a route with overflow takes either INVITE or REGISTER',
    at: 'spec.routes[0].match.methods',
  },
  {
    what: 'a Service for an unknown listener',
    change: { service: { listeners: ['public', 'x'] } },
    says: 'service.listeners must be names of listeners',
    at: 'spec.service.listeners[1]',
  },
  {
    what: 'two listeners with the same port',
    change: internal({ port: 5060 }),
    says: 'two listeners cannot use the same port and protocol',
    at: 'spec.listeners[1].port',
  },
  {
    what: 'a transport that is listed twice',
    change: internal({ transports: ['TCP', 'TCP'] }),
    says: 'a transport can be listed only once',
    at: 'spec.listeners[1].transports[1]',
  },
  ...[
    { port: 7946 },
    { port: 7946, transports: ['TCP'] },
    { port: 7947, transports: ['UDP', 'TCP'] },
    { port: 9090, transports: ['TCP'] },
  ].map((fields) => ({
    what: `a listener on ${JSON.stringify(fields)}`,
    change: { ...internal(fields), portStep: 0 },
    says: 'are reserved for the mesh',
    at: 'spec.listeners[1].port',
  })),
  {
    what: 'WSS without a certificate',
    change: internal({ transports: ['WSS'] }),
    says: 'tls is required for WSS, and is only for TLS and WSS',
    at: 'spec.listeners[1].tls',
  },
  {
    what: 'a map without from: Map',
    change: internal({ advertise: { map: { a: 'b' } } }),
    says: 'map is required for from: Map',
    at: 'spec.listeners[1].advertise.map',
  },
  {
    what: 'from: Map without a map',
    change: internal({ advertise: { from: 'Map' } }),
    says: 'map is required for from: Map',
    at: 'spec.listeners[1].advertise.map',
  },
  {
    what: 'from: Annotation without an annotation',
    change: internal({ advertise: { from: 'Annotation' } }),
    says: 'annotation is required for from: Annotation',
    at: 'spec.listeners[1].advertise.annotation',
  },
  {
    what: 'a map with too few entries',
    change: internal({ advertise: { from: 'Map', map: { 'c-0': '192.0.2.1', 'c-1': '192.0.2.2' } } }),
    says: 'advertise.map needs an entry for every pod',
    at: 'spec.listeners[1].advertise.map',
  },
  {
    what: 'a port above 65535 for the last pod',
    change: { ...internal({ port: 65_530 }), portStep: 2 },
    says: 'above port 65535',
    at: 'spec.portStep',
  },
  {
    what: 'listeners of two pods with the same port',
    change: { ...internal({ port: 5062 }), portStep: 1 },
    says: 'moves a listener of one pod to the port of a listener of another pod',
    at: 'spec.portStep',
  },
  {
    what: 'a listener with the port of the mesh of another pod',
    change: { ...internal({ port: 7936 }), portStep: 10 },
    says: 'moves a port of one pod to 7946',
    at: 'spec.portStep',
  },
  {
    what: 'a control API with the port of a listener of another pod',
    change: { ...internal({ port: 7957, transports: ['TCP'] }), portStep: 10 },
    says: 'moves a port of one pod to 7946',
    at: 'spec.portStep',
  },
  {
    what: 'a mesh with the port of the control API of another pod',
    change: { ...internal({}), portStep: 1 },
    says: 'moves a port of one pod to 7946',
    at: 'spec.portStep',
  },
  {
    what: 'a target without addresses and Service',
    change: { routes: [], targets: [{ ...MEDIA, addresses: [] }] },
    says: 'a target needs either addresses, a service or an account',
    at: 'spec.targets[0].addresses',
  },
  {
    what: 'a target with addresses and a Service',
    change: { routes: [], targets: [{ ...MEDIA, service: { name: 'pbx', port: 5060 } }] },
    says: 'a target needs either addresses, a service or an account',
    at: 'spec.targets[0].addresses',
  },
  {
    what: 'a load balancer class without a load balancer',
    change: { service: { loadBalancerClass: 'x' } },
    says: 'loadBalancerClass is only for type: LoadBalancer',
    at: 'spec.service.loadBalancerClass',
  },
  {
    what: 'a body for an UPDATE',
    change: { rehoming: { method: 'Update', body: 'None' } },
    says: 'body Inbound and None need method Reinvite or Auto',
    at: 'spec.rehoming.body',
  },
  {
    what: 'source ranges without a load balancer',
    change: { service: { type: 'NodePort', loadBalancerSourceRanges: ['192.0.2.0/24'] } },
    says: 'loadBalancerSourceRanges is only for type: LoadBalancer',
    at: 'spec.service.loadBalancerSourceRanges',
  },
  ...['podTemplate', 'service'].flatMap((whose) =>
    ['labels', 'annotations'].map((field) => ({
      what: `reserved ${field} in ${whose}`,
      change: { [whose]: { [field]: { 'sip.rehome.dev/x': 'y' } } },
      says: 'are reserved for the operator',
      at: `spec.${whose}.${field}.sip.rehome.dev/x`,
    })),
  ),
  {
    what: 'a reserved label in nodeSelector',
    change: { nodeSelector: { 'sip.rehome.dev/x': 'y' } },
    says: 'are reserved for the operator',
    at: 'spec.nodeSelector.sip.rehome.dev/x',
  },
  {
    what: 'a variable with value and valueFrom',
    change: { podTemplate: { env: [{ name: 'A', value: 'b', valueFrom: {} }] } },
    says: 'a variable has either value or valueFrom',
    at: 'spec.podTemplate.env[0].valueFrom',
  },
  {
    what: 'a toleration without a key',
    change: toleration({ value: 'x' }),
    says: 'a toleration without key needs operator: Exists',
    at: 'spec.podTemplate.tolerations[0].key',
  },
  {
    what: 'a toleration with operator: Exists and a value',
    change: toleration({ operator: 'Exists', value: 'x' }),
    says: 'value is only for operator: Equal',
    at: 'spec.podTemplate.tolerations[0].value',
  },
  {
    what: 'tolerationSeconds without effect: NoExecute',
    change: toleration({ key: 'x', tolerationSeconds: 5 }),
    says: 'tolerationSeconds is only for effect: NoExecute',
    at: 'spec.podTemplate.tolerations[0].tolerationSeconds',
  },
  {
    what: 'two listeners with the same name',
    change: { listeners: [PUBLIC, INTERNAL, { ...PUBLIC, port: 5085 }] },
    says: 'Duplicate value',
    at: 'spec.listeners[2].name',
  },
  {
    what: 'two targets with the same name',
    change: { targets: [MEDIA, MEDIA] },
    says: 'Duplicate value',
    at: 'spec.targets[1].name',
  },
  {
    what: 'a variable that is listed twice',
    change: { podTemplate: { env: [{ name: 'A' }, { name: 'A' }] } },
    says: 'Duplicate value',
    at: 'spec.podTemplate.env[1].name',
  },
  {
    what: 'a spread constraint that is listed twice',
    change: {
      podTemplate: { topologySpreadConstraints: [{ topologyKey: 'a' }, { topologyKey: 'a', maxSkew: 2 }] },
    },
    says: 'Duplicate value',
    at: 'spec.podTemplate.topologySpreadConstraints[1].topologyKey',
  },
  ...['1K', '256mi', '-1'].map((memory) => ({
    what: `${memory} of memory`,
    change: { podTemplate: { resources: { limits: { memory } } } },
    says: 'should match',
    at: 'spec.podTemplate.resources.limits.memory',
  })),
  {
    what: 'an address with port 0',
    change: { targets: [{ ...MEDIA, addresses: ['10.0.0.1:0'] }] },
    says: 'must be host:port such as 192.0.2.1:5060',
    at: 'spec.targets[0].addresses[0]',
  },
  {
    what: 'an unknown field',
    change: { replica: 3 },
    says: 'unknown field "spec.replica"',
    at: 'spec.replica',
  },
  ...['10.0.0.0/33', '300.1.1.1', '10.0.0', '10.0.0.1-10.0.0.9', '2001:db8::/129'].map((source) => ({
    what: `the source ${source}`,
    change: internal({ sources: [source] }),
    says: 'should match',
    at: 'spec.listeners[1].sources[0]',
  })),
  {
    what: 'a duration with a mistyped unit',
    change: { deletionWait: '5 minuts' },
    says: 'should match',
    at: 'spec.deletionWait',
  },
  {
    what: 'a malformed duration',
    change: { deletionWait: 'soon' },
    says: 'should match',
    at: 'spec.deletionWait',
  },
  {
    what: 'a user that YAML has read as a number',
    change: { routes: [{ ...ROUTE, rewrite: { to: { user: 49 } } }] },
    says: 'must be in quotes',
    at: 'spec.routes[0].rewrite.to.user',
  },
  {
    what: 'a prefix that YAML has read as a number',
    change: { routes: [{ ...ROUTE, rewrite: { to: { prefixes: [{ add: 49 }] } } }] },
    says: 'must be of type string',
    at: 'spec.routes[0].rewrite.to.prefixes[0].add',
  },
  {
    what: 'a transport that is listed twice, in two spellings',
    change: internal({ transports: ['TCP', 'tcp'] }),
    says: 'a transport can be listed only once',
    at: 'spec.listeners[1].transports[1]',
  },
  {
    what: 'udp on the port of the mesh',
    change: { ...internal({ port: 7946, transports: ['udp'] }), portStep: 0 },
    says: 'are reserved for the mesh',
    at: 'spec.listeners[1].port',
  },
];
