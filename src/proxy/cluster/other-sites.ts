import { TAKEOVER_AFTER_MS } from '../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import { NO_SITE, type Sites } from '../base/sites.ts';
import type { MeshView } from './mesh-view.ts';

/** How long after a site is heard again the postponed actions begin, in ms: its streams may not be open before. */
const SETTLE_MS = 1_000;
const STEP_MS = 20;
const ACTIONS_PER_STEP = 20;
/** Beyond this number of postponed actions for a site, the oldest is dropped. */
const MAX_POSTPONED = 20_000;

/** Dependencies of `OtherSites`. */
export interface OtherSiteParts {
  readonly config: Pick<ProxyConfig, 'failover' | 'shards' | 'sites'>;
  readonly mesh: Pick<MeshView, 'alivePods' | 'onAlive' | 'onDeath'>;
  readonly sites: Sites;
}

/** Which other sites this pod hears, and what has to wait until it hears one again (protocol §11). */
export class OtherSites {
  readonly #runtime: Runtime;
  readonly #parts: OtherSiteParts;
  readonly #startedMs: number;
  /** When a pod of each site last counted as dead. */
  readonly #diedMs = new Map<string, number>();
  readonly #postponed = new Map<string, Set<() => void>>();
  readonly #steps: RepeatedTask;
  #isDrained: (site: string) => boolean = () => false;

  constructor(runtime: Runtime, parts: OtherSiteParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#startedMs = runtime.monotonicMs();
    this.#steps = new RepeatedTask(runtime.wheel, STEP_MS, () => this.#step());
    parts.mesh.onDeath((pod) => this.#diedMs.set(parts.sites.siteOf(pod), runtime.monotonicMs()));
    parts.mesh.onAlive(() => {
      if (this.#postponed.size > 0) runtime.wheel.set(SETTLE_MS, this.#steps.wake.bind(this.#steps));
    });
  }

  /** The living pods of a site, without this one. */
  podsIn(site: string): string[] {
    const { mesh, sites } = this.#parts;
    return mesh.alivePods().filter((pod) => sites.siteOf(pod) === site);
  }

  /** Whether this is another site with proxies, of which none is heard. It may be dead, or only cut off, but it has not left the cluster. */
  isSilent(site: string = NO_SITE): boolean {
    const { config, sites } = this.#parts;
    if (site === NO_SITE || site === sites.own || this.podsIn(site).length > 0) return false;
    if (!sites.has(site)) return false;
    return this.#diedMs.has(site) || config.shards.some((shard) => sites.homeOf(shard) === site);
  }

  /** Whether a site has been silent for `takeoverAfter`, so that its calls go on without it. */
  isGone(site: string = NO_SITE): boolean {
    if (!this.isSilent(site)) return false;
    const { failover, sites } = this.#parts.config;
    const heardMs = (this.#diedMs.get(site) ?? this.#startedMs) - failover.suspectAfterMs;
    return this.#runtime.monotonicMs() - heardMs >= (sites?.takeoverAfterMs ?? TAKEOVER_AFTER_MS);
  }

  /** Sets the function that says whether another site is being emptied. */
  followDrains(isDrained: (site: string) => boolean): void {
    this.#isDrained = isDrained;
  }

  /** Whether calls should leave the servers and relays of another site, because it is being emptied. */
  isDrained(site: string = NO_SITE): boolean {
    return (
      site !== NO_SITE &&
      site !== this.#parts.sites.own &&
      this.podsIn(site).length > 0 &&
      this.#isDrained(site)
    );
  }

  /** Calls `action` when a silent site is heard again, at a pace that its pods can follow. */
  whenHeard(site: string, action: () => void): void {
    const actions = this.#postponed.get(site) ?? new Set();
    this.#postponed.set(site, actions.add(action));
    const [oldest] = actions;
    if (oldest && actions.size > MAX_POSTPONED) actions.delete(oldest);
  }

  /** Returns whether more actions are due. */
  #step(): boolean {
    const heard = [...this.#postponed].filter(([site]) => !this.isSilent(site));
    for (const [site, actions] of heard) {
      let left = ACTIONS_PER_STEP;
      for (const action of actions) {
        if (left-- === 0) break;
        actions.delete(action);
        action();
      }
      if (actions.size === 0) this.#postponed.delete(site);
    }
    return heard.length > 0;
  }
}
