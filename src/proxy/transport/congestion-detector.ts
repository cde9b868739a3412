import { randomUUID } from 'node:crypto';
import type { LoopClock } from '../../runtime/clock.ts';

/** One marker is sent for this many received datagrams. */
export const DATAGRAMS_PER_MARKER = 128;
/** A marker that waits longer is late, in ms. A request and its response then take nearly T1 (RFC 3261 §17.1.1.1), and retransmissions begin. */
export const MAX_DELAY_MS = 200;
/** The same once the socket is congested. With so short a queue, the pod stays busy, and nothing is retransmitted. */
export const TARGET_DELAY_MS = 50;
/** How long markers must be late or lost before the socket is congested, in ms. A burst or a pause is shorter. */
export const ONSET_MS = 2000;
/** An episode of late or lost markers ends after this long without one, in ms. */
export const EPISODE_GAP_MS = 1000;

/** A pod that has waited for input during this share of the onset has only paused, as it does while its heap grows. */
const SPARE_SHARE = 0.2;

/**
 * Detects that datagrams arrive at a UDP socket faster than the pod reads them. Node reports neither the length of a receive queue nor its
 * drops, so the socket sends numbered markers to itself, which wait in that queue like all other datagrams. If no marker ever arrives, the
 * socket is never congested.
 */
export class CongestionDetector {
  readonly #clock: LoopClock;
  readonly #sendMarker: (text: string) => void;
  /** Starts each marker. It is secret, so that nobody else can send one. */
  readonly #prefix = `${randomUUID()} `;
  #datagrams = 0;
  #lastSent = 0;
  #lastReceived = 0;
  #episodeStart = { atMs: -Infinity, idleMs: 0 };
  #lateOrLostAtMs = -Infinity;
  /** Whether the last marker that has arrived was late, or followed a lost one. */
  #isBehind = false;

  /** `sendMarker` sends a datagram to the socket itself. */
  constructor(clock: LoopClock, sendMarker: (text: string) => void) {
    this.#clock = clock;
    this.#sendMarker = sendMarker;
  }

  get isCongested(): boolean {
    return this.#isBehind && this.#hasLasted(this.#clock.nowMs());
  }

  /** Takes note of a received datagram. Returns true for a marker, which needs no further handling. */
  consumes(text: string): boolean {
    if (text.startsWith(this.#prefix)) {
      this.#readMarker(text);
      return true;
    }
    if (++this.#datagrams % DATAGRAMS_PER_MARKER === 0) this.#mark();
    return false;
  }

  #mark(): void {
    const nowMs = this.#clock.nowMs();
    // A full socket drops most markers, so their absence must not end an episode.
    if (this.#isBehind && this.#lastReceived < this.#lastSent) this.#noteBehind(nowMs);
    this.#sendMarker(`${this.#prefix}${String(++this.#lastSent)} ${String(nowMs)}`);
  }

  #readMarker(text: string): void {
    const [number = 0, sentAtMs = 0] = text.slice(this.#prefix.length).split(' ').map(Number);
    const nowMs = this.#clock.nowMs();
    // A small buffer overflows before any datagram is late.
    const followsLoss = number > this.#lastReceived + 1;
    this.#lastReceived = Math.max(this.#lastReceived, number);
    this.#isBehind =
      followsLoss || nowMs - sentAtMs > (this.#hasLasted(nowMs) ? TARGET_DELAY_MS : MAX_DELAY_MS);
    if (this.#isBehind) this.#noteBehind(nowMs);
  }

  #noteBehind(nowMs: number): void {
    const idleMs = this.#clock.idleMs();
    const hadSpareTime =
      !this.#hasLasted(nowMs) && idleMs - this.#episodeStart.idleMs >= SPARE_SHARE * ONSET_MS;
    if (hadSpareTime || nowMs - this.#lateOrLostAtMs > EPISODE_GAP_MS)
      this.#episodeStart = { atMs: nowMs, idleMs };
    this.#lateOrLostAtMs = nowMs;
  }

  /** Whether an episode is under way that is too long for a burst or a pause. */
  #hasLasted(nowMs: number): boolean {
    const atMs = this.#lateOrLostAtMs;
    return atMs - this.#episodeStart.atMs >= ONSET_MS && nowMs - atMs <= EPISODE_GAP_MS;
  }
}
