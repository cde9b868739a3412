import { setTimeout as sleep } from 'node:timers/promises';
import { failureText } from '../../runtime/failure-text.ts';

/** After this long without an answer, the last answer counts as out of date, in ms. */
const SILENT_AFTER_MS = 2000;
/** How long a further question is waited for, in ms. An answer that comes later is there for the next one who asks. */
const PATIENCE_MS = 400;

/** The latest answer to a question that is asked again and again, but never twice at a time. */
export class Polled<T> {
  /** The last answer, even if later questions have failed. */
  value: T | undefined;
  readonly #nowMs: () => number;
  #failure = '';
  #open: { sinceMs: number; settled: Promise<void> } | undefined;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Why `value` is out of date; empty if it is not. */
  get problem(): string {
    const waitedMs = this.#open === undefined ? 0 : this.#nowMs() - this.#open.sinceMs;
    if (this.#failure !== '') return this.#failure;
    if (waitedMs >= SILENT_AFTER_MS) return `no answer for ${Math.floor(waitedMs / 1000)} s`;
    return this.value === undefined ? 'no answer yet' : '';
  }

  /** Asks, unless a question is still open. Resolves when that is settled, or after a wait, which is longer for the first question. */
  async refresh(ask: () => Promise<T>): Promise<void> {
    const isFirst = this.value === undefined && this.#failure === '' && this.#open === undefined;
    this.#open ??= {
      sinceMs: this.#nowMs(),
      settled: this.#store(ask()).finally(() => (this.#open = undefined)),
    };
    const patience = sleep(isFirst ? SILENT_AFTER_MS : PATIENCE_MS, undefined, { ref: false });
    await Promise.race([this.#open.settled, patience]);
  }

  async #store(answer: Promise<T>): Promise<void> {
    try {
      this.value = await answer;
      this.#failure = '';
    } catch (error) {
      this.#failure = failureText(error);
    }
  }
}
