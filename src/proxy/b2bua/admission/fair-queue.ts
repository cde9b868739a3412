/**
 * A queue in which sources take turns, and from which the source with the most items loses one first. No operation has
 * to search through the sources.
 */
export class FairQueue<Item> {
  /** In the order of their next turns. */
  readonly #bySource = new Map<string, Item[]>();
  /** At index n, the sources with n + 1 items. The last set is never empty. */
  readonly #byLength: Set<string>[] = [];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(source: string, item: Item): void {
    const items = this.#bySource.get(source) ?? [];
    this.#bySource.set(source, items);
    this.#resize(source, items.length, items.push(item));
  }

  /** Removes the oldest item of the source whose turn it is. */
  next(): Item | undefined {
    const [first] = this.#bySource;
    if (!first) return undefined;
    const [source, items] = first;
    this.#bySource.delete(source);
    this.#bySource.set(source, items);
    this.#resize(source, items.length, items.length - 1);
    return items.shift();
  }

  /** Removes an item of the source with the most: its oldest item if `mayGo` holds for that, or else its newest. */
  shed(mayGo: (oldest: Item) => boolean = () => false): Item | undefined {
    const [source = ''] = this.#byLength.at(-1) ?? [];
    const items = this.#bySource.get(source);
    if (items?.[0] === undefined) return undefined;
    this.#resize(source, items.length, items.length - 1);
    return mayGo(items[0]) ? items.shift() : items.pop();
  }

  #resize(source: string, from: number, to: number): void {
    this.#size += to - from;
    if (from > 0) this.#byLength[from - 1]?.delete(source);
    if (to > 0) (this.#byLength[to - 1] ??= new Set()).add(source);
    else this.#bySource.delete(source);
    if (this.#byLength.at(-1)?.size === 0) this.#byLength.pop();
  }
}
