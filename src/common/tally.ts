/** Counts by key. Keys with a count of 0 take no memory. */
export class Tally<Key = string> {
  readonly #counts = new Map<Key, number>();

  /** Counts each of these keys once. */
  constructor(keys: Iterable<Key> = []) {
    for (const key of keys) this.add(key, 1);
  }

  countOf(key: Key): number {
    return this.#counts.get(key) ?? 0;
  }

  /** Adds `change`, which may be negative, to the count of a key. */
  add(key: Key, change: number): void {
    const count = this.countOf(key) + change;
    if (count === 0) this.#counts.delete(key);
    else this.#counts.set(key, count);
  }
}
