import { constants, gunzipSync, gzipSync } from 'node:zlib';
import type { Cdr } from '../../../schema/reports/cdr.ts';
import type { Runtime } from '../../base/runtime.ts';

/** CDRs are compressed, searched and forgotten this many bytes at a time. */
export const BLOCK_BYTES: number = 256 * 1024;
/** With more, a search would take too long. */
export const MAX_HISTORY_BYTES: number = 8 * 1024 * 1024;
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

/** Writes the CDRs of this pod, and keeps the last ones, with those of former processes, within a fixed amount of memory. */
export class RecentCdrs {
  /** Called after each change. */
  changed: (() => void) | undefined;
  readonly #runtime: Runtime;
  readonly #maxBytes: number;
  /** Newest first. */
  #sealed: CdrBlock[] = [];
  #open: { id?: string; buffer: Buffer; length: number; count: number } | undefined;
  #keptSinceMs: number;

  constructor(runtime: Runtime, maxBytes: number) {
    this.#runtime = runtime;
    this.#maxBytes = maxBytes;
    this.#keptSinceMs = this.#systemMs();
  }

  /** All CDRs that were written after this time are there. Earlier ones may be. */
  get keptSinceMs(): number {
    return this.#keptSinceMs;
  }

  /** Newest first. The blocks of different pods overlap in time. */
  get blocks(): CdrBlock[] {
    const open = this.#openBlock();
    return open ? [open, ...this.#sealed] : [...this.#sealed];
  }

  write(line: string): void {
    this.#runtime.writeLine(line);
    const room = line.length * MAX_BYTES_PER_CHARACTER + 1;
    if (room > BLOCK_BYTES) return;
    if (this.#open && this.#open.length + room > BLOCK_BYTES) this.seal();
    const open = (this.#open ??= { buffer: Buffer.allocUnsafe(BLOCK_BYTES), length: 0, count: 0 });
    open.length += open.buffer.write(line, open.length);
    open.buffer[open.length++] = NEWLINE;
    open.count++;
    this.changed?.();
  }

  /** Compresses the open block. */
  seal(): void {
    const open = this.#openBlock();
    this.#open = undefined;
    if (open) this.add(open);
  }

  /** Keeps a compressed copy of a block, unless it is known or too old for the memory. */
  add({ bytes, count, id, isOpen, lastMs }: CdrBlock): void {
    if (this.#sealed.some((block) => block.id === id)) return;
    const packed = isOpen === true ? gzipSync(bytes, { level: constants.Z_BEST_SPEED }) : bytes;
    const blocks = [{ id, lastMs, count, bytes: new Uint8Array(packed) }, ...this.#sealed];
    blocks.sort((one, other) => other.lastMs - one.lastMs);
    let room = this.#maxBytes - BLOCK_BYTES;
    this.#sealed = blocks.filter((block) => (room -= Math.max(block.bytes.length, MIN_BLOCK_BYTES)) >= 0);
    this.#keptSinceMs = Math.max(this.#keptSinceMs, blocks[this.#sealed.length]?.lastMs ?? 0);
    this.changed?.();
  }

  /** Another pod has taken a block. */
  remove(id: string): void {
    this.#sealed = this.#sealed.filter((block) => block.id !== id);
    this.changed?.();
  }

  #openBlock(): CdrBlock | undefined {
    if (!this.#open) return undefined;
    const { buffer, count, length } = this.#open;
    const id = (this.#open.id ??= this.#runtime.random.hex(16));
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

/** The CDRs of a block, oldest first, without what a crash or a disk has damaged. */
export function cdrsIn({ bytes, isOpen }: Pick<CdrBlock, 'bytes' | 'isOpen'>): Cdr[] {
  const cdrs: Cdr[] = [];
  try {
    const text = new TextDecoder().decode(
      isOpen === true ? bytes : gunzipSync(bytes, { maxOutputLength: BLOCK_BYTES }),
    );
    for (const line of text.split('\n')) if (line.startsWith('{"cdr":')) cdrs.push(JSON.parse(line) as Cdr);
  } catch {
    // Files are only appended to, so what comes before the damage is whole.
  }
  return cdrs;
}
