import { isNewer, type ReplicatedRecord as MeshCopy } from '../../../mesh/protocol/index.ts';
import type { RecordCopy } from '../../cluster/pod-message.ts';

/**
 * The records, and ends of records, that arrive for one shard between this pod's election and its takeover. The copies
 * that the mesh has collected may be older.
 */
export class UnmergedRecords {
  readonly #copies = new Map<string, MeshCopy>();
  readonly #ended = new Set<string>();

  add({ id: key, epoch, version, bytes }: RecordCopy): void {
    const known = this.#copies.get(key);
    if (known && !isNewer({ epoch, version }, known)) return;
    // The bytes are a view, which would keep a whole chunk of the stream in memory.
    this.#copies.set(key, { key, epoch, version, bytes: new Uint8Array(bytes), isStale: false });
  }

  end(id: string): void {
    this.#ended.add(id);
  }

  /** Replaces the mesh's copies by the newer ones here, and removes the records that have ended. */
  mergeInto(copies: Map<string, MeshCopy | undefined>): void {
    for (const [key, copy] of this.#copies) {
      const known = copies.get(key);
      if (!known || isNewer(copy, known)) copies.set(key, copy);
    }
    for (const id of this.#ended) copies.delete(id);
  }
}
