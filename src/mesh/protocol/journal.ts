import { NO_BYTES } from '../../common/codec-reader.ts';
import type { MeshCore } from './core.ts';
import type { RecordSource } from './options.ts';
import type { SavedPart } from './saved-part.ts';
import type { ShardState } from './shard-state.ts';
import { UnsavedChanges } from './unsaved-changes.ts';

/** Approximate size of the parts that are taken at once. Encoding them blocks the event loop for a few milliseconds. */
const STEP_BYTES = 262_144;
/** Approximate size of an entry besides its key and bytes. */
const ENTRY_BYTES = 12;
const ENDS_PER_PART = 8192;
/**
 * Encoded records are cached only while no unsaved change is older than this: they are views that keep large buffers
 * alive.
 */
const KEEP_BYTES_MS = 1000;

/** Turns the copies of this pod, and their changes, into parts for its disk (protocol §6). The caller decides when to take them. */
export class Journal {
  readonly #core: MeshCore;
  readonly #dirty = new Set<ShardState>();
  #dirtySinceMs = Infinity;
  /** Undefined while changes are not tracked. */
  #changed: (() => void) | undefined;

  constructor(core: MeshCore) {
    this.#core = core;
  }

  get hasChanges(): boolean {
    return this.#dirty.size > 0;
  }

  /** The number of records and ends in all copies. */
  count(): { records: number; ends: number } {
    const count = { records: 0, ends: 0 };
    for (const { store } of this.#core.shards.values()) {
      count.records += store.size;
      count.ends += store.ended.size;
    }
    return count;
  }

  /** The bytes of the records of other pods whose keys start like this, outside the shards of `exceptOwner`. */
  *copiesOfOthers(keyPrefix: string, exceptOwner: string): Generator<Uint8Array> {
    for (const { owner, store } of this.#core.shards.values())
      for (const key of owner?.pod === exceptOwner ? [] : store.keys()) {
        const bytes = key.startsWith(keyPrefix) ? store.bytes(key) : undefined;
        if (bytes !== undefined) yield bytes;
      }
  }

  /** The records in all copies whose keys start like this. */
  copies(keyPrefix: string): { shard: string; key: string; bytes: Uint8Array }[] {
    return [...this.#core.shards.values()].flatMap(({ shard, store }) =>
      store.keys().flatMap((key) => {
        if (!key.startsWith(keyPrefix)) return [];
        const bytes = store.bytes(key) ?? this.#core.settings.source.read(shard, key);
        return bytes ? [{ shard, key, bytes }] : [];
      }),
    );
  }

  has(shard: string, key: string): boolean {
    return this.#core.shards.get(shard)?.store.has(key) === true;
  }

  /** The number of changes that have not been taken. */
  backlog(): number {
    let count = 0;
    for (const { store } of this.#dirty)
      count += (store.unsaved?.records.size ?? 0) + (store.unsaved?.ends.length ?? 0);
    return count;
  }

  /** Tracks the changes from now on, and calls `changed` whenever `hasChanges` becomes true. */
  start(changed: () => void): void {
    this.stop();
    this.#changed = changed;
    for (const state of this.#core.shards.values()) this.#track(state);
  }

  /** Forgets the changes, and tracks no more. What is saved afterwards must begin with a snapshot. */
  stop(): void {
    this.#changed = undefined;
    this.#dirty.clear();
    for (const { store } of this.#core.shards.values()) store.unsaved = undefined;
  }

  /** Tracks a shard that has appeared since `start`. */
  watch(state: ShardState): void {
    const { store } = state;
    if (this.#changed === undefined || store.unsaved !== undefined) return;
    const unsaved = this.#track(state);
    for (const key of store.keys()) unsaved.put(key, true);
    for (const hash of store.ended.hashes()) unsaved.end(hash);
  }

  /** The program has encoded a record, which need not be encoded again for the disk. */
  encoded(shard: string, key: string, bytes: Uint8Array | undefined): void {
    if (this.#core.nowMs - this.#dirtySinceMs > KEEP_BYTES_MS) return;
    const unsaved = this.#core.shards.get(shard)?.store.unsaved?.records.get(key);
    if (unsaved !== undefined) unsaved.bytes = bytes;
  }

  /** Takes the oldest changes. `hasChanges` stays true if they were too many for one step. */
  takeChanges(): SavedPart[] {
    const step = new Step(this.#core);
    for (const state of this.#dirty) {
      if (step.isFull) break;
      // A shard with many changes goes to the back, so that it delays no other one.
      this.#dirty.delete(state);
      if (!this.#takeFrom(state, step)) this.#dirty.add(state);
    }
    return step.take();
  }

  /** All copies, step by step. Changes that are taken in between must be saved in between. */
  *snapshot(): Generator<SavedPart[], undefined> {
    const step = new Step(this.#core);
    for (const state of [...this.#core.shards.values()]) {
      const { store } = state;
      for (const ends of store.ended.encodeAll(this.#core.nowMs)) {
        step.addEnds(state, ends);
        if (step.isFull) yield step.take();
      }
      for (const key of store.keys()) {
        // A record that counts as new is left to `takeChanges`. If it were saved here, its removal would not be.
        if (store.unsaved?.records.get(key)?.isNew !== true) step.addRecord(state, key, undefined);
        if (step.isFull) yield step.take();
      }
      if (!store.isEmpty || store.history.complete.epoch > 0) step.addHistory(state);
    }
    yield step.take();
  }

  /** Returns whether all changes of the shard were taken. */
  #takeFrom(state: ShardState, step: Step): boolean {
    const { store } = state;
    const { unsaved } = store;
    if (unsaved === undefined) return true;
    step.addEnds(state, store.ended.encodeSome(unsaved.ends.splice(0, ENDS_PER_PART), this.#core.nowMs));
    for (const key of unsaved.records.keys()) {
      if (step.isFull) break;
      const bytes = unsaved.take(key);
      if (store.has(key)) step.addRecord(state, key, bytes);
      else step.addRemoval(state, key);
    }
    if (unsaved.isEmpty) step.addHistory(state);
    return unsaved.isEmpty;
  }

  #track(state: ShardState): UnsavedChanges {
    state.store.unsaved = new UnsavedChanges(() => {
      const isFirst = this.#dirty.size === 0;
      this.#dirty.add(state);
      if (!isFirst) return;
      this.#dirtySinceMs = this.#core.nowMs;
      this.#changed?.();
    });
    return state.store.unsaved;
  }
}

/** Collects the parts that are taken at once. */
class Step {
  readonly #core: MeshCore;
  #parts: SavedPart[] = [];
  #length = 0;

  constructor(core: MeshCore) {
    this.#core = core;
  }

  get isFull(): boolean {
    return this.#length >= STEP_BYTES;
  }

  /** Adds the current version of a record, if there is one. */
  addRecord(state: ShardState, key: string, encoded: Uint8Array | undefined): void {
    const { shard, store } = state;
    const held = store.get(key);
    const bytes = held && (held.bytes ?? encoded ?? this.#core.settings.source.read(shard, key));
    if (held === undefined || bytes === undefined) return;
    this.#partOf(state).records.push({ key, epoch: held.epoch, version: held.version, bytes });
    this.#length += ENTRY_BYTES + key.length + bytes.length;
  }

  addRemoval(state: ShardState, key: string): void {
    this.#partOf(state).removed.push(key);
    this.#length += ENTRY_BYTES + key.length;
  }

  addEnds(state: ShardState, ends: Uint8Array): void {
    if (ends.length === 0) return;
    this.#addPart(state).ends = ends;
    this.#length += ends.length;
  }

  addHistory(state: ShardState): void {
    noteProgress(state, this.#core.nowMs);
    const { complete, forgotten } = state.store.history;
    this.#partOf(state).history = { complete, forgotten };
  }

  take(): SavedPart[] {
    const parts = this.#parts;
    this.#parts = [];
    this.#length = 0;
    return parts;
  }

  #partOf(state: ShardState): SavedPart {
    const last = this.#parts.at(-1);
    return last?.shard === state.shard ? last : this.#addPart(state);
  }

  #addPart({ shard }: ShardState): SavedPart {
    const atMs = Math.floor(this.#core.nowMs);
    const part: SavedPart = { shard, atMs, records: [], removed: [], ends: NO_BYTES, history: undefined };
    this.#parts.push(part);
    return part;
  }
}

/** A source that shows the journal each record which it reads. */
export function withJournal(source: RecordSource, journalOf: () => Journal): RecordSource {
  return {
    read: (shard, key) => {
      const bytes = source.read(shard, key);
      journalOf().encoded(shard, key, bytes);
      return bytes;
    },
  };
}

/** Notes in the history of a copy how far it is complete now. */
export function noteProgress({ copy, store, tenure }: ShardState, nowMs: number): void {
  if (tenure !== undefined) {
    if (tenure.phase !== 'gathering') store.history.reach(tenure.epoch, tenure.log.sequence, nowMs);
  } else if (copy.synced && copy.epoch > 0) {
    store.history.reach(copy.epoch, copy.sequence, nowMs);
  }
}
