// The registry of servers. It merges what the config, DNS, Services, probes, cordons and other sites say about each server
// into one state (up, unready, draining or lost), and tells its listeners when that changes.

import { groupBy } from '../../../common/group-by.ts';
import { hostPortKey } from '../../../common/host-port.ts';
import { canonicalHost } from '../../../common/ip-address.ts';
import type { LegStart } from '../../../dialog/record/call-start.ts';
import type { PeerAddress } from '../../../dialog/record/record.ts';
import type { ServerState } from '../../../schema/reports/pod-report.ts';
import type { TargetConfig } from '../../../schema/config/proxy-config.ts';
import { NO_SITE, type Place } from '../../../policy/sites/view.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Sites } from '../../base/sites.ts';
import type { ServerSelector } from '../../cluster/server-messages.ts';
import type { TargetServer } from '../../transport/dns/target-hosts.ts';
import { DRAIN_CAUSES, Server, type DrainCause, type ServerPath } from './server.ts';
import { ServerProbes, type ServerProbesParts } from './server-probes.ts';

/** A server that the config, DNS or a Service names. */
export interface ListedServer extends PeerAddress {
  readonly target: string;
  readonly listing: Exclude<Server['listing'], 'unlisted'>;
  readonly site?: string;
  readonly isEndpoint: boolean;
  readonly path: ServerPath | undefined;
}

/** Is told when the state of a server, or the cause of its drain, has changed. */
export type ServerListener = (server: Server, former: ServerState) => void;

export interface ServersParts extends ServerProbesParts {
  readonly sites: Sites;
}

/**
 * The servers of all targets, and their states. One that has left its target stays as long as it has calls. An address names one server
 * that this pod reaches, and one more for each site in which it does not.
 */
export class Servers {
  readonly probes: ServerProbes;
  readonly #runtime: Runtime;
  readonly #sites: Sites;
  readonly #all = new Set<Server>();
  readonly #byKey = new Map<string, Server[]>();
  readonly #byHost = new Map<string, Server[]>();
  /** The servers that are not up. */
  readonly #troubled = new Set<Server>();
  readonly #unlisted = new Set<Server>();
  readonly #listeners: ServerListener[] = [];
  readonly #announcementListeners: (() => void)[] = [];
  #targets: ReadonlyMap<string, TargetConfig> = new Map();
  #cordoned: ReadonlySet<string> = new Set();

  constructor(runtime: Runtime, parts: ServersParts) {
    this.#runtime = runtime;
    this.#sites = parts.sites;
    this.probes = new ServerProbes(runtime, parts, (server) => {
      this.#update(server);
      this.#announce();
    });
  }

  /** The servers that are not up. */
  get troubled(): ReadonlySet<Server> {
    return this.#troubled;
  }

  /** The servers that no target of this pod lists. */
  get unlisted(): ReadonlySet<Server> {
    return this.#unlisted;
  }

  values(): IterableIterator<Server> {
    return this.#all.values();
  }

  /** The server at an address in the site of `place`; by default, the one that this pod reaches. */
  get(target: string, address: PeerAddress, place?: Place): Server | undefined {
    return this.#byKey.get(keyOf(target, address))?.find((each) => this.#isIn(place?.site ?? NO_SITE, each));
  }

  /** The servers at an IP address of `site`, of all targets; by default, those that this pod reaches. */
  at(host: string, site: string = NO_SITE): readonly Server[] {
    const there = this.#byHost.get(canonicalHost(host)) ?? [];
    return this.#sites.exist ? there.filter((each) => this.#isIn(site, each)) : there;
  }

  /** The callee's side of a call to a server that this pod sends to. */
  legTo(target: string, listener: string, server: TargetServer): LegStart {
    const { address, port, serverName = '', transport } = server;
    const site = this.get(target, server)?.site ?? this.#sites.impliedBy(address);
    return { listener, transport, peer: { address, port }, target, serverName, site };
  }

  /** The servers that a selector of the pod `asker` names. For a target, those whose pods are terminating, or all if it has been removed. */
  select({ host, port, target }: ServerSelector, asker: string): readonly Server[] {
    const site = this.#sites.siteOf(asker);
    if (target === '') {
      const there = new Set([
        ...this.at(host, site),
        ...this.at(host).filter((each) => each.site === NO_SITE),
      ]);
      return [...there].filter((server) => port === 0 || server.port === port);
    }
    const ofTarget = [...this.troubled].filter((each) => each.target === target);
    if (!this.hasTarget(target)) return ofTarget;
    if (site === this.#sites.own) return ofTarget.filter(({ listing }) => listing === 'terminating');
    // Only the operator of the asking site sees those pods. An endpoint without a site is one that this pod does not list.
    return ofTarget.filter((each) =>
      each.site === site
        ? each.toldDrain === 'terminating'
        : each.site === NO_SITE && each.listing === 'unlisted',
    );
  }

  #isIn(site: string, server: Server): boolean {
    return this.#sites.reaches(site, server.address) ? server.isReached : server.site === site;
  }

  settingsOf(target: string): TargetConfig | undefined {
    return this.#targets.get(target);
  }

  hasTarget(name: string): boolean {
    return this.#targets.has(name);
  }

  /** Whether a server is lost, or its probes fail over the transport of `address`. */
  isDown(target: string, address: TargetServer): boolean {
    const server = this.#troubled.size === 0 ? undefined : this.get(target, address);
    return server !== undefined && (server.isLost || this.probes.isDown(server, address));
  }

  onChange(listener: ServerListener): void {
    this.#listeners.push(listener);
  }

  /** Calls `listener` when servers have been listed, or a probe has had a result that other pods should know. */
  onAnnouncement(listener: () => void): void {
    this.#announcementListeners.push(listener);
  }

  /** The server at which a call is, listed or not. `pathOfCall` is used if no route leads there. */
  ofCall(target: string, address: PeerAddress, pathOfCall: () => ServerPath, place?: Place): Server {
    const server = this.get(target, address, place) ?? this.#add(target, address, place?.site);
    if (server.paths.length > 0) return server;
    server.paths = [pathOfCall()];
    this.probes.follow(server);
    this.#update(server);
    return server;
  }

  /** Replaces the listed servers. Those that stay keep their state. */
  replace(targets: readonly TargetConfig[], listed: readonly ListedServer[]): void {
    this.#targets = new Map(targets.map((target) => [target.name, target]));
    for (const server of this.#all) this.#place(server, server.site);
    const entries = groupBy(
      listed,
      (each) => this.get(each.target, each, each) ?? this.#add(each.target, each, each.site),
    );
    for (const server of this.#all) this.#list(server, entries.get(server) ?? []);
    for (const siblings of groupBy(this.#all, ({ target }) => target).values())
      for (const server of siblings) server.siblings = siblings;
    this.#announce();
  }

  /** Replaces the servers that users have cordoned, each by one of its names. */
  setCordoned(names: readonly string[]): void {
    this.#cordoned = new Set(names);
    for (const server of this.#all) this.#update(server);
  }

  /** A drain request has begun to wait for a server, or has ended. */
  setRequested(server: Server, isRequested: boolean): void {
    server.isRequested = isRequested;
    if (this.#all.has(server)) this.#update(server);
  }

  /** Takes what the pods of its site say about a remote server. `isLost` counts only if this pod cannot reach it. */
  setTold(server: Server, told: { drainCause: DrainCause | undefined; isLost: boolean }): void {
    server.toldDrain = told.drainCause;
    if (this.#all.has(server)) this.setLost(server, server.isReached ? server.isLost : told.isLost);
  }

  /** A server has answered a call, so it is alive whatever became of its probes. */
  noteAlive(server: Server): void {
    this.probes.noteAlive(server);
  }

  setLost(server: Server, isLost: boolean): void {
    server.isLost = isLost;
    this.#update(server);
  }

  /** Forgets a server that is not listed. */
  remove(server: Server): void {
    removeFrom(this.#byHost, canonicalHost(server.address), server);
    removeFrom(this.#byKey, keyOf(server.target, server), server);
    this.#all.delete(server);
    this.#unlisted.delete(server);
    this.#troubled.delete(server);
    this.probes.stop(server);
  }

  stop(): void {
    for (const server of this.#all) this.remove(server);
  }

  #add(target: string, address: PeerAddress, site: string = NO_SITE): Server {
    const server = new Server(target, address);
    server.settings = this.#targets.get(target);
    this.#place(server, site);
    this.#all.add(server);
    this.#unlisted.add(server);
    addTo(this.#byKey, keyOf(target, address), server);
    addTo(this.#byHost, canonicalHost(address.address), server);
    return server;
  }

  #place(server: Server, assigned: string): void {
    const sites = this.#sites;
    server.site = assigned || sites.impliedBy(server.address);
    server.isRemote = server.site !== NO_SITE && server.site !== sites.own;
    server.isReached = sites.reaches(server.site, server.address);
  }

  /**
   * Gives a server the site of its entry. An address that all sites reach may be listed for several; this pod's site
   * wins.
   */
  #placeAsListed(server: Server, entries: readonly ListedServer[]): void {
    const nearest = entries.find(({ site }) => site === this.#sites.own) ?? entries[0];
    if (nearest) this.#place(server, nearest.site ?? NO_SITE);
  }

  #list(server: Server, entries: readonly ListedServer[]): void {
    const { isEndpoint = server.isEndpoint, listing = 'unlisted' } = entries[0] ?? {};
    const isOther = listing !== server.listing;
    if (isOther && listing === 'unlisted' && server.calls === 0) {
      this.remove(server);
      return;
    }
    this.#placeAsListed(server, entries);
    const paths = entries.flatMap(({ path }) => path ?? []);
    if (paths.length > 0 || server.calls === 0) server.paths = paths;
    server.settings = this.#targets.get(server.target) ?? server.settings;
    server.isEndpoint = isEndpoint;
    if (isOther) this.#relist(server, listing);
    else this.probes.follow(server);
    this.#update(server);
  }

  #relist(server: Server, listing: Server['listing']): void {
    // After a termination, even the silence of a server that ignores OPTIONS counts.
    const isTelling = server.hasAnswered || server.listing === 'terminating';
    server.mayHaveEnded = server.isEndpoint && listing === 'unlisted' && isTelling;
    server.listing = listing;
    if (listing === 'unlisted') this.#unlisted.add(server);
    else this.#unlisted.delete(server);
    this.probes.follow(server);
    if (server.isEndpoint) this.probes.probeSoon(server);
  }

  #update(server: Server): void {
    const { drainCause: formerCause, state: former } = server;
    server.isCordoned = this.#cordoned.size > 0 && server.names.some((name) => this.#cordoned.has(name));
    server.drainCause = drainCauseOf(server);
    server.state = stateOf(server);
    if (server.state === former && server.drainCause === formerCause) return;
    if (server.state === 'up') this.#troubled.delete(server);
    else this.#troubled.add(server);
    this.#log(server, former, formerCause);
    for (const listener of this.#listeners) listener(server, former);
  }

  #log(server: Server, former: ServerState, formerCause: DrainCause | undefined): void {
    const { log } = this.#runtime;
    const { calls, drainCause, state, target } = server;
    const address = server.isRemote ? server.fullName : server.name;
    if (state === 'lost' && former !== 'lost')
      log.warn('server lost', { code: 'SERVER_LOST', target, address, calls });
    if (drainCause === formerCause) return;
    if (drainCause) log.info('server drains', { target, address, calls, why: DRAIN_CAUSES[drainCause] });
    else log.info('server takes new calls again', { target, address });
  }

  #announce(): void {
    for (const listener of this.#announcementListeners) listener();
  }
}

function keyOf(target: string, { address, port }: PeerAddress): string {
  return `${target} ${hostPortKey(address, port)}`;
}

function addTo(index: Map<string, Server[]>, key: string, server: Server): void {
  index.set(key, [...(index.get(key) ?? []), server]);
}

function removeFrom(index: Map<string, Server[]>, key: string, server: Server): void {
  const others = index.get(key)?.filter((each) => each !== server) ?? [];
  if (others.length > 0) index.set(key, others);
  else index.delete(key);
}

function drainCauseOf(server: Server): DrainCause | undefined {
  const { isCordoned, isRequested, toldDrain } = server;
  // The config of this pod may list a server that its own site no longer does.
  if (toldDrain && (server.isForeign || toldDrain !== 'unlisted')) return toldDrain;
  const listing = server.isForeign ? 'ready' : server.listing;
  if (listing === 'terminating' || listing === 'unlisted') return listing;
  if (isCordoned) return 'cordoned';
  if (isRequested) return 'requested';
  return listing === 'ready' || listing === 'unready' ? undefined : listing;
}

function stateOf({ drainCause, isLost, listing, whyDown }: Server): ServerState {
  if (isLost) return 'lost';
  if (drainCause) return 'draining';
  return listing === 'unready' || whyDown !== '' ? 'unready' : 'up';
}
