import type { MarkedEndpoint, ObservedServers, ServiceName } from '../../schema/reports/observed-servers.ts';
import type { TargetAddress, TargetBalance, TargetConfig } from '../../schema/config/proxy-config.ts';
import type { ClusterTarget, TargetService } from '../../schema/resources/sip-cluster.ts';
import { formatHostPort } from '../../common/host-port.ts';
import { externalAddress } from '../network/advertised-addresses.ts';
import { credentialsOfPods, targetTlsOfPods } from './config-map.ts';
import { cordonedServers } from './cordoned-servers.ts';
import { drainReason } from '../pods/node-drain.ts';
import type { ObservedEndpoint, ObservedService } from '../views/observed.ts';
import { compareText } from '../../common/order.ts';
import { withContactAddress } from '../network/service-contact.ts';
import type { World } from '../views/world.ts';

/** `namespace/name` of a target's Service. */
export function serviceKey({ name, namespace }: TargetService, ofCluster: string | undefined): string {
  return `${namespace ?? ofCluster ?? ''}/${name}`;
}

/** The targets as they are sent to the pods, with the endpoints of their Services. */
export function targetsOfPods(world: World): TargetConfig[] {
  return targetsOf(world).map(({ credentials, tls, ...target }) => {
    const config = {
      ...target,
      addresses: addressesOf(target, world),
      balance: balanceOf(target),
      ...(credentials && { credentials: credentialsOfPods(credentials) }),
      ...(tls && { tls: targetTlsOfPods(tls) }),
    };
    delete config.service;
    return config;
  });
}

/** What pods must know about the servers of targets besides their addresses; undefined if there is nothing. */
export function observedServers(world: World): ObservedServers | undefined {
  const services = world.spec.targets
    .filter(({ mediaRelays, service }) => service !== undefined && mediaRelays === undefined)
    .map((target) => ({
      target: target.name,
      endpoints: distinct(matchingEndpoints(target, world)).flatMap((endpoint) => {
        const { address, port, transport } = endpoint;
        const state = stateOf(endpoint, world);
        return state === undefined ? [] : [{ address, port, transport, state }];
      }),
    }));
  const cordoned = cordonedServers(world.observed.cluster.metadata);
  const names = world.spec.targets.flatMap((target) => serviceNameOf(target, world) ?? []);
  if (services.length + cordoned.length + names.length === 0) return undefined;
  return { services, cordoned, ...(names.length > 0 && { names }) };
}

/**
 * The DNS name and port of a target's Service; undefined if DNS cannot stand in for its endpoints. Media relays need a
 * headless Service: they cannot share a cluster IP, since each has its own sessions.
 */
function serviceNameOf(target: ClusterTarget, world: World): ServiceName | undefined {
  const { mediaRelays, name, service } = target;
  const { isHeadless, ports } = serviceOf(target, world) ?? {};
  const [endpoint] = distinct(matchingEndpoints(target, world));
  if (!service || !endpoint || (mediaRelays && !isHeadless)) return undefined;
  const { port } = isHeadless ? endpoint : (ports?.find((each) => each.name === endpoint.portName) ?? {});
  const { namespace = world.observed.cluster.metadata.namespace } = service;
  // The search domains of the pod add the domain of the cluster.
  const address = `${service.name}.${String(namespace)}.svc`;
  return port === undefined ? undefined : { target: name, address, port, transport: endpoint.transport };
}

/** Why an endpoint should get no new calls. */
function stateOf(endpoint: ObservedEndpoint, world: World): MarkedEndpoint['state'] | undefined {
  if (endpoint.terminating) return 'terminating';
  if (!endpoint.ready) return 'unready';
  return isDrained(endpoint, world) ? 'nodeCordoned' : undefined;
}

/** The targets with the current addresses, for pods that start without an operator. */
export function targetsAtStart(world: World): ClusterTarget[] {
  return targetsOf(world).map((target) =>
    target.service === undefined
      ? target
      : { ...target, addresses: addressesOf(target, world), balance: balanceOf(target) },
  );
}

function targetsOf(world: World): ClusterTarget[] {
  return world.spec.targets.map((target) => withContactAddress(target, world));
}

/** The `balance` of a target. The default for a Service is `CallId`, since its endpoints have no order. */
function balanceOf({ balance, service }: ClusterTarget): TargetBalance {
  return balance ?? (service === undefined ? 'Ordered' : 'CallId');
}

/** Whether the endpoints of some target's Service have not been read yet. Pods must not get an empty list meanwhile. */
export function areTargetsPending(world: World): boolean {
  return world.spec.targets.some((target) => serviceOf(target, world)?.pending === true);
}

/** Why targets have no addresses. */
export function targetProblems(world: World): string[] {
  const senders = new Map<string, Set<string>>();
  for (const { to = '', via = '' } of world.spec.routes)
    senders.set(to, (senders.get(to) ?? new Set<string>()).add(via));
  return world.spec.targets.flatMap((target) => {
    const { service, name } = target;
    const observed = serviceOf(target, world);
    if (service === undefined || observed?.pending === true) return [];
    const key = serviceKey(service, world.observed.cluster.metadata.namespace);
    const what = `Service ${key} of target ${name}`;
    if (observed?.problem !== undefined) return [`${what}: ${observed.problem}`];
    if (endpointsOf(target, world).some(({ ready }) => ready))
      return transportProblems(target, what, world, senders.get(name));
    return [`${what} has no ready endpoint with port ${service.port}`];
  });
}

/** Listeners that cannot send to the endpoints, because they lack the transport. */
function transportProblems(
  target: ClusterTarget,
  what: string,
  world: World,
  senders?: ReadonlySet<string>,
): string[] {
  const { listeners } = world.spec;
  const [{ transport } = { transport: 'UDP' as const }] = addressesOf(target, world);
  return listeners
    .filter(({ name, transports }) => senders?.has(name) === true && !transports.includes(transport))
    .map(({ name }) => `${what} needs ${transport}, which listener ${name} does not have`);
}

function serviceOf({ service }: ClusterTarget, { observed }: World): ObservedService | undefined {
  if (service === undefined) return undefined;
  return observed.services?.[serviceKey(service, observed.cluster.metadata.namespace)];
}

function addressesOf(target: ClusterTarget, world: World): TargetAddress[] {
  if (target.service === undefined) return [...target.addresses];
  return distinct(endpointsOf(target, world)).map(({ address, node = '', port, transport }) => {
    const external = target.mediaRelays && externalAddress(world, node, address);
    return { address, port, transport, ...(external !== undefined && { external }) };
  });
}

/** One endpoint for each address and port, sorted. If a port exists for both transports, UDP is used, the default of SIP. */
function distinct(endpoints: readonly ObservedEndpoint[]): ObservedEndpoint[] {
  const transport = endpoints.some((each) => each.transport === 'UDP') ? 'UDP' : 'TCP';
  // A new pod may have the address of one that is still listed as terminating.
  const found = endpoints
    .filter((each) => each.transport === transport)
    .sort((left, right) => Number(right.terminating !== undefined) - Number(left.terminating !== undefined));
  const unique = new Map(found.map((each) => [`${each.address} ${each.port}`, each]));
  return [...unique].sort(([left], [right]) => compareText(left, right)).map(([, each]) => each);
}

/**
 * The endpoints that get calls: those that are ready and not drained, or else the ready ones, or else the unready ones
 * too. The only pod of a Service may have failed a single probe, and trying it is better than rejecting every call.
 */
function endpointsOf(target: ClusterTarget, world: World): ObservedEndpoint[] {
  const matching = matchingEndpoints(target, world).filter(({ terminating }) => terminating !== 'unready');
  const ready = matching.filter((each) => each.ready);
  const staying = ready.filter((each) => !isDrained(each, world));
  return [staying, ready].find((each) => each.length > 0) ?? matching;
}

/** The endpoints with the port of the target's Service. */
function matchingEndpoints(target: ClusterTarget, world: World): ObservedEndpoint[] {
  const observed = serviceOf(target, world);
  const { service } = target;
  if (observed === undefined || service === undefined) return [];
  return observed.endpoints.filter((each) => hasPort(each, service.port, observed));
}

/** Media relays of Services that are not ready although they are to stay, as host:port. */
export function unreadyRelays(world: World): string[] {
  return world.spec.targets
    .filter(({ mediaRelays }) => mediaRelays !== undefined)
    .flatMap((target) => matchingEndpoints(target, world))
    .filter((each) => !each.ready && !isDrained(each, world))
    .map(({ address, port }) => formatHostPort(address, port));
}

/** Whether the pod or node of an endpoint is cordoned, or its pod is being deleted. */
function isDrained({ cordoned = false, node = '' }: ObservedEndpoint, world: World): boolean {
  return cordoned || drainReason({ node }, world) !== undefined;
}

/**
 * Whether an endpoint belongs to this port of the Service. Endpoints carry the name of the Service's port; if the
 * operator cannot read the Service, the endpoint's own port number must match.
 */
function hasPort(endpoint: ObservedEndpoint, port: number | string, { ports }: ObservedService): boolean {
  if (typeof port === 'string') return endpoint.portName === port;
  if (ports === undefined) return endpoint.port === port;
  return ports.some((each) => each.port === port && each.name === endpoint.portName);
}
