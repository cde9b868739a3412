/** A record that differs from its version on disk. */
interface Unsaved {
  /** Whether the disk has no version of it. */
  readonly isNew: boolean;
  /** The bytes of its current version, if the program has already encoded them for the standbys. */
  bytes: Uint8Array | undefined;
}

/** The changes of one copy that are not on disk yet. */
export class UnsavedChanges {
  /** By key; a record that the copy does not have is to be removed from disk. */
  readonly records: Map<string, Unsaved> = new Map<string, Unsaved>();
  /** Hashes of new ends. */
  readonly ends: number[] = [];
  readonly #changed: () => void;

  /** `changed` is called for each change. */
  constructor(changed: () => void) {
    this.#changed = changed;
  }

  get isEmpty(): boolean {
    return this.records.size === 0 && this.ends.length === 0;
  }

  /** A record was added, or has a new version. */
  put(key: string, isNew: boolean): void {
    const known = this.records.get(key);
    if (known === undefined) this.records.set(key, { isNew, bytes: undefined });
    else known.bytes = undefined;
    this.#changed();
  }

  /** A record is gone. If it never reached the disk, nothing is left to write. */
  remove(key: string): void {
    if (this.records.get(key)?.isNew === true) this.take(key);
    else this.put(key, false);
  }

  /** Forgets the change of a record, and returns its bytes if they are known. */
  take(key: string): Uint8Array | undefined {
    const known = this.records.get(key);
    if (known === undefined) return undefined;
    const { bytes } = known;
    // V8 may keep a deleted entry alive for a while (see `TransientMap`), and the bytes are a view of a large buffer.
    known.bytes = undefined;
    this.records.delete(key);
    return bytes;
  }

  /** Has the state of the copy saved, even if nothing has changed. */
  touch(): void {
    this.#changed();
  }

  end(hash: number): void {
    this.ends.push(hash);
    this.#changed();
  }
}
