import { ORIGIN } from './copy-history.ts';
import type { MeshCore } from './core.ts';
import { EndedKeys } from './ended-keys.ts';
import type { SavedPart } from './saved-part.ts';
import type { ShardState } from './shard-state.ts';

/** What the parts of a shard have said so far, besides its records. */
interface Replay {
  /** The ended records, with times by the clock of the process that saved them. */
  readonly ends: EndedKeys;
  atMs: number;
  history: NonNullable<SavedPart['history']>;
}

/** Rebuilds the copies of a former process from the parts on disk, before the mesh has talked to anyone (protocol §6). */
export class Restore {
  readonly #core: MeshCore;
  readonly #replays = new Map<ShardState, Replay>();

  constructor(core: MeshCore) {
    this.#core = core;
  }

  /** Applies the next part. */
  add({ shard, atMs, records, removed, ends, history }: SavedPart): void {
    const state = this.#core.shard(shard);
    if (state === undefined) return;
    const replay = this.#replays.get(state) ?? newReplay();
    this.#replays.set(state, replay);
    replay.atMs = atMs;
    replay.history = history ?? replay.history;
    replay.ends.expire(atMs, () => undefined);
    replay.ends.addEncoded(ends, atMs);
    for (const key of removed) state.store.delete(key);
    for (const { key, epoch, version, bytes } of records) {
      // The later entry wins, even if it has the same version.
      state.store.delete(key);
      state.store.merge({ key, epoch, version, bytes, ended: false, keepMs: 0, isStale: true }, 0);
    }
  }

  /** All parts were added, the last of which was saved `ageMs` ago. Returns the number of records. */
  finish(ageMs: number): number {
    const { nowMs } = this.#core;
    let records = 0;
    for (const [{ store }, { ends, atMs, history }] of this.#replays) {
      store.endAll(ends.encodeAll(atMs), nowMs);
      store.currentAtMs = nowMs - ageMs;
      store.history.isRestored = true;
      if (history.complete.epoch > 0)
        store.history.reach(history.complete.epoch, history.complete.sequence, nowMs);
      store.history.forget(history.forgotten);
      records += store.size;
    }
    this.#replays.clear();
    return records;
  }
}

function newReplay(): Replay {
  return { ends: new EndedKeys(), atMs: 0, history: { complete: ORIGIN, forgotten: ORIGIN } };
}
