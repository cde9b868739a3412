import type { MeshCore } from './core.ts';
import type { Evidence } from './evidence.ts';
import type { ListExchange } from './list-exchange.ts';
import type { ListOffer } from './message.ts';
import type { Peer } from './peer.ts';
import { compareLists, hasSameContent, namesPod, type SiteList } from './site-list.ts';

export interface ListChoiceParts {
  core: MeshCore;
  evidence: Evidence;
  exchange: ListExchange;
}

/** What has been offered for a site. */
export interface Choice {
  /** The lists that may replace the one in force, the best first. */
  better: SiteList[];
  /** Whether the pods of two origins are heard. */
  isClaimed: boolean;
}

/** Decides which list of a site is the best (protocol §11). */
export class ListChoice {
  readonly #parts: ListChoiceParts;

  constructor(parts: ListChoiceParts) {
    this.#parts = parts;
  }

  /**
   * Finds the lists that are better than `held`, the one in force. `own` is from this pod's operator, for its own site.
   */
  choose(site: string, held: SiteList | undefined, own: SiteList | undefined): Choice {
    const offers = this.#parts.exchange.offers(site);
    const heard = new Set(offers.filter(({ isHeard }) => isHeard).map(({ list }) => list.origin));
    if (own !== undefined) heard.add(own.origin);
    else if (held !== undefined && this.hears(held)) heard.add(held.origin);
    const origin = own?.origin ?? this.#originAmong(offers, held, heard);
    const lists = new Set([...(own ? [own] : []), ...offers.map(({ list }) => list)]);
    const newer = [...lists]
      .filter((list) => list.origin === origin && (held?.origin !== origin || compareLists(list, held) > 0))
      .sort((a, b) => compareLists(b, a));
    // A new number alone is not worth a frame to every peer and a write to every disk.
    const isRepeated =
      own !== undefined && held !== undefined && newer[0] === own && hasSameContent(own, held);
    return { better: isRepeated ? [] : newer, isClaimed: heard.size > 1 };
  }

  /** Whether this process is a pod of the list, or hears one. */
  hears(list: SiteList): boolean {
    return this.#hasFollower(list, ({ pod }) => this.#parts.evidence.alive(pod));
  }

  /**
   * Chooses the origin, that is, the SipCluster, whose lists count. A site keeps its origin until nobody hears any of
   * its pods.
   */
  #originAmong(
    offers: readonly ListOffer[],
    held: SiteList | undefined,
    heard: ReadonlySet<string>,
  ): string | undefined {
    const mayLive = (peer: Peer): boolean => this.#parts.evidence.peerDeath(peer) === undefined;
    if (held !== undefined && (heard.has(held.origin) || this.#hasFollower(held, mayLive)))
      return held.origin;
    const [living] = heard;
    return living ?? (held ?? offers[0]?.list)?.origin;
  }

  /**
   * Whether the list names this pod, or a peer that passes `counts`. A peer that offers another origin has been adopted
   * by a new SipCluster, and is left out.
   */
  #hasFollower(list: SiteList, counts: (peer: Peer) => boolean): boolean {
    const { core, exchange } = this.#parts;
    if (namesPod(list, core.pod)) return true;
    return list.pods.some(({ pod }) => {
      const peer = core.peers.get(pod);
      if (peer === undefined || !counts(peer)) return false;
      return (exchange.offerOf(peer, list.site)?.list ?? list).origin === list.origin;
    });
  }
}
