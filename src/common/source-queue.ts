/**
 * Tracks items by their source, to choose which one to evict when a limit is reached. That is the oldest item of the
 * source with the most items, so a flood displaces its own items first. Each operation takes constant time.
 */
export class SourceQueue<Item> {
  readonly #sources = new Map<Item, string>();
  readonly #bySource = new Map<string, Set<Item>>();
  /** The sources with one item, those with two, and so on, each in the order in which they reached that number. The last set is not empty. */
  readonly #byCount: Set<string>[] = [];

  /** Number of items of the source that has most. */
  get most(): number {
    return this.#byCount.length;
  }

  /** The item to give up next. */
  get next(): Item | undefined {
    const [source] = this.#byCount.at(-1) ?? [];
    return source === undefined ? undefined : this.oldestOf(source);
  }

  countOf(source: string): number {
    return this.#bySource.get(source)?.size ?? 0;
  }

  oldestOf(source: string): Item | undefined {
    const [oldest] = this.#bySource.get(source) ?? [];
    return oldest;
  }

  add(item: Item, source: string): void {
    if (this.#sources.has(item)) return;
    const items = this.#bySource.get(source) ?? new Set();
    this.#sources.set(item, source);
    this.#bySource.set(source, items.add(item));
    this.#rank(source, items.size - 1, items.size);
  }

  delete(item: Item): void {
    const source = this.#sources.get(item);
    const items = source === undefined ? undefined : this.#bySource.get(source);
    if (source === undefined || items === undefined) return;
    this.#sources.delete(item);
    items.delete(item);
    if (items.size === 0) this.#bySource.delete(source);
    this.#rank(source, items.size + 1, items.size);
  }

  #rank(source: string, before: number, count: number): void {
    if (before > 0) this.#byCount[before - 1]?.delete(source);
    if (count > 0) (this.#byCount[count - 1] ??= new Set()).add(source);
    if (this.#byCount.at(-1)?.size === 0) this.#byCount.pop();
  }
}
