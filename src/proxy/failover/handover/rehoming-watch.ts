import type { PodMessenger } from '../../cluster/pod-messenger.ts';

const ASK_INTERVAL_MS = 500;

/** Finds out, for a pod that has handed over its shards, when the other pods have re-homed its calls. */
export class RehomingWatch {
  readonly #messenger: PodMessenger;
  readonly #monotonicMs: () => number;
  /** `reset` replaces this object, so that answers to earlier questions do not count. */
  #state = { askedMs: -Infinity, isDone: false };

  constructor(messenger: PodMessenger, monotonicMs: () => number) {
    this.#messenger = messenger;
    this.#monotonicMs = monotonicMs;
  }

  /** Returns whether all pods were done when they last answered. Asks them twice a second, since a call may go to yet another pod. */
  poll(): boolean {
    const state = this.#state;
    const nowMs = this.#monotonicMs();
    if (nowMs - state.askedMs >= ASK_INTERVAL_MS) {
      state.askedMs = nowMs;
      this.#messenger.askIfNeeded((isNeeded) => {
        state.isDone = !isNeeded;
      });
    }
    return state.isDone;
  }

  /** Starts over, because a shard has come back. */
  reset(): void {
    this.#state = { askedMs: -Infinity, isDone: false };
  }
}
