/** A point in the changes of a shard. */
export interface Point {
  epoch: number;
  sequence: number;
}

/** Before all changes. */
export const ORIGIN: Point = { epoch: 0, sequence: 0 };

/**
 * How often `complete` is sampled. The older of the two samples that are kept is at most twice this old, and so is
 * younger than any end that this pod forgets.
 */
const SAMPLE_MS = 240_000;

/**
 * How far a copy is complete, and up to where its ends may be forgotten (protocol §6). A copy from disk that stops before that point
 * may contain records whose end nobody remembers.
 */
export class CopyHistory {
  /** Whether the records came from disk, and no owner has used them yet. */
  isRestored = false;
  #complete = ORIGIN;
  #forgotten = ORIGIN;
  #older = ORIGIN;
  #newer = ORIGIN;
  #sampledAtMs = -Infinity;

  /** The last point at which the copy was complete. */
  get complete(): Point {
    return this.#complete;
  }

  /**
   * The point up to which ends may have been forgotten. It never lies beyond `complete`, so a pod that makes another pod
   * drop its copy always has a better copy.
   */
  get forgotten(): Point {
    return isBefore(this.#complete, this.#forgotten) ? this.#complete : this.#forgotten;
  }

  /** The copy is complete up to this point. */
  reach(epoch: number, sequence: number, nowMs: number): void {
    if (epoch !== this.#complete.epoch || sequence !== this.#complete.sequence)
      this.#complete = { epoch, sequence };
    if (nowMs - this.#sampledAtMs < SAMPLE_MS) return;
    this.#older = this.#newer === ORIGIN ? this.#complete : this.#newer;
    this.#newer = this.#complete;
    this.#sampledAtMs = nowMs;
  }

  /** Ends up to this point may be forgotten; by default, those that this pod has just forgotten. */
  forget(upTo: Point = this.#older): void {
    if (isBefore(this.#forgotten, upTo)) this.#forgotten = { epoch: upTo.epoch, sequence: upTo.sequence };
  }

  /** The records are gone. */
  reset(): void {
    this.isRestored = false;
    this.#complete = this.#older = this.#newer = ORIGIN;
    this.#sampledAtMs = -Infinity;
  }
}

/** Whether `a` comes before `b`. */
export function isBefore(a: Point, b: Point): boolean {
  return a.epoch < b.epoch || (a.epoch === b.epoch && a.sequence < b.sequence);
}
