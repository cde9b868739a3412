import type { MeshCore } from './core.ts';
import type { Peer } from './peer.ts';
import type { ShardState } from './shard-state.ts';

/** How long a pod that counts as dead may still come back and finish what it has begun, in ms (protocol §4). */
export const STALL_LIMIT_MS = 5_000;

/** How long an owner may report that it hears nobody, although its probes were answered, as a share of `suspectAfter` (protocol §2). */
const DEAF_SHARE = 0.5;

/** A pod that hears the others again has reopened its streams and brought its records after this time, in ms. */
const RECOVERY_MS = 4_000;

/** Judges which processes are dead in this pod's view (protocol §2). */
export class Evidence {
  readonly #core: MeshCore;

  constructor(core: MeshCore) {
    this.#core = core;
  }

  /** Why a peer's current process counts as dead; undefined if it does not. */
  peerDeath(peer: Peer): string | undefined {
    if (peer.exitedAtMs > -Infinity) return `${peer.pod} closed its stream and refuses connections`;
    const silent = this.#core.awakeMs - peer.heardAtAwakeMs;
    return silent >= this.#core.settings.suspectAfterMs ? `${peer.pod} is silent` : undefined;
  }

  /** Why the newest known owner counts as dead; undefined if it does not, or if there is none. */
  ownerDeath(state: ShardState): string | undefined {
    const { owner, deafSinceAwakeMs } = state;
    if (owner === undefined) return undefined;
    if (owner.pod === this.#core.pod)
      return this.ownerHasRestarted(state) ? `${owner.pod} has restarted` : undefined;
    const peer = this.#core.peers.get(owner.pod);
    if (peer === undefined) return this.#formerPeerDeath(owner.pod);
    if (this.#deafFor(deafSinceAwakeMs) >= (1 + DEAF_SHARE) * this.#core.settings.suspectAfterMs)
      return `${owner.pod} ${peer.streamWatch.isStuck ? 'cannot use its streams' : 'receives no probe responses'}`;
    if (this.ownerHasRestarted(state)) return `${owner.pod} has restarted`;
    if (peer.exitedAtMs > -Infinity && peer.boot !== owner.boot && peer.boot !== '') return undefined;
    return this.peerDeath(peer);
  }

  /** Whether the pod of the newest known owner runs a later process by now. */
  ownerHasRestarted({ owner, ownerSinceMs }: ShardState): boolean {
    if (owner === undefined) return false;
    if (owner.pod === this.#core.pod) return owner.boot !== this.#core.boot;
    const peer = this.#core.peers.get(owner.pod);
    return peer !== undefined && peer.boot !== owner.boot && isOlder(owner.boot, peer, ownerSinceMs);
  }

  /** Whether the owner's process has closed its stream and refused a connection, in whichever site. */
  ownerRefuses({ owner }: ShardState): boolean {
    const peer = this.#core.peers.get(owner?.pod ?? '');
    return peer !== undefined && peer.boot === owner?.boot && peer.refusedAtMs > -Infinity;
  }

  /**
   * Whether this voter no longer renews the lease of an owner that seems deaf. It withholds the lease for a whole `suspectAfter` before it
   * calls the owner dead: a response that does arrive must not renew a lease after the shard was granted to another pod.
   */
  withholds({ deafSinceAwakeMs }: ShardState): boolean {
    return this.#deafFor(deafSinceAwakeMs) >= DEAF_SHARE * this.#core.settings.suspectAfterMs;
  }

  /**
   * A removed peer counts as dead only `suspectAfter` after its removal, since its lease may have been renewed until
   * then.
   */
  #formerPeerDeath(pod: string): string | undefined {
    const sinceMs = this.#core.awakeMs - this.#core.removedAtAwakeMs(pod);
    return sinceMs >= this.#core.settings.suspectAfterMs ? `${pod} is not a member` : undefined;
  }

  #deafFor(sinceAwakeMs: number): number {
    return this.#core.awakeMs - sinceAwakeMs;
  }

  /** Whether a pod is this one, or a peer that has been heard from recently. */
  alive(pod: string): boolean {
    const peer = this.#core.peers.get(pod);
    return (
      pod === this.#core.pod || (peer !== undefined && peer.boot !== '' && this.peerDeath(peer) === undefined)
    );
  }

  /** Whether anything has come from enough voters lately. Answers that come too late for a lease count, too. */
  hearsMajority({ majority, members }: { majority: number; members: readonly { pod: string }[] }): boolean {
    return members.filter(({ pod }) => this.alive(pod)).length >= majority;
  }

  /** Whether a peer is silent without proof that its process has ended, so that it may still carry calls. */
  isSilent(pod: string): boolean {
    return !this.alive(pod) && this.#core.peers.get(pod)?.exitedAtMs === -Infinity;
  }

  /** Whether a peer has been heard for `suspectAfter` without answering a probe. No stream to it can work. */
  isDeaf({ askedAtAwakeMs, reportedAlive, reportedAtMs }: Peer): boolean {
    const { awakeMs, nowMs, settings } = this.#core;
    return (
      reportedAlive && Math.min(awakeMs - askedAtAwakeMs, nowMs - reportedAtMs) >= settings.suspectAfterMs
    );
  }

  /** Whether this pod hears a majority of the voters, but no majority hears this pod. */
  isUnheard({ majority, members }: { majority: number; members: readonly { pod: string }[] }): boolean {
    const living = members.filter(({ pod }) => this.alive(pod)).map(({ pod }) => this.#core.peers.get(pod));
    return (
      living.length >= majority && living.filter((peer) => !peer || !this.isDeaf(peer)).length < majority
    );
  }

  /** Whether no majority has answered for this long, by default for longer than a stall, while enough voters may be running to elect other owners (protocol §4). */
  isCutOff(
    { majority, members }: { majority: number; members: readonly { pod: string }[] },
    forMs: number = STALL_LIMIT_MS,
  ): boolean {
    let answering = members.length;
    let running = 0;
    for (const { pod } of members) {
      const peer = this.#core.peers.get(pod);
      if (!peer) continue;
      if (this.#core.awakeMs - peer.askedAtAwakeMs > forMs) answering--;
      if (peer.exitedAtMs === -Infinity) running++;
    }
    return answering < majority && running >= majority;
  }

  /**
   * The silent, deaf or stuck proxies that are members or have been heard once. A proxy that is back counts until that
   * is reported.
   */
  silentProxies(isMember: (pod: string) => boolean): string[] {
    return [...this.#core.peers.values()]
      .filter(({ boot, pod, role }) => role === 'proxy' && (boot !== '' || isMember(pod)))
      .filter((peer) => this.isSilent(peer.pod) || (this.alive(peer.pod) && !this.#isInTouch(peer)))
      .map(({ pod }) => pod);
  }

  #isInTouch(peer: Peer): boolean {
    const hasRecovered = this.#core.awakeMs - peer.deafUntilAwakeMs >= RECOVERY_MS;
    return peer.reportedAlive && hasRecovered && !this.isDeaf(peer);
  }

  /** How many streams with the living proxies of this pod's site are stuck. */
  stuckStreams(): number {
    let count = 0;
    for (const { pod, role, streamWatch } of this.#core.peers.values())
      if (streamWatch.isStuck && role === 'proxy' && this.alive(pod) && !this.#core.isRemote(pod)) count++;
    return count;
  }

  /** The boot id of a peer's current process; '' if none is known, or it has provably ended. */
  bootOf(pod: string): string {
    const peer = this.#core.peers.get(pod);
    return peer?.exitedAtMs === -Infinity ? peer.boot : '';
  }

  /** Milliseconds until this peer counts as dead if it stays silent. */
  untilSuspectMs(peer: Peer): number {
    return peer.heardAtAwakeMs + this.#core.settings.suspectAfterMs - this.#core.awakeMs;
  }
}

/**
 * Whether the process `boot` is older than the peer's current process: it is among the peer's former boots, or it was
 * known as an owner before the current process answered.
 */
function isOlder(boot: string, peer: Peer, knownAtMs: number): boolean {
  return peer.boot !== '' && (peer.oldBoots.has(boot) || peer.confirmedAtMs > knownAtMs);
}
