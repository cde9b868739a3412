/** The beginning of a telephone number, and the digits that the whole number must have. */
export interface Prefix {
  readonly strip?: string | undefined;
  readonly length?: number | undefined;
}

/** Finds the first of many prefixes that a text begins with, in a time that depends only on the length of the longest. */
export class PrefixIndex {
  readonly #positions = new Map<string, number>();
  #longest = 0;

  /** Entries without `strip` match nothing. */
  constructor(prefixes: readonly (Prefix | undefined)[]) {
    for (const [position, { length, strip } = {}] of prefixes.entries()) {
      if (strip === undefined || this.#positions.has(keyOf(strip, length))) continue;
      this.#positions.set(keyOf(strip, length), position);
      this.#longest = Math.max(this.#longest, strip.length);
    }
  }

  /** Position of the first prefix of a text with so many digits; Infinity if there is none. */
  firstOf(text: string, digits: number | undefined): number {
    let first = Infinity;
    for (let end = Math.min(text.length, this.#longest); end >= 0; end--)
      for (const length of [undefined, digits])
        first = Math.min(first, this.#positions.get(keyOf(text.slice(0, end), length)) ?? Infinity);
    return first;
  }
}

function keyOf(strip: string, length: number | undefined): string {
  return length === undefined ? strip : `${strip} ${String(length)}`;
}
