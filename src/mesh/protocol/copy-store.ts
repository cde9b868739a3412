import { flat } from '../../common/flat.ts';
import { SECOND_MS } from '../../common/time-units.ts';
import { CopyHistory } from './copy-history.ts';
import { bucketOf, hashText, SetDigest, type Bits } from './digest.ts';
import type { ReplicatedRecord } from './effects.ts';
import { EndedKeys, keepNewEndMs } from './ended-keys.ts';
import type { InventoryItem, RecordItem } from './message.ts';
import type { UnsavedChanges } from './unsaved-changes.ts';

/** A copy that missed updates for longer than this hands over only the records that its own pod changed (protocol §6). */
export const STALE_AFTER_MS = 300_000;
const NEVER = -1;

/** The newest version of one record. */
interface Copy {
  /** The very string that the maps hold. They find it much faster than an equal part of a frame. */
  readonly key: string;
  /** Hash of the key. */
  readonly hash: number;
  epoch: number;
  version: number;
  /** Undefined if this pod's program holds the record. Copies must stay outside V8's heap, because no limit counts them. */
  bytes: Uint8Array | undefined;
  /** The call may have ended unnoticed: its endpoints must be asked before the record is used. */
  isStale: boolean;
  /** The time of the last change that this pod made to the record. It is in whole seconds, because small integers take less memory. */
  putAtSeconds: number;
}

/** Result of a merge; `older` left the store unchanged. */
export type MergeResult = 'older' | 'newer' | 'ended';

/** While a shard has records, the call file gets a write at least this often, in ms, even if none changes. */
const SIGN_OF_LIFE_MS = 10_000;

/** A pod's copies of one shard's records. An owner's program holds the bytes itself; a standby keeps them here. */
export class CopyStore {
  readonly ended: EndedKeys = new EndedKeys();
  readonly history: CopyHistory = new CopyHistory();
  /** The changes that the call file has yet to get; undefined while saving to disk is off. */
  unsaved: UnsavedChanges | undefined;
  readonly #copies = new Map<string, Copy>();
  readonly #digest = new SetDigest();
  /** When this copy was last known to be complete, in ms. */
  currentAtMs: number = Number.NEGATIVE_INFINITY;

  #notedPeriod = -1;

  /** The copy is complete now. Its disk learns that, too, so that a restart shows until when the records were alive. */
  noteCurrent(nowMs: number): void {
    this.currentAtMs = nowMs;
    // All shards have the same periods, and so share one write.
    const period = Math.floor(nowMs / SIGN_OF_LIFE_MS);
    if (this.#copies.size === 0 || period === this.#notedPeriod) return;
    this.#notedPeriod = period;
    this.unsaved?.touch();
  }

  get size(): number {
    return this.#copies.size;
  }

  get isEmpty(): boolean {
    return this.#copies.size === 0 && this.ended.size === 0;
  }

  has(key: string): boolean {
    return this.#copies.has(key);
  }

  /** The newest version of a record. It changes with the store. */
  get(key: string): Readonly<Pick<Copy, 'bytes' | 'epoch' | 'isStale' | 'version'>> | undefined {
    return this.#copies.get(key);
  }

  version(key: string): InventoryItem | undefined {
    const copy = this.#copies.get(key);
    return copy && { key, epoch: copy.epoch, version: copy.version };
  }

  /** The stored bytes of a record; undefined if this pod's program holds the record, or if it is unknown. */
  bytes(key: string): Uint8Array | undefined {
    return this.#copies.get(key)?.bytes;
  }

  isStale(key: string): boolean {
    return this.#copies.get(key)?.isStale ?? false;
  }

  /** Registers a version that this pod's program holds; false if the record has ended. */
  put(key: string, epoch: number, version: number, nowMs: number): boolean {
    const held = this.#copies.get(key);
    const copy = held ? this.#setVersion(held, epoch, version) : this.#add(key, epoch, version);
    if (copy === undefined) return false;
    this.unsaved?.put(copy.key, held === undefined);
    copy.bytes = undefined;
    copy.isStale = false;
    copy.putAtSeconds = Math.ceil(nowMs / SECOND_MS);
    return true;
  }

  /** Keeps the higher (epoch, version); an end wins over any live version (protocol §6). Copies the bytes. */
  merge(item: RecordItem, nowMs: number): MergeResult {
    if (item.ended) return this.end(item.key, nowMs, item.keepMs) ? 'ended' : 'older';
    const held = this.#copies.get(item.key);
    if (held && !isNewer(item, held)) return 'older';
    const { epoch, version } = item;
    const copy = held ? this.#setVersion(held, epoch, version) : this.#add(flat(item.key), epoch, version);
    if (copy === undefined) return 'older';
    this.unsaved?.put(copy.key, held === undefined);
    // Not `slice`, which returns a view if this is a Buffer.
    copy.bytes = new Uint8Array(item.bytes);
    copy.isStale = item.isStale;
    copy.putAtSeconds = NEVER;
    return 'newer';
  }

  /** Ends a record, and remembers that for `keepMs`; false if that changes nothing. */
  end(key: string, nowMs: number, keepMs: number = keepNewEndMs(nowMs)): boolean {
    const hash = this.#copies.get(key)?.hash ?? hashText(key);
    const isNew = this.ended.add(hash, keepMs, nowMs);
    if (isNew) this.#endAdded(hash);
    return this.delete(key) || isNew;
  }

  /** Merges encoded ends; returns the keys of the live records that they end. */
  endAll(parts: readonly Uint8Array[], nowMs: number): string[] {
    const known = this.ended.size;
    for (const part of parts) this.ended.addEncoded(part, nowMs, this.#endAdded);
    const keys = this.ended.size > known ? this.liveAmong(this.ended) : [];
    for (const key of keys) this.delete(key);
    return keys;
  }

  /** Keys of the live records that have ended according to `ends`. */
  liveAmong(ends: EndedKeys): string[] {
    const keys: string[] = [];
    if (ends.size > 0) for (const [key, { hash }] of this.#copies) if (ends.has(hash)) keys.push(key);
    return keys;
  }

  isEnded(key: string): boolean {
    return this.ended.has(hashText(key));
  }

  /** Removes ends that are old enough to be forgotten. */
  expire(nowMs: number): void {
    this.ended.expire(nowMs, this.#endForgotten);
  }

  /** Removes a live record without ending it; false if there is none. */
  delete(key: string): boolean {
    const held = this.#copies.get(key);
    if (held === undefined) return false;
    this.#toggle(held);
    // The bytes are released explicitly, since V8 may keep a deleted entry alive for a while; see `TransientMap`.
    held.bytes = undefined;
    this.unsaved?.remove(held.key);
    return this.#copies.delete(held.key);
  }

  /** Removes all live records; ends stay. */
  clear(): void {
    for (const key of this.keys()) this.delete(key);
    this.history.reset();
  }

  /** Copies the bytes that only the program has, so that it can free them. */
  loadMissingBytes(read: (key: string) => Uint8Array | undefined): void {
    for (const [key, copy] of this.#copies) {
      if (copy.bytes !== undefined) continue;
      copy.bytes = read(key)?.slice();
      if (copy.bytes === undefined) this.delete(key);
    }
  }

  keys(): string[] {
    return [...this.#copies.keys()];
  }

  /** The records that this pod's program does not hold. */
  records(): ReplicatedRecord[] {
    const records: ReplicatedRecord[] = [];
    for (const [key, { epoch, version, bytes, isStale }] of this.#copies)
      if (bytes !== undefined) records.push({ key, epoch, version, bytes, isStale });
    return records;
  }

  /** Whether the copy has been complete recently enough to be trusted. */
  isCurrent(nowMs: number): boolean {
    return nowMs - this.currentAtMs <= STALE_AFTER_MS;
  }

  /** Removes what this pod did not change itself since the copy was last complete; the rest becomes stale. */
  keepOwnChanges(): void {
    for (const [key, copy] of this.#copies) {
      if (copy.putAtSeconds * SECOND_MS <= this.currentAtMs || copy.putAtSeconds === NEVER) this.delete(key);
      else copy.isStale = true;
    }
  }

  markAllStale(isStale = true): void {
    for (const copy of this.#copies.values()) copy.isStale = isStale;
  }

  digest(): Uint8Array {
    return this.#digest.bytes();
  }

  /** The digest reduced to one number. */
  summary(): number {
    return this.#digest.summary();
  }

  /** The buckets in which a copy with that digest differs. */
  differing(digest: Uint8Array): Bits {
    return this.#digest.differing(digest);
  }

  /** Versions of the live records in those buckets. */
  inventory(buckets: Bits): InventoryItem[] {
    if (buckets.empty) return [];
    const items: InventoryItem[] = [];
    for (const [key, copy] of this.#copies)
      if (buckets.has(bucketOf(copy.hash))) items.push({ key, epoch: copy.epoch, version: copy.version });
    return items;
  }

  /** Adds an entry for a record; undefined if the record has ended. */
  #add(key: string, epoch: number, version: number): Copy | undefined {
    const hash = hashText(key);
    if (this.ended.has(hash)) return undefined;
    const copy = { key, hash, epoch, version, bytes: undefined, isStale: false, putAtSeconds: NEVER };
    this.#copies.set(key, copy);
    this.#toggle(copy);
    return copy;
  }

  #setVersion(copy: Copy, epoch: number, version: number): Copy {
    this.#toggle(copy);
    copy.epoch = epoch;
    copy.version = version;
    this.#toggle(copy);
    return copy;
  }

  #toggle({ hash, epoch, version }: Copy): void {
    this.#digest.toggle(hash, epoch, version);
  }

  readonly #endAdded = (hash: number): void => {
    this.#digest.toggleEnd(hash);
    this.unsaved?.end(hash);
  };

  readonly #endForgotten = (hash: number): void => {
    this.#digest.toggleEnd(hash);
    this.history.forget();
  };
}

/** Whether `a` is a newer version of a record than `b`. */
export function isNewer(
  a: { epoch: number; version: number },
  b: { epoch: number; version: number },
): boolean {
  return a.epoch > b.epoch || (a.epoch === b.epoch && a.version > b.version);
}
