import { reportFailure, type Runtime } from '../base/runtime.ts';

/** How many messages of one call wait; further requests are dropped, and their senders repeat them. */
const MAX_WAITING = 64;

/** Messages of a call that wait, in order. */
export class DeliveryQueue {
  readonly #runtime: Pick<Runtime, 'log' | 'metrics'>;
  readonly #held: (() => void)[] = [];

  constructor(runtime: Pick<Runtime, 'log' | 'metrics'>) {
    this.#runtime = runtime;
  }

  /** Whether no further request may wait. */
  get isFull(): boolean {
    return this.#held.length >= MAX_WAITING;
  }

  push(deliver: () => void): void {
    this.#held.push(deliver);
  }

  /** Delivers all messages. An error that one of them causes leaves those behind it. */
  deliver(): void {
    for (const deliver of this.#held) {
      try {
        deliver();
      } catch (error) {
        reportFailure(this.#runtime, 'MESSAGE_FAILED', error);
      }
    }
  }
}
