/** The keys of a shard's latest changes, in order, for the next frame and for standbys that reconnect. */
export class ChangeLog {
  readonly #limit: number;
  #keys: string[] = [];
  /** Sequence of the last change that is no longer in the log. */
  #base: number;

  /** `limit`: how many changes are kept at least. */
  constructor(base: number, limit: number) {
    this.#base = base;
    this.#limit = limit;
  }

  /** Sequence of the latest change. */
  get sequence(): number {
    return this.#base + this.#keys.length;
  }

  /** Adds a change and returns its sequence. */
  append(key: string): number {
    this.#keys.push(key);
    if (this.#keys.length > this.#limit * 2) {
      this.#base += this.#limit;
      this.#keys = this.#keys.slice(this.#limit);
    }
    return this.sequence;
  }

  /** Distinct keys changed after `sequence`; undefined if the log no longer reaches back that far. */
  since(sequence: number): string[] | undefined {
    if (sequence < this.#base || sequence > this.sequence) return undefined;
    if (sequence === this.sequence) return [];
    if (sequence === this.sequence - 1) return this.#keys.slice(-1);
    return [...new Set(this.#keys.slice(sequence - this.#base))];
  }
}
