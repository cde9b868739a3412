import type { Runtime } from '../base/runtime.ts';
import type { TransactionAccount } from './transaction-bytes.ts';

/** Transactions that end within this time of each other share a timer, in ms. */
const STEP_MS = 50;

/** What is left of a transaction that only waits for retransmissions. */
export interface Finished {
  /** Estimated memory. */
  readonly bytes: number;
  readonly account: TransactionAccount | undefined;
}

/**
 * Transactions in their last state (timers J, K, L and M). A busy pod has a hundred of them for each one that is at work,
 * so they have no state machine and no timer of their own.
 */
export class FinishedTransactions<Rest extends Finished> {
  /** Estimated memory of all. */
  bytes = 0;
  readonly #runtime: Runtime;
  readonly #byKey = new Map<string, Rest>();
  /** The keys that are forgotten at each step of time. */
  readonly #due = new Map<number, string[]>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  get size(): number {
    return this.#byKey.size;
  }

  get(key: string): Rest | undefined {
    return this.#byKey.get(key);
  }

  /** Keeps the rest of a transaction until this time of the monotonic clock. */
  add(key: string, rest: Rest, untilMs: number): void {
    if (this.#byKey.has(key)) return;
    this.#byKey.set(key, rest);
    this.#count(rest, 1);
    const step = Math.ceil(untilMs / STEP_MS);
    const keys = this.#due.get(step);
    if (keys) {
      keys.push(key);
    } else {
      this.#due.set(step, [key]);
      this.#runtime.wheel.set(step * STEP_MS - this.#runtime.monotonicMs(), this.#forget, step);
    }
  }

  readonly #forget = (step: number): void => {
    for (const key of this.#due.get(step) ?? []) {
      const rest = this.#byKey.get(key);
      if (rest) this.#count(rest, -1);
      this.#byKey.delete(key);
    }
    this.#due.delete(step);
  };

  #count({ account, bytes }: Rest, sign: number): void {
    this.bytes += sign * bytes;
    if (account) account.bytes += sign * bytes;
  }
}
