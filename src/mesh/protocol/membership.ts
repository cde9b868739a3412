import { MAX_LEASE_SHARE } from '../../common/mesh-limits.ts';
import { flat } from '../../common/flat.ts';
import type { MeshCore } from './core.ts';
import type { ShardParts } from './ownership.ts';
import type { Peer } from './peer.ts';
import type { Probe, ProbeResponse, ShardOwner } from './message.ts';
import type { Prober } from './prober.ts';

/** A refused connection proves that a process has ended only this soon after it closed its stream (protocol §2). */
const REFUSED_AFTER_CLOSE_MS = 1000;
/** Minimum interval between two owner tables sent to a peer whose digest differs. */
const TABLE_INTERVAL_MS = 200;
/**
 * Limits the rate of owner tables: the interval grows so that all peers together get at most this many entries per ms.
 */
const TABLE_OWNERS_PER_MS = 1;
/** Weight of a new sample in the moving average of round trip times. */
const RTT_WEIGHT = 0.125;
/**
 * At most this many refused leases in a response name the owner, so that it stays small. The owner tables name the
 * rest.
 */
const MAX_NAMED_OWNERS = 12;
const MAX_OLD_BOOTS = 16;

export interface MembershipParts extends ShardParts {
  prober: Prober;
}

/** Takes probes and their answers, which show who is alive and renew leases (protocol §2, §4). */
export class Membership {
  readonly #core: MeshCore;
  readonly #parts: MembershipParts;

  constructor(parts: MembershipParts) {
    this.#core = parts.core;
    this.#parts = parts;
  }

  /** Reports peers that have become silent. */
  tick(): void {
    for (const peer of this.#core.peers.values()) this.reportLiveness(peer);
    this.#parts.waits.watchMajority();
  }

  /**
   * Whether a peer in another site has stopped answering. What it sends counts as lost until it answers again, so that a cut in one
   * direction is a full one for both sides (protocol §11).
   */
  isOutOfTouch({ askedAtAwakeMs, pod }: Peer): boolean {
    const { awakeMs, settings } = this.#core;
    return awakeMs - askedAtAwakeMs >= settings.suspectAfterMs && this.#core.isRemote(pod);
  }

  /** Answers a probe. */
  receiveProbe(peer: Peer, message: Probe): void {
    if (peer.oldBoots.has(message.boot)) return;
    const { ownership, prober } = this.#parts;
    if (this.isOutOfTouch(peer)) {
      // The peer is probed at once, since after a full partition each side waits for an answer from the other.
      prober.probeSoon(peer);
      this.answerStranger(peer.pod, message);
      return;
    }
    if (peer.boot === '') this.#adoptBoot(peer, message.boot);
    if (peer.boot === message.boot) this.#recordContact(peer, message);
    else prober.probeSoon(peer);
    prober.probedBy(peer);
    this.#core.keepShards(message.owned);
    const leases = message.owned.map((shard) => ownership.answerLease(peer, message.boot, shard));
    for (const lease of leases.filter(({ owner }) => owner).slice(MAX_NAMED_OWNERS)) lease.owner = undefined;
    const { followsLists, self, suspectAfterMs } = this.#core.settings;
    const maxLeaseMs =
      followsLists && self.role === 'witness' ? Math.ceil(MAX_LEASE_SHARE * suspectAfterMs) : undefined;
    this.#core.sendDatagram(peer, {
      kind: 'probeResponse',
      ...prober.introduce(message.nonce, peer),
      leases,
      maxLeaseMs,
    });
  }

  /** Answers a process that is not a peer. This grants no lease, but shows either side whether its roster was given up. */
  answerStranger(pod: string, { nonce, resets }: Probe): void {
    const { prober, roster } = this.#parts;
    roster.noteResets(resets);
    this.#core.sendDatagram({ pod }, { kind: 'probeResponse', ...prober.introduce(nonce), leases: [] });
  }

  /** Takes the response to one of this pod's probes. */
  receiveResponse(peer: Peer, message: ProbeResponse): void {
    const probe = peer.probes.get(message.nonce);
    if (probe === undefined || peer.oldBoots.has(message.boot)) return;
    const sentAtMs = probe.atMs;
    peer.probes.delete(message.nonce);
    if (peer.boot !== message.boot) {
      // The response may be late and come from a former process, unless the probe was sent after the current one was first seen.
      if (peer.boot !== '' && sentAtMs <= peer.bootSinceMs) return;
      this.#adoptBoot(peer, message.boot);
    }
    // The initial round trip time assumes a LAN, so the first sample from another site replaces it.
    const weight = peer.confirmedAtMs === -Infinity && this.#core.isRemote(peer.pod) ? 1 : RTT_WEIGHT;
    peer.confirmedAtMs = Math.max(peer.confirmedAtMs, sentAtMs);
    this.#parts.prober.answered(peer, probe);
    if (sentAtMs > peer.refusedAtMs) forgetRefusal(peer);
    peer.rttMs += (this.#core.nowMs - sentAtMs - peer.rttMs) * weight;
    this.#recordContact(peer, message);
    const { roster, ownership } = this.#parts;
    const isVoter = message.roster === roster.number && roster.isVoter(peer.pod, message.voterId);
    // The lease is cut to the voter's limit: sites are configured separately, so it may call this pod dead sooner.
    peer.maxLeaseMs = message.maxLeaseMs ?? Infinity;
    const fromMs = sentAtMs - Math.max(0, this.#core.settings.isolationAfterMs - peer.maxLeaseMs);
    ownership.receiveLeaseAnswers(peer, fromMs, isVoter && !roster.conflictsWith(peer), message.leases);
  }

  /** Takes the first frame of a stream. Its sender is alive, so this is the peer's current process. */
  receiveHello(peer: Peer, boot: string, voterId: string): void {
    if (peer.boot !== boot) this.#adoptBoot(peer, boot);
    forgetRefusal(peer);
    peer.voterId = flat(voterId);
    if (peer.link !== undefined) peer.link.greeted = true;
  }

  /** Notes the end of a stream. `how` is `remote` if the peer closed it. */
  streamClosed(peer: Peer, how: 'remote' | 'error'): void {
    peer.link = undefined;
    peer.closedAtMs = how === 'remote' ? this.#core.nowMs : -Infinity;
  }

  /** A refused connection right after the peer closed its stream proves that its process has ended, unless a tunnel may have caused both. */
  connectRefused(peer: Peer): void {
    if (!this.#core.settings.trustReset || peer.link !== undefined) return;
    if (this.#core.nowMs - peer.closedAtMs > REFUSED_AFTER_CLOSE_MS) return;
    peer.refusedAtMs = this.#core.nowMs;
    if (this.#core.isRemote(peer.pod)) return;
    peer.exitedAtMs = this.#core.nowMs;
    this.reportLiveness(peer);
    this.#core.wakeAt(this.#core.nowMs);
  }

  /** Sends all known owners. */
  sendTable(peer: Peer): void {
    const owners: ShardOwner[] = [];
    for (const { shard, owner } of this.#core.shards.values())
      if (owner !== undefined) owners.push({ shard, owner: owner });
    if (this.#core.sendFrame(peer, { kind: 'table', owners })) peer.tableSentAtMs = this.#core.nowMs;
  }

  /** Reports to the program whether the peer is alive, if that has changed. */
  reportLiveness(peer: Peer): void {
    const death = this.#parts.evidence.peerDeath(peer);
    const alive = death === undefined && peer.boot !== '';
    if (alive) this.#core.wakeAt(this.#core.nowMs + Math.max(1, this.#parts.evidence.untilSuspectMs(peer)));
    if (alive === peer.reportedAlive) return;
    peer.reportedAlive = alive;
    peer.reportedAtMs = this.#core.nowMs;
    const reason = death ?? `${peer.pod} responds`;
    const isIsolated = !this.#parts.evidence.hearsMajority(this.#parts.roster);
    this.#core.emit({ kind: 'member', pod: peer.pod, alive, reason, isIsolated });
  }

  #recordContact(peer: Peer, message: Probe | ProbeResponse): void {
    this.#core.recordContact(peer, message.boot);
    this.#watchStream(peer, message);
    peer.roster = message.roster;
    peer.rosterDigest = message.rosterDigest;
    this.#parts.roster.noteResets(message.resets);
    if (peer.voterId !== message.voterId) {
      peer.voterId = flat(message.voterId);
      this.#parts.roster.bindPeer(peer);
    }
    const differs = message.tableDigest !== this.#parts.ownership.tableDigest >>> 0;
    const { nowMs, peers, shards } = this.#core;
    const intervalMs = Math.max(TABLE_INTERVAL_MS, (peers.size * shards.size) / TABLE_OWNERS_PER_MS);
    if (differs && nowMs - peer.tableSentAtMs >= intervalMs) this.sendTable(peer);
  }

  #watchStream({ frames, link, pod, streamWatch }: Peer, { stream }: Probe | ProbeResponse): void {
    const wasStuck = streamWatch.isStuck;
    streamWatch.compare(frames, stream, this.#core.nowMs);
    if (streamWatch.isStuck !== wasStuck) this.#core.emit({ kind: 'stream', pod, isStuck: !wasStuck });
    if (!stream || link?.greeted !== true) return;
    if (wasStuck && streamWatch.isIncomingStuck) link.expired.declare(frames.received, stream.sent);
    if (stream.expired && link.expired.noteReport(stream.expired, frames.sent))
      this.#core.emit({ kind: 'expired', pod, frames: stream.expired });
  }

  #adoptBoot(peer: Peer, boot: string): void {
    if (peer.boot !== '') peer.oldBoots.add(peer.boot);
    for (const old of peer.oldBoots) {
      if (peer.oldBoots.size <= MAX_OLD_BOOTS) break;
      peer.oldBoots.delete(old);
    }
    peer.boot = flat(boot);
    peer.bootSinceMs = this.#core.nowMs;
    forgetRefusal(peer);
    peer.heardAtAwakeMs = this.#core.awakeMs;
    peer.voterId = '';
    peer.heldShards.clear();
    if (peer.link !== undefined) peer.link.greeted = false;
  }
}

function forgetRefusal(peer: Peer): void {
  peer.refusedAtMs = -Infinity;
  peer.exitedAtMs = -Infinity;
}
