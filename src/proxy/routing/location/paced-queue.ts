import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';

/** Phones that one queue hands out in a second, at most. */
const MAX_PER_SECOND = 1_500;
const STEPS_PER_SECOND = 20;

/** Hands out the phones that are due, in their order and at a bounded rate. */
export class PacedQueue<Phone> {
  readonly #due = new Set<Phone>();
  readonly #steps: RepeatedTask;

  constructor(wheel: TimingWheel, take: (phone: Phone) => void) {
    this.#steps = new RepeatedTask(wheel, 1_000 / STEPS_PER_SECOND, () => {
      let left = MAX_PER_SECOND / STEPS_PER_SECOND;
      for (const phone of this.#due) {
        if (left-- === 0) return true;
        this.#due.delete(phone);
        take(phone);
      }
      return false;
    });
  }

  readonly add = (phone: Phone): void => {
    this.#due.add(phone);
    this.#steps.wake();
  };

  delete(phone: Phone): void {
    this.#due.delete(phone);
  }
}
