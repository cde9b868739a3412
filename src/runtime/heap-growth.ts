import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import type { Clock, LoopClock } from './clock.ts';

const LOOK_MS = 1_000;
const MIB = 1024 * 1024;
/** The weight of one look in the averages. With it, a burst of a few seconds does not count as a lasting load. */
const WEIGHT = 1 / 4;

/** The young generation doubles while it is smaller than `maxBytes`, and than what survives it in this time, in ms. */
const YOUNG = { ms: 6_000, maxBytes: 24 * MIB };
/** Between two collections, the old generation may grow by what it gains in this time, in ms. */
const OLD = { ms: 20_000, minPercent: 15, maxPercent: 50 };
/** A pod is short of CPU time if it gets this many messages a second, and waits for input for less than this share of the time. */
const SHORTAGE = { messagesPerSecond: 1_000, idleShare: 0.1, holdsMs: 10_000 };

/** How far the heap may grow. */
interface Growth {
  /** Whether the young generation may double. */
  readonly growsYoung: boolean;
  /** By how much the old generation may grow between two collections; with 0, V8 decides. */
  readonly oldPercent: number;
}

const SMALLEST: Growth = { growsYoung: false, oldPercent: OLD.minPercent };
/** Saves some CPU time, for about a third more memory. */
const LARGEST: Growth = { growsYoung: true, oldPercent: 0 };

/** What is read from V8, and told to it. */
export interface Heap {
  /** The size of the young generation, and how much of the old one is in use. */
  sizes(): { youngBytes: number; oldBytes: number };
  setFlags(flags: string): void;
}

const V8_HEAP: Heap = {
  sizes: () => {
    const spaces = new Map(getHeapSpaceStatistics().map((each) => [each.space_name, each]));
    return {
      youngBytes: spaces.get('new_space')?.space_size ?? 0,
      oldBytes: spaces.get('old_space')?.space_used_size ?? 0,
    };
  },
  setFlags: setFlagsFromString,
};

/**
 * Sets the flags for a quiet process. To be called before the program is loaded, which would make the young generation
 * grow.
 */
export function keepHeapSmall(): void {
  V8_HEAP.setFlags(flagsFor(SMALLEST));
}

/** Keeps the heap close to the size of what is alive, unless the pod is short of CPU time (docs/internals/v8.md). */
export class HeapGrowth {
  readonly #clock: Clock;
  readonly #heap: Heap;
  #flags = flagsFor(SMALLEST);
  #largestUntilMs = -Infinity;
  /** Averages of the last looks: the bytes per ms that reach the old generation, and the share of idle time. */
  #survivalRate = 0;
  #idleShare = 1;

  constructor(clock: Clock, heap: Heap = V8_HEAP) {
    this.#clock = clock;
    this.#heap = heap;
  }

  /** Adjusts the heap's growth to the load each second. `messages` returns how many have arrived so far. */
  follow(loop: Pick<LoopClock, 'idleMs'>, messages: () => number): void {
    const before = {
      ...this.#heap.sizes(),
      atMs: this.#clock.nowMs(),
      idleMs: loop.idleMs(),
      messages: messages(),
    };
    this.#clock.after(LOOK_MS, () => {
      const nowMs = this.#clock.nowMs();
      const elapsedMs = nowMs - before.atMs;
      const { oldBytes, youngBytes } = this.#heap.sizes();
      // After a collection, the difference says nothing about the load.
      if (oldBytes >= before.oldBytes)
        this.#survivalRate += WEIGHT * ((oldBytes - before.oldBytes) / elapsedMs - this.#survivalRate);
      this.#idleShare += WEIGHT * ((loop.idleMs() - before.idleMs) / elapsedMs - this.#idleShare);
      const perSecond = (1_000 * (messages() - before.messages)) / elapsedMs;
      if (perSecond >= SHORTAGE.messagesPerSecond && this.#idleShare < SHORTAGE.idleShare)
        this.#largestUntilMs = nowMs + SHORTAGE.holdsMs;
      this.#allow(nowMs < this.#largestUntilMs ? LARGEST : this.#neededFor(youngBytes, oldBytes));
      this.follow(loop, messages);
    });
  }

  /**
   * Lets the heap grow at once, without waiting for a measured load. A takeover needs its memory before any response
   * arrives.
   */
  expectLoad(): void {
    this.#largestUntilMs = this.#clock.nowMs() + SHORTAGE.holdsMs;
    this.#allow(LARGEST);
  }

  #neededFor(youngBytes: number, oldBytes: number): Growth {
    const percent = (100 * this.#survivalRate * OLD.ms) / oldBytes;
    return {
      growsYoung: youngBytes < Math.min(this.#survivalRate * YOUNG.ms, YOUNG.maxBytes),
      oldPercent: Math.round(Math.min(Math.max(OLD.minPercent, percent), OLD.maxPercent)),
    };
  }

  #allow(growth: Growth): void {
    const flags = flagsFor(growth);
    if (flags !== this.#flags) this.#heap.setFlags(flags);
    this.#flags = flags;
  }
}

/** The V8 flags for a growth. They can change at run time, since V8 reads them each time it sizes its heap. */
function flagsFor({ growsYoung, oldPercent }: Growth): string {
  return `--semi-space-growth-factor=${growsYoung ? 2 : 1} --heap-growing-percent=${oldPercent}`;
}
