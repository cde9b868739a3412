// Turns the targets of the config into servers: it resolves their addresses for `Servers`, puts the servers in order
// for each request, and reports their health.

import { isIP } from 'node:net';
import { isSecure, type Transport } from '../../../common/transport.ts';
import type { PeerAddress } from '../../../dialog/record/record.ts';
import type { PathReport, TargetReport } from '../../../schema/reports/pod-report.ts';
import {
  calledTargets,
  formatTarget,
  type ProxyConfig,
  type RouteConfig,
  type TargetAddress,
  type TargetConfig,
} from '../../../schema/config/proxy-config.ts';
import { isSips, type SipMessage } from '../../../sip/index.ts';
import { nearestFirst } from '../../../policy/sites/distance.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { ReachRow } from '../../cluster/reach/reach-table.ts';
import type { RegisteredServers } from '../../cluster/registered-trunks/registered-servers.ts';
import type { PausedServers } from '../../transactions/paused-servers.ts';
import type { ServerChoice, TargetHosts, TargetServer } from '../../transport/dns/target-hosts.ts';
import { DRAIN_CAUSES, type Server } from './server.ts';
import { byHash, isHashed, registeredFirst } from './server-order.ts';
import { Servers, type ListedServer, type ServersParts } from './servers.ts';
import { serversAllowedBy } from '../routes/tls-demands.ts';

/** The probes follow changes in DNS at most this often, in ms. */
const NAMES_PAUSE_MS = 250;

/** The parts of a request that decide its servers. `vias` is optional, since a request of the pod's own has no Via yet. */
type NewRequest = Pick<SipMessage, 'callId' | 'method' | 'requestUri'> & Partial<Pick<SipMessage, 'vias'>>;

type Routed = Pick<ProxyConfig, 'routes' | 'servers' | 'targets'>;

/** A target with its addresses, and `via`, the listener that sends there. */
export interface ListenerTarget {
  target: string;
  via: string;
  addresses: readonly TargetAddress[];
  /** What is hashed instead of the Call-ID, whatever the `balance` of the target is. */
  hashKey?: string | undefined;
}

/** A server that a request may be sent to. */
export interface RoutedServer extends TargetServer {
  /** The Service-Route that the registrar of the target has named. */
  routeSet?: string[];
  /** The weight of its address in the target. */
  weight?: number;
}

export interface TargetsParts extends ServersParts {
  readonly paused: PausedServers;
  readonly registered: RegisteredServers;
  readonly targetHosts: TargetHosts;
}

/** The order in which the servers of a target are tried. Those that drain are left out, and unavailable ones come last. */
export class Targets {
  readonly servers: Servers;
  readonly #runtime: Runtime;
  readonly #parts: TargetsParts;
  #routed: Routed | undefined;
  #names: 'quiet' | 'changed' | 'changed again' = 'quiet';

  constructor(runtime: Runtime, parts: TargetsParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.servers = new Servers(runtime, parts);
    parts.targetHosts.follow(() => {
      this.#namesChanged();
    });
  }

  /**
   * Lists the servers anew after a change in DNS. That visits all targets, so further changes within a short time are
   * batched.
   */
  #namesChanged(): void {
    if (this.#names !== 'quiet') {
      this.#names = 'changed again';
      return;
    }
    if (this.#routed) this.replace(this.#routed);
    this.#names = 'changed';
    this.#runtime.wheel.set(NAMES_PAUSE_MS, () => {
      const isDue = this.#names === 'changed again';
      this.#names = 'quiet';
      if (isDue) this.#namesChanged();
    });
  }

  /** The servers in the order in which they are tried for a request. */
  inOrder(target: ListenerTarget, request: NewRequest): readonly RoutedServer[] {
    return serversAllowedBy(request, this.#inOrder(target, request));
  }

  #inOrder(
    { addresses, hashKey, target, via }: ListenerTarget,
    { callId, method, requestUri }: NewRequest,
  ): readonly RoutedServer[] {
    const key = hashKey ?? callId;
    const isSpread = hashKey !== undefined || isHashed(this.servers.settingsOf(target));
    const balanced = isSpread ? byHash(addresses, key) : addresses;
    const all = this.#serversAt(nearestFirst(balanced, this.#parts.sites.own), via, key, isSips(requestUri));
    // The REGISTER of a phone does not follow the cluster's registration, since the phone has an account of its own.
    const servers = method === 'REGISTER' ? all : this.#asRegistered(target, all);
    if (this.servers.troubled.size === 0) return servers;
    const open = servers.filter((server) => this.#isOpen(target, server));
    const down = open.filter((server) => this.isDown(target, server));
    const up = open.filter((server) => !down.includes(server));
    if (up.length > 0) return [...up, ...down];
    const reserves = byHash(this.#onCordonedNodes(target), key);
    const last = this.#serversAt(reserves, via, key, isSips(requestUri));
    return [...last, ...down];
  }

  /**
   * Whether a server of a route takes new calls. `unlisted` is ignored, since `servers` follows DNS later than the
   * route does.
   */
  #isOpen(target: string, address: TargetServer): boolean {
    const server = this.servers.get(target, address);
    return server?.drainCause === undefined || server.listing === 'unlisted';
  }

  /** The servers that get new calls only while no other one is available. */
  #onCordonedNodes(target: string): TargetAddress[] {
    return [...this.servers.troubled]
      .filter(
        (server) => server.target === target && server.drainCause === 'nodeCordoned' && !server.isForeign,
      )
      .flatMap(({ paths }) => paths[0]?.address ?? []);
  }

  /** Puts the registered server first, and adds its Service-Route: carriers take requests only that way (RFC 3608 §6.1). */
  #asRegistered(target: string, servers: readonly TargetServer[]): readonly RoutedServer[] {
    const account = this.servers.settingsOf(target)?.register?.address;
    const registered = account === undefined ? undefined : this.#parts.registered.of({ target, account });
    if (!registered) return servers;
    return registeredFirst(registered, servers).map((server) => ({
      ...server,
      routeSet: registered.serviceRoute,
    }));
  }

  /** Whether a server that {@link inOrder} has named has begun to drain since. */
  isClosed(target: string, address: PeerAddress): boolean {
    const server = this.servers.troubled.size === 0 ? undefined : this.servers.get(target, address);
    return server?.mayGetCalls === false && server.listing !== 'unlisted';
  }

  /** Whether a server is lost, or its probes fail. */
  isDown(target: string, server: TargetServer): boolean {
    return this.servers.isDown(target, server);
  }

  /** Whether a server is down only because it may ignore OPTIONS, so that its target must not be skipped. */
  needsCall(target: string, address: TargetServer): boolean {
    const server = this.servers.get(target, address);
    return server !== undefined && this.servers.probes.needsCall(server);
  }

  /** The servers of all targets but media relays. */
  get reports(): TargetReport[] {
    return [...this.servers.values()].map((server) => this.#reportOf(server));
  }

  #reportOf(server: Server): TargetReport {
    const { calls, drainCause, isReached, name, paths, site, state, target, whyDown } = server;
    const probed = whyDown === '' && !server.isLost ? 'up' : 'down';
    const isProbed =
      this.servers.probes.has(server) && (server.settings?.probe !== undefined || server.hasAnswered);
    return {
      target,
      address: paths[0] ? formatTarget(paths[0].address) : name,
      names: server.names,
      ...(site !== '' && { site }),
      ...(!isReached && { unreachable: true }),
      health: isProbed ? probed : 'unprobed',
      why: whyDown,
      paused: this.#parts.paused.has(server),
      state,
      ...(drainCause && { drains: DRAIN_CAUSES[drainCause] }),
      calls,
      ...restartReportOf(server),
      ...this.#silenceOf(server),
      reach: this.servers.probes.rowsOf(server).map((row) => this.#pathReportOf(row)),
    };
  }

  #silenceOf(server: Server): Pick<TargetReport, 'silence'> {
    const { probes } = this.servers;
    if (probes.isUnproven(server)) return { silence: 'unproven' };
    const isProbed = server.settings?.probe !== undefined && probes.has(server);
    return isProbed && server.whyDown === '' && probes.ignoresProbes(server) ? { silence: 'ignored' } : {};
  }

  #pathReportOf(row: ReachRow): PathReport {
    const { sinceMs, state, status } = row.entry;
    return {
      transport: row.dependency.flow?.transport ?? 'UDP',
      state,
      status,
      ageSeconds: Math.floor((this.#runtime.monotonicMs() - sinceMs) / 1_000),
      hasConnected: row.hasConnected,
      through: this.#parts.reach.isBroken(row) ? this.#parts.reach.betterPods(row) : [],
    };
  }

  #serversAt(
    addresses: readonly TargetAddress[],
    via: string,
    callId: string,
    isSecured: boolean,
  ): readonly RoutedServer[] {
    const { targetHosts } = this.#parts;
    const choice = this.#choiceAt(via, callId, isSecured);
    const servers: RoutedServer[] = [];
    for (const address of addresses) {
      const { weight } = address;
      const found = targetHosts.serversAt(address, choice);
      servers.push(...(weight === undefined ? found : found.map((server) => ({ ...server, weight }))));
    }
    return servers;
  }

  #choiceAt(via: string, callId = '', isSecured = false): ServerChoice {
    const { listeners } = this.#parts;
    const allows = (transport: Transport): boolean =>
      listeners.has(via, transport) && (!isSecured || isSecure(transport));
    return { callId, allows, family: listeners.familyOf(via) };
  }

  /** Probes the targets of the config file, unless an operator has replaced them already. */
  start(routed: Routed): void {
    if (!this.#routed) this.replace(routed);
  }

  /** Replaces the targets. Addresses that stay keep their state. */
  replace(routed: Routed): void {
    this.#routed = routed;
    this.servers.replace(routed.targets, this.#listedIn(routed));
  }

  stop(): void {
    this.#routed = { routes: [], targets: [] };
    this.servers.stop();
  }

  #listedIn({ routes, servers, targets }: Routed): ListedServer[] {
    const services = new Map(servers?.services.map(({ endpoints, target }) => [target, endpoints]));
    const senders = new Map<string, Map<string, RouteConfig>>();
    const calledBy = calledTargets(targets);
    for (const route of routes)
      for (const name of calledBy(route)) {
        const byListener = senders.get(name) ?? new Map<string, RouteConfig>();
        const { via = '' } = route;
        if (!byListener.has(via)) senders.set(name, byListener.set(via, route));
      }
    return targets
      .filter(({ mediaRelays }) => mediaRelays === undefined)
      .flatMap((target) => {
        const leading = [...(senders.get(target.name)?.values() ?? [])];
        const endpoints = services.get(target.name);
        const site = target.scope === 'Site' && this.#parts.sites.exist && { site: this.#parts.sites.own };
        const marked = (endpoints ?? []).map((endpoint) => ({ ...endpoint, ...site }));
        const ready = target.addresses.map((address) => ({ ...address, state: 'ready' as const }));
        // The operator's entries for endpoints come first, because the first entry of a server decides its state.
        return [...marked, ...ready].flatMap(({ state, ...address }) =>
          this.#listedAt(target, address, leading).map((server) => ({
            ...server,
            target: target.name,
            listing: state,
            isEndpoint: endpoints !== undefined,
          })),
        );
      });
  }

  /** The servers that an address stands for. Their probes look like calls of the first route that reaches them. */
  #listedAt(
    config: TargetConfig,
    address: TargetAddress,
    leading: readonly RouteConfig[],
  ): Pick<ListedServer, 'address' | 'path' | 'port' | 'site'>[] {
    const { listeners, targetHosts } = this.#parts;
    const { byDns = [address.transport] } = address;
    const reaching = leading.filter(({ via = '' }) =>
      byDns.some((transport) => listeners.hop(via, transport)),
    );
    if (reaching.length === 0)
      return this.#unroutedAt(address).map((server) => ({ ...server, path: undefined }));
    return reaching.flatMap(({ rewrite, via = '' }) => {
      const rewrites = [rewrite, config.rewrite].filter((each) => each !== undefined);
      const calls = { rewrites, stableContact: config.contact };
      return targetHosts.allServersAt(address, this.#choiceAt(via)).map((server) => ({
        ...server,
        path: { via, address: server, calls },
      }));
    });
  }

  /** The servers of an address that only sends calls, of either IP version; the name itself as long as DNS knows none. */
  #unroutedAt(address: TargetAddress): readonly TargetServer[] {
    const servers = ([4, 6] as const).flatMap((family) =>
      this.#parts.targetHosts.allServersAt(address, { callId: '', allows: () => true, family }),
    );
    const resolved = servers.filter((server) => isIP(server.address) !== 0);
    return resolved.length > 0 ? resolved : servers;
  }
}

function restartReportOf({
  isWatched,
  whyRestartsUnnoticed: why,
}: Server): Pick<TargetReport, 'restartsUnnoticed'> {
  return isWatched && why !== '' ? { restartsUnnoticed: why } : {};
}
