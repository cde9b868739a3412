// Turns the Route or Contact of a leg into addresses, for requests that do not take the leg's flow. It uses the endpoint's
// source address instead if the Contact is behind a NAT, or names a host to which the endpoint may not direct the pod.

import { isIP, isIPv6 } from 'node:net';
import type { HostPort } from '../../../common/host-port.ts';
import { canonicalHost, isPrivateAddress, scopeOf } from '../../../common/ip-address.ts';
import { defaultPort, isSecure, isWebSocket, TRANSPORTS, type Transport } from '../../../common/transport.ts';
import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import type { Leg, PeerAddress } from '../../../dialog/record/record.ts';
import { nextHopUri } from '../../../dialog/messages/route-set.ts';
import type { TargetConfig } from '../../../schema/config/proxy-config.ts';
import { parseUri, uriParam, uriTransport } from '../../../sip/index.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { RepeatedAnswers } from '../../transactions/repeated-answers.ts';
import type { EndpointNames } from '../../transport/dns/endpoint-names.ts';
import type { TargetHosts } from '../../transport/dns/target-hosts.ts';
import { flowTo } from '../../transport/flow.ts';
import { usesTransport, type KnownTargets } from '../../transport/known-targets.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { NamedSources } from '../../transport/named-sources.ts';
import type { Path } from '../../transport/path.ts';
import { asksForTls } from '../routes/tls-demands.ts';

/** Names that never resolve (RFC 2606 §2); phones that do not know their address use them. */
const INVALID = /(?:^|\.)invalid$/;

/** Port of an endpoint that nobody can connect to, such as a browser: sending there fails. */
const NOWHERE = 0;

export interface LegAddressesParts {
  readonly addresses: ClusterAddresses;
  readonly gateways: GatewayPods;
  readonly knownTargets: KnownTargets;
  readonly limitReports: LimitReports;
  readonly listeners: Listeners;
  readonly named: NamedSources;
  readonly names: EndpointNames;
  readonly repeatedAnswers: RepeatedAnswers;
  readonly targetHosts: TargetHosts;
}

/** Finds the addresses at which any pod may try the endpoint of a leg, and keeps out those that the endpoint must not choose. */
export class LegAddresses {
  readonly #parts: LegAddressesParts;

  constructor(parts: LegAddressesParts) {
    this.#parts = parts;
  }

  /** Gives `use` what the first Route or the Contact leads to, or else the source: at once, unless a name has to be resolved. */
  named(leg: Leg, use: (paths: Path[]) => void): void {
    const uri = nextHopUri(leg);
    const { host, port: named } = hostPortOf(uri);
    if (host === '' || this.isAtSource(leg, host)) {
      use([...this.#behindBalancer(leg, host, named), sourcePath(leg, named)]);
      return;
    }
    const { peer } = leg;
    const isAddress = isIP(host) !== 0;
    const transport = this.#transportTo(leg, uri, isAddress);
    // A target's name that stands for the leg's source is not resolved again, since it may be in /etc/hosts only.
    if (!isAddress && !this.#parts.targetHosts.hostsAt(peer.address).includes(host)) {
      this.#resolve(leg, { host, port: named }, transport, use);
      return;
    }
    const server = { address: isAddress ? host : peer.address, port: named ?? defaultPort(transport) };
    const isUsable = this.#admits(leg, server) && isSameFamily(server, peer);
    use([
      isUsable
        ? this.#path(leg, transport, server, isAddress ? nameAt(leg, host) : host)
        : sourcePath(leg, named),
    ]);
  }

  /**
   * Adds to the named paths the address from which the endpoint has retransmitted a 2xx. That path is a guess: the ACK may only have
   * been lost, and the address may be that of a load balancer.
   */
  withAnswerSource(leg: Leg, named: readonly Path[]): readonly Path[] {
    const peer = this.#parts.repeatedAnswers.sourceOf(leg);
    if (!peer || named.some(({ kind }) => kind === 'source')) return named;
    const { listener, sharedSource, target } = leg;
    const flow = flowTo({ listener, transport: 'UDP', peer, target, sharedSource });
    return [...named, { ...flow, kind: 'source', guess: 'open' }];
  }

  /** The server of a leg as its target lists it, if the target has the leg's transport. */
  listed(leg: Leg): Path | undefined {
    const { listener, serverName, target, transport } = leg;
    if (target === '' || lacksTls(leg)) return undefined;
    const config = this.#parts.knownTargets.named(target);
    // A target that is no longer in the config keeps its calls, so only a known target's transports are checked.
    if (config !== undefined && !usesTransport(config, transport)) return undefined;
    const peer = leg.server ?? (config && this.#callingServer(leg, config));
    return (
      peer && { ...flowTo({ listener, transport, peer, target, serverName }), kind: 'listed', guess: 'open' }
    );
  }

  /** Whether the Route or Contact of a leg has the host and port of a path. */
  names(leg: Leg, path: Path): boolean {
    const { host, port = defaultPort(path.transport) } = hostPortOf(nextHopUri(leg));
    return (
      port === path.port &&
      (host === path.address || this.#parts.targetHosts.hostsAt(path.address).includes(host))
    );
  }

  /** Whether an endpoint is reached by the source of its requests instead of the host in its Contact. */
  isAtSource(leg: Leg, host: string = hostPortOf(leg.remoteTarget).host): boolean {
    const { isDirect, listener, peer, routeSet } = leg;
    if (routeSet.length > 0) return false;
    const reach = this.#parts.listeners.reachOf(listener);
    if (reach !== 'Auto') return reach === 'Source';
    if (host === peer.address) return false;
    // `peer.address` may be a host name, if a target is known by its name only.
    const isHidden = isPrivateAddress(host) && isIP(peer.address) !== 0 && !isPrivateAddress(peer.address);
    return isDirect || isHidden || INVALID.test(host);
  }

  /**
   * The path to an endpoint's Contact, if its source may only be a load balancer: the cluster's if the endpoint has a
   * lasting Contact, or the target's if a pod has connected there. A private address in Contact may belong to another
   * host in the pods' network, so it is used only if it is a target's, or if the target's balancer has a private
   * address, too.
   */
  #behindBalancer(leg: Leg, address: string, port: number | undefined): Path[] {
    const { listeners, targetHosts } = this.#parts;
    const isAtTarget = sendsFromTarget(leg);
    if (
      !(isAtTarget || hasStableContact(leg)) ||
      listeners.reachOf(leg.listener) !== 'Auto' ||
      isIP(address) === 0
    )
      return [];
    const transport = this.#transportTo(leg, leg.remoteTarget, true);
    const server = { address, port: port ?? defaultPort(transport) };
    const isUnique =
      !isPrivateAddress(address) ||
      targetHosts.has(address) ||
      (isAtTarget && isPrivateAddress(leg.peer.address));
    const isUsable = isUnique && this.#mayDirect(leg, server) && isSameFamily(server, leg.peer);
    return isUsable ? [this.#path(leg, transport, server, '')] : [];
  }

  #resolve(leg: Leg, { host, port }: HostPort, transport: Transport, use: (paths: Path[]) => void): void {
    const { callId, peer } = leg;
    // The name of an endpoint in another site is not resolved: here, it may stand for another host or for none.
    if (this.#parts.gateways.isBeyondReach(flowTo(leg))) {
      use([this.#path(leg, transport, { address: peer.address, port: port ?? peer.port }, host)]);
      return;
    }
    this.#parts.names.find(host, { callId, family: familyOf(leg), port, transport }, (found) => {
      const servers = found.filter((server) => this.#admits(leg, server));
      use(
        servers.length > 0
          ? servers.map((each) => this.#path(leg, transport, each, host))
          : [sourcePath(leg, port)],
      );
    });
  }

  /**
   * The listed address of a target's server that has called, if the target lists exactly one port at its host.
   * Undefined if the Contact names another host than the source: behind a NAT, the caller may be any device.
   */
  #callingServer({ peer, remoteTarget, transport }: Leg, config: TargetConfig): PeerAddress | undefined {
    const { address } = peer;
    if (hostPortOf(remoteTarget).host !== address) return undefined;
    const [port, ...others] = this.#parts.knownTargets.portsAt(config, address, transport);
    return port === undefined || others.length > 0 ? undefined : { address, port };
  }

  /** Whether the endpoint of a leg may direct requests to this server. A refusal is reported. */
  #admits(leg: Leg, server: PeerAddress): boolean {
    if (this.#mayDirect(leg, server)) return true;
    this.#parts.limitReports.refuseNextHop(leg.peer.address, server.address);
    return false;
  }

  /**
   * Whether an endpoint may name this next hop. It must not reach services through the pod that it cannot reach itself:
   * those of this machine, or of a private network.
   */
  #mayDirect(leg: Leg, server: PeerAddress): boolean {
    const { address } = leg.peer;
    const scope = server.address === address ? 'public' : scopeOf(server.address);
    if (scope === 'public') return true;
    // `address` may be a host name, if a target is known by its name only. It then counts as private.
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

  /**
   * The transport that the URI names, if the listener has it. A target's configured transport applies if the URI names
   * none, and an encrypted one applies in any case.
   */
  #transportTo(leg: Leg, uri: string, isAddress: boolean): Transport {
    const { target, transport } = leg;
    const config = this.#parts.knownTargets.named(target);
    const isConfigured = config !== undefined && usesTransport(config, transport);
    if (isConfigured && isSecure(transport)) return transport;
    // RFC 3263 §4.1: UDP for a literal address.
    const implied = !isAddress || isConfigured ? transport : 'UDP';
    const named = uriTransport(uri) ?? implied;
    // RFC 7118 §5.2: in a URI, `ws` stands for both WS and WSS.
    const isWss = named === 'WS' && isSecure(transport);
    const toTransport = isWss ? 'WSS' : (TRANSPORTS.find((each) => each === named) ?? transport);
    return this.#mayUse(leg, toTransport) ? toTransport : ownTransport(leg);
  }

  /** Whether a leg may use another transport: the listener must have it, and an encrypted leg must stay encrypted. */
  #mayUse({ listener, transport }: Leg, other: Transport): boolean {
    return (isSecure(other) || !isSecure(transport)) && this.#parts.listeners.has(listener, other);
  }

  #path(leg: Leg, transport: Transport, peer: PeerAddress, serverName: string): Path {
    const { sharedSource, listener, target } = leg;
    const path: Path = flowTo({ listener, transport, peer, target, sharedSource, serverName });
    path.kind = this.#leadsToServer(leg) ? 'server' : 'contact';
    return path;
  }

  /** Whether the URI of the next hop is surely not that of a phone, which may have put the address of its NAT there (RFC 5626 §5.4). */
  #leadsToServer({ account, listener, login, peer, remoteTarget, routeSet, target }: Leg): boolean {
    if (routeSet.length > 0) return true;
    const isPhone = account !== '' || login !== '' || uriParam(remoteTarget, 'ob') !== undefined;
    return !isPhone && (target !== '' || this.#parts.named.has({ listener, address: peer.address }));
  }
}

/** Whether the next hop of a leg asks for TLS, although the leg is not encrypted at the pod. */
export function lacksTls(leg: Leg): boolean {
  return !isSecure(leg.transport) && asksForTls(nextHopUri(leg));
}

/** Whether the connection of a leg ends at the very address and port that its target lists. */
export function sendsFromTarget({ peer, server, transport }: Leg): boolean {
  return transport !== 'UDP' && peer.port === server?.port && peer.address === server.address;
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
function sourcePath(leg: Leg, named: number | undefined): Path {
  const { sharedSource, listener, peer, serverName, target } = leg;
  const transport = ownTransport(leg);
  const path: Path = flowTo({ listener, transport, peer, target, sharedSource, serverName });
  path.kind = 'source';
  if (transport === 'UDP') return path;
  path.port = isWebSocket(transport) ? NOWHERE : (named ?? defaultPort(transport));
  const { host } = hostPortOf(nextHopUri(leg));
  if (host !== peer.address && host !== serverName) path.guess = 'open';
  return path;
}
