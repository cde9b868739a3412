/** Size of a block, in bytes. */
export const BLOCK_BYTES = 65_536;
/** Longest head and text of an entry, in bytes. The rest is cut off. */
const MAX_HEAD_BYTES = 512;
export const MAX_TEXT_BYTES = 60_000;

/**
 * The offsets of the fields in the trailer, which follows the head and the text of each entry. Trailers let entries be
 * read from the newest to the oldest.
 */
const AT = { number: 0, atMs: 8, key: 16, otherKey: 20, headBytes: 24, textBytes: 26 } as const;
const TRAILER_BYTES = 28;

/** A message or decision as it is stored. */
export interface Entry {
  /** The serial number of the entry at this pod. */
  readonly number: number;
  /** By the steady clock. */
  readonly atMs: number;
  /** Hashes of the Call-IDs that the entry belongs to. They are equal if there is only one. */
  readonly key: number;
  readonly otherKey: number;
  /** What the entry is, in a few words. Both strings are latin1. */
  readonly head: string;
  readonly text: string;
}

/** A fixed piece of memory that takes entries until it is full. */
export class EventBlock {
  readonly #bytes: Buffer;
  readonly #view: DataView;
  #used = 0;

  constructor(bytes: Buffer = Buffer.allocUnsafeSlow(BLOCK_BYTES)) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Appends an entry; false if there is no room. An empty block has room for any entry. */
  add({ atMs, head, key, number, otherKey, text }: Entry): boolean {
    const headBytes = Math.min(head.length, MAX_HEAD_BYTES);
    const textBytes = Math.min(text.length, MAX_TEXT_BYTES);
    const trailer = this.#used + headBytes + textBytes;
    if (trailer + TRAILER_BYTES > BLOCK_BYTES) return false;
    this.#bytes.write(head.slice(0, headBytes), this.#used, 'latin1');
    this.#bytes.write(text.slice(0, textBytes), this.#used + headBytes, 'latin1');
    const view = this.#view;
    view.setFloat64(trailer + AT.number, number);
    view.setFloat64(trailer + AT.atMs, atMs);
    view.setUint32(trailer + AT.key, key);
    view.setUint32(trailer + AT.otherKey, otherKey);
    view.setUint16(trailer + AT.headBytes, headBytes);
    view.setUint16(trailer + AT.textBytes, textBytes);
    this.#used = trailer + TRAILER_BYTES;
    return true;
  }

  /** Time of the newest entry. */
  get lastMs(): number {
    return this.#view.getFloat64(this.#used - TRAILER_BYTES + AT.atMs);
  }

  /**
   * Returns an empty block that reuses this block's memory. This block has no entries from then on, even for a reader
   * that has already begun.
   */
  reuse(): EventBlock {
    this.#used = 0;
    return new EventBlock(this.#bytes);
  }

  /** The entries of which one key is wanted, the newest first. */
  *entries(isWanted: (key: number) => boolean): Generator<Entry> {
    const view = this.#view;
    for (let end = this.#used; end > 0 && this.#used > 0;) {
      const trailer = end - TRAILER_BYTES;
      const textAt = trailer - view.getUint16(trailer + AT.textBytes);
      end = textAt - view.getUint16(trailer + AT.headBytes);
      const key = view.getUint32(trailer + AT.key);
      const otherKey = view.getUint32(trailer + AT.otherKey);
      if (!isWanted(key) && !isWanted(otherKey)) continue;
      yield {
        number: view.getFloat64(trailer + AT.number),
        atMs: view.getFloat64(trailer + AT.atMs),
        key,
        otherKey,
        head: this.#bytes.toString('latin1', end, textAt),
        text: this.#bytes.toString('latin1', textAt, trailer),
      };
    }
  }
}
