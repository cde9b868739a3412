import type { TimingWheel } from './timing-wheel.ts';

/** A task that is repeated only as long as it has something to do, so that an idle process sleeps. */
export class RepeatedTask {
  readonly #wheel: Pick<TimingWheel, 'set'>;
  readonly #intervalMs: number;
  readonly #run: () => boolean;
  #isWaiting = false;

  /** `run` returns whether there is more to do. After an error, it is called again. */
  constructor(wheel: Pick<TimingWheel, 'set'>, intervalMs: number, run: () => boolean) {
    this.#wheel = wheel;
    this.#intervalMs = intervalMs;
    this.#run = run;
  }

  /** There is something to do: runs the task after the interval, unless it is already about to. */
  wake(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    this.#wheel.set(this.#intervalMs, this.#turn);
  }

  readonly #turn = (): void => {
    this.#isWaiting = false;
    let hasMore = true;
    try {
      hasMore = this.#run();
    } finally {
      if (hasMore) this.wake();
    }
  };
}
