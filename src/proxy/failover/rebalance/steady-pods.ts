import type { Sites } from '../../base/sites.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ShardTable } from '../../cluster/placement.ts';
import type { ServiceStates } from '../../cluster/service-states.ts';
import type { Orders } from '../handover/orders.ts';
import { RecentFailures, STEADY_MS } from '../handover/recent-failures.ts';
import type { SiteStatuses } from '../sites/site-statuses.ts';

/** How long the shards of a site that takes none stay with the pods that got them, in ms. Most outages end sooner. */
const ABROAD_MS = 60_000;
/** The pause after a shard has changed its owner, in ms. All pods announce their status within it. */
const PAUSE_MS = 2_000;

export interface SteadyPodsParts {
  readonly leaving: LeavingPods;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly orders: Orders;
  readonly shards: ShardTable;
  readonly sites: Sites;
  readonly siteStatuses: SiteStatuses;
  readonly serviceStates: ServiceStates;
}

/**
 * Watches the pool: the pods of this site, which share shards evenly, or all pods if there are no sites. Tells which of
 * them can get shards, and whether they and the owners of the shards have stayed the same for long enough.
 */
export class SteadyPods {
  readonly #parts: SteadyPodsParts;
  /** For each receiver at the last look, how often it had counted as dead. */
  #deaths = new Map<string, number>();
  readonly #failures: RecentFailures;
  /** When each site last had a pod that takes shards. */
  readonly #openAtMs = new Map<string, number>();
  #processes = '';
  #epochs = 0;
  #steadyAtMs = Infinity;
  #restedAtMs = Infinity;

  constructor(parts: SteadyPodsParts) {
    this.#parts = parts;
    this.#failures = new RecentFailures(parts.monotonicMs);
  }

  /**
   * The shards of the pool: those whose home is this site, and those that it holds for a site to which they have long
   * been unable to return.
   */
  get shards(): string[] {
    const { mesh, monotonicMs, shards, sites } = this.#parts;
    return shards.all.filter((shard) => {
      const home = sites.homeOf(shard);
      if (home === sites.own) return true;
      const owner = mesh.ownerOf(shard)?.pod;
      const closedMs = monotonicMs() - (this.#openAtMs.get(home) ?? -Infinity);
      return owner !== undefined && sites.isLocal(owner) && closedMs >= ABROAD_MS;
    });
  }

  /** The pods of the pool that are alive, and neither cordoned, stepped back nor known to shut down. This pod is among them. */
  get receivers(): string[] {
    const { leaving, mesh, orders, sites, siteStatuses, serviceStates } = this.#parts;
    return [mesh.pod, ...mesh.alivePods()]
      .filter((pod) => !leaving.has(pod) && orders.valueOf('cordon', pod) === undefined)
      .filter((pod) => serviceStates.of(pod) !== 'out')
      .filter((pod) => sites.isLocal(pod) && siteStatuses.of(pod)?.takesShards !== false)
      .sort();
  }

  /** Whether the receivers have been the same processes for long enough. */
  get isSteady(): boolean {
    return this.#parts.monotonicMs() >= this.#steadyAtMs;
  }

  /** Whether every shard of the pool has had the same living owner for a moment. */
  get areShardsAtRest(): boolean {
    const { mesh } = this.#parts;
    const haveOwners = this.shards.every((shard) => mesh.isUp(mesh.ownerOf(shard)?.pod));
    return haveOwners && this.#parts.monotonicMs() >= this.#restedAtMs;
  }

  /** Notes what has changed since the last look. */
  look(): void {
    const { mesh, monotonicMs, sites, siteStatuses } = this.#parts;
    for (const pod of siteStatuses.takers()) this.#openAtMs.set(sites.siteOf(pod), monotonicMs());
    for (const [pod, deaths] of this.#deaths) if (mesh.deathsOf(pod) > deaths) this.failed(pod);
    const { receivers } = this;
    this.#deaths = new Map(receivers.map((pod) => [pod, mesh.deathsOf(pod)]));
    const processes = receivers.map((pod) => `${pod} ${mesh.bootOf(pod)}`).join();
    if (processes !== this.#processes) this.#waitAgain();
    this.#processes = processes;
    const epochs = this.shards.reduce((sum, shard) => sum + (mesh.ownerOf(shard)?.epoch ?? 0), 0);
    if (epochs !== this.#epochs) this.#restedAtMs = monotonicMs() + PAUSE_MS;
    this.#epochs = epochs;
  }

  /** Notes that a pod has died, has stalled, or has not taken a shard, which delays the next rebalance. */
  failed(pod: string): void {
    this.#failures.add(pod);
    this.#waitAgain();
  }

  #waitAgain(): void {
    const waits = this.receivers.map((pod) => this.#failures.waitMs(pod, STEADY_MS));
    this.#steadyAtMs = this.#parts.monotonicMs() + Math.max(STEADY_MS, ...waits);
  }
}
