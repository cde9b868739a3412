import { BLOCK_BYTES, EventBlock, type Entry } from './event-block.ts';

/** How many sixteenths of the buffer each kind of traffic keeps, however much there is of the others. */
const SIXTEENTHS = {
  /** Calls that a pod has accepted. */
  calls: 11,
  /** Other requests that it has accepted or made, such as registrations. */
  requests: 2,
  /** Requests that it has refused, and what belongs to nothing. */
  refused: 2,
  /** OPTIONS, and what it has dropped. */
  noise: 1,
} as const;

/** A kind of traffic. */
export type Traffic = keyof typeof SIXTEENTHS;
export const ALL_TRAFFIC = Object.keys(SIXTEENTHS) as readonly Traffic[];

/**
 * The newest entries that fit into a fixed number of blocks. Each kind of traffic may use what the others leave. When all blocks are
 * used, the kind that is furthest beyond its share loses its oldest one.
 */
export class EventBuffer {
  /** The oldest first. */
  readonly #blocks: Readonly<Record<Traffic, EventBlock[]>> = {
    calls: [],
    requests: [],
    refused: [],
    noise: [],
  };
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

  /** The buffer must have a size. */
  add(traffic: Traffic, entry: Entry): void {
    const blocks = this.#blocks[traffic];
    if (blocks.at(-1)?.add(entry) === true) return;
    const oldest = this.#usedBlocks() < this.#maxBlocks ? undefined : this.#takeOldest();
    const block = oldest?.reuse() ?? new EventBlock();
    block.add(entry);
    blocks.push(block);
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
