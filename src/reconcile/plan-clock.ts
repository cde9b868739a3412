/**
 * The time of one plan. The operator plans only after a change or at a deadline, so every decision that depends on the time asks this clock,
 * which notes the earliest deadline that is still ahead.
 */
export class PlanClock {
  readonly nowMs: number;
  #nextDeadlineMs = Infinity;

  constructor(nowMs: number) {
    this.nowMs = nowMs;
  }

  /** When the passing of time alone changes an answer that the clock has given; Infinity if it never does. */
  get nextDeadlineMs(): number {
    return this.#nextDeadlineMs;
  }

  /** Whether a deadline has come. */
  hasReached(deadlineMs: number): boolean {
    if (this.nowMs >= deadlineMs) return true;
    if (deadlineMs < this.#nextDeadlineMs) this.#nextDeadlineMs = deadlineMs;
    return false;
  }
}
