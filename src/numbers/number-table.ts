import { fnv1a } from '../common/fnv.ts';
import type { NumberLookup, NumberRow } from '../schema/routing/number-settings.ts';
import { dialledIn, keyOf, prefixKeys, withoutLeadingZero } from './number-keys.ts';

/** The first word of the bytes of a table. It changes with their layout, and with `keyOf`. */
const FORMAT = 1;
/** The format, and the length of the summary. */
const PREAMBLE_BYTES = 8;
/** For each row: the end of its pattern, its line, and the position of its target in the summary. */
const WORDS_PER_ROW = 3;
const WORD_BYTES = 4;
/** The index is a hash table with open addressing, two thirds full. */
const SLOTS_PER_ROW = 1.5;

/** A target that a table names. */
export interface TableTarget {
  readonly name: string;
  /** The position of the first row that names it, and the number of all that do. */
  readonly firstRow: number;
  rows: number;
}

/** What a table has besides its rows. */
export interface TableSummary {
  /** In the order of the rows. */
  readonly files: readonly { readonly name: string; readonly rows: number }[];
  readonly targets: readonly TableTarget[];
  /** As `prefixKeys` takes them. */
  readonly prefixLengths: readonly number[];
}

/**
 * Numbers and prefixes with their targets. All is in one buffer outside the heap, so that the garbage collector has nothing to visit, and
 * a pod can use the bytes as they come from its disk or its operator: the preamble, the summary as JSON, the rows, the index, the patterns.
 */
export class NumberTable implements NumberLookup {
  readonly bytes: Buffer;
  /** The number of rows. */
  readonly size: number;
  readonly targets: readonly TableTarget[];
  readonly #summary: TableSummary;
  readonly #rows: Uint32Array;
  /** The position of a row plus 1; 0 in a free slot. */
  readonly #slots: Uint32Array;
  readonly #patterns: Buffer;

  /** Throws if the bytes have another format. */
  constructor(given: Uint8Array) {
    const { buffer, byteOffset, length } =
      given.byteOffset % WORD_BYTES === 0 ? given : new Uint8Array(given);
    this.bytes = Buffer.from(buffer, byteOffset, length);
    if (this.bytes.readUInt32LE(0) !== FORMAT) throw new Error('the number table has an unknown format');
    const start = PREAMBLE_BYTES + this.bytes.readUInt32LE(WORD_BYTES);
    this.#summary = JSON.parse(this.bytes.toString('utf8', PREAMBLE_BYTES, start)) as TableSummary;
    this.targets = this.#summary.targets;
    this.size = this.#summary.files.reduce((sum, { rows }) => sum + rows, 0);
    this.#rows = new Uint32Array(buffer, byteOffset + start, this.size * WORDS_PER_ROW);
    this.#slots = new Uint32Array(buffer, byteOffset + start + this.#rows.byteLength, slotsFor(this.size));
    this.#patterns = this.bytes.subarray(start + this.#rows.byteLength + this.#slots.byteLength);
  }

  /** A table whose rows are yet to be entered into the index. */
  static of(summary: TableSummary, rows: Uint32Array, patterns: Uint8Array): NumberTable {
    const json = JSON.stringify(summary);
    const length = Math.ceil(Buffer.byteLength(json) / WORD_BYTES) * WORD_BYTES;
    const start = PREAMBLE_BYTES + length;
    const indexBytes = slotsFor(rows.length / WORDS_PER_ROW) * WORD_BYTES;
    const bytes = Buffer.alloc(start + rows.byteLength + indexBytes + patterns.length);
    bytes.writeUInt32LE(FORMAT, 0);
    bytes.writeUInt32LE(length, WORD_BYTES);
    bytes.fill(' ', PREAMBLE_BYTES, start).write(json, PREAMBLE_BYTES);
    bytes.set(new Uint8Array(rows.buffer, rows.byteOffset, rows.byteLength), start);
    bytes.set(patterns, bytes.length - patterns.length);
    return new NumberTable(bytes);
  }

  /** Enters a row into the index, unless another one with its key is there: that one is returned. */
  enter(position: number): NumberRow | undefined {
    const slot = this.#slotOf(keyOf(this.#patternAt(position)));
    const other = this.#rowIn(slot);
    if (other === undefined) this.#slots[slot] = position + 1;
    return other;
  }

  /** The row with the longest match for the user part of a URI, whose escapes have been replaced. */
  find(user: string): NumberRow | undefined {
    const dialled = dialledIn(user);
    const exact = this.#withKey(keyOf(dialled)) ?? this.#withLostZero(dialled);
    if (exact) return exact;
    for (const key of prefixKeys(dialled, this.#summary.prefixLengths)) {
      const row = this.#withKey(key);
      if (row) return row;
    }
    return undefined;
  }

  rowAt(position: number): NumberRow {
    let end = 0;
    const file = this.#summary.files.find(({ rows }) => position < (end += rows));
    const at = position * WORDS_PER_ROW;
    return {
      file: file?.name ?? '',
      line: this.#rows[at + 1] ?? 0,
      pattern: this.#patternAt(position),
      target: this.targets[this.#rows[at + 2] ?? 0]?.name ?? '',
    };
  }

  #withLostZero(dialled: string): NumberRow | undefined {
    const pattern = withoutLeadingZero(dialled);
    const row = pattern === undefined ? undefined : this.#withKey(pattern);
    // A row with `+` has the same key, but has lost nothing.
    return row?.pattern === pattern ? row : undefined;
  }

  #withKey(key: string): NumberRow | undefined {
    return this.#rowIn(this.#slotOf(key));
  }

  #rowIn(slot: number): NumberRow | undefined {
    const entry = this.#slots[slot] ?? 0;
    return entry === 0 ? undefined : this.rowAt(entry - 1);
  }

  /** The slot that has the key, or else the free one in which it belongs. */
  #slotOf(key: string): number {
    const slots = this.#slots;
    for (let slot = fnv1a(key) % slots.length; ; slot = (slot + 1) % slots.length) {
      const entry = slots[slot] ?? 0;
      if (entry === 0 || keyOf(this.#patternAt(entry - 1)) === key) return slot;
    }
  }

  #patternAt(position: number): string {
    const start = position === 0 ? 0 : this.#rows[(position - 1) * WORDS_PER_ROW];
    return this.#patterns.toString('latin1', start, this.#rows[position * WORDS_PER_ROW]);
  }
}

/** One slot is always free, so that every search ends. */
function slotsFor(rows: number): number {
  return Math.ceil(rows * SLOTS_PER_ROW) + 1;
}
