/** A count is forgotten after this long without an event, in ms. */
const KEPT_MS = 60_000;

/** Counts the events of one busy period, which ends after a minute without any. */
export class RecentCount {
  readonly #monotonicMs: () => number;
  #count = 0;
  #lastMs = -Infinity;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  get value(): number {
    return this.ageMs < KEPT_MS ? this.#count : 0;
  }

  /** The time since the last event. */
  get ageMs(): number {
    return this.#monotonicMs() - this.#lastMs;
  }

  add(): void {
    this.#count = this.value + 1;
    this.#lastMs = this.#monotonicMs();
  }
}
