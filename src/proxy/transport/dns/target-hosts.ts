// Maps between the hosts in the config's targets and IP addresses, in both directions: which target a message comes from,
// and to which servers a request goes (RFC 3263). It reads only cached DNS answers, so neither direction waits.

import { isIP, type LookupFunction } from 'node:net';
import { formatHostPort } from '../../../common/host-port.ts';
import { canonicalHost } from '../../../common/ip-address.ts';
import { orderForCall } from '../../../common/rendezvous.ts';
import { SetMap } from '../../../common/set-map.ts';
import { defaultPort, type Transport } from '../../../common/transport.ts';
import { AddressLookup, type FindAddresses } from '../../../runtime/address-lookup.ts';
import type { TargetAddress, TargetConfig } from '../../../schema/config/proxy-config.ts';
import { NO_SITE } from '../../../policy/sites/view.ts';
import type { Sites } from '../../base/sites.ts';
import { addressesInOrder, type DomainServers } from './domain-servers.ts';
import type { WatchedName } from './watched-name.ts';
import type { WatchedNames } from './watched-names.ts';

const NO_SERVERS: DomainServers = new Map();

/** Where requests to a target are sent. */
export interface TargetServer extends Pick<TargetAddress, 'address' | 'port' | 'site' | 'transport'> {
  /** The name in the config, if DNS chose the server: its certificate must be for this name (RFC 5922 §4). */
  serverName?: string;
  /** `serverName` with the port, if the config has one, for URIs. */
  uriHost?: string;
}

/** A server of a target, which may drain or be unready, and so not be among the addresses of the target. */
export interface KnownServer {
  readonly target: string;
  readonly port: number;
}

/** What decides which server of a target gets a request first. */
export interface ServerChoice {
  callId: string;
  /** IP version of the listener that sends. */
  family: 4 | 6;
  /** Whether the request may go there over this transport. */
  allows(transport: Transport): boolean;
}

/** How the config lists a name. */
interface ListedName {
  /** Whether the servers in its SRV records count. */
  readonly withServers: boolean;
  /** The sites with which the config lists it. */
  readonly sites: readonly string[];
}

type ReachedSites = Pick<Sites, 'own' | 'reaches'>;

/** The addresses of all targets that this pod reaches. Names count by what they resolve to. */
export class TargetHosts {
  /** Resolves a name that reaches a socket, because it had no address yet, or comes from a stored record. */
  readonly find: FindAddresses;
  readonly #watched: WatchedNames;
  #literals: ReadonlySet<string> = new Set();
  #names: ReadonlyMap<string, ListedName> = new Map();
  /** The names of each address; undefined after a change, until they are needed. */
  #byAddress: SetMap<string> | undefined;
  /** Undefined after a change, too. */
  #unresolved: ReadonlySet<string> | undefined;
  #sites: ReachedSites = { own: NO_SITE, reaches: () => true };
  #changed: () => void = () => undefined;
  #serversOn: (address: string) => readonly KnownServer[] = () => [];

  constructor(watched: WatchedNames) {
    this.#watched = watched;
    this.find = watched.find;
    watched.follow('target', (_name, { areOthersRemembered, isOtherAnswer }) => {
      if (areOthersRemembered) this.#byAddress = this.#unresolved = undefined;
      if (isOtherAnswer) this.#changed();
    });
  }

  /** `find` in the form of Node's `lookup` option, for connections from this local address. */
  lookupFrom(bind: string): LookupFunction {
    return new AddressLookup(bind, this.find).all;
  }

  /** A request to this address has got no response. Its name may have other addresses by now. */
  noteSilence(address: string): void {
    for (const name of this.#namesAt(address)) this.#watched.doubt(name);
  }

  /** Sets the function that is called when DNS names other servers. */
  follow(changed: () => void): void {
    this.#changed = changed;
  }

  /** Leaves out what the pod cannot reach in other sites, from the next {@link replace} on. */
  followSites(sites: ReachedSites): void {
    this.#sites = sites;
  }

  /** False for an IP address of another site that this pod must not send to. For a name, its addresses decide. */
  reaches({ address, site = NO_SITE }: Pick<TargetAddress, 'address' | 'site'>): boolean {
    return site === NO_SITE || isIP(address) === 0 || this.#sites.reaches(site, address);
  }

  /** Sets the function that finds the servers at an IP address. An address counts as a target's while it finds one. */
  followServers(serversOn: (address: string) => readonly KnownServer[]): void {
    this.#serversOn = serversOn;
  }

  serversOn(address: string): readonly KnownServer[] {
    return this.#serversOn(address);
  }

  /** The names in the config for which DNS has given no address yet. */
  get unresolved(): ReadonlySet<string> {
    return (this.#unresolved ??= new Set(this.names.filter((name) => !this.hasResolved(name))));
  }

  /** The names in the config. */
  get names(): string[] {
    return [...this.#names.keys()];
  }

  hasResolved(name: string): boolean {
    return this.#addressesOf(name).length > 0;
  }

  /** Whether an address is that of a target. It may be a host name, if a connection was opened to that name. */
  has(address: string): boolean {
    if (this.#literals.has(address) || this.#names.has(address)) return true;
    return this.#namesAt(address).size > 0 || this.#serversOn(address).length > 0;
  }

  /** The hosts by which a config may name the target at this address: the address itself, and the names that resolve to it. */
  hostsAt(address: string): string[] {
    return [address, ...this.#namesAt(address)];
  }

  #namesAt(address: string): ReadonlySet<string> {
    return (this.#byAddress ??= this.#index()).get(address);
  }

  #index(): SetMap<string> {
    const all = new SetMap<string>();
    for (const [name, { sites }] of this.#names)
      for (const address of this.#addressesOf(name))
        if (sites.some((site) => this.#sites.reaches(site, address))) all.add(address, name);
    return all;
  }

  #addressesOf(name: string): string[] {
    const listed = this.#names.get(name);
    return (listed && this.#watched.get('target', name)?.remembered(listed)) ?? [];
  }

  /**
   * Where requests to an address of a target are sent, in this order: for a domain, its servers as DNS ranks them, and for any other
   * name, its addresses (RFC 3263 §4.2), in an order that depends on the call.
   */
  serversAt(target: TargetAddress, choice: ServerChoice): readonly TargetServer[] {
    const servers = this.allServersAt(target, choice);
    return target.site === undefined ? servers : servers.filter((server) => this.reaches(server));
  }

  /** As {@link serversAt}, but includes unreachable servers. A name of another site has none until it is resolved. */
  allServersAt(target: TargetAddress, choice: ServerChoice): readonly TargetServer[] {
    const { site } = target;
    const servers = this.#resolved(target, choice);
    if (site === undefined) return servers;
    return servers
      .filter(({ address }) => site === this.#sites.own || isIP(address) !== 0)
      .map((server) => ({ ...server, site }));
  }

  #resolved(target: TargetAddress, choice: ServerChoice): readonly TargetServer[] {
    const { callId, family } = choice;
    const { address: name, byDns = [target.transport] } = target;
    const known = this.#watched.get('target', name);
    if (known === undefined) return [target];
    // A target that names TLS is reached from any listener.
    const transports = byDns.filter((each) => choice.allows(each) || (each === 'TLS' && byDns.length === 1));
    const domain = serversOfDomain(target, known);
    for (const [transport, ranked] of domain) {
      const servers = transports.includes(transport) ? addressesInOrder(ranked, choice) : [];
      if (servers.length > 0)
        return servers.map((server) => ({ ...server, transport, serverName: name, uriHost: name }));
    }
    const host = withoutServers(target, transports);
    // RFC 2782: the domain says that it does not offer this.
    if (domain.get(host.transport)?.length === 0) return [];
    const servers = known.own
      .filter((address) => isIP(address) === family)
      .map((address) => ({ ...host, address }));
    if (servers.length > 0)
      return orderForCall(servers, callId, ({ address }) => ({ key: address, weight: 1 }));
    return [host];
  }

  /** Replaces the targets. Names that stay keep their addresses until the next answer. */
  replace(targets: readonly Pick<TargetConfig, 'addresses'>[]): void {
    const all = targets.flatMap(({ addresses }) => addresses).filter((each) => this.reaches(each));
    const sites = new SetMap<string>();
    const names = new Map<string, (Transport | undefined)[]>();
    for (const each of all.filter(({ address }) => isIP(address) === 0)) {
      const transports = names.get(each.address) ?? [];
      if (each.byDns) transports.push(namedTransport(each));
      names.set(each.address, transports);
      sites.add(each.address, each.site ?? NO_SITE);
    }
    this.#literals = new Set(
      all.filter(({ address }) => !names.has(address)).map(({ address }) => canonicalHost(address)),
    );
    this.#names = new Map(
      [...names].map(([name, { length }]) => [
        name,
        { withServers: length > 0, sites: [...sites.get(name)] },
      ]),
    );
    this.#byAddress = this.#unresolved = undefined;
    this.#watched.replace('target', names);
  }
}

/** The transport of a domain, unless DNS chooses it. */
function namedTransport({ byDns = [] }: TargetAddress): Transport | undefined {
  return byDns.length === 1 ? byDns[0] : undefined;
}

/** The SRV servers of a target's address. A name with a port has none (RFC 3263 §4.2). */
function serversOfDomain(target: TargetAddress, known: WatchedName): DomainServers {
  return (target.byDns && known.serversFor(namedTransport(target))) ?? NO_SERVERS;
}

/** The named host itself as the server, for a name that has a port or no SRV records (RFC 3263 §4.2). */
export function withoutServers(
  { address, byDns, port, transport }: TargetAddress,
  [first = transport]: readonly Transport[],
): TargetServer {
  const server = { address, transport: first, serverName: address };
  if (byDns === undefined) return { ...server, port, uriHost: formatHostPort(address, port) };
  return { ...server, port: defaultPort(first), uriHost: address };
}
