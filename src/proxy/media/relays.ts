// The pod's list of media relays: it pings each one, and ranks the working ones for each call. A relay that leaves the
// config is "retired": it is still pinged, and keeps its calls until they have moved or ended.

import { fnv1a } from '../../common/fnv.ts';
import type { DialogRecord, MediaSession, PeerAddress } from '../../dialog/record/record.ts';
import type { RelayReport } from '../../schema/reports/pod-report.ts';
import { withSite, type RelayEngineName, type TargetConfig } from '../../schema/config/proxy-config.ts';
import { ABROAD, distanceOf, nearestFirst } from '../../policy/sites/distance.ts';
import { NO_SITE, type Place } from '../../policy/sites/view.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Sites } from '../base/sites.ts';
import type { RelayNote } from '../cluster/pod-message.ts';
import type { SiteReach } from '../cluster/reach/site-reach.ts';
import type { WatchedNames } from '../transport/dns/watched-names.ts';
import type { Listeners } from '../transport/listeners.ts';
import type { RelayChannel } from './engines/relay-channel.ts';
import type { RelayEngine } from './engines/relay-engine.ts';
import { Rtpengine } from './engines/rtpengine.ts';
import { RtpProxy } from './engines/rtpproxy.ts';
import { relayOf, type RelayAddress } from '../../dialog/record/relay-address.ts';
import { nameOfRelay } from './relay-client.ts';
import { RelayNames, type ListedRelay } from './relay-names.ts';
import { RelayStanding } from './relay-standing.ts';
import type { RemoteRelays } from './remote-relays.ts';

const PING_EVERY_MS = 250;
/** Pings without an answer after which a relay takes no calls, and loses those that it has. A pause of this pod counts as one. */
const MAX_UNANSWERED = 4;
/** How long calls avoid a relay, in ms. */
const AVOIDED_MS = 5_000;
/** What each step of distance between sites adds to a relay's rank. It is higher than any hash. */
const SITE_RANK = 2 ** 32;
/** Added to the rank of an avoided relay. It is higher than the rank of any other relay. */
const LAST_RANK = 4 * SITE_RANK;

interface Relay {
  address: RelayAddress;
  readonly engine: RelayEngine;
  /** Pings since its last answer. */
  unanswered: number;
  avoidedUntilMs: number;
  isUp: boolean;
}

/** A relay that its target no longer lists. It takes no further calls, but serves those that it has for as long as it answers. */
interface RetiredRelay extends Relay {
  readonly target: string;
  readonly external: string | undefined;
}

/** A target with each of its relays. */
type RelayGroup = Omit<TargetConfig, 'addresses'> & { readonly addresses: readonly ListedRelay[] };

export interface MediaRelayParts {
  readonly client: RelayChannel;
  readonly hostNames: WatchedNames;
  readonly listeners: Pick<Listeners, 'isExternal'>;
  readonly siteReach: SiteReach;
  readonly remoteRelays: RemoteRelays;
  readonly sites: Sites;
  readonly touchReport: () => void;
}

/** The media relays of the targets that this pod reaches, and which of them work. About those of other sites, it asks `remoteRelays`. */
export class MediaRelays {
  readonly names: RelayNames;
  readonly standing: RelayStanding;
  readonly #runtime: Runtime;
  readonly #parts: MediaRelayParts;
  readonly #engines: Readonly<Record<RelayEngineName, RelayEngine>>;
  /** The listed relays, by host:port. */
  readonly #relays = new Map<string, Relay>();
  /** The callbacks that wait for the answer to a ping, by the relay's host:port. */
  readonly #confirmations = new Map<string, (() => void)[]>();
  #targets: ReadonlyMap<string, RelayGroup> = new Map();
  #byTarget: ReadonlyMap<string, readonly Relay[]> = new Map();
  #retired: RetiredRelay[] = [];
  #changes = 0;
  #isPinging = false;
  /** The targets as the config has them. */
  #configured: readonly TargetConfig[] | undefined;
  readonly #listeners: (() => void)[] = [];

  constructor(runtime: Runtime, parts: MediaRelayParts) {
    const { client } = parts;
    this.#runtime = runtime;
    this.#parts = parts;
    this.standing = new RelayStanding(runtime.monotonicMs);
    this.#engines = { rtpengine: new Rtpengine(client), RTPProxy: new RtpProxy(client) };
    this.names = new RelayNames(parts.hostNames, () => {
      this.replace(this.#configured ?? []);
    });
  }

  /** Calls `listener` after each round of pings: every 250 ms, as long as there are relays. */
  onChecked(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Uses the relays among the targets of the config file, unless an operator has replaced them already. */
  start(targets: readonly TargetConfig[]): void {
    if (!this.#configured) this.replace(targets);
  }

  /** Replaces the relays by those among these targets. */
  replace(targets: readonly TargetConfig[]): void {
    this.#configured = targets;
    this.#changes++;
    const former = this.#asRetired();
    const listed = targets.filter(({ mediaRelays }) => mediaRelays !== undefined);
    this.names.replace(listed.flatMap(({ addresses }) => addresses).filter((each) => this.#reaches(each)));
    const groups = listed.map((target) => this.#reachedOf(target));
    this.#targets = new Map(groups.map((target) => [target.name, target]));
    const wanted = new Map<string, Pick<Relay, 'address' | 'engine'>>();
    for (const target of groups) {
      const engine = this.#engineOfTarget(target.name);
      for (const { address, name, port, site } of target.addresses)
        wanted.set(nameOfRelay({ address, port }), {
          address: { address, port, ...(site && { site }), ...(name && { name }) },
          engine,
        });
    }
    for (const [name, { engine }] of this.#relays)
      if (wanted.get(name)?.engine !== engine) this.#forget(name);
    for (const [name, { address, engine }] of wanted) {
      const known = this.#relays.get(name);
      if (known) known.address = address;
      else this.#add(name, address, engine);
    }
    const relaysOf = (target: RelayGroup): Relay[] =>
      target.addresses.flatMap((address) => this.#relays.get(nameOfRelay(address)) ?? []);
    this.#byTarget = new Map(groups.map((target) => [target.name, relaysOf(target)]));
    this.#retired = [...this.#retired, ...former].filter(
      ({ address, target }) => !this.isListed(target, address) && this.#reaches(address),
    );
    if (!this.#isPinging) this.#pingLater();
  }

  #asRetired(): RetiredRelay[] {
    return [...this.#byTarget].flatMap(([target, relays]) =>
      relays.map((relay) => ({ ...relay, target, external: this.externalOf(target, relay.address) })),
    );
  }

  /** Whether the relay of a session has been removed from its target. */
  isRetired(session: MediaSession): boolean {
    return this.#retired.length > 0 && this.#findRetired(session.target, relayOf(session)) !== undefined;
  }

  /**
   * Whether the calls of a session's relay have to move, because it is cordoned, or was removed from the config. A relay that is only
   * missing in DNS keeps its calls, since DNS may return only some addresses at a time.
   */
  isToBeEmptied(session: MediaSession): boolean {
    return (
      (this.isRetired(session) && !this.names.has(session.name)) || this.standing.isCordoned(relayOf(session))
    );
  }

  /** Starts to ping the relay of a call that has come from another pod, if that relay is no longer in the config. */
  retain({ legs, media }: DialogRecord): void {
    if (!media || this.isUsable(media.target, relayOf(media)) || this.isRetired(media)) return;
    const { target } = media;
    const address = relayOf(media);
    if (!this.#targets.has(target) || this.isListed(target, address) || this.isRemote(address)) return;
    // Only the description that an endpoint has got still has the external address.
    const known = legs.find(({ listener }) => this.#parts.listeners.isExternal(listener))?.sdpSent ?? '';
    const external = /^c=IN IP[46] (\S+)/m.exec(known)?.[1];
    const relay = { ...newRelay(address, this.#engineOfTarget(target)), target, external };
    this.#retired.push(relay);
    this.#ping(relay);
    if (!this.#isPinging) this.#pingLater();
  }

  /** Forgets the removed relays that have none of these sessions. */
  keepRetired(sessions: readonly MediaSession[]): void {
    const used = new Set(sessions.map((session) => this.#findRetired(session.target, relayOf(session))));
    this.#retired = this.#retired.filter((relay) => used.has(relay));
  }

  #findRetired(target: string, relay: RelayAddress): RetiredRelay | undefined {
    return this.#retired.find((each) => each.target === target && this.isSame(each.address, relay));
  }

  /** A target with only the relays that this pod reaches, each with its site. Of one that is listed twice, the nearest entry counts. */
  #reachedOf(target: TargetConfig): RelayGroup {
    const { sites } = this.#parts;
    const resolved = target.addresses
      .filter((each) => this.#reaches(each))
      .flatMap((each) => this.names.relaysAt(each));
    const sited = resolved.map((each) => {
      const site = each.site ?? sites.impliedBy(each.address);
      return site === NO_SITE ? each : { ...each, site };
    });
    const reached = nearestFirst(
      sited.filter((each) => this.#reaches(each)),
      sites.own,
    );
    return {
      ...target,
      addresses: reached.filter((one) => reached.find((other) => isAt(one, other)) === one),
    };
  }

  async stop(): Promise<void> {
    this.replace([]);
    this.keepRetired([]);
    await this.#parts.client.close();
  }

  /** Grows whenever the set of usable relays may have changed. */
  get changes(): number {
    return this.#changes + this.#parts.remoteRelays.changes + this.standing.changes;
  }

  /** The relays that do not answer, as host:port. */
  get unavailable(): string[] {
    return [...this.#relays].filter(([, { isUp }]) => !isUp).map(([name]) => name);
  }

  /** Whether the relay with this host:port is listed, and answers. */
  isAvailable(name: string): boolean {
    return this.#relays.get(name)?.isUp === true;
  }

  get reports(): RelayReport[] {
    return [...this.#byTarget].flatMap(([target, relays]) =>
      relays.map(({ address, isUp }) => ({
        target,
        address: nameOfRelay(address),
        ...(address.site !== undefined && { site: address.site }),
        up: isUp,
        ...(this.standing.isCordoned(address) && { cordoned: true }),
        ...(this.standing.isMute(address) && { mute: true }),
      })),
    );
  }

  /** Settings of a group of relays. */
  settingsOf(target: string): TargetConfig['mediaRelays'] {
    return this.#targets.get(target)?.mediaRelays;
  }

  /** What kind of relay this is. One that is no longer listed is taken to be like the others of its target. */
  engineOf(target: string, relay: RelayAddress): RelayEngine {
    return this.#own(relay)?.engine ?? this.#engineOfTarget(target);
  }

  /** The working relays of a target, the nearest first, in an order that differs from call to call; those to avoid come last. */
  inOrder(target: string, call: string): RelayAddress[] {
    const relays = this.#byTarget.get(target);
    if (!relays) return [];
    const nowMs = this.#runtime.monotonicMs();
    const ranked = relays
      .filter(({ isUp }) => isUp)
      .map(({ address, avoidedUntilMs }) => {
        const rank = hashOf(call, address) + SITE_RANK * distanceOf(address, this.#parts.sites.own);
        return { address, rank: avoidedUntilMs > nowMs ? rank + LAST_RANK : rank };
      })
      .sort((one, other) => one.rank - other.rank)
      .map(({ address }) => address);
    return this.standing.ordered(ranked, call);
  }

  /** As {@link inOrder}, but if an endpoint of the call is in the private network of another site, the relays there come first. */
  forCall(target: string, record: DialogRecord): RelayAddress[] {
    const { id } = record;
    const site = this.#siteNeededBy(record);
    const own = this.inOrder(target, id);
    if (site === undefined) return own;
    const there = this.#parts.remoteRelays
      .in(site, target)
      .sort((one, other) => hashOf(id, one) - hashOf(id, other));
    return [
      ...this.standing.ordered(there, id),
      ...own.filter((relay) => !there.some((each) => this.isSame(each, relay))),
    ];
  }

  /** Whether the relay of a call is in a drained site, in which no endpoint needs it. */
  isLeftBehind(record: DialogRecord): boolean {
    const { media } = record;
    if (!media || !this.#parts.siteReach.isDrained(media)) return false;
    return this.isRemote(relayOf(media)) && this.#siteNeededBy(record) !== media.site;
  }

  /** The other site in whose private network an endpoint of a call is; undefined if there is none. */
  #siteNeededBy({ legs }: DialogRecord): string | undefined {
    const { sites, siteReach } = this.#parts;
    return sites.exist ? legs.find((leg) => siteReach.to(leg) !== 'send')?.site : undefined;
  }

  /** The session of a call at a relay, as its record has it. */
  sessionAt(target: string, relay: RelayAddress): MediaSession {
    const own = this.#own(relay)?.address;
    const { address, name = own?.name, port, site = own?.site } = relay;
    return {
      target,
      relay: { address, port },
      ...(site !== undefined && { site }),
      ...(name !== undefined && { name }),
    };
  }

  isSame(one: RelayAddress, other: RelayAddress | undefined): boolean {
    if (!other || !isAt(one, other)) return false;
    return one.site === other.site || (this.#reaches(one) && this.#reaches(other));
  }

  /** Whether a relay belongs to another site, also by the config of this pod. */
  isRemote(relay: RelayAddress): boolean {
    const { own } = this.#parts.sites;
    return (
      distanceOf(relay, own) === ABROAD && distanceOf(this.#own(relay)?.address ?? relay, own) === ABROAD
    );
  }

  /** Whether a session may stay at its relay when the call gets this server. */
  suits(session: MediaSession, server: Place): boolean {
    const relay = relayOf(session);
    return !this.isRemote(relay) || (server.site === relay.site && this.isUsable(session.target, relay));
  }

  /** Calls `action` when the site of a relay is heard again, if it is silent now. */
  afterSilence(relay: RelayAddress, action: () => void): void {
    if (this.#parts.siteReach.isPartitioned(relay)) this.#parts.remoteRelays.postpone(relay, action);
  }

  /** The external address of a relay's node; undefined if there is none. */
  externalOf(target: string, relay: RelayAddress): string | undefined {
    return (this.#find(target, relay) ?? this.#findRetired(target, relay))?.external;
  }

  /** Whether a relay belongs to a target. */
  isListed(target: string, relay: RelayAddress): boolean {
    return this.#find(target, relay) !== undefined;
  }

  /** Whether a relay of a target works, even if it has been removed. This is asked for all calls in a row, so it builds no names. */
  isUsable(target: string, relay: RelayAddress): boolean {
    const told = this.isRemote(relay) ? this.#parts.remoteRelays.works(target, relay) : undefined;
    if (told !== undefined || !this.#reaches(relay)) return told === true;
    const listed = this.#byTarget.get(target)?.find(({ address }) => isAt(address, relay));
    return (listed ?? this.#findRetired(target, relay))?.isUp === true;
  }

  /** Whether a relay has answered all pings but the last one. */
  isAnswering(relay: RelayAddress): boolean {
    return this.isRemote(relay) || (this.#own(relay)?.unanswered ?? Infinity) <= 1;
  }

  /** Asks whether a relay works now, and calls `works` if it answers within a second. */
  confirm(session: MediaSession, works: () => void): void {
    const relay = relayOf(session);
    const name = withSite(nameOfRelay(relay), relay.site);
    const others = this.#confirmations.get(name);
    if (others) {
      others.push(works);
      return;
    }
    const waiting = [works];
    this.#confirmations.set(name, waiting);
    this.engineOf(session.target, relay).ping(relay, (isAnswered) => {
      this.#confirmations.delete(name);
      if (isAnswered) for (const each of waiting) each();
    });
  }

  /** For a while, calls go to this relay only if no other one takes them. */
  avoid(address: RelayAddress): void {
    const relay = this.#own(address);
    if (relay) relay.avoidedUntilMs = this.#runtime.monotonicMs() + AVOIDED_MS;
  }

  #find(target: string, relay: RelayAddress): { readonly external?: string | undefined } | undefined {
    const listed = this.#targets.get(target)?.addresses.find((each) => this.isSame(each, relay));
    return listed ?? (this.isRemote(relay) ? this.#parts.remoteRelays.find(target, relay) : undefined);
  }

  #reaches({ address, site = NO_SITE }: RelayAddress): boolean {
    return this.#parts.sites.reaches(site, address);
  }

  #own(relay: RelayAddress): Relay | undefined {
    if (!this.#reaches(relay)) return undefined;
    const isMeant = ({ address }: Relay): boolean => isAt(address, relay);
    return this.#relays.get(nameOfRelay(relay)) ?? [...this.#relays.values(), ...this.#retired].find(isMeant);
  }

  /** The working relays of this site. */
  get #notes(): RelayNote[] {
    return [...this.#targets].flatMap(([target, { addresses }]) =>
      addresses
        .filter((each) => each.site === this.#parts.sites.own && this.#own(each)?.isUp)
        .map(({ address, external, port }) => ({ target, address, port, external })),
    );
  }

  #engineOfTarget(target: string): RelayEngine {
    return this.#engines[this.settingsOf(target)?.engine ?? 'rtpengine'];
  }

  #add(name: string, address: RelayAddress, engine: RelayEngine): void {
    const relay = newRelay(address, engine);
    this.#relays.set(name, relay);
    this.#runtime.metrics.mediaRelayUp.set({ relay: name }, 1);
    this.#ping(relay);
  }

  #forget(name: string): void {
    this.#relays.delete(name);
    this.#runtime.metrics.mediaRelayUp.remove({ relay: name });
    this.#parts.touchReport();
  }

  /** Pings all relays again and again, as long as there are any. */
  #pingLater(): void {
    const { remoteRelays, sites } = this.#parts;
    this.#isPinging = this.#relays.size + this.#retired.length > 0 || (sites.exist && this.#targets.size > 0);
    if (!this.#isPinging) return;
    this.#runtime.wheel.set(PING_EVERY_MS, () => {
      this.#pingLater();
      for (const relay of [...this.#relays.values(), ...this.#retired]) {
        if (relay.unanswered >= MAX_UNANSWERED) this.#judge(relay, false);
        if (!relay.isUp && relay.address.name !== undefined) this.names.doubt(relay.address.name);
        this.#ping(relay);
      }
      if (sites.exist) remoteRelays.round(this.#notes);
      for (const listener of this.#listeners) listener();
    });
  }

  #ping(relay: Relay): void {
    relay.unanswered++;
    relay.engine.ping(relay.address, (isAnswered) => {
      if (!isAnswered) return;
      relay.unanswered = 0;
      this.#judge(relay, true);
    });
  }

  #judge(relay: Relay, isUp: boolean): void {
    if (relay.isUp === isUp) return;
    const name = nameOfRelay(relay.address);
    const isListed = this.#relays.get(name) === relay;
    if (!isListed && !this.#retired.some((each) => each === relay)) return;
    relay.isUp = isUp;
    this.#changes++;
    this.#parts.touchReport();
    const { log, metrics } = this.#runtime;
    if (isListed) metrics.mediaRelayUp.set({ relay: name }, isUp ? 1 : 0);
    if (isUp) log.info('media relay available', { code: 'MEDIA_RELAY_UP', relay: name });
    else log.warn('media relay unavailable; moving its calls', { code: 'MEDIA_RELAY_DOWN', relay: name });
  }
}

function newRelay(address: RelayAddress, engine: RelayEngine): Relay {
  return { address, engine, unanswered: 0, avoidedUntilMs: 0, isUp: true };
}

function hashOf(call: string, relay: PeerAddress): number {
  return fnv1a(`${call} ${nameOfRelay(relay)}`);
}

/** Whether two relays are the same. A record may have only the host name of its relay, which stands for each of its addresses. */
function isAt(one: RelayAddress, other: RelayAddress): boolean {
  const isSameHost =
    one.address === other.address || one.address === other.name || one.name === other.address;
  return isSameHost && one.port === other.port;
}
