import { failureText } from '../../runtime/failure-text.ts';

/** After this long without an answer, the last answer counts as out of date, in ms. */
const SILENT_AFTER_MS = 2000;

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
    if (this.#failure !== '' || waitedMs < SILENT_AFTER_MS) return this.#failure;
    return `no answer for ${Math.floor(waitedMs / 1000)} s`;
  }

  /** Asks, unless a question is still open. Resolves when that has an answer or has failed. */
  refresh(ask: () => Promise<T>): Promise<void> {
    this.#open ??= {
      sinceMs: this.#nowMs(),
      settled: this.#store(ask()).finally(() => (this.#open = undefined)),
    };
    return this.#open.settled;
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
