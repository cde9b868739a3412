import { MAX_PORT } from '../../common/host-port.ts';
import { RESERVED_PREFIX } from './api-group.ts';
import { OVERFLOW_METHODS } from '../routing/checks.ts';
import { SITE_IS_FIXED } from './cluster-sites.ts';
import { MAX_SHARD_NAME_LENGTH } from './dialog-shard.ts';
import type { ValidationRule } from '../base/json-schema.ts';
import { CONTROL_PORT, HTTP_PORT, MESH_PORT } from './pod-ports.ts';
import { ANSWERS, OUTCOMES } from '../routing/route-outcome-checks.ts';
import { CLUSTER_NAME, MAX_CLUSTER_NAME_LENGTH } from './sip-cluster.ts';
import { targetAddress } from '../routing/target-address.ts';

// What the API server checks when someone writes a resource, in CEL. The operator checks more (`checkSipClusterSpec`): some checks
// cannot be expressed in CEL, or would exceed the cost limit of the API server.

/** A rule and the path of its field; for a list, the rule holds for each entry. */
export interface FieldRule extends ValidationRule {
  path: readonly string[];
}

/** Ports of every pod that are not listeners. */
const TCP_PORTS = [MESH_PORT, CONTROL_PORT, HTTP_PORT];
const UDP_PORTS = [MESH_PORT];

/** In CEL: whether a word is one of these, in any letter case. */
const is = (word: string, ...words: readonly string[]): string =>
  `${word}.upperAscii() in [${words.map((each) => `'${each.toUpperCase()}'`).join(', ')}]`;

/** In CEL: whether a list has one of these words. */
const lists = (list: string, ...words: readonly string[]): string =>
  `${list}.exists(word, ${is('word', ...words)})`;

/** In CEL: whether a listener has a UDP socket, or a TCP socket, which all other transports use. */
const usesUdp = (listener: string): string => lists(`${listener}.transports`, 'UDP');
const usesTcp = (listener: string): string =>
  `${listener}.transports.exists(word, word.upperAscii() != 'UDP')`;

/** In CEL: whether `portStep` moves `port` of a pod with an ordinal from 1 to `replicas` to `other`. */
function reaches(port: number | string, other: number | string): string {
  const apart = `(${other} - ${port})`;
  return `(${apart} > 0 && ${apart} % self.portStep == 0 && ${apart} / self.portStep <= self.replicas)`;
}

/** In CEL: whether `portStep` makes a listener collide with one of these ports. */
function collides(listener: string, ports: readonly number[]): string {
  return ports
    .flatMap((port) => [reaches(`${listener}.port`, port), reaches(port, `${listener}.port`)])
    .join(' || ');
}

const OWN_COLLISIONS = TCP_PORTS.flatMap((port) =>
  TCP_PORTS.filter((other) => other > port).map((other) => reaches(port, other)),
).join(' || ');

const named = (list: string, name: string): string => `self.${list}.exists(each, each.name == ${name})`;

/** Every route must refer to a listener. */
function routeRule(field: 'from' | 'via'): FieldRule {
  return {
    path: [],
    rule: `self.routes.all(route, !has(route.${field}) || ${named('listeners', `route.${field}`)})`,
    message: `routes: ${field} must be the name of a listener`,
    fieldPath: '.routes',
  };
}

/** The API server compares each route with each target, up to this many pairs. The operator checks larger specs. */
const MAX_PAIRS = 250_000;

/**
 * The indexes of the targets whose malformed addresses the API server explains by a rule. For further targets it shows
 * only the pattern, since more rules would exceed the cost limit.
 */
const EXPLAINED_TARGETS = JSON.stringify([...Array(32).keys()]);

const addressRules = (targetAddress.json['x-kubernetes-validations'] ?? []).map(
  ({ message, rule }): FieldRule => ({
    path: [],
    rule: `${EXPLAINED_TARGETS}.all(at, at >= size(self.targets) || self.targets[at].addresses.all(each, ${rule.replace('self', 'each')}))`,
    message: `targets: an address ${message}`,
    fieldPath: '.targets',
  }),
);

/** Rules for a SipCluster as a whole, including its name. */
export const SIP_CLUSTER_OBJECT_RULES: readonly ValidationRule[] = [
  {
    rule: `self.metadata.name.matches('${CLUSTER_NAME}') && size(self.metadata.name) <= ${MAX_CLUSTER_NAME_LENGTH}`,
    message: `the name must have at most ${MAX_CLUSTER_NAME_LENGTH} lower-case letters, digits and hyphens, and start with a letter: pods, Services and shards are named after it`,
    fieldPath: '.metadata.name',
  },
  {
    // The operator checks the other pods: a rule for all of them would exceed the cost limit.
    rule: "has(self.spec.sites) || self.spec.listeners.all(each, !has(each.advertise.map) || (self.metadata.name + '-0') in each.advertise.map)",
    message:
      'listeners: advertise.map needs an entry for every pod, by its name: the name of the SipCluster with -0, -1 and so on',
    fieldPath: '.spec.listeners',
  },
];

/** Rules for the fields of a SipCluster's spec. */
export const SIP_CLUSTER_RULES: readonly FieldRule[] = [
  {
    path: [],
    rule: 'self.replicas <= self.shards',
    message: 'replicas must be at most shards: each pod needs a shard',
    fieldPath: '.replicas',
  },
  {
    path: [],
    // A cluster may be scaled down below an unchanged factor.
    rule:
      'self.replicas == 1 || !has(self.replication.factor) || self.replication.factor < self.replicas || ' +
      '(oldSelf.hasValue() && has(oldSelf.value().replication.factor) && ' +
      'oldSelf.value().replication.factor == self.replication.factor)',
    message: 'replication.factor must be below replicas: the owner is not a standby',
    fieldPath: '.replication.factor',
    optionalOldSelf: true,
  },
  {
    path: ['shards'],
    rule: 'self >= oldSelf',
    message: 'shards can only grow: the calls of a removed shard would have no owner',
  },
  {
    path: [],
    rule: 'has(self.sites) ? has(oldSelf.sites) && self.sites.self == oldSelf.sites.self : !has(oldSelf.sites)',
    message: SITE_IS_FIXED,
    fieldPath: '.sites',
  },
  {
    path: ['sites'],
    rule: 'self.voters.exists(each, each.site == self.self)',
    message: 'self must be the site of a voter',
  },
  {
    path: ['sites'],
    rule: '!has(self.drainTo) || (self.drainTo != self.self && self.voters.exists(each, each.site == self.drainTo))',
    message: 'drainTo must be the site of a voter, and another one than self',
  },
  routeRule('from'),
  routeRule('via'),
  {
    path: [],
    rule:
      `size(self.routes) * size(self.targets) > ${MAX_PAIRS} || ` +
      'sets.contains(self.targets.map(each, each.name), self.routes.map(route, has(route.to), route.to))',
    message: 'routes: to must be the name of a target',
    fieldPath: '.routes',
  },
  ...addressRules,
  {
    path: [],
    rule: `self.service.listeners.all(name, ${named('listeners', 'name')})`,
    message: 'service.listeners must be names of listeners',
    fieldPath: '.service.listeners',
  },
  {
    path: [],
    rule:
      `self.listeners.all(one, !${usesUdp('one')} || self.listeners.exists_one(each, each.port == one.port && ${usesUdp('each')})) && ` +
      `self.listeners.all(one, !${usesTcp('one')} || self.listeners.exists_one(each, each.port == one.port && ${usesTcp('each')}))`,
    message: 'listeners: two listeners cannot use the same port and protocol',
    fieldPath: '.listeners',
  },
  {
    path: ['listeners'],
    rule: 'self.transports.all(one, self.transports.exists_one(each, each.upperAscii() == one.upperAscii()))',
    message: 'transports: a transport can be listed only once',
  },
  {
    path: ['listeners'],
    rule: `!(${usesUdp('self')} && self.port in [${UDP_PORTS.join(', ')}]) && !(${usesTcp('self')} && self.port in [${TCP_PORTS.join(', ')}])`,
    message: `ports ${MESH_PORT} (UDP and TCP), ${CONTROL_PORT} and ${HTTP_PORT} (TCP) are reserved for the mesh, the control API, and health and metrics`,
  },
  {
    path: ['listeners'],
    rule: `has(self.tls) ? ${lists('self.transports', 'TLS', 'WSS')} : !(${lists('self.transports', 'WSS')}) || (has(self.proxyProtocol) && has(self.proxyProtocol.terminatesTls) && self.proxyProtocol.terminatesTls)`,
    message: 'tls is required for WSS, and is only for TLS and WSS',
  },
  {
    path: ['listeners', 'advertise'],
    // `from` may be missing: the API server checks the default of the object before it fills in those of its fields.
    rule: `(has(self.from) && ${is('self.from', 'Map')}) == has(self.map)`,
    message: 'map is required for from: Map, and only for that',
  },
  {
    path: ['listeners', 'advertise'],
    rule: `(has(self.from) && ${is('self.from', 'Annotation')}) == has(self.annotation)`,
    message: 'annotation is required for from: Annotation, and only for that',
  },
  {
    path: [],
    rule: 'self.listeners.all(each, !has(each.advertise.map) || size(each.advertise.map) >= self.replicas)',
    message: 'listeners: advertise.map needs an entry for every pod',
    fieldPath: '.listeners',
  },
  {
    path: [],
    rule: `self.portStep == 0 || self.listeners.all(each, each.port + self.portStep * self.replicas <= ${MAX_PORT})`,
    message: `portStep moves a listener of the last pod above port ${MAX_PORT}`,
    fieldPath: '.portStep',
  },
  {
    path: [],
    rule:
      'self.portStep == 0 || self.listeners.all(one, self.listeners.all(each, ' +
      `!(${usesUdp('one')} && ${usesUdp('each')} || ${usesTcp('one')} && ${usesTcp('each')}) || !${reaches('one.port', 'each.port')}))`,
    message: 'portStep moves a listener of one pod to the port of a listener of another pod',
    fieldPath: '.portStep',
  },
  {
    path: [],
    rule:
      `self.portStep == 0 || (!(${OWN_COLLISIONS}) && self.listeners.all(each, ` +
      `!(${usesUdp('each')} && (${collides('each', UDP_PORTS)})) && ` +
      `!(${usesTcp('each')} && (${collides('each', TCP_PORTS)}))))`,
    message: `portStep moves a port of one pod to ${MESH_PORT}, ${CONTROL_PORT} or ${HTTP_PORT} of another pod`,
    fieldPath: '.portStep',
  },
  {
    path: ['routes'],
    rule:
      '!has(self.overflow) || size(self.overflow) == 0 || !has(self.match) || !has(self.match.methods) || ' +
      "!sets.contains(self.match.methods.map(word, word.upperAscii()), ['INVITE', 'REGISTER'])",
    message: OVERFLOW_METHODS,
  },
  {
    path: ['routes'],
    rule: `(has(self.to) || has(self.numbers) ? 1 : 0) + ${ANSWERS.map((each) => `(has(self.${each}) ? 1 : 0)`).join(' + ')} == 1`,
    message: `a route needs exactly one of ${OUTCOMES.join(', ')}, or to and numbers`,
  },
  {
    path: ['routes'],
    rule: ['via', 'numbers', ...ANSWERS].map((each) => `has(self.${each})`).join(' || '),
    message: 'via is required, unless the route rejects or redirects, or has a table that only rejects',
  },
  {
    path: ['routes', 'numbers'],
    rule: 'has(self.claimName) ? has(self.file) != has(self.decks) && !has(self.configMaps) : has(self.configMaps) != has(self.decks) && !has(self.file)',
    message: 'numbers needs configMaps or decks, or else claimName with file or decks',
  },
  {
    path: ['targets'],
    rule: 'size(self.addresses) > 0 ? !has(self.service) && !has(self.account) : has(self.service) != has(self.account)',
    message: 'a target needs either addresses, a service or an account',
  },
  {
    path: ['rehoming'],
    rule: `!has(self.body) || ${is('self.body', 'Outbound')} || !has(self.method) || ${is('self.method', 'Reinvite', 'Auto')}`,
    message: 'body Inbound and None need method Reinvite or Auto',
  },
  {
    path: ['service'],
    rule: `!has(self.loadBalancerClass) || ${is('self.type', 'LoadBalancer')}`,
    message: 'loadBalancerClass is only for type: LoadBalancer',
  },
  {
    path: ['service'],
    rule: `!has(self.loadBalancerSourceRanges) || size(self.loadBalancerSourceRanges) == 0 || ${is('self.type', 'LoadBalancer')}`,
    message: 'loadBalancerSourceRanges is only for type: LoadBalancer',
  },
  ...[
    ['podTemplate', 'labels'],
    ['podTemplate', 'annotations'],
    ['nodeSelector'],
    ['service', 'labels'],
    ['service', 'annotations'],
  ].map((path) => ({
    path,
    rule: `self.all(key, !key.startsWith('${RESERVED_PREFIX}'))`,
    message: 'keys that start with sip.rehome.dev/ are reserved for the operator',
  })),
  {
    path: ['podTemplate', 'env'],
    rule: '!(has(self.value) && has(self.valueFrom))',
    message: 'a variable has either value or valueFrom',
  },
  {
    path: ['podTemplate', 'tolerations'],
    rule: `has(self.key) || (has(self.operator) && ${is('self.operator', 'Exists')})`,
    message: 'a toleration without key needs operator: Exists',
  },
  {
    path: ['podTemplate', 'tolerations'],
    rule: `!(has(self.operator) && ${is('self.operator', 'Exists')}) || !has(self.value) || self.value == ''`,
    message: 'value is only for operator: Equal',
  },
  {
    path: ['podTemplate', 'tolerations'],
    rule: `!has(self.tolerationSeconds) || (has(self.effect) && ${is('self.effect', 'NoExecute')})`,
    message: 'tolerationSeconds is only for effect: NoExecute',
  },
];

/** Rules for a DialogShard as a whole, including its name. */
export const DIALOG_SHARD_OBJECT_RULES: readonly ValidationRule[] = [
  {
    rule: `size(self.metadata.name) <= ${MAX_SHARD_NAME_LENGTH}`,
    message: `the name must have at most ${MAX_SHARD_NAME_LENGTH} characters`,
    fieldPath: '.metadata.name',
  },
];

/** Rules for the fields of a DialogShard's spec. */
export const DIALOG_SHARD_RULES: readonly FieldRule[] = [
  {
    path: ['clusterRef'],
    rule: 'self == oldSelf',
    message: 'clusterRef cannot be changed: create another DialogShard',
  },
  {
    path: [],
    rule: 'self.preferredPods.all(one, self.preferredPods.exists_one(each, each == one))',
    message: 'preferredPods: a pod can be listed only once',
    fieldPath: '.preferredPods',
  },
];

/** Rules for the status of a DialogShard: they reject late writes of a former leader. */
export const DIALOG_SHARD_STATUS_RULES: readonly FieldRule[] = [
  { path: ['epoch'], rule: 'self >= oldSelf', message: 'epoch cannot decrease' },
  { path: ['vote', 'epoch'], rule: 'self >= oldSelf', message: 'the epoch of a vote cannot decrease' },
];
