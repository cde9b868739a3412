import { byName } from '../../common/by-name.ts';
import { canonicalHost, plainAddress } from '../../common/ip-address.ts';
import { SetMap } from '../../common/set-map.ts';
import { defaultPort, type Transport } from '../../common/transport.ts';
import type { LegStart } from '../../dialog/record/call-start.ts';
import type { PeerAddress } from '../../dialog/record/record.ts';
import { isReferred } from '../../policy/replacement/referred-headers.ts';
import { DIALLED_ACCOUNT } from '../../schema/config/account-settings.ts';
import {
  defaultCallers,
  facingListeners,
  ownTargets,
  type DefaultCallers,
  type RouteConfig,
  type TargetConfig,
} from '../../schema/config/proxy-config.ts';
import { H, parseUri, uriOf, type SipMessage } from '../../sip/index.ts';
import { accountKey } from '../base/accounts/accounts.ts';
import type { TargetHosts } from './dns/target-hosts.ts';
import type { Flow } from './flow.ts';
import { TargetNetworks, tenantsFor } from './target-networks.ts';

type Hosts = Pick<TargetHosts, 'hostsAt' | 'reaches' | 'serversOn'>;

/** The targets, and the routes that lead to them. */
interface Routing {
  readonly routes?: readonly RouteConfig[];
  readonly targets: readonly TargetConfig[];
}

/** Finds the target whose settings hold for a flow or a new call. Several targets may share an address. */
export class KnownTargets {
  readonly #hosts: Hosts;
  #byName: ReadonlyMap<string | undefined, TargetConfig> = new Map();
  /** The targets by each host in their addresses, in the order of the config. */
  #byHost = new SetMap<TargetConfig>();
  /** The listeners that send to each target. */
  #senders = new SetMap<string>();
  /** The lasting Contacts of all targets. */
  contacts: ReadonlySet<string> = new Set();
  /** The targets by the key of their `account`. If several have the same account, the first one counts. */
  #byAccount: ReadonlyMap<string, TargetConfig> = new Map();
  /** The site and host of each address of the targets with `transfers: Handle`. */
  #referrers: ReadonlySet<string> = new Set();
  /** The same for the targets with `endpoints.offers: FirstOnly`. */
  #agents: ReadonlySet<string> = new Set();
  #networks = new TargetNetworks();
  /** The listeners that face each target; empty unless some target has `sources`. */
  #facing: ReturnType<typeof facingListeners> = new Map();
  #callers: ReadonlyMap<string, DefaultCallers> = new Map();
  /** Whether some target has `sources` or `calledDomains`. */
  hasTenants = false;
  /** Whether some target has `endpoints.offers: FirstOnly`. */
  hasFirstOnly = false;

  constructor(hosts: Hosts, routing: Routing = { targets: [] }) {
    this.#hosts = hosts;
    this.replace(routing);
  }

  replace({ routes = [], targets: all }: Routing): void {
    const targets = all.filter(({ mediaRelays }) => mediaRelays === undefined);
    this.#byName = byName(targets);
    this.contacts = new Set(targets.flatMap(({ contact }) => contact ?? []));
    this.#byHost = new SetMap();
    this.#byAccount = new Map(
      targets
        .toReversed()
        .flatMap((target) => (target.account ? [[accountKey(target.account), target]] : [])),
    );
    this.#referrers = placesOf(targets.filter(({ transfers }) => transfers === 'Handle'));
    this.#agents = placesOf(targets.filter(isFirstOnly));
    this.#networks = new TargetNetworks(targets);
    this.hasTenants = targets.some(isTenant);
    this.hasFirstOnly = targets.some(isFirstOnly);
    this.#facing = this.hasTenants ? facingListeners({ routes, targets }) : new Map();
    this.#callers = defaultCallers({ routes, targets });
    this.#senders = new SetMap();
    for (const target of targets) {
      const reached = target.addresses.filter((each) => this.#hosts.reaches(each));
      for (const { address } of reached) this.#byHost.add(plainAddress(address), target);
      if (target.register) this.#senders.add(target.name, target.register.via);
    }
    for (const route of routes)
      for (const name of ownTargets(route)) this.#senders.add(name, route.via ?? '');
  }

  /** Whether a target gets this `host:port` as a Contact that outlives pods (design §7). */
  hasContact(address: string): boolean {
    return this.contacts.has(address);
  }

  /**
   * The lasting Contact for a call that a target begins; '' for none. It does not apply at a listener that does not send to
   * the target: there, the target's address may be that of a node which forwards the calls of others.
   */
  contactOf(target: string, listener: string): string {
    const contact = this.named(target)?.contact ?? '';
    const senders = this.#senders.get(target);
    return senders.size === 0 || senders.has(listener) ? contact : '';
  }

  /** Whether this name or IP address is written in the addresses of a target. */
  hasHost(host: string): boolean {
    return this.#byHost.get(plainAddress(host)).size > 0;
  }

  /** Whether a target with `transfers: Handle` lists this address in a site, even if this pod does not reach it. */
  handlesTransfersAt(site: string, address: string): boolean {
    return this.#referrers.size > 0 && this.#referrers.has(`${site} ${canonicalHost(address)}`);
  }

  /** Whether an endpoint takes only its first offer. It has no target if this pod does not reach its address. */
  isFirstOnly({ peer, site = '', target = '' }: Pick<LegStart, 'peer' | 'site' | 'target'>): boolean {
    if (!this.hasFirstOnly) return false;
    return target === ''
      ? this.#agents.has(`${site} ${canonicalHost(peer.address)}`)
      : isFirstOnly(this.named(target));
  }

  named(name: string | undefined): TargetConfig | undefined {
    return this.#byName.get(name);
  }

  /** The targets that have this IP address, a name that resolves to it, or a draining server there. */
  at(address: string): TargetConfig[] {
    const listing = this.#hosts.hostsAt(address).flatMap((host) => [...this.#byHost.get(plainAddress(host))]);
    const others = this.#hosts.serversOn(address).flatMap(({ target }) => this.named(target) ?? []);
    return [...new Set([...listing, ...others])];
  }

  /** The targets that have this IP address in their `sources`. */
  callingFrom(address: string): TargetConfig[] {
    return this.#networks.at(address);
  }

  /** Whether the address is in the `sources` of a target that the listener faces. */
  isFacedBy(listener: string, address: string): boolean {
    return this.#networks.at(address).some(({ name }) => this.#facing.get(name)?.has(listener));
  }

  /** The targets that may call at a listener without `sources`; undefined if all may. */
  callersAt(listener: string): DefaultCallers | undefined {
    return this.#callers.get(listener);
  }

  /** The hosts in the addresses of a target that stand for this IP address. */
  hostsOf(target: TargetConfig, address: string): string[] {
    return this.#hosts.hostsAt(address).filter((host) => this.#byHost.get(plainAddress(host)).has(target));
  }

  /** The ports that a target lists for this IP address and transport. */
  portsAt(target: TargetConfig, address: string, transport: Transport): number[] {
    const hosts = this.hostsOf(target, address).map(plainAddress);
    return target.addresses
      .filter((each) => each.transport === transport && hosts.includes(plainAddress(each.address)))
      .map(({ port }) => port);
  }

  /** Whether a server is among the addresses of a target. Where DNS chooses the port, any port matches. */
  lists(target: TargetConfig, { address, port }: PeerAddress): boolean {
    const known = this.#hosts.serversOn(address);
    if (known.some((server) => server.target === target.name && server.port === port)) return true;
    const hosts = this.hostsOf(target, address).map(plainAddress);
    return target.addresses.some(
      (each) =>
        (each.port === port || each.byDns !== undefined) && hosts.includes(plainAddress(each.address)),
    );
  }

  /** The target that has sent a request outside dialogs, by its account or its source; undefined for anybody else. */
  senderOf(request: SipMessage, flow: Flow): TargetConfig | undefined {
    const named = this.named(flow.target);
    // A carrier may send the calls of all its tenants over the connection that the pod has opened for one.
    if (named && (!isTenant(named) || isReferred(request))) return named;
    if (flow.login !== undefined)
      return this.#byAccount.get(flow.login.toLowerCase()) ?? this.#byAccount.get(DIALLED_ACCOUNT);
    const there = this.hasTenants ? this.#tenantsAt(request, flow, named) : this.at(flow.address);
    if (there.length < 2) return there[0];
    const server = { address: flow.address, port: portOf(request, flow.transport) };
    return bestOf(there, [
      (target) => target === named,
      ({ register }) => register?.address.startsWith(`${request.target?.user ?? ''}@`) === true,
      ({ name }) => this.#senders.get(name).has(flow.listener),
      (target) => usesTransport(target, flow.transport),
      (target) => this.lists(target, flow),
      (target) => this.lists(target, server),
      ({ contact }) => contact !== undefined,
      ({ tls }) => tls !== undefined,
      ({ credentials }) => credentials !== undefined,
    ]);
  }

  /**
   * The targets that may have sent a request, by its source and the host in its Request-URI. A server that a target without
   * `sources` lists is not taken for the carrier in whose network it happens to be.
   */
  #tenantsAt({ target }: SipMessage, { address }: Flow, named: TargetConfig | undefined): TargetConfig[] {
    const listed = [...(named ? [named] : []), ...this.at(address)];
    const isOwnServer = !listed.every(isTenant);
    const all = new Set([...listed, ...(isOwnServer ? [] : this.callingFrom(address))]);
    return tenantsFor([...all], target?.host ?? '');
  }
}

function isFirstOnly(target: TargetConfig | undefined): boolean {
  return target?.endpoints?.offers === 'FirstOnly';
}

/** The site and host of each address of these targets. */
function placesOf(targets: readonly TargetConfig[]): Set<string> {
  return new Set(
    targets.flatMap(({ addresses }) =>
      addresses.map(({ address, site }) => `${site} ${canonicalHost(address)}`),
    ),
  );
}

function isTenant({ calledDomains, sources }: TargetConfig): boolean {
  return (calledDomains ?? sources) !== undefined;
}

/** Whether the config gives a target this transport. */
export function usesTransport({ addresses, tls }: TargetConfig, transport: Transport): boolean {
  // A trunk that only calls in may have `tls` beside addresses without a transport.
  if (transport === 'TLS' && tls !== undefined) return true;
  return addresses.some((each) => each.byDns?.includes(transport) ?? each.transport === transport);
}

/** Narrows the targets down by each test in turn, and returns the first that remains. A test that all fail is skipped. */
export function bestOf(
  targets: readonly TargetConfig[],
  tests: readonly ((target: TargetConfig) => boolean)[],
): TargetConfig | undefined {
  let remaining = targets;
  for (const test of tests) if (remaining.some(test)) remaining = remaining.filter(test);
  return remaining[0];
}

/** The port at which the sender of a request wants in-dialog requests, from Record-Route or Contact. */
function portOf(request: SipMessage, transport: Transport): number {
  const [next = request.get(H.Contact) ?? ''] = request.list(H.RecordRoute);
  return parseUri(uriOf(next))?.port ?? defaultPort(transport);
}
