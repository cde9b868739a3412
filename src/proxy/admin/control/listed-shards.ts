import { siteOfVoter } from '../../../common/voter-names.ts';
import type { ProgramEffect } from '../../../mesh/node/mesh-node.ts';
import type { MeshReport, SiteList } from '../../../mesh/protocol/index.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { LiveConfig } from '../../base/live-config.ts';

/** The group of shards that no list names, but that still have calls. No route can name it, so they get no new ones. */
const REMOVED_GROUP = '(removed)';
/** Shards that come or go within this time make one change of the config, in ms. */
const COALESCE_MS = 50;
/** For at most this many pods, the site is remembered after their list has dropped them, since calls still name them. */
const MAX_FORMER_PODS = 256;

/** Keeps `shards`, `shardGroups` and `siteMap` of the config equal to the union of the sites' lists (protocol §11). */
export class ListedShards {
  readonly #live: LiveConfig;
  readonly #node: { report(): MeshReport };
  readonly #wheel: TimingWheel;
  #known: ReadonlySet<string> = new Set();
  #pods: ReadonlyMap<string, string> = new Map();
  #isDue = false;

  constructor(live: LiveConfig, node: { report(): MeshReport }, wheel: TimingWheel) {
    this.#live = live;
    this.#node = node;
    this.#wheel = wheel;
    this.#apply();
  }

  /** Takes an effect of the mesh, before the pod acts on it. */
  update(effect: ProgramEffect): void {
    if (effect.kind === 'lists') this.#apply();
    else if (effect.kind === 'dropped' || (effect.kind === 'owner' && !this.#known.has(effect.shard)))
      this.#applySoon();
  }

  #applySoon(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#wheel.set(COALESCE_MS, () => {
      this.#isDue = false;
      this.#apply();
    });
  }

  #apply(): void {
    const report = this.#node.report();
    const lists = report.lists?.held ?? [];
    const listed = lists.flatMap(({ site, shards }) => shards.map((shard) => ({ ...shard, site })));
    const groups = new Map(listed.map(({ shard, group }) => [shard, group]));
    for (const { shard } of report.shards) if (!groups.has(shard)) groups.set(shard, REMOVED_GROUP);
    this.#known = new Set(groups.keys());
    this.#pods = this.#sitesOfPods(lists);
    const voters = report.members.flatMap(({ pod, role }) => {
      const site = role === 'witness' ? siteOfVoter(pod) : undefined;
      return site === undefined ? [] : [[pod, site] as const];
    });
    this.#live.replace({
      ...this.#live.current,
      shards: [...groups.keys()],
      shardGroups: Object.fromEntries([...groups].filter(([, group]) => group !== '')),
      siteMap: {
        pods: Object.fromEntries([...this.#pods, ...voters]),
        shards: Object.fromEntries(listed.map(({ shard, site }) => [shard, site])),
      },
    });
  }

  #sitesOfPods(lists: readonly SiteList[]): Map<string, string> {
    const listed = new Map(lists.flatMap(({ site, pods }) => pods.map(({ pod }) => [pod, site] as const)));
    const sites = new Set(lists.map(({ site }) => site));
    const former = [...this.#pods].filter(([pod, site]) => !listed.has(pod) && sites.has(site));
    return new Map([...former.slice(-MAX_FORMER_PODS), ...listed]);
  }
}

/**
 * Adds to a reloaded config the shards and sites that the running config has learned from the sites' lists, if it
 * follows them as a fixed voter does.
 */
export function withListedShards(
  read: ProxyConfig,
  { shardGroups, shards, siteMap }: ProxyConfig,
): ProxyConfig {
  return siteMap ? { ...read, shardGroups, shards, siteMap } : read;
}
