import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import type { Clock } from './clock.ts';

const LOOK_MS = 1_000;
const MIB = 1024 * 1024;

/** How far the heap may grow under a load. A larger heap is collected less often, which saves up to a tenth of the CPU time. */
interface Growth {
  readonly fromMessagesPerSecond: number;
  /** The young generation doubles while it is smaller. */
  readonly youngBytes: number;
  /** By how much the old generation may grow between two collections; with 0, V8 decides. */
  readonly oldPercent: number;
}

const QUIET: Growth = { fromMessagesPerSecond: 0, youngBytes: 0, oldPercent: 50 };
const MODERATE: Growth = { fromMessagesPerSecond: 100, youngBytes: 12 * MIB, oldPercent: 50 };
const BUSY: Growth = { fromMessagesPerSecond: 1_000, youngBytes: Infinity, oldPercent: 0 };

/** What is read from V8, and told to it. */
export interface Heap {
  youngBytes(): number;
  setFlags(flags: string): void;
}

const V8_HEAP: Heap = {
  youngBytes: () => getHeapSpaceStatistics().find((each) => each.space_name === 'new_space')?.space_size ?? 0,
  setFlags: setFlagsFromString,
};

/**
 * Sets the flags for a quiet process. To be called before the program is loaded, which would make the young generation
 * grow.
 */
export function keepHeapSmall(): void {
  V8_HEAP.setFlags(flagsFor(QUIET, V8_HEAP));
}

/** Lets the heap grow as far as the load needs it (docs/internals/v8.md). */
export class HeapGrowth {
  readonly #clock: Clock;
  readonly #heap: Heap;
  #flags: string;
  #busyUntilMs = -Infinity;

  constructor(clock: Clock, heap: Heap = V8_HEAP) {
    this.#clock = clock;
    this.#heap = heap;
    this.#flags = flagsFor(QUIET, heap);
  }

  /** Adjusts the heap's growth to the rate of messages each second. `messages` returns how many have arrived so far. */
  follow(messages: () => number): void {
    const [sinceMs, before] = [this.#clock.nowMs(), messages()];
    this.#clock.after(LOOK_MS, () => {
      const nowMs = this.#clock.nowMs();
      const perSecond = (1_000 * (messages() - before)) / (nowMs - sinceMs);
      const growth = [BUSY, MODERATE].find((each) => perSecond >= each.fromMessagesPerSecond) ?? QUIET;
      if (nowMs >= this.#busyUntilMs) this.#allow(growth);
      this.follow(messages);
    });
  }

  /**
   * Lets the heap grow at once, without waiting for a measured load. A takeover needs its memory before any response
   * arrives.
   */
  expectLoad(): void {
    this.#busyUntilMs = this.#clock.nowMs() + 2 * LOOK_MS;
    this.#allow(BUSY);
  }

  #allow(growth: Growth): void {
    const flags = flagsFor(growth, this.#heap);
    if (flags !== this.#flags) this.#heap.setFlags(flags);
    this.#flags = flags;
  }
}

/** The V8 flags for a growth. They can change at run time, since V8 reads them each time it sizes its heap. */
function flagsFor({ oldPercent, youngBytes }: Growth, heap: Heap): string {
  const factor = youngBytes > 0 && heap.youngBytes() < youngBytes ? 2 : 1;
  return `--semi-space-growth-factor=${factor} --heap-growing-percent=${oldPercent}`;
}
