import type { TimingWheel } from './timing-wheel.ts';

/** How long one slice may block the event loop, in ms. The step in progress is finished. */
const SLICE_MS = 10;

/** Does long work in slices, so that sockets and timers are served in between. */
export class TimeSlices {
  readonly #wheel: Pick<TimingWheel, 'set'>;
  readonly #nowMs: () => number;
  /** Work that is not done, in the order in which it was added. */
  readonly #work: Iterator<unknown>[] = [];
  #isRunning = false;
  /** When the current slice ends; undefined once the event loop has gone on and nothing is left. */
  #endsAtMs: number | undefined;

  constructor(wheel: Pick<TimingWheel, 'set'>, nowMs: () => number) {
    this.#wheel = wheel;
    this.#nowMs = nowMs;
  }

  /** Runs `steps` after all work that was added before. Begins now if this slice has time left. */
  add(steps: Iterator<unknown>): void {
    this.#work.push(steps);
    if (this.#endsAtMs === undefined) this.#begin();
    else if (this.#hasTime()) this.#run();
  }

  #begin(): void {
    this.#endsAtMs = this.#nowMs() + SLICE_MS;
    this.#wheel.set(0, () => {
      this.#endsAtMs = undefined;
      if (this.#work.length > 0) this.#begin();
    });
    this.#run();
  }

  #run(): void {
    // A step may add work, which must not start a nested run.
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      for (let steps = this.#work[0]; steps; steps = this.#work[0]) {
        if (steps.next().done === true) this.#work.shift();
        if (!this.#hasTime()) return;
      }
    } finally {
      this.#isRunning = false;
    }
  }

  #hasTime(): boolean {
    return this.#endsAtMs !== undefined && this.#nowMs() < this.#endsAtMs;
  }
}
