import type { MeshCore } from './core.ts';
import type { ShardParts } from './ownership.ts';
import { isUnanswered, type Peer } from './peer.ts';

/** Every peer is probed at least this often: a voter drops a removed shard if nobody has asked for its lease for 10 s. */
const MAX_SPARED_MS = 8000;

/**
 * Halves the probes of a large cluster at rest (protocol §2). The members form a ring in the order of their names. Each probes those that
 * follow it until it has a majority, and the others probe it. A probe and its answer show both pods that the other is alive.
 */
export class ProbeRing {
  readonly #core: MeshCore;
  readonly #parts: ShardParts;
  /** When something last changed that all peers must learn. Only peers that have answered a later probe may be spared. */
  #changedAtMs = -Infinity;
  #tableDigest = 0;

  constructor(parts: ShardParts) {
    this.#core = parts.core;
    this.#parts = parts;
  }

  /** Has all peers probed until each has answered, since they must learn that a trouble of this pod is over. */
  includeAll(): void {
    this.#changedAtMs = this.#core.nowMs;
  }

  /** The peers that a round can leave out. A pod without shards needs no majority, so it probes the same half whoever answers. */
  spared(needsLease: boolean): Set<Peer> {
    const { ownership } = this.#parts;
    // After a change of owners, all peers are probed: only a later answer can prove that an owner has since restarted.
    if (ownership.tableDigest !== this.#tableDigest) this.includeAll();
    this.#tableDigest = ownership.tableDigest;
    const sinceMs = Math.max(this.#changedAtMs, this.#core.nowMs - MAX_SPARED_MS);
    const needless = this.#core.settings.followsLists
      ? this.#besideFixedVoters()
      : this.#beyondMajority(needsLease);
    return new Set(needless.filter((peer) => peer.confirmedAtMs > sinceMs && this.#answers(peer)));
  }

  #beyondMajority(needsLease: boolean): Peer[] {
    const { roster } = this.#parts;
    if (!(needsLease ? roster.selfVotes : roster.isMember(this.#core.pod))) return [];
    return this.#following(roster.members)
      .filter((peer) => !needsLease || this.#renewsLeases(peer))
      .slice(roster.majority - 1);
  }

  /**
   * The peers that can be spared if the voters are fixed. The ring then consists of the proxies. Each proxy probes all
   * voters, so a voter need not probe any proxy.
   */
  #besideFixedVoters(): Peer[] {
    const { peers, pod, role } = this.#core;
    const proxies = [...peers.values()].filter((peer) => peer.role === 'proxy');
    if (role === 'witness') return proxies;
    return this.#following([...proxies, { pod }]).slice(Math.ceil(proxies.length / 2));
  }

  /** The others in a ring, beginning with the one after this pod. */
  #following(ring: readonly { pod: string }[]): Peer[] {
    const names = ring.map(({ pod }) => pod).sort();
    const own = names.indexOf(this.#core.pod);
    return [...names.slice(own + 1), ...names.slice(0, own)].flatMap(
      (pod) => this.#core.peers.get(pod) ?? [],
    );
  }

  #renewsLeases(peer: Peer): boolean {
    const { roster } = this.#parts;
    return this.#answers(peer) && peer.roster === roster.number && roster.isVoter(peer.pod, peer.voterId);
  }

  #answers(peer: Peer): boolean {
    return this.#parts.evidence.alive(peer.pod) && !isUnanswered(peer);
  }
}
