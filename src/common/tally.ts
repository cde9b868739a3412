/** Counts by key. Keys with a count of 0 take no memory. */
export class Tally {
  readonly #counts = new Map<string, number>();

  countOf(key: string): number {
    return this.#counts.get(key) ?? 0;
  }

  /** `change` may be negative. */
  add(key: string, change: number): void {
    const count = this.countOf(key) + change;
    if (count === 0) this.#counts.delete(key);
    else this.#counts.set(key, count);
  }
}
