import type { ShardState } from './shard-state.ts';

/** How many claims may be in progress at first. Each claim that wins makes room for one more, up to `MOST_WINDOW`. */
const FIRST_WINDOW = 32;
const MOST_WINDOW = 128;

/** Bounds the claims in progress, so that a pod with many shards asks only as fast as the voters grant (protocol §3). */
export class ClaimQueue {
  readonly #running = new Set<ShardState>();
  /** The shards whose claims wait for room, in the order in which they became due. */
  readonly #waiting = new Set<ShardState>();
  /** Claims to shards of other sites come last: while two sites are partitioned from each other, they fail again and again. */
  readonly #waitingRemote = new Set<ShardState>();
  #window = FIRST_WINDOW;

  /** Number of claims in progress. */
  get running(): number {
    return this.#running.size;
  }

  /** Whether a claim that is due may start now. If not, `next` returns it later. */
  admits(state: ShardState, isRemote: boolean): boolean {
    const ahead = this.#waiting.size + (isRemote ? this.#waitingRemote.size : 0);
    if (ahead === 0 && this.#running.size < this.#window) return true;
    (isRemote ? this.#waitingRemote : this.#waiting).add(state);
    return false;
  }

  isWaiting(state: ShardState): boolean {
    return this.#waiting.has(state) || this.#waitingRemote.has(state);
  }

  /** Takes the shard that has waited longest, if there is room for its claim. */
  next(): ShardState | undefined {
    const waiting = this.#waiting.size > 0 ? this.#waiting : this.#waitingRemote;
    if (waiting.size === 0 || this.#running.size >= this.#window) return undefined;
    const [state] = waiting;
    if (state !== undefined) waiting.delete(state);
    return state;
  }

  started(state: ShardState): void {
    this.#running.add(state);
  }

  won(state: ShardState): void {
    this.#window = Math.min(MOST_WINDOW, this.#window + 1);
    this.ended(state);
  }

  /** No majority has answered in time, perhaps because there were too many claims. */
  expired(): void {
    this.#window = FIRST_WINDOW;
  }

  /** The shard has no claim in progress any more, if it had one. */
  ended(state: ShardState): void {
    this.#running.delete(state);
    if (this.#running.size + this.#waiting.size + this.#waitingRemote.size === 0) this.#window = FIRST_WINDOW;
  }
}
