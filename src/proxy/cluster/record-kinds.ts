import type { ReplicatedRecord, Owner } from '../../mesh/protocol/index.ts';

/**
 * The key of any record but a call. The type excludes calls, which only `CallWriter` replicates and only `CallCloser`
 * ends.
 */
export type KindKey = `${string}:${string}`;

/** The replica of any record but a call. */
export type KindRecord = ReplicatedRecord & { readonly key: KindKey };

/** One kind of the records that the mesh copies to standbys, such as calls or bindings, and what a change of owner means for it. */
export interface RecordKind {
  /** The prefix of this kind's keys. One kind has '', and gets the keys that match no other kind. */
  readonly keyPrefix: string;
  /** The bytes of a record of this pod, for the mesh to send. */
  read(shard: string, key: string): Uint8Array | undefined;
  /** Takes the copy of a record. `deadOwner` is the process whose death has brought the shard here, unless the copy turns up later. */
  takeOver(shard: string, copy: ReplicatedRecord, deadOwner?: Owner): void;
  /** Takes a record that a former owner has changed after it lost the shard. Calls have a way of their own. */
  adopt?(bytes: Uint8Array): void;
  /** Another pod has ended a record. */
  ended?(shard: string, key: string): void;
  /** This pod begins to hand a shard over. */
  paused?(shard: string): void;
  /** Another pod owns the shard. */
  lost(shard: string): void;
}

/** The kinds of record of a pod. Each registers itself when it is constructed. */
export class RecordKinds {
  readonly #kinds: RecordKind[] = [];

  /** In the order of their registration. */
  get all(): readonly RecordKind[] {
    return this.#kinds;
  }

  /** Throws Error if another kind has that prefix. */
  register(kind: RecordKind): void {
    if (this.#kinds.some(({ keyPrefix }) => keyPrefix === kind.keyPrefix))
      throw new Error(`two kinds of record have the prefix "${kind.keyPrefix}"`);
    this.#kinds.push(kind);
  }

  /** The kind with the longest prefix of the key. Throws Error if there is none. */
  of(key: string): RecordKind {
    let found: RecordKind | undefined;
    for (const kind of this.#kinds)
      if (key.startsWith(kind.keyPrefix) && kind.keyPrefix.length >= (found?.keyPrefix.length ?? 0))
        found = kind;
    if (!found) throw new Error('no kind of record is registered for a key');
    return found;
  }

  /** The bytes of a record of this pod, for the mesh to send. */
  read(shard: string, key: string): Uint8Array | undefined {
    return this.of(key).read(shard, key);
  }
}
