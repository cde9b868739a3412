import { backOffMs } from '../../../common/back-off.ts';

/** How long the same processes must have run before shards are rebalanced, in ms. */
export const STEADY_MS = 15_000;
/** Each further failure within this time doubles a wait, in ms. */
const COUNTS_MS = 600_000;
const LONGEST_WAIT_MS = 240_000;

/** Counts the recent failures of each pod or site, which then has to wait longer before it gets shards. */
export class RecentFailures {
  readonly #nowMs: () => number;
  #failures: { name: string; atMs: number }[] = [];

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  add(name: string): void {
    const nowMs = this.#nowMs();
    this.#failures = [
      ...this.#failures.filter(({ atMs }) => nowMs - atMs < COUNTS_MS),
      { name, atMs: nowMs },
    ];
  }

  countOf(name: string, withinMs: number = COUNTS_MS): number {
    return this.#failures.filter((each) => each.name === name && this.#nowMs() - each.atMs < withinMs).length;
  }

  /** How long `name` has to wait: `usualMs`, doubled for each recent failure after the first, up to a limit. */
  waitMs(name: string, usualMs: number): number {
    return backOffMs(usualMs, Math.max(0, this.countOf(name) - 1), LONGEST_WAIT_MS);
  }
}
