import { reportFailure, type Runtime } from '../base/runtime.ts';

/** How many messages of one call wait; further requests are dropped, and their senders repeat them. */
const MAX_WAITING = 64;

/** Holds the messages of a call until a standby has a change, or a media relay has answered. */
export interface CallGate {
  /** Whether no further request may wait behind it. */
  readonly isFull: boolean;
  /** Runs `deliver` when the gate opens, after all that was pushed before. */
  push(deliver: () => void): void;
}

/** Messages of a call that wait, in order. */
export class DeliveryQueue implements CallGate {
  readonly #runtime: Runtime;
  readonly #held: (() => void)[] = [];

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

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
