const NONE: ReadonlySet<never> = new Set();

/** Values by a key that several of them may share. Keys without values take no memory. */
export class SetMap<Value> {
  readonly #byKey = new Map<string, Set<Value>>();

  /** The values of a key, in the order in which they were added. */
  get(key: string): ReadonlySet<Value> {
    return this.#byKey.get(key) ?? NONE;
  }

  add(key: string, value: Value): void {
    this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<Value>()).add(value));
  }

  delete(key: string, value: Value): void {
    const others = this.#byKey.get(key);
    others?.delete(value);
    if (others?.size === 0) this.#byKey.delete(key);
  }
}
