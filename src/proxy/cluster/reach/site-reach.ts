import type { DialogRecord, Leg, LegIndex } from '../../../dialog/record/record.ts';
import { LONGEST_OUTAGE_MS, TAKEOVER_AFTER_MS } from '../../../mesh/protocol/index.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { distanceOf } from '../../../policy/sites/distance.ts';
import { contactIn, whenHeard, whenSilent, type Outage } from '../../../policy/sites/outage.ts';
import * as rules from '../../../policy/sites/rules.ts';
import {
  NO_SITE,
  type Contact,
  type Place,
  type Receiver,
  type SiteView,
} from '../../../policy/sites/view.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Sites } from '../../base/sites.ts';
import type { MeshView } from '../mesh-view.ts';

export type { Place };

export interface SiteReachParts {
  readonly config: ProxyConfig;
  readonly live: LiveConfig;
  readonly monotonicMs: () => number;
  readonly runtime: Runtime;
  readonly sites: Sites;
}

/**
 * Keeps this pod's view of the sites, and answers by the rules of `src/policy/sites` how it reaches a leg, server or relay, and what their
 * silence means (protocol §11). Without sites, everything is near and nothing is partitioned.
 */
export class SiteReach {
  readonly #parts: SiteReachParts;
  readonly #mesh: MeshView;
  readonly #view: SiteView;
  /** The current outages, by site. */
  readonly #outages = new Map<string, Outage>();
  readonly #everHeard = new Set<string>();
  #isDrained: (site: string) => boolean = () => false;

  constructor(parts: SiteReachParts, mesh: MeshView) {
    const { live, sites } = parts;
    this.#parts = parts;
    this.#mesh = mesh;
    this.#view = {
      pod: mesh.pod,
      own: sites.own,
      siteOf: (pod) => sites.siteOf(pod),
      isShared: (address) => sites.isShared(address),
      contactWith: (site) => this.#contactWith(site),
    };
    if (!sites.exist) return;
    const update = this.#update.bind(this);
    mesh.onDeath(update);
    mesh.onAlive(update);
    live.follow(['placement', 'roster', 'shardGroups', 'shards', 'siteMap'], update);
  }

  /**
   * Whether this pod has lost the majority, and should leave new calls to it. Never with sites: a site carries its own
   * calls.
   */
  get isCutOff(): boolean {
    return !this.#parts.sites.exist && this.#mesh.isCutOff();
  }

  /** Whether a pod is in the same site as `other`, by default this one. */
  isNear(pod: string, other: string = this.#mesh.pod): boolean {
    return this.#view.siteOf(pod) === this.#view.siteOf(other);
  }

  /** Whether a shard belongs to the site of a pod. Elsewhere it stays only until it can return. */
  isHome(shard: string, pod: string): boolean {
    const { sites } = this.#parts;
    return sites.own === NO_SITE || sites.homeOf(shard) === sites.siteOf(pod);
  }

  /**
   * Ranks a shard and its owner for a new call; lower is better. 0 is a shard that is at home in the `wanted` site. A
   * shard that is not at home ranks worse, since it would take the call along when it returns.
   */
  rankOf({ pod, shard }: { pod: string; shard: string }, wanted: string = this.#view.own): number {
    const away = Number(!this.isHome(shard, pod));
    if (this.#view.siteOf(pod) === wanted) return away;
    return (this.isNear(pod) ? 4 : 2) + away;
  }

  /** The living pods of other sites. */
  remotePods(): string[] {
    return this.#mesh.alivePods().filter((pod) => !this.isNear(pod));
  }

  /** Calls `listener` when the config may have changed which addresses this pod reaches. */
  onChange(listener: () => void): void {
    this.#parts.live.onChange(['sites'], listener);
  }

  /** Of two addresses, calls prefer the one with the lower number. */
  distanceTo(place: Place): number {
    return distanceOf(place, this.#view.own);
  }

  /** Whether a place is in the site of a pod, by default this one. */
  isAt({ site = NO_SITE }: Place, pod: string = this.#mesh.pod): boolean {
    return site === this.#view.siteOf(pod);
  }

  /** The living pods at a place, without this one. */
  podsAt(place: Place): string[] {
    return this.#mesh.alivePods().filter((pod) => this.isAt(place, pod));
  }

  /** Where the calls of a shard are: with its owner, or else at its home. */
  placeOf(shard: string): { site: string } {
    const { sites } = this.#parts;
    const owner = this.#mesh.ownerOf(shard);
    return { site: owner ? sites.siteOf(owner.pod) : sites.homeOf(shard) };
  }

  /** Where the server of a leg is. The config of the pod that began the call may not have said it. */
  placeOfServer(leg: Leg, server: Place | undefined): Place {
    return leg.site === NO_SITE && server ? server : leg;
  }

  to(receiver: Receiver): rules.Way {
    return rules.wayTo(this.#view, receiver);
  }

  /** Whether only the pods near a receiver may send to it. */
  isConfined(receiver: Receiver): boolean {
    return rules.isConfined(this.#view, receiver);
  }

  /** Whether an address that the pod `at` sends to means the same host for `pod`. */
  isSameHost(address: string, at: string, pod: string = this.#mesh.pod): boolean {
    return this.isNear(at, pod) || !this.isConfined({ address, site: this.#parts.sites.siteAt(address, at) });
  }

  /** Whether no pod is heard at a place, so that the silence of anything there proves nothing. */
  isPartitioned(place: Place): boolean {
    return rules.isSilent(this.#view, place);
  }

  /** Whether a place has been partitioned for `takeoverAfter`, so that its calls go on without it. */
  isGone(place: Place): boolean {
    return this.isPartitioned(place) && this.#contactWith(place.site) !== 'silent';
  }

  get isAnyGone(): boolean {
    return [...this.#outages.keys()].some((site) => this.isGone({ site }));
  }

  /** Whether the pods at a place may still turn up with calls that they have carried. */
  isAwaited(place: Place): boolean {
    return rules.isAwaited(this.#view, place);
  }

  /** Whether calls should leave a server or relay, because another site has it and is being emptied. */
  isDrained(place: Place): boolean {
    const { site = NO_SITE } = place;
    return site !== NO_SITE && !this.isAt(place) && this.podsAt(place).length > 0 && this.#isDrained(site);
  }

  /** Sets the function that says whether another site is being emptied. */
  followDrains(isDrained: (site: string) => boolean): void {
    this.#isDrained = isDrained;
  }

  /** Whether the silence of an endpoint may end a call. */
  silenceCounts(record: DialogRecord): boolean {
    return !this.hasOutage || rules.silenceCounts(this.#view, record);
  }

  /** Whether an endpoint is partitioned, and has not responded to this pod. */
  isAway(leg: Leg): boolean {
    return rules.isAway(this.#view, leg);
  }

  /** Whether an endpoint gets no request of this pod, because one that is partitioned may still carry its call. */
  isLeftAlone(record: DialogRecord, leg: LegIndex): boolean {
    return this.hasOutage && rules.isLeftAlone(this.#view, record, leg);
  }

  /** Whether an endpoint has been partitioned for so long that its call is over. */
  isGivenUp({ legs }: DialogRecord): boolean {
    return this.hasOutage && legs.some((leg) => rules.isGivenUp(this.#view, leg));
  }

  /** Whether only the pods near this one reach one of the endpoints. All others leave such a call alone during a network partition. */
  isBoundHere({ legs }: DialogRecord): boolean {
    return legs.some((leg) => this.#isOnlyHere(leg));
  }

  /** Whether this pod may refresh the sessions of a call, and re-home it: it has the lease, or no other pod can act for the call. */
  mayRefresh(record: DialogRecord): boolean {
    const { callerReplacement, legs, replacement, shard } = record;
    if (this.#mesh.mayAct(shard)) return true;
    // Another site may give a leg a new server.
    const isExclusive =
      (!callerReplacement && this.#isOnlyHere(legs[0])) || (!replacement && this.#isOnlyHere(legs[1]));
    return isExclusive && this.#isWholeSitePartitioned(shard);
  }

  /** Whether no other pod can have sent a request to the endpoint of a leg, so that its 500 says nothing about the owner. */
  isOnlySender(record: DialogRecord, leg: LegIndex): boolean {
    if (this.mayRefresh(record)) return true;
    const isNew = this.hasOutage && !this.mayBeTakenOver(record);
    return (isNew || this.#isOnlyHere(record.legs[leg])) && this.#isWholeSitePartitioned(record.shard);
  }

  /** Whether another site may have a call by now, without this one hearing of it. */
  mayBeTakenOver({ answeredMs, shard }: DialogRecord): boolean {
    return this.hasOutage && !this.#mesh.mayAct(shard) && this.#outagesAfter(answeredMs).length > 0;
  }

  /** Whether another site may have a copy of a call, be it only in the call file of a dead pod. */
  mayHaveRemoteCopy({ answeredMs }: DialogRecord): boolean {
    if (this.#parts.config.sites?.remoteCopies === 0) return false;
    return this.remotePods().length > 0 || this.awaitedFor(answeredMs) > 0;
  }

  /** Whether a remote claim may have taken a shard, which the local standbys would not notice during a network partition. */
  mayHaveLost(shard: string): boolean {
    return this.#parts.sites.exist && !this.#mesh.mayAct(shard);
  }

  /** Whether another site has taken a call over so long ago that it may have forgotten its end. */
  mayHaveEnded(record: DialogRecord): boolean {
    if (this.#parts.config.sites?.remoteCopies === 0 || this.isBoundHere(record)) return false;
    return this.#outagesAfter(record.answeredMs).some((ms) => ms >= LONGEST_OUTAGE_MS);
  }

  /** For how much longer another site may turn up with a call from this time of the wall clock, in ms. */
  awaitedFor(wallMs: number): number {
    return this.hasOutage
      ? Math.max(0, ...this.#outagesAfter(wallMs).map((ms) => LONGEST_OUTAGE_MS - ms))
      : 0;
  }

  /** Whether any place is partitioned, or was until a moment ago. */
  get hasOutage(): boolean {
    if (this.#outages.size === 0) return false;
    for (const site of this.#outages.keys())
      if (this.#contactWith(site) === 'heard') this.#outages.delete(site);
    return this.#outages.size > 0;
  }

  /** The lengths of the outages that began after this time of the wall clock, in ms. */
  #outagesAfter(sinceMs: number): number[] {
    const { monotonicMs, wallMs } = this.#parts.runtime;
    const outages = this.hasOutage ? [...this.#outages.values()] : [];
    return outages.map(({ beganMs }) => monotonicMs() - beganMs).filter((ms) => wallMs() - ms >= sinceMs);
  }

  #isOnlyHere(leg: Leg): boolean {
    return this.isAt(leg) && this.isConfined(leg);
  }

  /**
   * Whether this pod hears all pods of its site and none of another, and still has the shard. Then nobody else reaches
   * a confined endpoint: another site needs a pod of this site for that, and such a pod would tell this one of a new
   * owner.
   */
  #isWholeSitePartitioned(shard: string): boolean {
    const mesh = this.#mesh;
    if (!mesh.isReady(shard) || mesh.hasJustWoken()) return false;
    const isNear = (pod: string): boolean => this.isNear(pod);
    return mesh.alivePods().every(isNear) && !mesh.silentPods().some(isNear);
  }

  #contactWith(site: string = NO_SITE): Contact {
    const outage = this.#outages.get(site);
    return outage ? contactIn(outage, this.#parts.monotonicMs()) : 'heard';
  }

  /**
   * Begins and ends outages. An unheard site has one if it has had proxies or is a shard's home, and is still in the
   * cluster.
   */
  #update(): void {
    const { config, monotonicMs, sites } = this.#parts;
    const goneAfterMs = (config.sites?.takeoverAfterMs ?? TAKEOVER_AFTER_MS) - config.failover.suspectAfterMs;
    const heard = new Set([sites.own, ...this.#mesh.alivePods().map(this.#view.siteOf)]);
    const expected = new Set([...this.#everHeard, ...config.shards.map((shard) => sites.homeOf(shard))]);
    for (const site of new Set([...expected, ...this.#outages.keys()])) {
      const former = this.#outages.get(site);
      const outage =
        site !== NO_SITE && expected.has(site) && sites.has(site) && !heard.has(site)
          ? whenSilent(former, monotonicMs(), goneAfterMs)
          : whenHeard(former, monotonicMs(), this.#everHeard.has(site));
      if (outage) this.#outages.set(site, outage);
      else this.#outages.delete(site);
    }
    for (const site of heard) this.#everHeard.add(site);
  }
}
