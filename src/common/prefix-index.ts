/** Finds the first of many prefixes that a text begins with, in a time that depends only on the length of the longest. */
export class PrefixIndex {
  readonly #positions = new Map<string, number>();
  #longest = 0;

  /** Undefined entries match nothing. */
  constructor(prefixes: readonly (string | undefined)[]) {
    for (const [position, prefix] of prefixes.entries()) {
      if (prefix === undefined || this.#positions.has(prefix)) continue;
      this.#positions.set(prefix, position);
      this.#longest = Math.max(this.#longest, prefix.length);
    }
  }

  /** Position of the first prefix of the text in the list; Infinity if there is none. */
  firstOf(text: string): number {
    let first = Infinity;
    for (let length = Math.min(text.length, this.#longest); length >= 0; length--)
      first = Math.min(first, this.#positions.get(text.slice(0, length)) ?? Infinity);
    return first;
  }
}
