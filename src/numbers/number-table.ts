import { fnv1a } from '../common/fnv.ts';
import type { NumberLookup, NumberReading, NumberRow, RowOrder } from '../schema/routing/number-settings.ts';
import { dialledIn, keyOf, prefixKeys, withoutLeadingZero } from './number-keys.ts';
import { chooseRows, type Choosing, type TermRow } from './row-choice.ts';
import { CALLERS_BYTES, termsAt, TERMS_BYTES } from './row-terms.ts';

/**
 * The first word of the bytes of a table. It changes with their layout, and with `keyOf`. The second format has blocks, and several rows
 * for a key, whose priorities end its bytes. A table without those keeps the first, which is the only one that 0.3 reads. The third
 * has the terms of each row before the priorities. The fourth, which 0.5 does not read, has the callers of each row before the terms.
 */
const FORMATS = { plain: 1, ranked: 2, withTerms: 3, withCallers: 4 } as const;
/** The priority of a row that has none. */
export const NO_PRIORITY = 0xffff_ffff;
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

/** The kinds that 0.4 knows. It fails on others, so those have a list of their own. */
export const FIRST_ODDITIES = ['column', 'national', 'priority', 'shortNumber', 'shortPrefix'] as const;
type LaterOddity =
  | 'dates'
  | 'formerNumber'
  | 'formerRange'
  | 'formerTable'
  | 'list'
  | 'maybeList'
  | 'american'
  | 'callers'
  | 'duplicate'
  | 'lapsed'
  | 'noRate'
  | 'state'
  | 'stillRejects'
  | 'unit'
  | 'unitColumn'
  | 'unread';

/** What may not be meant in a table: the first row with it, and the number of all. `text` is that row's cell. */
export interface Oddity {
  readonly kind: (typeof FIRST_ODDITIES)[number] | LaterOddity;
  readonly file: string;
  readonly line: number;
  readonly text: string;
  rows: number;
}

/** What a table has besides its rows. */
export interface TableSummary {
  /** In the order of the rows. A deck has a target. */
  readonly files: readonly {
    readonly name: string;
    readonly rows: number;
    readonly target?: string | undefined;
  }[];
  readonly targets: readonly TableTarget[];
  /** As `prefixKeys` takes them. */
  readonly prefixLengths: readonly number[];
  readonly oddities?: readonly Oddity[] | undefined;
  /** A reader skips the kinds that it does not know. */
  readonly laterOddities?: readonly Oddity[] | undefined;
  /** Set if the rows have terms. */
  readonly choosing?: (Choosing & { readonly rejects: boolean }) | undefined;
  /** The different lists of callers, if some row has one. */
  readonly callers?: readonly string[] | undefined;
  /** A bit for each row, in base64: whether it is marked as new. It stands here so that 0.5 can read such a table. */
  readonly newRows?: string | undefined;
}

/**
 * Numbers and prefixes with their targets. All is in one buffer outside the heap, so that the garbage collector has nothing to visit, and
 * a pod can use the bytes as they come from its disk or its operator: the preamble, the summary as JSON, the rows, the index, the patterns.
 */
export class NumberTable implements NumberLookup {
  readonly bytes: Buffer;
  /** The number of rows. Each block of a range counts as one. */
  readonly size: number;
  readonly targets: readonly TableTarget[];
  readonly rejects: boolean;
  readonly oddities: readonly Oddity[];
  readonly #isRanked: boolean;
  readonly #summary: TableSummary;
  readonly #rows: Uint32Array;
  /** The position of a row plus 1; 0 in a free slot. */
  readonly #slots: Uint32Array;
  readonly #patterns: Buffer;
  readonly #newRows: Buffer;

  /** Throws if the bytes have another format. */
  constructor(given: Uint8Array) {
    const { buffer, byteOffset, length } =
      given.byteOffset % WORD_BYTES === 0 ? given : new Uint8Array(given);
    this.bytes = Buffer.from(buffer, byteOffset, length);
    const format = this.bytes.readUInt32LE(0);
    this.#isRanked = format >= FORMATS.ranked && format <= FORMATS.withCallers;
    if (format !== FORMATS.plain && !this.#isRanked)
      throw new Error('the number table has an unknown format');
    const start = PREAMBLE_BYTES + this.bytes.readUInt32LE(WORD_BYTES);
    this.#summary = JSON.parse(this.bytes.toString('utf8', PREAMBLE_BYTES, start)) as TableSummary;
    this.targets = this.#summary.targets.filter(({ name }) => name !== '');
    this.rejects = this.#summary.choosing?.rejects === true;
    this.oddities = [...(this.#summary.laterOddities ?? []), ...(this.#summary.oddities ?? [])];
    this.size = this.#summary.files.reduce((sum, { rows }) => sum + rows, 0);
    this.#rows = new Uint32Array(buffer, byteOffset + start, this.size * WORDS_PER_ROW);
    this.#slots = new Uint32Array(buffer, byteOffset + start + this.#rows.byteLength, slotsFor(this.size));
    this.#patterns = this.bytes.subarray(start + this.#rows.byteLength + this.#slots.byteLength);
    this.#newRows = Buffer.from(this.#summary.newRows ?? '', 'base64');
  }

  get files(): TableSummary['files'] {
    return this.#summary.files;
  }

  /** Undefined if the rows have no terms. */
  get order(): RowOrder | undefined {
    return this.#summary.choosing?.order;
  }

  /** A table whose rows are yet to be entered into the index. */
  static of(
    summary: TableSummary,
    rows: Uint32Array,
    patterns: Uint8Array,
    {
      priorities = new Uint32Array(),
      terms = [],
    }: { priorities?: Uint32Array; terms?: readonly Uint8Array[] } = {},
  ): NumberTable {
    const json = JSON.stringify(summary);
    const length = Math.ceil(Buffer.byteLength(json) / WORD_BYTES) * WORD_BYTES;
    const start = PREAMBLE_BYTES + length;
    const indexBytes = slotsFor(rows.length / WORDS_PER_ROW) * WORD_BYTES;
    const sections = [patterns, ...terms, bytesOf(priorities)];
    let at = start + rows.byteLength + indexBytes;
    const bytes = Buffer.alloc(sections.reduce((sum, section) => sum + section.length, at));
    bytes.writeUInt32LE(formatOf(summary, priorities.length > 0), 0);
    bytes.writeUInt32LE(length, WORD_BYTES);
    bytes.fill(' ', PREAMBLE_BYTES, start).write(json, PREAMBLE_BYTES);
    bytes.set(bytesOf(rows), start);
    for (const section of sections) {
      bytes.set(section, at);
      at += section.length;
    }
    return new NumberTable(bytes);
  }

  /** Enters a row into the index, unless `conflict` finds one with the rows that have its key: that is returned. */
  enter(position: number, conflict: (others: readonly TermRow[]) => string | undefined): string | undefined {
    const others: NumberRow[] = [];
    const slot = this.#collect(keyOf(this.#patternAt(position)), others);
    const found = others.length > 0 ? conflict(others) : undefined;
    if (found === undefined) this.#slots[slot] = position + 1;
    return found;
  }

  /** The best row with the longest match for the user part of a URI, whose escapes have been replaced. */
  find(user: string, reading: NumberReading = {}): NumberRow | undefined {
    const { international = false, isLocal } = reading;
    const written = dialledIn(user);
    const dialled = international && isLocal !== true ? written.replace(/^(?=[1-9]\d{6})/, '+') : written;
    const isNational = isLocal === true || (international && !/^(?:\+|00)/.test(dialled));
    // A short code such as 112 keeps its own row.
    const foreign = international ? /^(?:\+|00|[1-9](?!\d{0,5}$))/ : /^(?:\+|00)/;
    const matches = without(this.#matches(dialled, international), isNational ? foreign : undefined);
    const { choosing } = this.#summary;
    if (choosing) return chooseRows(matches, choosing, reading, Date.now());
    const [longest = []] = matches;
    return bestOf(longest);
  }

  /** All rows for the same numbers as this row, which is among them. */
  rowsLike({ pattern }: NumberRow): TermRow[] {
    return this.#withKey(keyOf(pattern), false);
  }

  rowAt(position: number): TermRow {
    let end = 0;
    const file = this.#summary.files.find(({ rows }) => position < (end += rows));
    const at = position * WORDS_PER_ROW;
    const fromEnd = (this.size - position) * WORD_BYTES;
    const priority = this.#isRanked ? this.bytes.readUInt32LE(this.bytes.length - fromEnd) : NO_PRIORITY;
    return {
      file: file?.name ?? '',
      line: this.#rows[at + 1] ?? 0,
      pattern: this.#patternAt(position),
      target: this.#summary.targets[this.#rows[at + 2] ?? 0]?.name ?? '',
      ...(priority !== NO_PRIORITY && { priority }),
      ...(this.#summary.choosing && this.#termsAt(position)),
    };
  }

  #termsAt(position: number): Pick<TermRow, 'rate' | 'reject' | 'terms'> {
    const fromEnd = this.size * WORD_BYTES + (this.size - position) * TERMS_BYTES;
    const callersFromEnd = this.size * (WORD_BYTES + TERMS_BYTES) + (this.size - position) * CALLERS_BYTES;
    const callers =
      this.#summary.callers?.[this.bytes.readUInt16LE(this.bytes.length - callersFromEnd)] ?? '';
    const isNew = ((this.#newRows[position >> 3] ?? 0) & (1 << (position & 7))) !== 0;
    const terms = termsAt(this.bytes, this.bytes.length - fromEnd, isNew, callers);
    return {
      terms,
      rate: terms.rate === Infinity ? undefined : terms.rate,
      reject: terms.reject || undefined,
    };
  }

  /** The rows of each pattern that a number matches, the longest first. */
  *#matches(dialled: string, isInternational: boolean): Generator<NumberRow[]> {
    const keysOf = (number: string): string[] =>
      prefixKeys(number, this.#summary.prefixLengths, this.#isRanked);
    yield this.#withKey(keyOf(dialled), isInternational);
    const shortened = withoutLeadingZero(dialled);
    // A row with `+` has the same key, but has lost nothing.
    if (shortened !== undefined)
      for (const key of [shortened, ...keysOf(shortened).filter((each) => each.endsWith('X'))])
        yield this.#withKey(key, false).filter(({ pattern }) => pattern === key);
    for (const key of keysOf(dialled)) yield this.#withKey(key, isInternational);
  }

  #withKey(key: string, isInternational: boolean): NumberRow[] {
    const rows: NumberRow[] = [];
    this.#collect(key, rows);
    if (isInternational && /^\+\d/.test(key)) this.#collect(key.slice(1), rows);
    return rows;
  }

  /** Adds the rows that have the key, and returns the free slot after them. */
  #collect(key: string, rows: NumberRow[]): number {
    const slots = this.#slots;
    for (let slot = fnv1a(key) % slots.length; ; slot = (slot + 1) % slots.length) {
      const entry = slots[slot] ?? 0;
      if (entry === 0) return slot;
      if (keyOf(this.#patternAt(entry - 1)) === key) rows.push(this.rowAt(entry - 1));
    }
  }

  #patternAt(position: number): string {
    const start = position === 0 ? 0 : this.#rows[(position - 1) * WORDS_PER_ROW];
    return this.#patterns.toString('latin1', start, this.#rows[position * WORDS_PER_ROW]);
  }
}

/** The earliest format that can hold a table, so that pods of earlier releases get the most tables. */
function formatOf({ callers, choosing }: TableSummary, isRanked: boolean): number {
  if (choosing) return callers ? FORMATS.withCallers : FORMATS.withTerms;
  return isRanked ? FORMATS.ranked : FORMATS.plain;
}

/** The matches that have rows, without those whose pattern is `excluded`. */
function* without(matches: Iterable<TermRow[]>, excluded: RegExp | undefined): Generator<TermRow[]> {
  for (const rows of matches) {
    const left = excluded ? rows.filter(({ pattern }) => !excluded.test(pattern)) : rows;
    if (left.length > 0) yield left;
  }
}

/** Rows with the same priority keep their order. */
function bestOf(rows: readonly NumberRow[]): NumberRow | undefined {
  if (rows.length < 2) return rows[0];
  const [best, ...others] = rows.toSorted((one, other) => (one.priority ?? 0) - (other.priority ?? 0));
  return best && { ...best, further: others };
}

function bytesOf({ buffer, byteLength, byteOffset }: Uint32Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

/** One slot is always free, so that every search ends. */
function slotsFor(rows: number): number {
  return Math.ceil(rows * SLOTS_PER_ROW) + 1;
}
