// Bencode, as the ng protocol has it. Strings are bytes, as latin1 text. The npm package `bencode` is not used,
// because it loops forever on a negative length.

/** The deepest nesting that is parsed. Replies of rtpengine have nine levels. */
const MAX_DEPTH = 32;
const INTEGER = /i(-?\d{1,20})e/y;
const LENGTH = /(\d{1,9}):/y;

/** What bencode can express. */
export type Bencodable = string | number | readonly Bencodable[] | { readonly [key: string]: Bencodable };

export function encode(value: Bencodable): string {
  if (typeof value === 'string') return `${value.length}:${value}`;
  if (typeof value === 'number') return `i${value}e`;
  if (Array.isArray(value)) return `l${value.map(encode).join('')}e`;
  const entries = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
  return `d${entries.map(([key, each]) => encode(key) + encode(each)).join('')}e`;
}

/** The value with which a text begins; undefined if it is malformed or cut off. */
export function decode(text: string): Bencodable | undefined {
  return new Reader(text).value(MAX_DEPTH);
}

class Reader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  value(depth: number): Bencodable | undefined {
    switch (this.#text[this.#at]) {
      case 'i':
        return this.#number(INTEGER);
      case 'l':
        return this.#items(depth);
      case 'd':
        return this.#dictionary(depth);
      default:
        return this.#string();
    }
  }

  #number(format: RegExp): number | undefined {
    format.lastIndex = this.#at;
    const found = format.exec(this.#text);
    if (!found) return undefined;
    this.#at = format.lastIndex;
    return Number(found[1]);
  }

  #string(): string | undefined {
    const length = this.#number(LENGTH);
    if (length === undefined || this.#at + length > this.#text.length) return undefined;
    this.#at += length;
    return this.#text.slice(this.#at - length, this.#at);
  }

  #items(depth: number): Bencodable[] | undefined {
    if (depth === 0) return undefined;
    const items: Bencodable[] = [];
    this.#at++;
    while (this.#text[this.#at] !== 'e') {
      const item = this.value(depth - 1);
      if (item === undefined) return undefined;
      items.push(item);
    }
    this.#at++;
    return items;
  }

  /**
   * A repeated key gets a list of its values: rtpengine reports a deleted endpoint under the same tag as its
   * replacement.
   */
  #dictionary(depth: number): Record<string, Bencodable> | undefined {
    const items = this.#items(depth);
    if (!items) return undefined;
    const entries = new Map<string, [Bencodable, ...Bencodable[]]>();
    for (let index = 0; index < items.length; index += 2) {
      const [key, value] = [items[index], items[index + 1]];
      if (typeof key !== 'string' || value === undefined) return undefined;
      const known = entries.get(key);
      if (known) known.push(value);
      else entries.set(key, [value]);
    }
    return Object.fromEntries(Array.from(entries, ([key, all]) => [key, all.length > 1 ? all : all[0]]));
  }
}
