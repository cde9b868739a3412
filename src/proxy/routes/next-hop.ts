import { isIP, isIPv6 } from 'node:net';
import type { HostPort } from '../../common/host-port.ts';
import { canonicalHost, isPrivateAddress, scopeOf } from '../../common/ip-address.ts';
import { defaultPort, isSecure, isWebSocket, TRANSPORTS, type Transport } from '../../common/transport.ts';
import type { CalleeStart, TargetStart } from '../../dialog/call-start.ts';
import type {
  DialogRecord,
  EditableLeg,
  EditableRecord,
  Leg,
  LegIndex,
  PeerAddress,
} from '../../dialog/record.ts';
import { nextHopUri } from '../../dialog/route-set.ts';
import { parseUri, uriParam, uriTransport } from '../../sip/index.ts';
import type { TargetConfig } from '../../schema/config/proxy-config.ts';
import type { BalanceSettings } from '../../schema/routing/balance-settings.ts';
import { EDIT, type RecordHolder } from '../base/edit-key.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { Gateways } from '../cluster/gateways.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Reconnections } from '../cluster/reconnections.ts';
import type { EndpointNames } from '../transport/dns/endpoint-names.ts';
import type { TargetHosts } from '../transport/dns/target-hosts.ts';
import { flowTo, type Flow } from '../transport/flow.ts';
import { usesTransport, type KnownTargets } from '../transport/known-targets.ts';
import type { Listeners } from '../transport/listeners.ts';
import type { NamedSources } from '../transport/named-sources.ts';
import type { SipConnections } from '../transport/sockets.ts';
import type { RankReason } from './balancer.ts';
import type { RouteAnswer } from './route-answer.ts';
import { asksForTls } from './tls-demands.ts';

/** Names that never resolve (RFC 2606 §2); phones that do not know their address use them. */
const INVALID = /(?:^|\.)invalid$/;

/** Port of an endpoint that nobody can connect to, such as a browser: sending there fails. */
const NOWHERE = 0;

/** The next address of a call and why it is that one, or why there is none. */
export type BalancedHop =
  | { readonly hop: CalleeStart; readonly why: string }
  | { readonly hop?: undefined; readonly reason: RankReason };

/** How a call gets its addresses if they depend on the calls that the servers have. */
export interface Balancing {
  readonly key: string;
  readonly settings: BalanceSettings;
  /** Chooses among the addresses that have not been tried. */
  next(tried: readonly PeerAddress[]): BalancedHop;
}

/** Where a new request goes. */
export interface Destination extends TargetStart {
  /** The addresses to try, in this order. */
  hops: readonly CalleeStart[];
  /** Decides instead of the order of `hops`. */
  balancing?: Balancing | undefined;
  /** Name of the target with the media relays of the call; '' for none. */
  media: string;
  /** All these addresses are paused, or their probes fail. */
  isDown?: boolean;
  /** Response to the request if there is no address to try; 503 by default. */
  refusal?: number;
  /** The addresses are the bindings of an account. */
  isAccount?: true;
  /** Set if there is none because the routes block the Request-URI. */
  block?: RouteAnswer;
  /** Value of Replaces as the endpoint there knows that dialog, if the INVITE has the header. */
  replaces?: string;
}

/** A record whose legs follow their endpoints to other connections. */
type Addressed = Omit<DialogRecord, 'legs'> & Pick<EditableRecord, 'legs'>;

export interface NextHopsParts {
  readonly addresses: ClusterAddresses;
  readonly connections: SipConnections;
  readonly gateways: Gateways;
  readonly knownTargets: KnownTargets;
  readonly limitReports: LimitReports;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly named: NamedSources;
  readonly names: EndpointNames;
  readonly reconnections: Reconnections;
  readonly targetHosts: TargetHosts;
}

/** Finds where a request to a leg's endpoint is sent (design §5). */
export class NextHops {
  readonly #parts: NextHopsParts;

  constructor(parts: NextHopsParts) {
    this.#parts = parts;
  }

  /**
   * Calls `use` with the flow to a leg's endpoint, at once unless a name has to be resolved. That is, in this order, the
   * connection that the endpoint opened, to whichever pod, the first Route, the source of its requests, or its remote
   * target. A pod of this cluster is a next hop only for another call; otherwise the flow leads nowhere, and sending fails.
   */
  ofLeg(record: Addressed, index: LegIndex, use: (flow: Flow) => void): void {
    const { mesh, reconnections } = this.#parts;
    const { legs, target } = record;
    const leg = legs[index];
    // Pods of release 0.2 write the target of the callee only into the record itself.
    if (index === 1) leg.target ||= target;
    reconnections.follow(leg);
    const connection = flowTo(leg);
    const { via = mesh.pod } = connection;
    const isBound = keepsFlow(leg);
    if (isBound && via === mesh.pod && this.#isOpenHere(connection)) {
      use(connection);
      return;
    }
    this.#findByUri(leg, (flow) => {
      const otherwise = this.#withoutFlow(flow, record, leg);
      use(isBound && mesh.isAlive(via) ? { ...connection, otherwise } : otherwise);
    });
  }

  /** The same for a call of this pod. */
  ofCall(call: RecordHolder, index: LegIndex, use: (flow: Flow) => void): void {
    this.ofLeg(call[EDIT], index, use);
  }

  /** The way to the next hop that an endpoint has named, if its own flow cannot be used. */
  #withoutFlow(named: Flow, record: DialogRecord, leg: Leg): Flow {
    if (lacksTls(leg))
      return isSecure(named.transport) ? this.#wayTo(named, record, leg) : { ...named, address: '' };
    if (leg.transport !== 'UDP') return this.#withListed(named, record, leg);
    return this.isAwaited(leg) ? { ...named, address: '' } : this.#wayTo(named, record, leg);
  }

  /** A connection of this pod to an address that is beyond its reach leads to another host. */
  #isOpenHere(flow: Flow): boolean {
    const { connections, gateways } = this.#parts;
    return !gateways.isBeyondReach(flow) && (flow.transport === 'UDP' || connections.hasConnection(flow));
  }

  /**
   * The way to a next hop that the endpoint has named. Some servers name a port at which they take no connections, and rely on the one
   * that a pod has opened. So their address in the target comes next, or first if they have last sent from there and are reached at their source.
   */
  #withListed(named: Flow, record: DialogRecord, leg: Leg): Flow {
    const flow = this.#wayTo(named, record, leg);
    const server = this.#listedFlow(leg);
    if (!server || isSamePlace(server, named)) return flow;
    const listed = this.#wayTo(server, record, leg);
    const isFirst =
      isSamePlace(server, flowTo(leg)) &&
      (this.#isOpenHere(listed) || this.#isAtSource(leg, hostPortOf(leg.remoteTarget).host));
    if (isFirst) return { ...listed, orElse: flow };
    return { ...flow, orElse: flow.orUdp ? { ...listed, orUdp: true } : listed };
  }

  /** The flow to the server of a leg as its target lists it, if the target takes connections over the leg's transport. */
  #listedFlow(leg: Leg): Flow | undefined {
    const { listener, serverName, target, transport } = leg;
    if (target === '') return undefined;
    const config = this.#parts.knownTargets.named(target);
    // A target that the config has lost keeps its calls.
    if (config !== undefined && !usesTransport(config, transport)) return undefined;
    const peer = leg.server ?? (config && this.#callingServer(leg, config));
    return peer && flowTo({ listener, transport, peer, target, serverName });
  }

  /** A caller that shares its host with other servers. Behind a NAT, it may be any device. */
  #callingServer({ peer, remoteTarget, transport }: Leg, config: TargetConfig): PeerAddress | undefined {
    const { address } = peer;
    if (hostPortOf(remoteTarget).host !== address) return undefined;
    const [port, ...others] = this.#parts.knownTargets.portsAt(config, address, transport);
    return port === undefined || others.length > 0 ? undefined : { address, port };
  }

  #wayTo(found: Flow, { formerPods: [first], id }: DialogRecord, leg: Leg): Flow {
    const { addresses, gateways } = this.#parts;
    const flow = gateways.toNextHop(leg, found, first);
    if (gateways.isBeyondReach(flow)) return gateways.route(flow, leg);
    const isLoop = addresses.has(flow.address, flow.port) && !addresses.isOtherCall(leg.remoteTarget, id);
    return isLoop ? { ...flow, address: '' } : flow;
  }

  /** Whether a request that could not be sent to an endpoint has to wait until the endpoint connects again, or its NAT lets in another pod. */
  isAwaited(leg: Leg): boolean {
    const hasFlow = leg.transport !== 'UDP' || leg.connectedTo !== '';
    return hasFlow && this.#isAtSource(leg, hostPortOf(leg.remoteTarget).host);
  }

  /** Whether an endpoint has to connect again because the pod with its connection has died. */
  hasLostPod(leg: Leg): boolean {
    if (leg.connectedTo === '') return false;
    const { mesh } = this.#parts;
    return leg.connectedTo !== mesh.pod && !mesh.isAlive(leg.connectedTo) && this.isAwaited(leg);
  }

  /** An endpoint has answered a request. If it had lost its connection with a pod, it takes new ones, and need not be waited for. */
  noteResponse(leg: EditableLeg): void {
    if (leg.transport !== 'UDP' && this.hasLostPod(leg)) leg.connectedTo = '';
  }

  #findByUri(leg: Leg, use: (flow: Flow) => void): void {
    const uri = nextHopUri(leg);
    const { host, port: named } = hostPortOf(uri);
    if (host === '' || this.#isAtSource(leg, host)) {
      use(sourceFlow(leg, named));
      return;
    }
    const { peer } = leg;
    const isAddress = isIP(host) !== 0;
    const transport = this.#transportTo(leg, uri, isAddress);
    const serverName = isAddress ? nameAt(leg, host) : host;
    // The name of a target may be in /etc/hosts only.
    if (isAddress || this.#parts.targetHosts.hostsAt(peer.address).includes(host)) {
      const server = { address: isAddress ? host : peer.address, port: named ?? defaultPort(transport) };
      const isUsable = this.#admits(leg, server) && isSameFamily(server, peer);
      use(isUsable ? this.#flow(leg, transport, server, serverName) : sourceFlow(leg, named));
      return;
    }
    // In this site, the name may stand for another host or for none.
    if (this.#parts.gateways.isBeyondReach(flowTo(leg))) {
      use(this.#flow(leg, transport, { address: peer.address, port: named ?? peer.port }, serverName));
      return;
    }
    const lookup = { callId: leg.callId, family: familyOf(leg), port: named, transport };
    this.#parts.names.find(host, lookup, (found) => {
      const [first, ...others] = this.#usable(found, leg);
      const flow = first && this.#flow(leg, transport, first, serverName);
      use(flow && others.length > 0 ? { ...flow, others } : (flow ?? sourceFlow(leg, named)));
    });
  }

  /** Only the first address may be a pod. */
  #usable(found: readonly PeerAddress[], leg: Leg): PeerAddress[] {
    const { addresses } = this.#parts;
    return found
      .filter((server) => this.#admits(leg, server))
      .filter(({ address, port }, at) => at === 0 || !addresses.has(address, port));
  }

  /** Whether the endpoint of a leg may direct requests to this server. A refusal is reported. */
  #admits(leg: Leg, server: PeerAddress): boolean {
    if (this.#mayDirect(leg, server)) return true;
    this.#parts.limitReports.refuseNextHop(leg.peer.address, server.address);
    return false;
  }

  /** An endpoint must not reach services through the pod that it cannot reach itself: those of this machine, or of a private network. */
  #mayDirect(leg: Leg, server: PeerAddress): boolean {
    const { address } = leg.peer;
    const scope = server.address === address ? 'public' : scopeOf(server.address);
    if (scope === 'public') return true;
    // A target may be known by its name only.
    const ownScope = isIP(address) === 0 ? 'private' : scopeOf(address);
    if (ownScope === 'local' || ownScope === scope) return true;
    return scope === 'private' && this.#isConfigured(leg, server);
  }

  /** Whether the config allows an endpoint with a public address this private next hop. It allows a stranger none. */
  #isConfigured({ listener, peer, routeSet }: Leg, { address, port }: PeerAddress): boolean {
    const { addresses, listeners, named, targetHosts } = this.#parts;
    if (!named.has({ listener, address: peer.address })) return false;
    if (named.lists(listener, address)) return true;
    if (routeSet.length === 0 && listeners.reachOf(listener) === 'Contact') return true;
    return targetHosts.has(peer.address) && (targetHosts.has(address) || addresses.has(address, port));
  }

  /** The transport that the URI names, if the listener has it. That of a target holds unless the URI names one, and TLS even then. */
  #transportTo(leg: Leg, uri: string, isAddress: boolean): Transport {
    const { listener, target, transport } = leg;
    const config = this.#parts.knownTargets.named(target);
    const isConfigured = config !== undefined && usesTransport(config, transport);
    if (isConfigured && isSecure(transport)) return transport;
    // RFC 3263 §4.1: UDP for a literal address. But what came encrypted is not answered in the clear.
    const implied = !isAddress || isSecure(transport) || isConfigured ? transport : 'UDP';
    const named = uriTransport(uri) ?? implied;
    // RFC 7118 §5.2: WS stands for both.
    const isWss = named === 'WS' && isSecure(transport);
    const toTransport = isWss ? 'WSS' : (TRANSPORTS.find((each) => each === named) ?? transport);
    return this.#parts.listeners.has(listener, toTransport) ? toTransport : ownTransport(leg);
  }

  #flow(leg: Leg, transport: Transport, peer: PeerAddress, serverName: string): Flow {
    const { listener, target } = leg;
    const flow = flowTo({ listener, transport, peer, target, serverName });
    if (transport === 'TCP' && this.#parts.listeners.has(listener, 'UDP')) flow.orUdp = true;
    if (transport === 'UDP' && this.#leadsToServer(leg)) flow.orTcp = true;
    return flow;
  }

  /** Whether the URI of the next hop is surely not that of a phone, which may have put the address of its NAT there (RFC 5626 §5.4). */
  #leadsToServer({ account, listener, login, peer, remoteTarget, routeSet, target }: Leg): boolean {
    if (routeSet.length > 0) return true;
    const isPhone = account !== '' || login !== '' || uriParam(remoteTarget, 'ob') !== undefined;
    return !isPhone && (target !== '' || this.#parts.named.has({ listener, address: peer.address }));
  }

  /** Whether an endpoint is reached by the source of its requests instead of the host in its Contact. */
  #isAtSource({ isDirect, listener, peer, routeSet }: Leg, host: string): boolean {
    if (routeSet.length > 0) return false;
    const reach = this.#parts.listeners.reachOf(listener);
    if (reach !== 'Auto') return reach === 'Source';
    if (host === peer.address) return false;
    // A target may be known by its name only.
    const isHidden = isPrivateAddress(host) && isIP(peer.address) !== 0 && !isPrivateAddress(peer.address);
    return isDirect || isHidden || INVALID.test(host);
  }
}

/** Whether the next hop of a leg asks for TLS, although the leg is not encrypted at the pod. */
function lacksTls(leg: Leg): boolean {
  return !isSecure(leg.transport) && asksForTls(nextHopUri(leg));
}

/**
 * Whether requests take the flow of a leg while it is open. Over UDP, only a registered phone is `connectedTo` a pod. A connection over
 * which the endpoint sends its requests stays in use whatever its URI says, since a load balancer may have ended its TLS.
 */
function keepsFlow(leg: Leg): boolean {
  const [isStream, isConnected] = [leg.transport !== 'UDP', leg.connectedTo !== ''];
  return (isStream && isConnected) || ((isStream || isConnected) && !lacksTls(leg));
}

/** The transport of a leg, or TLS if its next hop asks for it. Every listener can open TLS connections. */
function ownTransport(leg: Leg): Transport {
  return !isWebSocket(leg.transport) && uriTransport(nextHopUri(leg)) === 'TLS' ? 'TLS' : leg.transport;
}

/** The host of a URI as sockets report it, '' for none, and its port. */
function hostPortOf(uri: string): HostPort {
  const { host = '', port } = parseUri(uri) ?? {};
  return { host: canonicalHost(host), port };
}

function isSamePlace(one: Flow, other: Flow): boolean {
  return one.address === other.address && one.port === other.port && one.transport === other.transport;
}

/** A listener has one IP version, but an endpoint with both, or behind NAT64, may name an address of the other one. */
function isSameFamily(server: PeerAddress, peer: PeerAddress): boolean {
  return isIP(peer.address) === 0 || isIP(peer.address) === isIP(server.address);
}

/** The name by which the endpoint of a leg is known at this address; '' for none. */
function nameAt({ peer, serverName }: Leg, address: string): string {
  return address === peer.address ? serverName : '';
}

function familyOf({ peer }: Leg): 4 | 6 {
  return isIPv6(peer.address) ? 6 : 4;
}

/**
 * Where an endpoint is reached as far as the source of its requests says. It takes new connections, if any, at the port of its
 * Contact, `named`.
 */
function sourceFlow(leg: Leg, named: number | undefined): Flow {
  const { listener, peer, serverName, target } = leg;
  const transport = ownTransport(leg);
  const flow = flowTo({ listener, transport, peer, target, serverName });
  if (transport !== 'UDP') flow.port = isWebSocket(transport) ? NOWHERE : (named ?? defaultPort(transport));
  return flow;
}
