/** What a `BoundedMap` keeps at most. */
export interface Bounds<Value> {
  readonly count?: number;
  /** How long an entry lasts after it was set. */
  readonly age?: { readonly ms: number; readonly nowMs: () => number };
  /** The sum of the sizes of the values. The size of a value must not change. */
  readonly bytes?: { readonly max: number; readonly of: (value: Value) => number };
}

interface Entry<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  readonly setAtMs: number;
  older: Entry<Key, Value> | undefined;
  newer: Entry<Key, Value> | undefined;
}

/** A map that forgets the entries that were set longest ago. It has no timer: expired entries stay in memory until its next use. */
export class BoundedMap<Key, Value> {
  readonly #bounds: Bounds<Value>;
  readonly #entries = new Map<Key, Entry<Key, Value>>();
  /** The entries are also a linked list, because a Map is slow to find its first entry after many deletions. */
  #oldest: Entry<Key, Value> | undefined;
  #newest: Entry<Key, Value> | undefined;
  #bytes = 0;

  constructor(bounds: Bounds<Value>) {
    this.#bounds = bounds;
  }

  get size(): number {
    // Only `set` can exceed the other bounds.
    if (this.#oldest && this.#bounds.age) this.#trim();
    return this.#entries.size;
  }

  has(key: Key): boolean {
    return this.size > 0 && this.#entries.has(key);
  }

  get(key: Key): Value | undefined {
    return this.size > 0 ? this.#entries.get(key)?.value : undefined;
  }

  /** The entry becomes the newest one, also if its key is known. */
  set(key: Key, value: Value): void {
    const { age, bytes } = this.#bounds;
    this.delete(key);
    const entry = { key, value, setAtMs: age?.nowMs() ?? 0, older: this.#newest, newer: undefined };
    if (this.#newest) this.#newest.newer = entry;
    else this.#oldest = entry;
    this.#newest = entry;
    this.#entries.set(key, entry);
    this.#bytes += bytes?.of(value) ?? 0;
    this.#trim();
  }

  delete(key: Key): void {
    const entry = this.#entries.get(key);
    if (!entry) return;
    const { newer, older, value } = entry;
    if (older) older.newer = newer;
    else this.#oldest = newer;
    if (newer) newer.older = older;
    else this.#newest = older;
    this.#entries.delete(key);
    this.#bytes -= this.#bounds.bytes?.of(value) ?? 0;
  }

  /** Iterates over the entries, the oldest first. */
  *[Symbol.iterator](): Generator<[Key, Value]> {
    this.#trim();
    for (const { key, value } of this.#entries.values()) yield [key, value];
  }

  #trim(): void {
    while (this.#oldest && this.#mustGo(this.#oldest)) this.delete(this.#oldest.key);
  }

  #mustGo(oldest: Entry<Key, Value>): boolean {
    const { age, bytes, count = Infinity } = this.#bounds;
    if (this.#entries.size > count || this.#bytes > (bytes?.max ?? Infinity)) return true;
    return age !== undefined && age.nowMs() >= oldest.setAtMs + age.ms;
  }
}
