import type { RowOrder } from '../schema/routing/number-settings.ts';
import type { TableSummary } from './number-table.ts';
import { CALLERS_BYTES, PLAIN_TERMS, TERMS_BYTES, writeTerms, type RowTerms } from './row-terms.ts';

const MAX_CALLER_LISTS = 10_000;
const MAX_CALLER_BYTES = 1024 * 1024;

/** Collects the terms of rows (rate, validity, state, weight and callers) in the binary layout of a `NumberTable`. */
export class CollectedTerms {
  readonly #choosing: { order: RowOrder; isWeighted: boolean; rejects: boolean };
  #count = 0;
  #terms: Buffer = Buffer.alloc(0);
  #callers: Buffer = Buffer.alloc(0);
  #newRows: Buffer = Buffer.alloc(0);
  /** The position of each list of callers. */
  readonly #lists = new Map([['', 0]]);
  #listBytes = 0;

  /** `plainRows` is the number of rows without terms that the table has so far. They get `PLAIN_TERMS`. */
  constructor(order: RowOrder, plainRows: number) {
    this.#choosing = { order, isWeighted: false, rejects: false };
    while (this.#count < plainRows) this.add(PLAIN_TERMS);
  }

  get summary(): Pick<TableSummary, 'callers' | 'choosing' | 'newRows'> {
    return {
      choosing: this.#choosing,
      callers: this.#lists.size > 1 ? [...this.#lists.keys()] : undefined,
      newRows: this.#newRows.length > 0 ? this.#newRows.toString('base64') : undefined,
    };
  }

  /** The bytes for the table: first the callers of all rows, if some row has any, and then the terms. */
  get sections(): Uint8Array[] {
    const terms = this.#terms.subarray(0, this.#count * TERMS_BYTES);
    return this.#lists.size > 1 ? [this.#callers.subarray(0, this.#count * CALLERS_BYTES), terms] : [terms];
  }

  /** Appends the terms of the next row. Returns a problem if there is no room for its list of callers. */
  add(terms: RowTerms): string | undefined {
    const list = this.#positionOf(terms.callers);
    if (list === undefined)
      return `a table has at most ${MAX_CALLER_LISTS} different lists of callers, of 1 MiB together`;
    const row = this.#count++;
    this.#terms = withRoom(this.#terms, this.#count * TERMS_BYTES);
    writeTerms(this.#terms, row * TERMS_BYTES, terms);
    this.#callers = withRoom(this.#callers, this.#count * CALLERS_BYTES);
    this.#callers.writeUInt16LE(list, row * CALLERS_BYTES);
    if (terms.isNew) {
      const at = row >> 3;
      this.#newRows = withRoom(this.#newRows, at + 1);
      this.#newRows.writeUInt8(this.#newRows.readUInt8(at) | (1 << (row & 7)), at);
    }
    this.#choosing.isWeighted ||= terms.weight !== 1;
    this.#choosing.rejects ||= terms.reject !== 0;
    return undefined;
  }

  #positionOf(callers: string): number | undefined {
    const fits = this.#lists.size <= MAX_CALLER_LISTS && this.#listBytes + callers.length <= MAX_CALLER_BYTES;
    if (fits && !this.#lists.has(callers)) {
      this.#lists.set(callers, this.#lists.size);
      this.#listBytes += callers.length;
    }
    return this.#lists.get(callers);
  }
}

function withRoom(bytes: Buffer, length: number): Buffer {
  return length > bytes.length ? Buffer.concat([bytes], 2 * length) : bytes;
}
