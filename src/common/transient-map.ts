/**
 * A map for large values that come and go by the thousand. A `Map` leaves outdated copies of its table behind, which keep
 * deleted values alive until the next full garbage collection. Here, they keep only empty boxes.
 */
export class TransientMap<Value extends object> {
  readonly #boxes = new Map<string, { value: Value | undefined }>();

  get size(): number {
    return this.#boxes.size;
  }

  get(key: string): Value | undefined {
    return this.#boxes.get(key)?.value;
  }

  set(key: string, value: Value): void {
    this.#boxes.set(key, { value });
  }

  /** False if there is no such key. */
  delete(key: string): boolean {
    const box = this.#boxes.get(key);
    if (box) box.value = undefined;
    return this.#boxes.delete(key);
  }

  /** The values in insertion order, including those that are added during the iteration. */
  *values(): Generator<Value, undefined> {
    for (const { value } of this.#boxes.values()) if (value) yield value;
  }
}
