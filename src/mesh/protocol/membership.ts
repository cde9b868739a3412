import { flat } from '../../common/flat.ts';
import type { MeshCore } from './core.ts';
import type { Peer } from './peer.ts';
import type { Evidence } from './evidence.ts';
import type { OwnedShard, Probe, ProbeResponse, ShardOwner } from './message.ts';
import type { Ownership } from './ownership.ts';
import type { Roster } from './roster.ts';
import type { VoterMemory } from './voter-memory.ts';

/** An unanswered probe is repeated after this share of the interval between probes (protocol §2). */
const REPEAT_SHARE = 0.2;
/** Without records to protect, pods probe each other at this many times the usual interval (protocol §2). */
const REST_FACTOR = 2;
/** They do not while a probe was left unanswered less than this ago, since a machine may be short of CPU time. */
const REST_AFTER_MS = 30_000;
/** Number of unanswered probes that are remembered for each peer. */
const MAX_OUTSTANDING = 32;
/** Shards per probe, so that the response fits into a datagram. */
const OWNED_PER_PROBE = 12;
/** A refused connection proves that a process has ended only this soon after it closed its stream (protocol §2). */
const REFUSED_AFTER_CLOSE_MS = 1000;
/** Minimum interval between two owner tables sent to a peer whose digest differs. */
const TABLE_INTERVAL_MS = 200;
/** Weight of a new sample in the moving average of round trip times. */
const RTT_WEIGHT = 0.125;
const MAX_OLD_BOOTS = 16;
/** Lost members are probed this often, for this long after the last change of the roster. */
const LOST_PROBE_MS = 1000;
const LOST_PROBED_FOR_MS = 86_400_000;

/** Dependencies of the membership. */
export interface MembershipParts {
  core: MeshCore;
  evidence: Evidence;
  roster: Roster;
  memory: VoterMemory;
  ownership: Ownership;
}

/** Exchanges probes, which show who is alive and renew leases (protocol §2, §4). */
export class Membership {
  readonly #core: MeshCore;
  readonly #parts: MembershipParts;
  /** When the first unanswered probe is repeated; Infinity if there is none. */
  repeatAtMs = Infinity;
  #probedAtMs = -Infinity;
  /** When a probe to a living peer was last found unanswered. */
  #doubtedAtMs = -Infinity;
  #lostProbeAtMs = 0;

  constructor(parts: MembershipParts) {
    this.#core = parts.core;
    this.#parts = parts;
  }

  /** Sends the probes that are due, and reports peers that have become silent. Returns whether all peers were probed. */
  tick(): boolean {
    const { ownership } = this.#parts;
    const { nowMs } = this.#core;
    const isRound = ownership.probeNow || nowMs >= this.#probedAtMs + this.#intervalMs();
    if (isRound) {
      ownership.probeNow = false;
      this.#probedAtMs = nowMs;
      this.#probeLost();
    }
    for (const peer of this.#core.peers.values()) {
      if (isRound || nowMs >= peer.repeatAtMs) this.#sendProbes(peer);
      this.reportLiveness(peer);
    }
    this.#core.wakeAt(this.#probedAtMs + this.#intervalMs());
    this.#scheduleRepeat();
    return isRound;
  }

  /** Interval between two rounds of probes. */
  #intervalMs(): number {
    return this.#core.settings.probeIntervalMs * (this.#isAtRest() ? REST_FACTOR : 1);
  }

  #isAtRest(): boolean {
    const { nowMs, shards } = this.#core;
    if (nowMs - this.#doubtedAtMs < REST_AFTER_MS) return false;
    for (const { store } of shards.values()) if (store.size > 0) return false;
    return true;
  }

  /** A response calls off the repetition, so that a pod at rest need not wake up for it. */
  #scheduleRepeat(): void {
    this.repeatAtMs = Infinity;
    for (const peer of this.#core.peers.values())
      this.repeatAtMs = Math.min(this.repeatAtMs, peer.repeatAtMs);
  }

  /** Answers a probe. */
  receiveProbe(peer: Peer, message: Probe): void {
    if (peer.oldBoots.has(message.boot)) return;
    if (peer.boot === '') this.#adoptBoot(peer, message.boot);
    if (peer.boot === message.boot) this.#recordContact(peer, message);
    else this.#sendProbes(peer);
    this.#joinRound();
    const { ownership } = this.#parts;
    const leases = message.owned.map((shard) => ownership.answerLease(peer, message.boot, shard));
    this.#core.sendDatagram(peer, { kind: 'probeResponse', ...this.#introduce(message.nonce), leases });
  }

  /** Answers a process that is not a peer. This grants no lease, but shows either side whether its roster was given up. */
  answerStranger(pod: string, { nonce, resets }: Probe): void {
    this.#parts.roster.noteResets(resets);
    this.#core.sendDatagram({ pod }, { kind: 'probeResponse', ...this.#introduce(nonce), leases: [] });
  }

  /** Takes the response to one of this pod's probes. */
  receiveResponse(peer: Peer, message: ProbeResponse): void {
    const sentAtMs = peer.probes.get(message.nonce);
    if (sentAtMs === undefined || peer.oldBoots.has(message.boot)) return;
    peer.probes.delete(message.nonce);
    if (peer.boot !== message.boot) {
      // The response may be late and come from a former process, unless the probe was sent after the current one was first seen.
      if (peer.boot !== '' && sentAtMs <= peer.bootSinceMs) return;
      this.#adoptBoot(peer, message.boot);
    }
    peer.confirmedAtMs = Math.max(peer.confirmedAtMs, sentAtMs);
    peer.repeatAtMs = Infinity;
    this.#scheduleRepeat();
    if (sentAtMs > peer.exitedAtMs) peer.exitedAtMs = -Infinity;
    peer.rttMs += (this.#core.nowMs - sentAtMs - peer.rttMs) * RTT_WEIGHT;
    this.#recordContact(peer, message);
    const { roster, ownership } = this.#parts;
    const isVoter = message.roster === roster.number && roster.isVoter(peer.pod, message.voterId);
    ownership.receiveLeaseAnswers(peer, sentAtMs, isVoter && !roster.conflictsWith(peer), message.leases);
  }

  /** Takes the first frame of a stream. Its sender is alive, so this is the peer's current process. */
  receiveHello(peer: Peer, boot: string, voterId: string): void {
    if (peer.boot !== boot) this.#adoptBoot(peer, boot);
    peer.exitedAtMs = -Infinity;
    peer.voterId = flat(voterId);
    if (peer.link !== undefined) peer.link.greeted = true;
  }

  /** `how`: whether the peer closed the stream. */
  streamClosed(peer: Peer, how: 'remote' | 'error'): void {
    peer.link = undefined;
    peer.closedAtMs = how === 'remote' ? this.#core.nowMs : -Infinity;
  }

  /** A refused connection right after the peer closed its stream proves that its process has ended. */
  connectRefused(peer: Peer): void {
    if (!this.#core.settings.trustReset || peer.link !== undefined) return;
    if (this.#core.nowMs - peer.closedAtMs > REFUSED_AFTER_CLOSE_MS) return;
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
    this.#core.emit({ kind: 'member', pod: peer.pod, alive, reason });
  }

  /** Probes the members that a reset left out. They may know no pod of the new roster, so they cannot ask. */
  #probeLost(): void {
    const { roster } = this.#parts;
    const { nowMs } = this.#core;
    if (nowMs < this.#lostProbeAtMs || !roster.isMember(this.#core.pod)) return;
    if (nowMs - roster.adoptedAtMs > LOST_PROBED_FOR_MS) return;
    this.#lostProbeAtMs = nowMs + LOST_PROBE_MS;
    for (const member of roster.lost)
      this.#core.sendDatagram(member, { kind: 'probe', ...this.#introduce(0), owned: [] });
  }

  /** Probes at the same time as the others, so that each process wakes up once for all probes and responses. */
  #joinRound(): void {
    const { nowMs, settings } = this.#core;
    if (nowMs - this.#probedAtMs < settings.probeIntervalMs / 2) return;
    this.#parts.ownership.probeNow = true;
    this.#core.wakeAt(nowMs);
  }

  #sendProbes(peer: Peer): void {
    const { nowMs, settings } = this.#core;
    const isAlive = this.#parts.evidence.peerDeath(peer) === undefined;
    const isDoubted = isAlive && peer.probedAtMs > peer.confirmedAtMs;
    if (isDoubted) this.#doubtedAtMs = nowMs;
    const share = isDoubted || this.#isAtRest() ? REPEAT_SHARE : 1;
    peer.repeatAtMs = isAlive ? nowMs + settings.probeIntervalMs * share : Infinity;
    peer.probedAtMs = nowMs;
    const hears = this.#hearsMajority();
    const owned: OwnedShard[] = [];
    for (const state of this.#core.shards.values()) {
      const { shard, tenure } = state;
      if (tenure === undefined) continue;
      const deaf = !hears && this.#parts.ownership.leaseUntil(state, tenure) <= this.#core.nowMs;
      owned.push({ shard, epoch: tenure.epoch, deaf });
    }
    do this.#sendProbe(peer, owned.splice(0, OWNED_PER_PROBE));
    while (owned.length > 0);
  }

  /** Whether anything has come from enough voters lately. Answers that come too late for a lease count, too. */
  #hearsMajority(): boolean {
    const { evidence, roster } = this.#parts;
    return roster.members.filter(({ pod }) => evidence.alive(pod)).length >= roster.majority;
  }

  #sendProbe(peer: Peer, owned: OwnedShard[]): void {
    const nonce = this.#core.nextNonce();
    peer.probes.set(nonce, this.#core.nowMs);
    for (const old of peer.probes.keys()) {
      if (peer.probes.size <= MAX_OUTSTANDING + owned.length) break;
      peer.probes.delete(old);
    }
    this.#core.sendDatagram(peer, { kind: 'probe', ...this.#introduce(nonce), owned });
  }

  /** What probes and responses say about this process. */
  #introduce(nonce: number): Omit<Probe, 'kind' | 'owned'> {
    const { roster, memory, ownership } = this.#parts;
    return {
      boot: this.#core.boot,
      voterId: memory.voterId,
      nonce,
      roster: roster.number,
      rosterDigest: roster.digest,
      resets: roster.resetsSeen,
      tableDigest: ownership.tableDigest >>> 0,
    };
  }

  #recordContact(peer: Peer, message: Probe | ProbeResponse): void {
    this.#core.recordContact(peer, message.boot);
    peer.roster = message.roster;
    peer.rosterDigest = message.rosterDigest;
    this.#parts.roster.noteResets(message.resets);
    if (peer.voterId !== message.voterId) {
      peer.voterId = flat(message.voterId);
      this.#parts.roster.bindPeer(peer);
    }
    const differs = message.tableDigest !== this.#parts.ownership.tableDigest >>> 0;
    if (differs && this.#core.nowMs - peer.tableSentAtMs >= TABLE_INTERVAL_MS) this.sendTable(peer);
  }

  #adoptBoot(peer: Peer, boot: string): void {
    if (peer.boot !== '') peer.oldBoots.add(peer.boot);
    for (const old of peer.oldBoots) {
      if (peer.oldBoots.size <= MAX_OLD_BOOTS) break;
      peer.oldBoots.delete(old);
    }
    peer.boot = flat(boot);
    peer.bootSinceMs = this.#core.nowMs;
    peer.exitedAtMs = -Infinity;
    peer.heardAtAwakeMs = this.#core.awakeMs;
    peer.voterId = '';
    peer.heldShards.clear();
    if (peer.link !== undefined) peer.link.greeted = false;
  }
}
