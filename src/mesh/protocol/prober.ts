// Schedules the probes that show who is alive and that ask for leases (protocol §2). A round probes all peers at once,
// and unanswered probes are repeated before the next round. To save CPU time, a pod without records ("at rest") probes
// less often, and in a large cluster a round may leave out ("spare") some peers.

import type { MeshCore } from './core.ts';
import type { OwnedShard, Probe } from './message.ts';
import type { ShardParts } from './ownership.ts';
import { isUnanswered, type Peer, type SentProbe } from './peer.ts';
import { ProbeRing } from './probe-ring.ts';

/** An unanswered probe is repeated after this share of a lease, or else with the next round (protocol §2). */
const REPEAT_SHARE = 0.06;
/** Without records to protect, pods probe each other at this many times the usual interval (protocol §2). */
const REST_FACTOR = 2;
/** Probing does not slow down for this long after an unanswered probe, since a machine may be short of CPU time. */
const REST_AFTER_MS = 30_000;
/** In a large cluster, a probe is repeated after this share of a lease at the earliest. */
const LARGE_REPEAT_SHARE = 0.15;
/** A large cluster counts as short of CPU time if no majority has answered for this many intervals. A lease lasts at least 3.3. */
const LATE_MAJORITY_INTERVALS = 2.75;
/** With many peers or shards, a pod joins the round of a peer only after this share of its own interval. */
const HEAVY_JOIN_SHARE = 0.75;
/** A peer that was left out of a round is probed when it has been silent for this many intervals. */
const WATCH_INTERVALS = 3;
/**
 * How many unanswered probes are remembered for each peer, in addition to those of the last `REMEMBERED_ROUNDS` rounds.
 */
const MAX_OUTSTANDING = 32;
const REMEMBERED_ROUNDS = 4;
/**
 * `all`: the bytes for leases in a response that fits into one packet. `each`: the bytes of a lease besides the shard's
 * name.
 */
const LEASE_BYTES = { all: 1000, each: 16 };
/**
 * The pause after an extra round of probes: `eachMs` for each peer and each dozen shards, except for the first `free`.
 */
const EXTRA_ROUND_PAUSE = { eachMs: 8, shards: 12, free: 8 };
/** Lost members are probed this often, for this long after the last change of the roster. */
const LOST_PROBE_MS = 1000;
const LOST_PROBED_FOR_MS = 86_400_000;

/** Decides which peers are probed when, and sends the probes (protocol §2). */
export class Prober {
  readonly #core: MeshCore;
  readonly #parts: ShardParts;
  readonly #ring: ProbeRing;
  /** When the first unanswered probe is repeated; Infinity if there is none. */
  #repeatAtMs = Infinity;
  #roundAtMs = -Infinity;
  /** Whether the shards of this pod did not fit into one probe in the last round. */
  #hasManyShards = false;
  /** The earliest time for a round before the interval is over. */
  #extraRoundAtMs = -Infinity;
  /** Whether a peer has begun a round that this pod joins. */
  #joins = false;
  /** The peers that the current round has left out. */
  #spared = new Set<Peer>();
  #hasRecords = false;
  /** When a probe to a living peer was last found unanswered. */
  #unconfirmedAtMs = -Infinity;
  #lostProbeAtMs = 0;

  constructor(parts: ShardParts) {
    this.#core = parts.core;
    this.#parts = parts;
    this.#ring = new ProbeRing(parts);
  }

  /** When `tick` has something to send. */
  get dueAtMs(): number {
    if (this.#joins) return -Infinity;
    const extraAtMs = this.#parts.ownership.probeNow ? this.#extraRoundAtMs : Infinity;
    return Math.min(this.#repeatAtMs, extraAtMs, this.#roundAtMs + this.#intervalMs());
  }

  /** Sends the probes that are due. Returns whether a round has begun. */
  tick(): boolean {
    const { ownership } = this.#parts;
    const { nowMs } = this.#core;
    this.#hasRecords = holdsRecords(this.#core);
    const isExtra = ownership.probeNow && nowMs >= this.#extraRoundAtMs;
    const isRound = isExtra || this.#joins || nowMs >= this.#roundAtMs + this.#intervalMs();
    if (isRound) this.#round();
    else if (nowMs >= this.#repeatAtMs) this.#repeat();
    this.#core.wakeAt(this.#roundAtMs + this.#intervalMs());
    this.#scheduleRepeat();
    return isRound;
  }

  /** A peer has sent a probe. Pods probe at the same time, so that each wakes up once for all probes and responses. */
  probedBy(peer: Peer): void {
    const { nowMs, settings } = this.#core;
    if (this.#spared.has(peer)) this.#repeatAt(peer, Infinity);
    // A large round takes long on a busy machine, and its last probes must not begin the next one.
    const fromMs = this.#isHeavy ? this.#intervalMs() * HEAVY_JOIN_SHARE : settings.probeIntervalMs / 2;
    if (nowMs - this.#roundAtMs >= fromMs) this.#joins = true;
  }

  /** A peer has answered a probe. That calls off the repetition, so that a pod at rest need not wake up for it. */
  answered(peer: Peer, { owned }: SentProbe): void {
    if (this.#parts.evidence.isDeaf(peer) || peer.streamWatch.isStuck)
      peer.deafUntilAwakeMs = this.#core.awakeMs;
    peer.askedAtAwakeMs = Infinity;
    for (const { shard } of owned) peer.unansweredShards.delete(shard);
    if (peer.unansweredShards.size === 0) this.#repeatAt(peer, Infinity);
  }

  /** Probes a peer at once. */
  probeSoon(peer: Peer): void {
    this.#spared.delete(peer);
    this.#repeatAt(peer, this.#core.nowMs);
  }

  /** What probes and responses say about this process. */
  introduce(nonce: number, peer?: Peer): Omit<Probe, 'kind' | 'owned'> {
    const { evidence, roster, memory, ownership } = this.#parts;
    return {
      boot: this.#core.boot,
      voterId: memory.voterId,
      nonce,
      roster: roster.number,
      rosterDigest: roster.digest,
      resets: roster.resetsSeen,
      tableDigest: ownership.tableDigest >>> 0,
      stream: peer && {
        ...peer.frames,
        stuckStreams: evidence.stuckStreams(),
        expired: peer.link?.expired.declared,
      },
    };
  }

  get #isHeavy(): boolean {
    return this.#core.isLarge || this.#hasManyShards;
  }

  get #isAtRest(): boolean {
    return !this.#hasRecords && this.#core.nowMs - this.#unconfirmedAtMs >= REST_AFTER_MS;
  }

  /** Interval between two rounds of probes. */
  #intervalMs(): number {
    return this.#core.settings.probeIntervalMs * (this.#isAtRest ? REST_FACTOR : 1);
  }

  #round(): void {
    const { ownership } = this.#parts;
    const { nowMs, peers, settings } = this.#core;
    const owned = this.#owned();
    const parts = partsOf(owned);
    const maySpare = this.#core.isLarge && !this.#hasRecords && !ownership.probeNow;
    if (ownership.probeNow) this.#extraRoundAtMs = nowMs + this.#extraRoundPauseMs(owned);
    ownership.probeNow = false;
    this.#joins = false;
    this.#hasManyShards = parts.length > 1;
    this.#roundAtMs = nowMs;
    this.#spared = maySpare ? this.#ring.spared(owned.length > 0) : new Set();
    this.#probeLost();
    this.#noteUnconfirmed([...peers.values()], owned);
    for (const peer of peers.values()) {
      const silentMs = this.#core.awakeMs - peer.heardAtAwakeMs;
      if (!this.#spared.has(peer)) this.#probe(peer, parts, peer.confirmedAtMs >= peer.batchAtMs);
      else peer.repeatAtMs = nowMs + Math.max(1, WATCH_INTERVALS * settings.probeIntervalMs - silentMs);
      forgetOldProbes(
        peer,
        MAX_OUTSTANDING + REMEMBERED_ROUNDS * parts.length,
        nowMs - settings.isolationAfterMs,
      );
    }
  }

  #extraRoundPauseMs(owned: readonly OwnedShard[]): number {
    const { eachMs, free, shards } = EXTRA_ROUND_PAUSE;
    return Math.max(0, this.#core.peers.size * Math.ceil(owned.length / shards) - free) * eachMs;
  }

  #repeat(): void {
    const due = [...this.#core.peers.values()].filter((peer) => this.#core.nowMs >= peer.repeatAtMs);
    const owned = this.#owned();
    // The round has asked a bare majority, so the lease needs one of the others for each answer that is missing.
    const isLeaseAtRisk = owned.length > 0 && due.some(isUnanswered);
    const others = isLeaseAtRisk ? [...this.#spared].filter((peer) => !due.includes(peer)) : [];
    this.#noteUnconfirmed(due, owned);
    for (const peer of due) {
      const open = owned.filter(({ shard }) => peer.unansweredShards.has(shard));
      // If a probe after the last batch has been answered, the open probes of that batch are lost, so all are repeated.
      this.#probe(peer, partsOf(open.length > 0 ? open : owned), peer.confirmedAtMs > peer.batchAtMs);
    }
    for (const peer of others) this.#probe(peer, partsOf(owned), true);
  }

  /**
   * Ends the slow probing at rest if answers are missing. In a large cluster, some peer is often late, so only a late
   * majority counts there.
   */
  #noteUnconfirmed(peers: readonly Peer[], owned: readonly OwnedShard[]): void {
    const { nowMs } = this.#core;
    if (!peers.some((peer) => this.#isUnconfirmed(peer))) return;
    if (!this.#core.isLarge || (owned.length > 0 && this.#isMajorityLate())) this.#unconfirmedAtMs = nowMs;
  }

  #isMajorityLate(): boolean {
    const { nowMs, peers, settings } = this.#core;
    const sinceMs = nowMs - LATE_MAJORITY_INTERVALS * settings.probeIntervalMs;
    const { members, majority } = this.#parts.roster;
    const isPrompt = (pod: string): boolean =>
      pod === this.#core.pod || (peers.get(pod)?.confirmedAtMs ?? -Infinity) > sinceMs;
    return members.filter(({ pod }) => isPrompt(pod)).length < majority;
  }

  #isUnconfirmed(peer: Peer): boolean {
    return isUnanswered(peer) && this.#parts.evidence.peerDeath(peer) === undefined;
  }

  /** Sends a peer a probe for each part. While it may still be reading the last batch, it gets only the first, or its backlog would grow. */
  #probe(peer: Peer, parts: readonly OwnedShard[][], hasCaughtUp: boolean): void {
    const { nowMs } = this.#core;
    const isAlive = this.#parts.evidence.peerDeath(peer) === undefined;
    peer.repeatAtMs = isAlive ? nowMs + this.#repeatAfterMs(peer) : Infinity;
    peer.probedAtMs = nowMs;
    peer.askedAtAwakeMs = Math.min(peer.askedAtAwakeMs, this.#core.awakeMs);
    peer.unansweredShards.clear();
    for (const part of parts) for (const { shard } of part) peer.unansweredShards.add(shard);
    this.#spared.delete(peer);
    if (hasCaughtUp && parts.length > 1) peer.batchAtMs = nowMs;
    for (const part of hasCaughtUp ? parts : parts.slice(0, 1)) this.#send(peer, part);
  }

  /**
   * When to repeat a probe that stays unanswered. With many peers or shards, the delay grows with the round trip, since
   * pods that repeat their probes faster than they are answered would never catch up.
   */
  #repeatAfterMs(peer: Peer): number {
    const { isolationAfterMs, probeIntervalMs } = this.#core.settings;
    const isCalm = !this.#isUnconfirmed(peer) && (this.#core.isLarge ? this.#hasRecords : !this.#isAtRest);
    if (isCalm) return probeIntervalMs;
    const leastMs = isolationAfterMs * (this.#core.isLarge ? LARGE_REPEAT_SHARE : REPEAT_SHARE);
    return Math.min(probeIntervalMs, this.#isHeavy ? Math.max(leastMs, 2 * peer.rttMs) : leastMs);
  }

  #send(peer: Peer, owned: OwnedShard[]): void {
    const nonce = this.#core.nextNonce();
    peer.probes.set(nonce, { atMs: this.#core.nowMs, owned });
    this.#core.sendDatagram(peer, { kind: 'probe', ...this.introduce(nonce, peer), owned });
  }

  /** The shards for which this pod needs a lease. */
  #owned(): OwnedShard[] {
    const hears = this.#parts.evidence.hearsMajority(this.#parts.roster);
    const owned: OwnedShard[] = [];
    for (const state of this.#core.shards.values()) {
      const { shard, tenure } = state;
      if (tenure === undefined) continue;
      const isCutOff = !hears && this.#parts.ownership.leaseUntil(state, tenure) <= this.#core.nowMs;
      const deaf = isCutOff || this.#core.hasResigned;
      if (deaf || !tenure.leaseReported) this.#ring.includeAll();
      owned.push({ shard, epoch: tenure.epoch, deaf });
    }
    return owned;
  }

  /** Probes the members that a reset left out. They may know no pod of the new roster, so they cannot ask. */
  #probeLost(): void {
    const { roster } = this.#parts;
    const { nowMs } = this.#core;
    if (nowMs < this.#lostProbeAtMs || !roster.isMember(this.#core.pod)) return;
    if (nowMs - roster.adoptedAtMs > LOST_PROBED_FOR_MS) return;
    this.#lostProbeAtMs = nowMs + LOST_PROBE_MS;
    for (const member of roster.lost)
      this.#core.sendDatagram(member, { kind: 'probe', ...this.introduce(0), owned: [] });
  }

  #repeatAt(peer: Peer, atMs: number): void {
    peer.repeatAtMs = atMs;
    this.#scheduleRepeat();
  }

  #scheduleRepeat(): void {
    this.#repeatAtMs = Infinity;
    for (const peer of this.#core.peers.values())
      this.#repeatAtMs = Math.min(this.#repeatAtMs, peer.repeatAtMs);
  }
}

function holdsRecords({ shards }: MeshCore): boolean {
  for (const { store } of shards.values()) if (store.size > 0) return true;
  return false;
}

/** Splits the shards for several probes; there is at least one. */
function partsOf(owned: readonly OwnedShard[]): OwnedShard[][] {
  let part: OwnedShard[] = [];
  const parts = [part];
  let bytes = 0;
  for (const each of owned) {
    const size = each.shard.length + LEASE_BYTES.each;
    if (bytes + size > LEASE_BYTES.all) {
      part = [];
      parts.push(part);
      bytes = 0;
    }
    part.push(each);
    bytes += size;
  }
  return parts;
}

/** Keeps the newest probes, and all since `usefulFromMs`, whose answers would still renew a lease. */
function forgetOldProbes({ probes }: Peer, keep: number, usefulFromMs: number): void {
  for (const [nonce, { atMs }] of probes) {
    if (probes.size <= keep || atMs > usefulFromMs) return;
    probes.delete(nonce);
  }
}
