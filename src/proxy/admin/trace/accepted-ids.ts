import type { Traffic } from './event-buffer.ts';

/** The size of the hash table; a power of two. */
const SLOTS = 16_384;
/**
 * How many entries of one Call-ID count as `calls`. Further ones count as `requests`, so that one endpoint cannot
 * displace all calls.
 */
const MAX_CALL_ENTRIES = 250;

/** The Call-IDs that a pod has lately accepted, by their hashes. A newer one may take the place of an older one. */
export class AcceptedIds {
  readonly #keys = new Uint32Array(SLOTS);
  /** How many more entries count as those of a call. */
  readonly #credits = new Uint8Array(SLOTS);

  /** Notes the hash of an accepted Call-ID. Does nothing if it is known already. */
  add(key: number, traffic: 'calls' | 'requests'): void {
    const slot = key % SLOTS;
    if (this.#keys[slot] === key) return;
    this.#keys[slot] = key;
    this.#credits[slot] = traffic === 'calls' ? MAX_CALL_ENTRIES : 0;
  }

  /** Counts an entry of a Call-ID, and returns its kind; undefined if the Call-ID is not known. */
  count(key: number): Traffic | undefined {
    if (this.#keys[key % SLOTS] !== key) return undefined;
    const credit = this.#credits[key % SLOTS] ?? 0;
    if (credit === 0) return 'requests';
    this.#credits[key % SLOTS] = credit - 1;
    return 'calls';
  }
}
