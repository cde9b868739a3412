import { hash } from 'node:crypto';
import { constants, gunzipSync, gzipSync } from 'node:zlib';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { Runtime } from '../base/runtime.ts';
import { isOfAnsweredCall } from './cdr-record.ts';
import { storedCdr } from './stored-cdr.ts';

/** CDRs are compressed, searched and forgotten this many bytes at a time. */
export const BLOCK_BYTES: number = 256 * 1024;
/** The upper limit on the memory for the history. With more, a search would take too long. */
export const MAX_HISTORY_BYTES: number = 8 * 1024 * 1024;
/**
 * The room for CDRs of unanswered calls, as a share of `maxBytes`. It comes on top of the room for answered calls,
 * whose unused part they may take, too.
 */
const UNANSWERED_SHARE = 0.25;
/** What even the smallest block takes on disk. */
const MIN_BLOCK_BYTES = 4096;
const MAX_BYTES_PER_CHARACTER = 3;
const NEWLINE = 10;

/** CDRs that one process has written in a row. */
export interface CdrBlock {
  /** Hex digits. */
  readonly id: string;
  /** No CDR was added after this time, in ms since 1970. */
  readonly lastMs: number;
  readonly count: number;
  /** The lines, each with its newline; compressed with gzip unless the block is open. */
  readonly bytes: Uint8Array;
  readonly isOpen?: boolean;
}

/** The blocks of one kind of call: answered or unanswered. */
interface Shelf {
  /** Newest first. */
  sealed: CdrBlock[];
  open?: { id?: string; buffer: Buffer; length: number; count: number } | undefined;
}

/**
 * Writes the CDRs of this pod, and keeps the last ones, with those of former processes, within a fixed amount of memory. Anyone can cause
 * unanswered calls, so these have blocks of their own, which displace no others.
 */
export class RecentCdrs {
  /** Called after each change. */
  changed: (() => void) | undefined;
  readonly #runtime: Runtime;
  readonly #maxBytes: number;
  readonly #answered: Shelf = { sealed: [] };
  readonly #unanswered: Shelf = { sealed: [] };
  readonly #shelves = [this.#answered, this.#unanswered];
  #keptSinceMs: number;

  /** `maxBytes` is the memory for the CDRs of answered calls. */
  constructor(runtime: Runtime, maxBytes: number) {
    this.#runtime = runtime;
    this.#maxBytes = maxBytes;
    this.#keptSinceMs = this.#systemMs();
  }

  /** The history has all CDRs that were written after this time. It may also have some earlier ones. */
  get keptSinceMs(): number {
    return this.#keptSinceMs;
  }

  /** All blocks: those of answered calls first, and within each kind the newest first. Blocks overlap in time. */
  get blocks(): CdrBlock[] {
    return this.#shelves.flatMap((shelf) => [this.#openBlock(shelf) ?? [], shelf.sealed].flat());
  }

  write(line: string): void {
    this.#runtime.writeLine(line);
    const room = line.length * MAX_BYTES_PER_CHARACTER + 1;
    if (room > BLOCK_BYTES) return;
    const shelf = isOfAnsweredCall(line) ? this.#answered : this.#unanswered;
    if (shelf.open && shelf.open.length + room > BLOCK_BYTES) this.#seal(shelf);
    const open = (shelf.open ??= { buffer: Buffer.allocUnsafe(BLOCK_BYTES), length: 0, count: 0 });
    open.length += open.buffer.write(line, open.length);
    open.buffer[open.length++] = NEWLINE;
    open.count++;
    this.changed?.();
  }

  /** Compresses the open blocks. */
  seal(): void {
    for (const shelf of this.#shelves) this.#seal(shelf);
  }

  /**
   * Adds a block of another process, unless it is known, or too old to fit into the memory. A stored block that
   * mixes answered and unanswered calls is split. Returns false if the block is damaged.
   */
  add(block: Omit<CdrBlock, 'count'>): boolean {
    const { id, isOpen = false, lastMs } = block;
    const all = linesIn(block);
    // Only the lines of an open block are validated, since a compressed block has the checksum of gzip.
    const lines = isOpen ? all.filter((line) => storedCdr(line)) : all;
    const answered = lines.filter((line) => isOfAnsweredCall(line));
    const others = lines.filter((line) => !isOfAnsweredCall(line));
    const keep = (shelf: Shelf, some: string[], newId: string): void => {
      if (some.length === 0) return;
      const bytes = !isOpen && some.length === all.length ? block.bytes : packed(`${some.join('\n')}\n`);
      this.#keep(shelf, { id: newId, lastMs, count: some.length, bytes });
    };
    keep(this.#answered, answered, id);
    keep(this.#unanswered, others, answered.length === 0 ? id : hash('sha256', id).slice(0, id.length));
    return lines.length === all.length && (isOpen || all.length > 0);
  }

  /** Forgets a block that another pod has taken. */
  remove(id: string): void {
    for (const shelf of this.#shelves) shelf.sealed = shelf.sealed.filter((block) => block.id !== id);
    this.changed?.();
  }

  #seal(shelf: Shelf): void {
    const open = this.#openBlock(shelf);
    shelf.open = undefined;
    if (open) this.#keep(shelf, { ...open, bytes: packed(open.bytes) });
  }

  #keep(shelf: Shelf, { bytes, count, id, lastMs }: CdrBlock): void {
    if (shelf.sealed.some((block) => block.id === id)) return;
    shelf.sealed.unshift({ id, lastMs, count, bytes: new Uint8Array(bytes) });
    shelf.sealed.sort((one, other) => other.lastMs - one.lastMs);
    const left = this.#trim(this.#answered, this.#maxBytes);
    this.#trim(this.#unanswered, left + UNANSWERED_SHARE * this.#maxBytes);
    this.changed?.();
  }

  /**
   * Forgets the oldest blocks of a shelf that exceed `maxBytes`, reserving room for one open block. Returns the free
   * bytes.
   */
  #trim(shelf: Shelf, maxBytes: number): number {
    let left = maxBytes - BLOCK_BYTES;
    for (const [index, block] of shelf.sealed.entries()) {
      if (sizeOf(block) > left) {
        this.#keptSinceMs = Math.max(this.#keptSinceMs, block.lastMs);
        shelf.sealed.length = index;
        break;
      }
      left -= sizeOf(block);
    }
    return left;
  }

  #openBlock({ open }: Shelf): CdrBlock | undefined {
    if (!open) return undefined;
    const { buffer, count, length } = open;
    const id = (open.id ??= this.#runtime.random.hex(16));
    return {
      id,
      lastMs: Math.ceil(this.#systemMs()),
      count,
      bytes: buffer.subarray(0, length),
      isOpen: true,
    };
  }

  #systemMs(): number {
    return this.#runtime.wallMs() + this.#runtime.clock.offsetMs();
  }
}

/** The room that a block takes. */
export function sizeOf({ bytes }: CdrBlock): number {
  return Math.max(bytes.length, MIN_BLOCK_BYTES);
}

/** The CDRs of a block whose lines contain `part`, oldest first, without what a crash or a disk has damaged. */
export function cdrsIn(block: Pick<CdrBlock, 'bytes' | 'isOpen'>, part = ''): Cdr[] {
  return linesIn(block).flatMap((line) => (line.includes(part) ? (storedCdr(line) ?? []) : []));
}

/** The lines of a block, without a last line that is cut off. A block that cannot be decompressed has no lines. */
function linesIn({ bytes, isOpen }: Pick<CdrBlock, 'bytes' | 'isOpen'>): string[] {
  try {
    const whole = isOpen === true ? bytes : gunzipSync(bytes, { maxOutputLength: BLOCK_BYTES });
    return new TextDecoder().decode(whole).split('\n').slice(0, -1);
  } catch {
    return [];
  }
}

function packed(lines: string | Uint8Array): Uint8Array {
  return gzipSync(lines, { level: constants.Z_BEST_SPEED });
}
