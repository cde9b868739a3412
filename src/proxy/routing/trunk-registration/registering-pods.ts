import { sortedBy } from '../../../common/order.ts';
import { shardHash } from '../../../dialog/addresses/token.ts';
import type { Sites } from '../../base/sites.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ReachTable } from '../../cluster/reach/reach-table.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { RegisteredServers, Registration } from '../../cluster/registered-trunks/registered-servers.ts';

export interface RegisteringPodsParts {
  readonly mesh: MeshView;
  readonly reach: ReachTable;
  readonly siteReach: SiteReach;
  readonly registered: RegisteredServers;
  readonly sites: Sites;
}

/**
 * Says which pod of this site has to register at a target, by the owners of the shards at one moment. All pods come to the same result.
 * A move sends every call of the target a re-INVITE, so a registration stays where it is for as long as its pod owns a shard.
 */
export class RegisteringPods {
  /** The other sites that own shards, each of which has a registration of its own. */
  readonly otherSites: readonly string[];
  readonly #parts: RegisteringPodsParts;
  readonly #shards: readonly string[];
  /** The process of each pod that owns a shard. */
  readonly #boots = new Map<string, string>();

  /** `shards` are in the same order at all pods. */
  constructor(parts: RegisteringPodsParts, shards: readonly string[]) {
    const { mesh, siteReach, sites } = parts;
    const places = new Set(shards.map((shard) => siteReach.placeOf(shard).site));
    this.#parts = parts;
    this.#shards = shards;
    this.otherSites = [...places].filter((site) => site !== sites.own).sort();
    for (const { boot, pod } of shards.flatMap((shard) => mesh.ownerOf(shard) ?? []))
      this.#boots.set(pod, boot);
  }

  /**
   * The pod that has to register at a target, given its `present` registration. Undefined if no pod of this site owns a
   * shard.
   */
  at(target: string, present: Registration | undefined): string | undefined {
    return present && this.#stays(present) ? present.pod : this.#byShard(target);
  }

  #stays(registration: Registration): boolean {
    const { mesh, reach, registered } = this.#parts;
    const { acceptedMs, boot, pod, target } = registration;
    const ownsShard = pod === mesh.pod ? this.#boots.has(pod) : this.#boots.get(pod) === boot;
    const entries = reach.keysOfTarget(target).map((key) => reach.entryOf(pod, key));
    // Only faults since the REGISTER count: a carrier that admits only the registered pod has looked broken before it.
    const isCutOff = entries.every((entry) => entry?.isBroken === true && entry.sinceMs > acceptedMs);
    return registered.isKept(registration) && ownsShard && (entries.length === 0 || !isCutOff);
  }

  /**
   * The owner of the shard to which the target's name hashes, or of the next suitable shard. Shards whose owners do not
   * reach the target come last. So do shards whose home is another site, since they come and go.
   */
  #byShard(target: string): string | undefined {
    const { mesh, reach, siteReach, sites } = this.#parts;
    const first = parseInt(shardHash(target), 16) % this.#shards.length;
    const here = [...this.#shards.slice(first), ...this.#shards.slice(0, first)].filter(
      (shard) => siteReach.placeOf(shard).site === sites.own,
    );
    const servers = reach.keysOfTarget(target);
    const [shard] = sortedBy(here, (each) => {
      const { pod = '' } = mesh.ownerOf(each) ?? {};
      const misses = reach.missesAll(pod, servers);
      const isUnheard = misses && servers.every((key) => reach.entryOf(pod, key)?.state === 'silent');
      return [misses, isUnheard, sites.homeOf(each) !== sites.own];
    });
    return shard === undefined ? undefined : mesh.ownerOf(shard)?.pod;
  }
}
