import { NO_BYTES } from '../../common/codec-reader.ts';
import type { SavedPart } from '../protocol/index.ts';

/**
 * The priority of a record on disk. `needed` records are always saved; `wanted` and then `spare` ones if there is room.
 */
export type DiskRank = 'needed' | 'wanted' | 'spare';

/** Says how much a record matters on disk. */
export type RankOf = (key: string, bytes: Uint8Array) => DiskRank;

/** The size of a file, and up to which size it takes the records of each rank. */
export interface FileRoom extends Readonly<Record<Exclude<DiskRank, 'needed'>, number>> {
  readonly size: number;
}

/** Approximate size of an entry besides its key and bytes. */
const ENTRY_BYTES = 40;
/** Encoding more at once would block the event loop for too long. */
const STEP_BYTES = 262_144;

interface HeldRecord {
  readonly shard: string;
  readonly record: SavedPart['records'][number];
}

/** The records that one file is yet to get, if it has room for them. Their bytes are shared, not copied. */
export class HeldBackRecords {
  /** Approximate size of all that `take` has returned. */
  takenBytes = 0;
  readonly #rankOf: RankOf;
  readonly #held = { wanted: new Map<string, HeldRecord>(), spare: new Map<string, HeldRecord>() };
  #atMs = 0;

  constructor(rankOf: RankOf) {
    this.#rankOf = rankOf;
  }

  get size(): number {
    return this.#held.wanted.size + this.#held.spare.size;
  }

  has(key: string): boolean {
    return this.#held.wanted.has(key) || this.#held.spare.has(key);
  }

  /** Returns the parts with only their needed records, and keeps the others until they are taken or removed. */
  holdBack(parts: readonly SavedPart[]): SavedPart[] {
    return parts.map((part) => {
      this.#atMs = part.atMs;
      for (const key of part.removed) if (!this.#held.wanted.delete(key)) this.#held.spare.delete(key);
      const records = part.records.filter((record) => {
        const rank = this.#rankOf(record.key, record.bytes);
        if (rank !== 'needed') this.#held[rank].set(record.key, { shard: part.shard, record });
        return rank === 'needed';
      });
      return { ...part, records };
    });
  }

  /** Removes and returns the held-back records that fit into the file, wanted ones first, about `STEP_BYTES` at most. */
  take(room: FileRoom): SavedPart[] {
    const parts = new Map<string, SavedPart>();
    let length = 0;
    for (const rank of ['wanted', 'spare'] as const)
      for (const [key, { record, shard }] of this.#held[rank]) {
        const bytes = ENTRY_BYTES + key.length + record.bytes.length;
        if (length >= STEP_BYTES || room.size + length + bytes > room[rank]) return [...parts.values()];
        const part = parts.get(shard) ?? this.#newPart(shard);
        parts.set(shard, part);
        part.records.push(record);
        this.#held[rank].delete(key);
        length += bytes;
        this.takenBytes += bytes;
      }
    return [...parts.values()];
  }

  #newPart(shard: string): SavedPart {
    return { shard, atMs: this.#atMs, records: [], removed: [], ends: NO_BYTES, history: undefined };
  }
}
