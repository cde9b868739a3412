import { sortedBy } from '../../../common/order.ts';
import type { AnnouncedSiteStatus } from '../../../policy/sites/site-status.ts';
import type { Sites } from '../../base/sites.ts';
import { AnnouncedValue, type AnnouncementParts } from '../../cluster/announced-value.ts';
import { RecentFailures, STEADY_MS } from '../handover/recent-failures.ts';

/**
 * How long a pod must have been ready before it gets shards, in ms. After a partition or a drain this is the whole
 * wait, since the pod's process has long been known.
 */
const READY_MS = 3_000;
/** Failures of a site's pods within this time count as one failure, in ms. */
const SAME_FAILURE_MS = 2_000;

/** A pod that takes shards, and has reported itself ready since it began to take them. */
interface Taker {
  readonly site: string;
  readonly deaths: number;
  readonly steadyAtMs: number;
  /** Whether its site had failed lately when the pod turned ready. */
  readonly isAfterFailure: boolean;
}

export interface SiteStatusesParts extends AnnouncementParts {
  readonly monotonicMs: () => number;
  readonly sites: Sites;
}

/**
 * What the living pods of a cluster with sites have last announced about themselves, this one included, and which of them have been ready
 * for long enough to get shards from another site (protocol §11).
 */
export class SiteStatuses {
  readonly #parts: SiteStatusesParts;
  readonly #others: AnnouncedValue<'siteStatus', AnnouncedSiteStatus>;
  readonly #takers = new Map<string, Taker>();
  /** When each process was first heard. The entry of a process that is only unreachable is kept. */
  readonly #processes = new Map<string, { boot: string; sinceMs: number }>();
  readonly #failures: RecentFailures;
  #own: AnnouncedSiteStatus | undefined;

  constructor(parts: SiteStatusesParts) {
    this.#parts = parts;
    this.#failures = new RecentFailures(parts.monotonicMs);
    this.#others = new AnnouncedValue(parts, 'siteStatus', {
      own: () => this.#own && { kind: 'siteStatus', ...this.#own },
      read: (status): AnnouncedSiteStatus => status,
      validMs: Infinity,
      outlives: () => false,
    });
  }

  /** The last status of a pod; undefined if it has announced nothing since it was last dead. */
  of(pod: string): AnnouncedSiteStatus | undefined {
    const { mesh } = this.#parts;
    if (pod === mesh.pod) return this.#own;
    return mesh.isAlive(pod) ? this.#others.of(pod) : undefined;
  }

  /** The pods that take shards, in order; those of one site if it is given. */
  takers(site?: string): string[] {
    const { mesh, sites } = this.#parts;
    const isTaker = (pod: string): boolean =>
      this.of(pod)?.takesShards === true && (site === undefined || sites.siteOf(pod) === site);
    return [mesh.pod, ...mesh.alivePods()].filter(isTaker).sort();
  }

  /** Whether a site is asked to drain, and none of its pods is in service. */
  isDrained(site: string): boolean {
    const { mesh, sites } = this.#parts;
    const statuses = [mesh.pod, ...mesh.alivePods()].flatMap((pod) =>
      sites.siteOf(pod) === site ? (this.of(pod) ?? []) : [],
    );
    return (
      statuses.length > 0 &&
      statuses.every(({ isAskedToDrain, takesShards }) => isAskedToDrain && !takesShards)
    );
  }

  announce(status: AnnouncedSiteStatus): void {
    this.#own = status;
    this.#others.update();
  }

  /**
   * The pods of a site that have been ready for long enough. Returns none while another pod is about to qualify, so
   * that it gets its share of shards too.
   */
  steady(site: string): string[] {
    const nowMs = this.#parts.monotonicMs();
    const takers = this.#takersIn(site);
    const isSoon = takers.some(([, { steadyAtMs }]) => steadyAtMs > nowMs && steadyAtMs <= nowMs + READY_MS);
    return isSoon ? [] : takers.filter(([, { steadyAtMs }]) => steadyAtMs <= nowMs).map(([pod]) => pod);
  }

  /** The ready pods of a site. After a failure of the site, only those that have been ready for long enough. */
  trusted(site: string): string[] {
    const nowMs = this.#parts.monotonicMs();
    const takers = this.#takersIn(site);
    return takers.filter(([, each]) => !each.isAfterFailure || each.steadyAtMs <= nowMs).map(([pod]) => pod);
  }

  /** Notes what has changed since the last look. */
  look(): void {
    const { mesh } = this.#parts;
    const nowMs = this.#parts.monotonicMs();
    for (const [pod, { deaths }] of this.#takers)
      if (mesh.deathsOf(pod) > deaths) this.failed(pod);
      else if (this.of(pod)?.takesShards !== true) this.#takers.delete(pod);
    this.#noteProcesses(nowMs);
    for (const pod of this.takers())
      if (!this.#takers.has(pod) && this.of(pod)?.isReady === true) this.#add(pod, nowMs);
  }

  /** Counts a failure against the site of a pod that has died, has become unreachable, or has not taken a shard. */
  failed(pod: string): void {
    const site = this.#takers.get(pod)?.site;
    if (site === undefined) return;
    this.#takers.delete(pod);
    if (this.#failures.countOf(site, SAME_FAILURE_MS) === 0) this.#failures.add(site);
  }

  #noteProcesses(nowMs: number): void {
    const { mesh } = this.#parts;
    const living = [mesh.pod, ...mesh.alivePods()];
    for (const pod of this.#processes.keys())
      if (!living.includes(pod) && mesh.bootOf(pod) === '') this.#processes.delete(pod);
    for (const pod of living) {
      const boot = mesh.bootOf(pod);
      if (this.#processes.get(pod)?.boot !== boot) this.#processes.set(pod, { boot, sinceMs: nowMs });
    }
  }

  #add(pod: string, nowMs: number): void {
    const { mesh, sites } = this.#parts;
    const site = sites.siteOf(pod);
    const wait = (ms: number): number => this.#failures.waitMs(site, ms);
    const heardMs = this.#processes.get(pod)?.sinceMs ?? nowMs;
    const steadyAtMs = Math.max(heardMs + wait(STEADY_MS), nowMs + wait(READY_MS));
    this.#takers.set(pod, {
      site,
      deaths: mesh.deathsOf(pod),
      steadyAtMs,
      isAfterFailure: this.#failures.countOf(site) > 0,
    });
  }

  #takersIn(site: string): [string, Taker][] {
    const takers = [...this.#takers].filter(([pod, each]) => each.site === site && this.of(pod)?.isReady);
    return sortedBy(takers, ([pod]) => [pod]);
  }
}
