import { BLOCK_BYTES, EventBlock, type Entry } from './event-block.ts';

/** How many sixteenths of the buffer each kind of traffic keeps, however much there is of the others. */
const SIXTEENTHS = {
  /** Calls that a pod has accepted. */
  calls: 8,
  /** Failed calls. Their entries move here when they would be overwritten among `calls`. */
  failed: 3,
  /** Other requests that the pod has accepted or made, such as registrations. */
  requests: 2,
  /** Requests that the pod has refused, and messages that belong to no known request. */
  refused: 2,
  /** OPTIONS, and messages that the pod has dropped. */
  noise: 1,
} as const;

/** A kind of traffic. */
export type Traffic = keyof typeof SIXTEENTHS;
export const ALL_TRAFFIC = Object.keys(SIXTEENTHS) as readonly Traffic[];

/** For this long after the end of a call, its last messages may be retransmitted (64*T1), in ms. */
const AFTERMATH_MS = 32_000;
/** The most blocks that are searched for failed calls to make room for one entry. */
const MAX_KEPT_IN_A_ROW = 8;

/**
 * The newest entries that fit into a fixed number of blocks. Each kind of traffic may use what the others leave. When all blocks are
 * used, the kind that is furthest beyond its share loses its oldest one.
 */
export class EventBuffer {
  /** The oldest first. */
  readonly #blocks: Readonly<Record<Traffic, EventBlock[]>> = {
    calls: [],
    failed: [],
    requests: [],
    refused: [],
    noise: [],
  };
  /** When calls have failed that may still have entries among `calls`, by key; the oldest first. */
  readonly #failedMs = new Map<number, number>();
  #maxBlocks = 0;
  #callsLostMs = 0;

  get bytes(): number {
    return this.#maxBlocks * BLOCK_BYTES;
  }

  /** Time of the newest entry of a call that has been overwritten; 0 if none has. */
  get callsLostMs(): number {
    return this.#callsLostMs;
  }

  /** Keeps the newest entries. Memory is taken as it is needed. */
  resize(bytes: number): void {
    this.#maxBlocks = Math.floor(bytes / BLOCK_BYTES);
    while (this.#usedBlocks() > this.#maxBlocks) this.#takeOldest();
  }

  /** Keeps the entries of a call for longer. Nothing is copied until they would be overwritten. */
  markFailed(key: number, atMs: number): void {
    this.#failedMs.delete(key);
    this.#failedMs.set(key, atMs);
  }

  /** Stores an entry. `resize` must have given the buffer a size. */
  add(traffic: Traffic, entry: Entry): void {
    const blocks = this.#blocks[traffic];
    if (blocks.at(-1)?.add(entry) === true) return;
    const block = this.#freeBlock();
    block.add(entry);
    blocks.push(block);
  }

  /**
   * Returns an empty block, by reusing the oldest one if the buffer is full. Entries of failed calls in it are kept,
   * and may need that very block. Then the next oldest is taken, but only a few in a row.
   */
  #freeBlock(): EventBlock {
    const { calls, failed } = this.#blocks;
    for (let taken = 1; this.#usedBlocks() >= this.#maxBlocks; taken++) {
      const [oldestOfCalls] = calls;
      const oldest = taken > MAX_KEPT_IN_A_ROW ? failed.shift() : this.#takeOldest();
      if (!oldest) break;
      const kept = oldest === oldestOfCalls ? this.#failedIn(oldest) : [];
      const block = oldest.reuse();
      for (const entry of kept) {
        if (failed.at(-1)?.add(entry) === true) continue;
        block.add(entry);
        failed.push(block);
      }
      if (failed.at(-1) !== block) return block;
    }
    return new EventBlock();
  }

  #failedIn(block: EventBlock): Entry[] {
    if (this.#failedMs.size === 0) return [];
    const entries = [...block.entries((key) => this.#failedMs.has(key))].reverse();
    for (const [key, atMs] of this.#failedMs) {
      if (atMs + AFTERMATH_MS > this.#callsLostMs) break;
      this.#failedMs.delete(key);
    }
    return entries;
  }

  /** The blocks that a kind of traffic has now, the newest first. */
  blocksOf(traffic: Traffic): EventBlock[] {
    return this.#blocks[traffic].toReversed();
  }

  #usedBlocks(): number {
    return ALL_TRAFFIC.reduce((sum, traffic) => sum + this.#blocks[traffic].length, 0);
  }

  #takeOldest(): EventBlock | undefined {
    const loadOf = (traffic: Traffic): number => this.#blocks[traffic].length / SIXTEENTHS[traffic];
    const traffic = ALL_TRAFFIC.reduce((most, each) => (loadOf(each) >= loadOf(most) ? each : most));
    const block = this.#blocks[traffic].shift();
    if (block && traffic === 'calls') this.#callsLostMs = block.lastMs;
    return block;
  }
}
