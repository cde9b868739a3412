import type { TakeoverLayer } from '../takeover/layer.ts';
import type { Orders } from './orders.ts';
import { RecentFailures } from './recent-failures.ts';

/** How long the same processes must have run before shards are rebalanced, in ms. */
export const STEADY_MS = 15_000;
/** The pause after a shard has changed its owner, in ms. All pods announce their standing within it. */
const PAUSE_MS = 2_000;

/** The pods that share shards evenly with this one, and those shards. */
export interface Pool {
  readonly shards: readonly string[];
  admits(pod: string): boolean;
  /** Each kind of shards is shared by itself. */
  kindOf(shard: string): string;
  /** Notes what has changed since the last look. */
  look(): void;
}

/** Dependencies of `Steadiness`. */
export interface SteadinessParts extends TakeoverLayer {
  readonly orders: Orders;
  readonly pool: Pool;
}

/** Which pods of the pool can get shards, and whether they and the owners of the shards have stayed the same for long enough. */
export class Steadiness {
  readonly #parts: SteadinessParts;
  readonly #monotonicMs: () => number;
  /** For each receiver at the last look, how often it had counted as dead. */
  #deaths = new Map<string, number>();
  readonly #failures: RecentFailures;
  #processes = '';
  #epochs = 0;
  #steadyAtMs = Infinity;
  #restedAtMs = Infinity;

  constructor(parts: SteadinessParts, monotonicMs: () => number) {
    this.#parts = parts;
    this.#monotonicMs = monotonicMs;
    this.#failures = new RecentFailures(monotonicMs);
  }

  /** The pods of the pool that are alive, and neither cordoned nor known to shut down. This pod is among them. */
  get receivers(): string[] {
    const { leaving, mesh, orders, pool } = this.#parts;
    const isWilling = (pod: string): boolean =>
      !leaving.has(pod) && orders.valueOf('cordon', pod) === undefined && pool.admits(pod);
    return [mesh.pod, ...mesh.alivePods()].filter(isWilling).sort();
  }

  /** Whether the receivers have been the same processes for long enough. */
  get isSteady(): boolean {
    return this.#monotonicMs() >= this.#steadyAtMs;
  }

  /** Whether every shard of the pool has had the same living owner for a moment. */
  get areShardsAtRest(): boolean {
    const { mesh, pool } = this.#parts;
    const haveOwners = pool.shards.every((shard) => mesh.isUp(mesh.ownerOf(shard)?.pod));
    return haveOwners && this.#monotonicMs() >= this.#restedAtMs;
  }

  /** Notes what has changed since the last look. */
  look(): void {
    const { mesh, pool } = this.#parts;
    pool.look();
    for (const [pod, deaths] of this.#deaths) if (mesh.deathsOf(pod) > deaths) this.failed(pod);
    const { receivers } = this;
    this.#deaths = new Map(receivers.map((pod) => [pod, mesh.deathsOf(pod)]));
    const processes = receivers.map((pod) => `${pod} ${mesh.bootOf(pod)}`).join();
    if (processes !== this.#processes) this.#waitAgain();
    this.#processes = processes;
    const epochs = pool.shards.reduce((sum, shard) => sum + (mesh.ownerOf(shard)?.epoch ?? 0), 0);
    if (epochs !== this.#epochs) this.#restedAtMs = this.#monotonicMs() + PAUSE_MS;
    this.#epochs = epochs;
  }

  /** A pod has died, has stalled, or has not taken a shard. */
  failed(pod: string): void {
    this.#failures.add(pod);
    this.#waitAgain();
  }

  #waitAgain(): void {
    const waits = this.receivers.map((pod) => this.#failures.waitMs(pod, STEADY_MS));
    this.#steadyAtMs = this.#monotonicMs() + Math.max(STEADY_MS, ...waits);
  }
}
