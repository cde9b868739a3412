import type { TakeoverLayer } from '../takeover/layer.ts';
import type { Orders } from './orders.ts';
import type { SiteStandings } from './site-standings.ts';

/** How long the same processes must have run before shards are rebalanced, in ms. */
export const STEADY_MS = 15_000;
/** Each further failure of a pod within this time doubles that wait, in ms. */
export const FAILURES_COUNT_MS = 600_000;
const MAX_DOUBLINGS = 4;
/** The pause after a shard has changed its owner, in ms. All pods announce their standing within it. */
const PAUSE_MS = 2_000;

/** How long the shards of a site that takes none stay with the pods that got them, in ms. Most outages end sooner. */
const ABROAD_MS = 60_000;

/** Dependencies of `Steadiness`. */
export interface SteadinessParts extends TakeoverLayer {
  readonly orders: Orders;
  readonly siteStandings: SiteStandings;
}

/** Which pods of this site can get shards, and whether they and the owners of the shards have stayed the same for long enough. */
export class Steadiness {
  readonly #parts: SteadinessParts;
  readonly #monotonicMs: () => number;
  /** For each receiver at the last look, how often it had counted as dead. */
  #deaths = new Map<string, number>();
  #failures: { pod: string; atMs: number }[] = [];
  /** When each site last had a pod that takes shards. */
  readonly #openAtMs = new Map<string, number>();
  #processes = '';
  #epochs = 0;
  #steadyAtMs = Infinity;
  #restedAtMs = Infinity;

  constructor(parts: SteadinessParts, monotonicMs: () => number) {
    this.#parts = parts;
    this.#monotonicMs = monotonicMs;
  }

  /** The pods of this site that are alive, and neither cordoned nor known to shut down. This pod is among them. */
  get receivers(): string[] {
    const { leaving, mesh, orders, sites, siteStandings } = this.#parts;
    const isWilling = (pod: string): boolean =>
      !leaving.has(pod) &&
      orders.valueOf('cordon', pod) === undefined &&
      siteStandings.of(pod)?.takesShards !== false;
    return [mesh.pod, ...mesh.alivePods()].filter((pod) => sites.isLocal(pod) && isWilling(pod)).sort();
  }

  /** The shards that the pods of this site share: its own, and those that it has of a site to which they have long been unable to return. */
  get shardsOfSite(): string[] {
    const { mesh, shards, sites } = this.#parts;
    const isGone = (site: string): boolean =>
      this.#monotonicMs() - (this.#openAtMs.get(site) ?? -Infinity) >= ABROAD_MS;
    return shards.all.filter((shard) => {
      const home = sites.homeOf(shard);
      const owner = mesh.ownerOf(shard)?.pod;
      return home === sites.own || (owner !== undefined && sites.isLocal(owner) && isGone(home));
    });
  }

  /** Whether the receivers have been the same processes for long enough. */
  get isSteady(): boolean {
    return this.#monotonicMs() >= this.#steadyAtMs;
  }

  /** Whether every shard of this site has had the same living owner for a moment. */
  get areShardsAtRest(): boolean {
    const { mesh } = this.#parts;
    const haveOwners = this.shardsOfSite.every((shard) => mesh.isUp(mesh.ownerOf(shard)?.pod));
    return haveOwners && this.#monotonicMs() >= this.#restedAtMs;
  }

  /** Notes what has changed since the last look. */
  look(): void {
    const { mesh, sites, siteStandings } = this.#parts;
    for (const pod of siteStandings.takers()) this.#openAtMs.set(sites.siteOf(pod), this.#monotonicMs());
    for (const [pod, deaths] of this.#deaths) if (mesh.deathsOf(pod) > deaths) this.failed(pod);
    const { receivers } = this;
    this.#deaths = new Map(receivers.map((pod) => [pod, mesh.deathsOf(pod)]));
    const processes = receivers.map((pod) => `${pod} ${mesh.bootOf(pod)}`).join();
    if (processes !== this.#processes) this.#waitAgain();
    this.#processes = processes;
    const epochs = this.shardsOfSite.reduce((sum, shard) => sum + (mesh.ownerOf(shard)?.epoch ?? 0), 0);
    if (epochs !== this.#epochs) this.#restedAtMs = this.#monotonicMs() + PAUSE_MS;
    this.#epochs = epochs;
  }

  /** A pod has died, has stalled, or has not taken a shard. */
  failed(pod: string): void {
    this.#failures.push({ pod, atMs: this.#monotonicMs() });
    this.#waitAgain();
  }

  #waitAgain(): void {
    const nowMs = this.#monotonicMs();
    this.#failures = this.#failures.filter(({ atMs }) => nowMs - atMs < FAILURES_COUNT_MS);
    const counts = this.receivers.map((pod) => this.#failures.filter((each) => each.pod === pod).length);
    const doublings = Math.min(MAX_DOUBLINGS, Math.max(1, ...counts) - 1);
    this.#steadyAtMs = nowMs + STEADY_MS * 2 ** doublings;
  }
}
