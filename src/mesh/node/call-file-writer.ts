// The call file is an append-only log of changes. To compact it, a snapshot is written step by step into a second file,
// the draft, which also gets all new changes and finally replaces the file. If the disk is short of room, records of a
// lower rank than `needed` are held back (protocol §6).

import { NO_BYTES } from '../../common/codec-reader.ts';
import type { Journal, SavedPart } from '../protocol/index.ts';
import type { CallFileName, CallStore } from './call-file.ts';
import { encodeBlock, HEADER } from './call-file-format.ts';
import { HeldBackRecords, type RankOf } from './held-back-records.ts';

/**
 * The file is rewritten when it has this many times the size of a new one, plus the slack. Under a steady load, rewrites
 * are then a fifth of all that is written.
 */
const GROWTH = 5;
const SLACK_BYTES = 1_048_576;
/** The free space is looked up again after this many bytes, or after `ROOM_CHECK_MS`. */
const ROOM_CHECK_BYTES = 1_048_576;
const ROOM_CHECK_MS = 5000;
/** A record takes about as much space as this many ends. */
const ENDS_PER_RECORD = 100;
/** How much of its largest size a file may have and still take records of these ranks. The rest is for the needed ones. */
const WANTED_SHARE = 0.85;
const SPARE_SHARE = 0.7;
/** A file that lacks records is rewritten to make room for them, but only after this time, and at this average rate. */
const COMPACT_AFTER_MS = 3000;
const COMPACT_BYTES_PER_MS = 2000;

/** The file would exceed its limit, or take the space that the voter file needs. */
class NoRoomError extends Error {
  readonly code: string = 'ENOSPC';
}

export interface CallFileWriterParts {
  readonly store: CallStore;
  readonly journal: Journal;
  readonly marker: Buffer;
  /** Limit of the file, and of its draft. */
  readonly maxBytes: number;
  readonly rankOf: RankOf;
  readonly nowMs: () => number;
  readonly wallMs: () => number;
}

/** A file that gets the changes. */
interface OpenFile {
  size: number;
  readonly heldBack: HeldBackRecords;
  /** Whether the file has got any changes since its snapshot began. */
  hasChanges: boolean;
}

/** Appends changes to the call file, and rewrites it in steps. Each step is one block, and steps do not overlap. */
export class CallFileWriter {
  readonly #parts: CallFileWriterParts;
  /** The files that this process writes to. A file left by a former process is not among them. */
  readonly #files = new Map<CallFileName, OpenFile>();
  #snapshot: Iterator<SavedPart[], undefined> | undefined;
  /** The size of the needed records that the running snapshot has written so far. */
  #snapshotBytes = 0;
  /** The size of the last snapshot and of its needed records, and the result of `#weight()` at that time. */
  #rewritten = { bytes: 0, neededBytes: 0, weight: 0 };
  /**
   * The last measurement of the disk. `bytes` may be written before the next; `forFiles` is the free space plus both
   * files.
   */
  #room = { bytes: 0, forFiles: Infinity, atMs: -Infinity };
  #compactAtMs = -Infinity;

  constructor(parts: CallFileWriterParts) {
    this.#parts = parts;
  }

  /** Whether there is a file that has all changes of needed records taken so far. */
  get hasFile(): boolean {
    return this.#files.has('file');
  }

  get fileBytes(): number {
    return this.#files.get('file')?.size ?? 0;
  }

  /** The number of records that the file lacks. */
  get heldBack(): number {
    return this.#files.get('file')?.heldBack.size ?? 0;
  }

  get isRewriting(): boolean {
    return this.#snapshot !== undefined;
  }

  /** Whether a new file would be much smaller. */
  get isWasteful(): boolean {
    return this.fileBytes > GROWTH * this.#liveBytes + SLACK_BYTES;
  }

  /** Whether the file is running out of room, a new one might have room for more records, or there is none. */
  get needsRewrite(): boolean {
    const file = this.#files.get('file');
    if (file === undefined) return true;
    const liveBytes = this.#liveBytes;
    const largest = liveBytes < this.#largestBytes ? this.#largestBytes : this.#parts.maxBytes;
    const mayTakeMore = this.heldBack > 0 && file.hasChanges && this.#parts.nowMs() >= this.#compactAtMs;
    return mayTakeMore || file.size > (liveBytes + largest) / 2;
  }

  /** Whether the file has a record, given that its changes were passed to `append`: true unless it is held back. */
  has(key: string): boolean {
    return this.#files.get('file')?.heldBack.has(key) === false;
  }

  /** Lifts the delay before the next rewrite that makes room for held-back records. */
  hurry(): void {
    this.#compactAtMs = -Infinity;
  }

  /** Appends changes to the file or the draft, if that is in use. */
  async append(name: CallFileName, changes: readonly SavedPart[]): Promise<void> {
    const file = this.#files.get(name);
    if (file === undefined) return;
    file.hasChanges ||= changes.some(({ records, removed }) => records.length + removed.length > 0);
    const needed = file.heldBack.holdBack(changes);
    // The draft gets its held-back records at the end of the rewrite, when it is known how much room is left.
    const others = name === 'file' ? await this.#takeHeldBack(file) : [];
    await this.#write(name, file, this.#encode([...needed, ...others]));
  }

  /** Appends one block of held-back records to the file. Returns whether there was room for any. */
  async catchUp(): Promise<boolean> {
    const { heldBack } = this;
    if (heldBack > 0) await this.append('file', []);
    return this.heldBack < heldBack;
  }

  /** Begins a new file, or does its next step. */
  async rewrite(): Promise<void> {
    const draft = this.#files.get('draft') ?? (await this.#begin());
    const snapshot = this.#snapshot?.next().value;
    const parts = snapshot ? draft.heldBack.holdBack(snapshot) : await this.#takeHeldBack(draft);
    const block = this.#encode(parts);
    if (snapshot) this.#snapshotBytes += block.length;
    if (snapshot || block.length > 0) await this.#write('draft', draft, block);
    else await this.#commit(draft);
  }

  /** Stops using the file or the draft. */
  giveUp(name: CallFileName): void {
    this.#files.delete(name);
    this.#room.atMs = -Infinity;
    if (name === 'file' || this.#snapshot === undefined) return;
    this.#snapshot = undefined;
    // Remembers the size that the failed draft has reached, so that the next attempt can check for room before writing.
    const share = this.#liveShare();
    const neededBytes = Math.max(this.#snapshotBytes, this.#rewritten.neededBytes * share);
    const bytes = Math.max(neededBytes, this.#rewritten.bytes * share);
    this.#rewritten = { bytes, neededBytes, weight: this.#weight() };
  }

  /** The largest size of a file that still leaves room for its draft. */
  get #largestBytes(): number {
    return Math.min(this.#parts.maxBytes, this.#room.forFiles / 2);
  }

  async #begin(): Promise<OpenFile> {
    const { journal, rankOf, store } = this.#parts;
    await store.begin();
    await this.#findRoom(0, this.#rewritten.neededBytes * this.#liveShare());
    const draft = { size: 0, heldBack: new HeldBackRecords(rankOf), hasChanges: false };
    this.#files.set('draft', draft);
    await this.#write('draft', draft, HEADER);
    this.#snapshot = journal.snapshot();
    this.#snapshotBytes = 0;
    return draft;
  }

  async #takeHeldBack({ heldBack, size }: OpenFile): Promise<SavedPart[]> {
    if (heldBack.size === 0) return [];
    if (this.#isRoomOld) await this.#measureRoom();
    // The other file may be larger than it should be, if the disk has filled up since.
    const largest = Math.min(this.#largestBytes, this.#room.forFiles - this.#allBytes + size);
    return heldBack.take({ size, wanted: largest * WANTED_SHARE, spare: largest * SPARE_SHARE });
  }

  #encode(parts: SavedPart[]): Uint8Array {
    const { marker, wallMs } = this.#parts;
    return parts.length === 0 ? NO_BYTES : encodeBlock({ wallMs: Math.floor(wallMs()), parts }, marker);
  }

  async #write(name: CallFileName, file: OpenFile, bytes: Uint8Array): Promise<void> {
    if (bytes.length === 0) return;
    await this.#findRoom(file.size, bytes.length);
    this.#room.bytes -= bytes.length;
    await this.#parts.store.append(name, bytes);
    file.size += bytes.length;
  }

  async #commit(draft: OpenFile): Promise<void> {
    const { nowMs, store } = this.#parts;
    // Both files are forgotten first: if the commit fails, it is not known whether the old file or the draft is in place.
    this.#files.clear();
    this.#snapshot = undefined;
    await store.commit();
    this.#files.set('file', draft);
    const neededBytes = this.#snapshotBytes;
    this.#rewritten = { bytes: neededBytes + draft.heldBack.takenBytes, neededBytes, weight: this.#weight() };
    this.#compactAtMs = nowMs() + Math.max(COMPACT_AFTER_MS, draft.size / COMPACT_BYTES_PER_MS);
    // The room is measured again, since the commit may have freed the file of a former process.
    this.#room.atMs = -Infinity;
  }

  /** Rejects unless a file of that size may grow by these bytes. */
  async #findRoom(size: number, bytes: number): Promise<void> {
    const { maxBytes } = this.#parts;
    if (size + bytes > maxBytes) throw new NoRoomError(`the limit is ${String(maxBytes)} bytes`);
    if (bytes <= this.#room.bytes && !this.#isRoomOld) return;
    if ((await this.#measureRoom()) < bytes)
      throw new NoRoomError('the rest of the disk is left to the voter file');
  }

  get #isRoomOld(): boolean {
    return this.#parts.nowMs() - this.#room.atMs >= ROOM_CHECK_MS;
  }

  async #measureRoom(): Promise<number> {
    const { nowMs, store } = this.#parts;
    const free = await store.room();
    this.#room = { bytes: Math.min(free, ROOM_CHECK_BYTES), forFiles: free + this.#allBytes, atMs: nowMs() };
    return free;
  }

  get #allBytes(): number {
    return this.fileBytes + (this.#files.get('draft')?.size ?? 0);
  }

  /** The estimated size of a new file. */
  get #liveBytes(): number {
    return this.#rewritten.bytes * this.#liveShare();
  }

  /** The estimated size of a new snapshot as a share of the last one, 1 at most. */
  #liveShare(): number {
    return Math.min(1, (this.#weight() + 1) / (this.#rewritten.weight + 1));
  }

  #weight(): number {
    const { ends, records } = this.#parts.journal.count();
    return records * ENDS_PER_RECORD + ends;
  }
}
