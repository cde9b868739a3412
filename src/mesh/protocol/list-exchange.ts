import { MAX_SITES } from '../../common/mesh-limits.ts';
import type { MeshCore } from './core.ts';
import type { ListOffer } from './message.ts';
import type { Peer, PeerLink } from './peer.ts';
import { compareLists, faultOf, type SiteList } from './site-list.ts';

/** What has passed over one stream, by site. It ends with the stream, so a process that is gone leaves no dispute behind. */
interface Exchanged {
  received: Map<string, ListOffer>;
  sent: Map<string, ListOffer>;
}

/** Tells peers and guests which lists this process has in force, and remembers which they have (protocol §11). */
export class ListExchange {
  readonly #core: MeshCore;
  readonly #exchanged = new WeakMap<PeerLink, Exchanged>();

  constructor(core: MeshCore) {
    this.#core = core;
  }

  /** Remembers an offer. `held` is the list of that site in force here. */
  receive({ link, pod }: Peer, offer: ListOffer, held: SiteList | undefined): void {
    if (link === undefined) return;
    const { list } = offer;
    const fault = faultOf(list);
    if (fault !== undefined) {
      this.#core.note('list-refused', { pod }, `ignoring a list from ${pod}: ${fault}`);
      return;
    }
    const { received } = this.#on(link);
    received.delete(list.site);
    for (const oldest of received.keys()) if (received.size >= MAX_SITES) received.delete(oldest);
    // Most offers repeat the list in force, which is kept only once.
    const isHeld = held?.origin === list.origin && compareLists(held, list) === 0;
    received.set(list.site, isHeld ? { ...offer, list: held } : offer);
  }

  /** What a connected process has in force for a site; undefined if it has not said so. */
  offerOf({ link }: Peer, site: string): ListOffer | undefined {
    return link && this.#exchanged.get(link)?.received.get(site);
  }

  /** The offers of all connected processes for a site. */
  offers(site: string): ListOffer[] {
    return this.#core.connectedPeers().flatMap((peer) => this.offerOf(peer, site) ?? []);
  }

  /** Sends an offer to all that have not got it. Proxies send each other only the lists of their own sites, and leave the rest to voters. */
  send(offer: ListOffer): void {
    const { list, isHeard } = offer;
    const isForAll = this.#core.role === 'witness' || list.site === this.#core.site;
    const behind = this.#core.connectedPeers().filter(({ link, role }) => {
      if (link === undefined || !(isForAll || role === 'witness')) return false;
      const { sent } = this.#on(link);
      const last = sent.get(list.site);
      sent.set(list.site, offer);
      return last?.list !== list || last.isHeard !== isHeard;
    });
    this.#core.broadcast(behind, offer);
  }

  #on(link: PeerLink): Exchanged {
    const exchanged = this.#exchanged.get(link) ?? { received: new Map(), sent: new Map() };
    this.#exchanged.set(link, exchanged);
    return exchanged;
  }
}
