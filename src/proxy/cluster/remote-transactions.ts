import { flat } from '../../common/flat.ts';

/** A sender repeats its request for this long, in ms (64*T1). */
const KEEP_MS = 32_000;
/** The oldest entries are forgotten beyond this number. */
const MAX_ENTRIES = 20_000;
/** They are forgotten in batches, because a Map is slow to find its first entry after many deletions. */
const BATCH = 500;
/** Longer keys are not remembered. Those of real endpoints have less than half of that. */
export const MAX_KEY_LENGTH = 256;

/** The pods that have or had the transaction of a request, by its key. A retransmission goes there, whoever owns the call by now. */
export class RemoteTransactions {
  readonly #pods = new Map<string, { pod: string; untilMs: number }>();
  readonly #monotonicMs: () => number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  add(key: string, pod: string): void {
    if (key.length > MAX_KEY_LENGTH) return;
    this.#pods.set(flat(key), { pod, untilMs: this.#monotonicMs() + KEEP_MS });
    if (this.#pods.size % BATCH === 0) this.#forgetOld();
  }

  delete(key: string): void {
    this.#pods.delete(key);
  }

  podOf(key: string): string | undefined {
    const entry = this.#pods.size === 0 ? undefined : this.#pods.get(key);
    return entry && entry.untilMs > this.#monotonicMs() ? entry.pod : undefined;
  }

  #forgetOld(): void {
    const nowMs = this.#monotonicMs();
    for (const [key, { untilMs }] of this.#pods) {
      if (untilMs > nowMs && this.#pods.size <= MAX_ENTRIES - BATCH) return;
      this.#pods.delete(key);
    }
  }
}
