import type { Journal, SavedPart } from '../protocol/index.ts';
import type { CallFileName, CallStore } from './call-file.ts';
import { encodeBlock, HEADER } from './call-file-format.ts';

/** The file is rewritten when it is this much larger than twice what a new one would be. */
const SLACK_BYTES = 1_048_576;
/** The free space is looked up again after this many bytes, or after `ROOM_CHECK_MS`. */
const ROOM_CHECK_BYTES = 1_048_576;
const ROOM_CHECK_MS = 5000;
/** A record takes about as much space as this many ends. */
const ENDS_PER_RECORD = 100;

/** The file would exceed its limit, or take the space that the voter file needs. */
class NoRoomError extends Error {
  readonly code: string = 'ENOSPC';
}

/** Dependencies of `CallFileWriter`. */
export interface CallFileWriterParts {
  readonly store: CallStore;
  readonly journal: Journal;
  readonly marker: Buffer;
  /** Limit of the file, and of its draft. */
  readonly maxBytes: number;
  readonly nowMs: () => number;
  readonly wallMs: () => number;
}

/** Appends changes to the call file, and rewrites it in steps. Each step is one block, and steps do not overlap. */
export class CallFileWriter {
  readonly #parts: CallFileWriterParts;
  /** The sizes of the files that get the changes. The file of a former process is not among them. */
  readonly #sizes = new Map<CallFileName, number>();
  #snapshot: Iterator<SavedPart[], undefined> | undefined;
  #snapshotBytes = 0;
  /** The size of the last snapshot, and what the copies counted then. */
  #rewritten = { bytes: 0, weight: 0 };
  #room = { bytes: 0, atMs: -Infinity };

  constructor(parts: CallFileWriterParts) {
    this.#parts = parts;
  }

  /** Whether there is a file that has all changes taken so far. */
  get hasFile(): boolean {
    return this.#sizes.has('file');
  }

  get fileBytes(): number {
    return this.#sizes.get('file') ?? 0;
  }

  get isRewriting(): boolean {
    return this.#snapshot !== undefined;
  }

  /** Whether a new file would be much smaller, or there is none. */
  get needsRewrite(): boolean {
    const liveBytes = this.#liveBytes();
    const limit = Math.min(2 * liveBytes + SLACK_BYTES, (liveBytes + this.#parts.maxBytes) / 2);
    return !this.hasFile || this.fileBytes > limit;
  }

  /** Encodes parts as a block. */
  encode(parts: SavedPart[]): Uint8Array {
    return encodeBlock({ wallMs: Math.floor(this.#parts.wallMs()), parts }, this.#parts.marker);
  }

  /** Appends bytes to the file or the draft, if that is in use. */
  async append(name: CallFileName, bytes: Uint8Array): Promise<void> {
    const size = this.#sizes.get(name);
    if (size === undefined) return;
    await this.#findRoom(size, bytes.length);
    this.#room.bytes -= bytes.length;
    await this.#parts.store.append(name, bytes);
    this.#sizes.set(name, size + bytes.length);
  }

  /** Begins a new file, or does its next step. */
  async rewrite(): Promise<void> {
    const { journal, store } = this.#parts;
    if (this.#snapshot === undefined) {
      await store.begin();
      await this.#findRoom(0, this.#liveBytes());
      this.#sizes.set('draft', 0);
      await this.append('draft', HEADER);
      this.#snapshot = journal.snapshot();
      this.#snapshotBytes = 0;
    }
    const { value: parts } = this.#snapshot.next();
    if (parts === undefined) await this.#commit();
    else await this.#appendSnapshot(this.encode(parts));
  }

  /** Stops using the file or the draft. */
  giveUp(name: CallFileName): void {
    this.#sizes.delete(name);
    this.#room.atMs = -Infinity;
    if (name === 'file' || this.#snapshot === undefined) return;
    this.#snapshot = undefined;
    // The next attempt needs at least as much room, and need not write all that to find out.
    this.#rewritten = { bytes: Math.max(this.#snapshotBytes, this.#liveBytes()), weight: this.#weight() };
  }

  #appendSnapshot(block: Uint8Array): Promise<void> {
    this.#snapshotBytes += block.length;
    return this.append('draft', block);
  }

  async #commit(): Promise<void> {
    const bytes = this.#sizes.get('draft') ?? 0;
    // If this fails, it is not known which of the two is in place.
    this.#sizes.clear();
    this.#snapshot = undefined;
    await this.#parts.store.commit();
    this.#sizes.set('file', bytes);
    this.#rewritten = { bytes: this.#snapshotBytes, weight: this.#weight() };
  }

  /** Rejects unless a file of that size may grow by these bytes. */
  async #findRoom(size: number, bytes: number): Promise<void> {
    const { maxBytes, nowMs, store } = this.#parts;
    if (size + bytes > maxBytes) throw new NoRoomError(`the limit is ${String(maxBytes)} bytes`);
    if (bytes <= this.#room.bytes && nowMs() - this.#room.atMs < ROOM_CHECK_MS) return;
    const room = await store.room();
    if (room < bytes) throw new NoRoomError('the rest of the disk is left to the voter file');
    this.#room = { bytes: Math.min(room, ROOM_CHECK_BYTES), atMs: nowMs() };
  }

  /** The size of the last snapshot, or less if there are fewer records by now. */
  #liveBytes(): number {
    const { bytes, weight } = this.#rewritten;
    return bytes * Math.min(1, (this.#weight() + 1) / (weight + 1));
  }

  #weight(): number {
    const { ends, records } = this.#parts.journal.count();
    return records * ENDS_PER_RECORD + ends;
  }
}
