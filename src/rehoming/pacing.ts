import type { LegIndex, PeerAddress } from '../dialog/record.ts';
import { Heap } from './heap.ts';
import { TokenBucket } from '../common/token-bucket.ts';

/** Limits on re-homing: for the whole pod, and for each peer address. */
export interface PacingPolicy {
  legsPerSecond: number;
  perPeer: { legsPerSecond: number; maxInFlight: number };
}

/** A leg in the queue. */
export interface PacedLeg {
  /** Id of the dialog. */
  id: string;
  leg: LegIndex;
  peer: PeerAddress;
  /** 0 for a leg that may go at once. */
  notBeforeMs: number;
  /** When the session of the leg needs a refresh; the earliest goes first. */
  dueAtMs: number;
}

interface Peer {
  bucket: TokenBucket;
  inFlight: number;
  /** Legs that wait for this peer's limits, most urgent first. */
  held: Heap<PacedLeg>;
}

/** How often idle peers are forgotten while legs start, in ms. */
const SWEEP_MS = 1_000;

/** Decides which legs may send their request, so that neither the pod nor a peer is overloaded. */
export class Pacing {
  #policy: PacingPolicy;
  #bucket: TokenBucket;
  readonly #later = new Heap<PacedLeg>((leg) => leg.notBeforeMs);
  readonly #ready = new Heap<PacedLeg>((leg) => leg.dueAtMs);
  readonly #peers = new Map<string, Peer>();
  /** Peers with waiting legs. */
  readonly #holding = new Set<Peer>();
  #nextSweepMs = -Infinity;

  constructor(policy: PacingPolicy, nowMs: number) {
    this.#policy = policy;
    this.#bucket = new TokenBucket(policy.legsPerSecond, nowMs);
  }

  /** Applies new limits; queued legs and legs in flight stay. */
  adjust(policy: PacingPolicy, nowMs: number): void {
    this.#policy = policy;
    this.#bucket = new TokenBucket(policy.legsPerSecond, nowMs);
    for (const peer of this.#peers.values())
      peer.bucket = new TokenBucket(policy.perPeer.legsPerSecond, nowMs);
  }

  /** Number of queued legs. */
  get waiting(): number {
    let held = 0;
    for (const peer of this.#holding) held += peer.held.size;
    return this.#later.size + this.#ready.size + held;
  }

  /** Adds a leg to the queue. */
  queue(leg: PacedLeg): void {
    (leg.notBeforeMs === 0 ? this.#ready : this.#later).push(leg);
  }

  /**
   * Removes and returns the legs that may send now, most urgent first and `most` of them. Each occupies a slot at its peer
   * until `release`.
   */
  take(nowMs: number, most = Infinity): PacedLeg[] {
    const taken: PacedLeg[] = [];
    if (nowMs >= this.#nextSweepMs) this.#forgetIdlePeers(nowMs);
    this.#moveDueLegs(nowMs);
    while (taken.length < most && this.#bucket.has(nowMs)) {
      const leg = this.#ready.pop();
      if (leg === undefined) break;
      const peer = this.#peerOf(leg.peer, nowMs);
      if (this.#mayGo(peer, nowMs)) {
        this.#bucket.take(nowMs);
        peer.bucket.take(nowMs);
        peer.inFlight++;
        taken.push(leg);
      } else {
        peer.held.push(leg);
        this.#holding.add(peer);
      }
    }
    return taken;
  }

  /** Returns the slot of a leg at its peer. */
  release(address: PeerAddress): void {
    const peer = this.#peers.get(keyOf(address));
    if (peer && peer.inFlight > 0) peer.inFlight--;
  }

  /** When `take` may return legs again; Infinity when that first needs a `release` or `queue`. */
  nextTakeMs(nowMs: number): number {
    let next = this.#later.peek()?.notBeforeMs ?? Infinity;
    if (this.#ready.size > 0) next = Math.min(next, this.#bucket.nextMs(nowMs));
    for (const peer of this.#holding) {
      if (peer.inFlight >= this.#policy.perPeer.maxInFlight) continue;
      next = Math.min(next, Math.max(peer.bucket.nextMs(nowMs), this.#bucket.nextMs(nowMs)));
    }
    return Math.max(next, nowMs);
  }

  /** Moves legs whose time has come to the ready heap, and as many of a peer's waiting legs as its limits allow. */
  #moveDueLegs(nowMs: number): void {
    for (
      let leg = this.#later.peek();
      leg !== undefined && leg.notBeforeMs <= nowMs;
      leg = this.#later.peek()
    ) {
      this.#later.pop();
      this.#ready.push(leg);
    }
    for (const peer of this.#holding) {
      const places = this.#policy.perPeer.maxInFlight - peer.inFlight;
      const allowed = Math.min(places, peer.bucket.available(nowMs));
      for (let moved = 0; moved < allowed; moved++) {
        const leg = peer.held.pop();
        if (leg === undefined) break;
        this.#ready.push(leg);
      }
      if (peer.held.size === 0) this.#holding.delete(peer);
    }
  }

  /** A peer stays until its bucket is full. Otherwise, one that answers quickly would get a new burst each time. */
  #forgetIdlePeers(nowMs: number): void {
    this.#nextSweepMs = nowMs + SWEEP_MS;
    for (const [key, { bucket, held, inFlight }] of this.#peers)
      if (inFlight === 0 && held.size === 0 && bucket.isFull(nowMs)) this.#peers.delete(key);
  }

  #mayGo(peer: Peer, nowMs: number): boolean {
    return peer.inFlight < this.#policy.perPeer.maxInFlight && peer.bucket.has(nowMs);
  }

  #peerOf(address: PeerAddress, nowMs: number): Peer {
    const key = keyOf(address);
    let peer = this.#peers.get(key);
    if (peer === undefined) {
      peer = {
        bucket: new TokenBucket(this.#policy.perPeer.legsPerSecond, nowMs),
        inFlight: 0,
        held: new Heap<PacedLeg>((leg) => leg.dueAtMs),
      };
      this.#peers.set(key, peer);
    }
    return peer;
  }
}

/** One address is one peer, whatever its ports, because the limits protect a machine. */
function keyOf(peer: PeerAddress): string {
  return peer.address;
}
