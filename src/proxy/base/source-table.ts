import { subscriberOf } from '../../common/ip-address.ts';
import { MEMORY_SHARES } from '../../runtime/memory-shares.ts';

/** Memory of a source with a small state. */
const SOURCE_BYTES = 200;
/** Sources can be forged, so the number of those that are known is bounded. */
const MAX_SOURCES = 50_000;
const CAPACITY = Math.min(MAX_SOURCES, Math.floor(MEMORY_SHARES.sourceTable / SOURCE_BYTES));
/**
 * The order of use is accurate to this many sources, and as many are forgotten together. A Map that has one entry deleted for each request
 * takes up to 40 times as long, because it walks over the deleted ones.
 */
const STEP = 500;

/** A state for each source; all addresses of an IPv6 subscriber are one source. The least recently used are evicted. */
export class SourceTable<State> {
  /** The least recently used entry comes first. `place` is a serial number that grows in that order. */
  readonly #entries = new Map<string, { state: State; place: number }>();
  #lastPlace = 0;

  get size(): number {
    return this.#entries.size;
  }

  find(address: string): State | undefined {
    return this.#entries.get(subscriberOf(address))?.state;
  }

  /** The state of a source, made by `create` if there is none. */
  use(address: string, create: () => State): State {
    const state = this.find(address) ?? create();
    this.set(address, state);
    return state;
  }

  set(address: string, state: State): void {
    const key = subscriberOf(address);
    const known = this.#entries.get(key);
    if (known && this.#lastPlace - known.place < STEP) {
      known.state = state;
      return;
    }
    this.#entries.delete(key);
    if (this.#entries.size >= CAPACITY) this.#forgetOldest();
    this.#entries.set(key, { state, place: ++this.#lastPlace });
  }

  delete(address: string): void {
    this.#entries.delete(subscriberOf(address));
  }

  #forgetOldest(): void {
    for (const key of this.#entries.keys()) {
      if (this.#entries.size <= CAPACITY - STEP) return;
      this.#entries.delete(key);
    }
  }
}
