import { firstOwners, type PlacedConfig } from '../../common/first-owners.ts';
import { isIPv4, scopeOf } from '../../common/ip-address.ts';
import { NetworkList } from '../../runtime/network-list.ts';
import type { SiteMap } from '../../schema/config/proxy-config.ts';
import { NO_SITE } from '../../policy/sites/view.ts';
import type { LiveConfig } from './live-config.ts';

/** The sites of pods and shards, and what this pod can reach in other sites (protocol §11). */
export class Sites {
  /** The site of this pod. */
  readonly own: string;
  /** Whether the cluster has sites. */
  readonly exist: boolean;
  #pods: ReadonlyMap<string, string> = new Map();
  #shards: ReadonlyMap<string, string> = new Map();
  #names: ReadonlySet<string> = new Set();
  #reachable = new NetworkList();

  constructor(live: LiveConfig) {
    this.own = live.current.site ?? NO_SITE;
    this.exist = this.own !== NO_SITE;
    live.follow(['placement', 'roster', 'shardGroups', 'shards', 'siteMap'], (config) => {
      const { pods, shards } = config.siteMap ?? staticSiteMap(config);
      this.#pods = new Map(Object.entries(pods));
      this.#shards = new Map(Object.entries(shards));
      this.#names = new Set([...this.#pods.values(), ...this.#shards.values()]);
    });
    live.follow(['sites'], ({ sites }) => {
      this.#reachable = new NetworkList(sites?.reachable);
    });
  }

  /** The names of all known sites, in order. */
  get all(): string[] {
    return [...new Set(this.#pods.values())].sort();
  }

  /** Whether any pod or shard belongs to the given site. */
  has(site: string): boolean {
    return this.#names.has(site);
  }

  /** The site of a pod; this pod's own site if it is unknown. */
  siteOf(pod: string): string {
    return this.#pods.get(pod) ?? this.own;
  }

  isLocal(pod: string): boolean {
    return this.siteOf(pod) === this.own;
  }

  /** The site to which a shard returns. If that is unknown, it is this pod's own site. */
  homeOf(shard: string): string {
    return this.#shards.get(shard) ?? this.own;
  }

  /**
   * The site of an address that `pod` sends to or hears from, if the config assigns it to no site. A private address
   * belongs to the site of that pod. Host names count as private, since they are not resolved here.
   */
  siteAt(address: string, pod: string): string {
    if (!this.exist || address === 'localhost') return NO_SITE;
    return isName(address) || scopeOf(address) === 'private' ? this.siteOf(pod) : NO_SITE;
  }

  /** Whether the pods of `from` may send to an address that belongs to `site`. */
  reaches(site: string, address: string, from: string = this.own): boolean {
    if (site === NO_SITE || site === from) return true;
    return this.isShared(address);
  }

  /** Whether an address means the same host in all sites. */
  isShared(address: string): boolean {
    return isSharedAddress(address, this.#reachable);
  }

  /** The site of a destination that the config assigns to no site: this pod's site, unless all sites reach the address. */
  impliedBy(address: string): string {
    return this.siteAt(address, '') === NO_SITE || this.#reachable.has(address) ? NO_SITE : this.own;
  }
}

/** Whether an address means the same host in all sites, if the networks in `reachable` are routed between them. */
export function isSharedAddress(address: string, reachable: NetworkList): boolean {
  return !isName(address) && (scopeOf(address) === 'public' || reachable.has(address));
}

function isName(host: string): boolean {
  return !isIPv4(host) && !host.includes(':');
}

/** Without an operator, a shard belongs to the site of its first owner. */
function staticSiteMap(config: PlacedConfig): SiteMap {
  const pods = config.roster.members.flatMap(({ pod, site }) =>
    site === undefined ? [] : [[pod, site] as const],
  );
  const homes = [...firstOwners(config)].map(([shard, { site }]) => [shard, site] as const);
  return { pods: Object.fromEntries(pods), shards: Object.fromEntries(homes) };
}
