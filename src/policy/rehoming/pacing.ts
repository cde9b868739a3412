import type { PeerAddress } from '../../dialog/record/record.ts';
import { Heap } from './heap.ts';
import { TokenBucket } from '../../common/token-bucket.ts';

/** Limits on the pod's own requests: for the whole pod, and for each peer address. */
export interface PacingPolicy {
  legsPerSecond: number;
  perPeer: { legsPerSecond: number; maxInFlight: number };
}

/** Requests that wait for their turn, and leave together. */
export interface Paced {
  /** Where the requests go. One address is one peer, whatever its ports, because the limits protect a machine. */
  readonly peers: readonly PeerAddress[];
  /** The lowest goes first. */
  readonly rank: number;
  /**
   * Whether each request counts towards `maxInFlight` until `release`. If not, it leaves even when that limit is
   * reached.
   */
  readonly isCounted: boolean;
}

interface Peer<T> {
  bucket: TokenBucket;
  inFlight: number;
  /** What waits for this peer's limits. */
  readonly counted: Heap<T>;
  readonly others: Heap<T>;
}

/** How often idle peers are forgotten while legs start, in ms. */
const SWEEP_MS = 1_000;

/** Decides which requests may leave, so that neither the pod nor a peer is overloaded. */
export class Pacing<T extends Paced> {
  #policy: PacingPolicy;
  #bucket: TokenBucket;
  readonly #ready = new Heap<T>(rankOf);
  readonly #peers = new Map<string, Peer<T>>();
  /** Peers for which requests wait. */
  readonly #holding = new Set<Peer<T>>();
  #nextSweepMs = -Infinity;

  constructor(policy: PacingPolicy, nowMs: number) {
    this.#policy = policy;
    this.#bucket = new TokenBucket(policy.legsPerSecond, nowMs);
  }

  /** Applies new limits; what is queued or in flight stays. */
  adjust(policy: PacingPolicy, nowMs: number): void {
    this.#policy = policy;
    this.#bucket = new TokenBucket(policy.legsPerSecond, nowMs);
    for (const peer of this.#peers.values())
      peer.bucket = new TokenBucket(policy.perPeer.legsPerSecond, nowMs);
  }

  queue(paced: T): void {
    this.#ready.push(paced);
  }

  /** Removes and returns up to `most` entries that may leave now, the lowest rank first. */
  take(nowMs: number, most = Infinity): T[] {
    const taken: T[] = [];
    if (nowMs >= this.#nextSweepMs) this.#forgetIdlePeers(nowMs);
    this.#moveHeld(nowMs);
    while (taken.length < most && this.#bucket.has(nowMs)) {
      const paced = this.#ready.pop();
      if (paced === undefined) break;
      const full = this.#fullPeerOf(paced, nowMs);
      if (full) {
        (paced.isCounted ? full.counted : full.others).push(paced);
        this.#holding.add(full);
        continue;
      }
      for (const address of paced.peers) {
        const peer = this.#peerOf(address, nowMs);
        this.#bucket.take(nowMs);
        peer.bucket.take(nowMs);
        if (paced.isCounted) peer.inFlight++;
      }
      taken.push(paced);
    }
    return taken;
  }

  /** Returns the tokens and slots of an entry that was taken but has sent nothing, so that another entry can use them. */
  giveBack({ isCounted, peers }: T): void {
    for (const peer of peers) {
      this.#bucket.giveBack();
      this.#peers.get(peer.address)?.bucket.giveBack();
      if (isCounted) this.release(peer);
    }
  }

  /** A counted request is no longer in flight. */
  release({ address }: PeerAddress): void {
    const peer = this.#peers.get(address);
    if (peer && peer.inFlight > 0) peer.inFlight--;
  }

  /** When `take` may return something again; Infinity when that first needs a `release` or `queue`. */
  nextTakeMs(nowMs: number): number {
    let next = this.#ready.size > 0 ? nowMs : Infinity;
    for (const peer of this.#holding)
      if (peer.others.size > 0 || this.#placesAt(peer) > 0) next = Math.min(next, peer.bucket.nextMs(nowMs));
    return Math.max(next, this.#bucket.nextMs(nowMs));
  }

  /** The first peer whose limits hold an entry back. */
  #fullPeerOf({ isCounted, peers }: T, nowMs: number): Peer<T> | undefined {
    for (const address of peers) {
      const peer = this.#peerOf(address, nowMs);
      if (!peer.bucket.has(nowMs) || (isCounted && this.#placesAt(peer) <= 0)) return peer;
    }
    return undefined;
  }

  /** Makes as much of what waits for each peer ready as its limits allow. */
  #moveHeld(nowMs: number): void {
    for (const peer of this.#holding) {
      const tokens = peer.bucket.available(nowMs);
      this.#move(peer.counted, Math.min(tokens, this.#placesAt(peer)));
      this.#move(peer.others, tokens);
      if (peer.counted.size + peer.others.size === 0) this.#holding.delete(peer);
    }
  }

  #move(held: Heap<T>, most: number): void {
    for (let left = most; left > 0; left--) {
      const paced = held.pop();
      if (paced === undefined) return;
      this.#ready.push(paced);
    }
  }

  /** A peer stays until its bucket is full. Otherwise, one that answers quickly would get a new burst each time. */
  #forgetIdlePeers(nowMs: number): void {
    this.#nextSweepMs = nowMs + SWEEP_MS;
    for (const [key, peer] of this.#peers)
      if (peer.inFlight === 0 && !this.#holding.has(peer) && peer.bucket.isFull(nowMs))
        this.#peers.delete(key);
  }

  #placesAt({ inFlight }: Peer<T>): number {
    return this.#policy.perPeer.maxInFlight - inFlight;
  }

  #peerOf({ address }: PeerAddress, nowMs: number): Peer<T> {
    let peer = this.#peers.get(address);
    if (peer === undefined) {
      const bucket = new TokenBucket(this.#policy.perPeer.legsPerSecond, nowMs);
      peer = { bucket, inFlight: 0, counted: new Heap<T>(rankOf), others: new Heap<T>(rankOf) };
      this.#peers.set(address, peer);
    }
    return peer;
  }
}

function rankOf({ rank }: Paced): number {
  return rank;
}
