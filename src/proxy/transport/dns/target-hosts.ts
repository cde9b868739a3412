import { isIP, isIPv6, SocketAddress } from 'node:net';
import { lookup } from 'node:dns/promises';
import { isDeepStrictEqual } from 'node:util';
import { formatHostPort } from '../../../common/host-port.ts';
import { orderForCall } from '../../../common/rendezvous.ts';
import { defaultPort, type Transport } from '../../../common/transport.ts';
import type { TimerEntry } from '../../../runtime/timing-wheel.ts';
import type { TargetAddress, TargetConfig } from '../../../schema/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import { addressesInOrder, findServers, newDns, type DomainServers } from './domain-servers.ts';

/** How often the names of targets are resolved, in ms. */
const REFRESH_MS = 30_000;
/** How long an address counts after its last answer, in ms: a name server may return only some addresses at a time. */
const TTL_MS = 3_600_000;

/** Resolves to all addresses of a name, or rejects. */
export type ResolveAll = (name: string) => Promise<readonly string[]>;

const resolveAll: ResolveAll = async (name) =>
  (await lookup(name, { all: true })).map(({ address }) => address);

/** Resolves to the servers of a domain, or rejects. */
export type FindServers = (domain: string) => Promise<DomainServers>;

function newFindServers(): FindServers {
  const dns = newDns();
  return (domain) => findServers(dns, domain);
}

/** Where requests to a target are sent. */
export interface TargetServer extends Pick<TargetAddress, 'address' | 'port' | 'transport'> {
  /** The name in the config, if DNS chose the server: its certificate must be for this name (RFC 5922 §4). */
  serverName?: string;
  /** `serverName` with the port, if the config has one, for URIs. */
  uriHost?: string;
}

/** What decides which server of a target gets a request first. */
export interface ServerChoice {
  callId: string;
  /** IP version of the listener that sends. */
  family: 4 | 6;
  /** Whether the request may go there over this transport. */
  allows(transport: Transport): boolean;
}

/** What DNS says of a name in the config. */
interface KnownName {
  /** Its addresses, and when each one was last in an answer. */
  readonly addresses: Map<string, number>;
  /** The addresses in the last answer for the name itself, in its order. */
  own: readonly string[];
  servers: DomainServers;
  /** Whether a query for its addresses is open. */
  isAsked: boolean;
}

/** The addresses of all targets. Names count by what they resolve to. */
export class TargetHosts {
  readonly #runtime: Runtime;
  readonly #resolve: ResolveAll;
  readonly #findServers: FindServers;
  #literals: ReadonlySet<string> = new Set();
  #names: ReadonlyMap<string, KnownName> = new Map();
  /** Names that may have SRV records. */
  #domains: ReadonlySet<string> = new Set();
  #timer: TimerEntry | undefined;
  #changed: () => void = () => undefined;

  constructor(runtime: Runtime, resolve: ResolveAll = resolveAll, find: FindServers = newFindServers()) {
    this.#runtime = runtime;
    this.#resolve = resolve;
    this.#findServers = find;
  }

  /** Sets the function that is called when DNS names other servers. */
  follow(changed: () => void): void {
    this.#changed = changed;
  }

  /** Whether a message comes from a target. A connection that was made to a name is known by it. */
  has(address: string): boolean {
    if (this.#literals.has(address) || this.#names.has(address)) return true;
    for (const { addresses } of this.#names.values()) if (addresses.has(address)) return true;
    return false;
  }

  /** The hosts by which a config may name the target at this address: the address itself, and the names that resolve to it. */
  hostsAt(address: string): string[] {
    const names = [...this.#names].filter(([, { addresses }]) => addresses.has(address));
    return [address, ...names.map(([name]) => name)];
  }

  /** The name by which the config has the target at this address; undefined if it has the address itself. */
  nameAt(address: string): string | undefined {
    return this.#literals.has(address) ? undefined : this.hostsAt(address)[1];
  }

  /**
   * Where requests to an address of a target are sent, in this order: for a domain, its servers as DNS ranks them, and for any other
   * name, its addresses (RFC 3263 §4.2), of which each call has its own first.
   */
  serversAt(target: TargetAddress, choice: ServerChoice): readonly TargetServer[] {
    const { callId, family } = choice;
    const { address: name, byDns = [target.transport] } = target;
    const known = this.#names.get(name);
    if (known === undefined) return [target];
    const isUsable = ({ address }: { address: string }): boolean => isIP(address) === family;
    // A target that names TLS is reached from any listener.
    const transports = byDns.filter((each) => choice.allows(each) || (each === 'TLS' && byDns.length === 1));
    for (const [transport, ranked] of known.servers) {
      const servers = transports.includes(transport) ? addressesInOrder(ranked, callId).filter(isUsable) : [];
      if (servers.length > 0)
        return servers.map((server) => ({ ...server, transport, serverName: name, uriHost: name }));
    }
    const host = withoutServers(target, transports);
    const servers = known.own.map((address) => ({ ...host, address })).filter(isUsable);
    if (servers.length > 0)
      return orderForCall(servers, callId, ({ address }) => ({ key: address, weight: 1 }));
    return [host];
  }

  /** Replaces the targets. Names that stay keep their addresses until the next answer. */
  replace(targets: readonly Pick<TargetConfig, 'addresses'>[]): void {
    const all = targets.flatMap(({ addresses }) => addresses);
    const hosts = all.map(({ address }) => address);
    const names = hosts.filter((host) => isIP(host) === 0);
    this.#literals = new Set(hosts.filter((host) => isIP(host) !== 0).map(asReceived));
    this.#names = new Map(
      names.map((name) => [
        name,
        this.#names.get(name) ?? { addresses: new Map(), own: [], servers: new Map(), isAsked: false },
      ]),
    );
    this.#domains = new Set(all.filter(({ byDns }) => byDns !== undefined).map(({ address }) => address));
    this.#refresh();
  }

  #refresh(): void {
    const { wheel } = this.#runtime;
    if (this.#timer) wheel.clear(this.#timer);
    this.#timer = undefined;
    if (this.#names.size === 0) return;
    this.#timer = wheel.set(REFRESH_MS, () => {
      this.#refresh();
    });
    // If the name server fails, the last known servers stay.
    const failed = (): void => undefined;
    for (const [name, known] of this.#names) {
      this.#ask(name, known);
      if (!this.#domains.has(name)) continue;
      this.#findServers(name).then((servers) => {
        this.#learnServers(known, servers);
      }, failed);
    }
  }

  /** One query at a time: while name servers say nothing, each takes a thread of the process for up to a minute. */
  #ask(name: string, known: KnownName): void {
    if (known.isAsked) return;
    known.isAsked = true;
    this.#resolve(name).then(
      (addresses) => {
        known.isAsked = false;
        this.#learn(known, addresses);
        const isSame = isDeepStrictEqual(new Set(known.own), new Set(addresses));
        known.own = addresses;
        if (!isSame) this.#changed();
      },
      () => {
        known.isAsked = false;
      },
    );
  }

  #learnServers(known: KnownName, servers: DomainServers): void {
    this.#learn(
      known,
      [...servers.values()].flat().flatMap(({ addresses }) => addresses),
    );
    if (isDeepStrictEqual(known.servers, servers)) return;
    known.servers = servers;
    this.#changed();
  }

  #learn({ addresses: known }: KnownName, addresses: readonly string[]): void {
    const nowMs = this.#runtime.monotonicMs();
    for (const address of addresses) known.set(address, nowMs);
    for (const [address, answeredMs] of known) if (nowMs - answeredMs > TTL_MS) known.delete(address);
  }
}

/** The host of that name itself, if it has a port or no SRV records (RFC 3263 §4.2). */
export function withoutServers(
  { address, byDns, port, transport }: TargetAddress,
  [first = transport]: readonly Transport[],
): TargetServer {
  const server = { address, transport: first, serverName: address };
  if (byDns === undefined) return { ...server, port, uriHost: formatHostPort(address, port) };
  return { ...server, port: defaultPort(first), uriHost: address };
}

/** An address as sockets report it: a config may write an IPv6 address in several ways. */
function asReceived(address: string): string {
  return isIPv6(address) ? new SocketAddress({ address, family: 'ipv6' }).address : address;
}
