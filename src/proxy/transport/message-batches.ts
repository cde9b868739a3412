import { asBatch, type Clock } from '../../runtime/clock.ts';
import type { Flow } from './flow.ts';

/** A batch of this size is handled at once, so that the backlog of an overloaded pod stays in the buffers of its sockets. */
export const MAX_BATCH = 128;
/**
 * A pod is busy if messages follow each other more closely than this on average, in ms. A longer gap would save little CPU time, and delay
 * the messages of more pods.
 */
const BUSY_GAP_MS = 2;
/** A burst of up to this many messages does not make a pod busy. */
export const BURST = 32;

/**
 * Passes on the messages of a busy pod in batches, in the order in which they arrived. The code that handles them then stays in the caches
 * of the processor, from which each wake-up and system call displaces it (decision 0016). A pod that is not busy delays nothing.
 */
export class MessageBatches {
  /** How long a message waits at most; 0 for no batches. */
  delayMs: number;
  readonly #clock: Clock;
  readonly #receive: (text: string, flow: Flow) => void;
  #batch: { text: string; flow: Flow }[] = [];
  #isTimerSet = false;
  #added = 0;
  /** A leaky bucket: each message adds `BUSY_GAP_MS`, and the bucket is empty at this time. */
  #spacedUntilMs = -Infinity;

  constructor(clock: Clock, delayMs: number, receive: (text: string, flow: Flow) => void) {
    this.#clock = clock;
    this.delayMs = delayMs;
    this.#receive = receive;
  }

  /** How many messages were added so far. */
  get added(): number {
    return this.#added;
  }

  add(text: string, flow: Flow): void {
    this.#added++;
    const waits = this.delayMs > 0 && this.#count();
    const size = this.#batch.push({ text, flow });
    if (!waits || size === MAX_BATCH) this.flush();
    else if (!this.#isTimerSet) this.#flushLater();
  }

  /** Passes on all messages that wait. */
  flush(): void {
    const batch = this.#batch;
    this.#batch = [];
    asBatch(() => {
      for (const { text, flow } of batch) this.#receive(text, flow);
    });
  }

  /** Counts a message, and returns whether the pod is busy. */
  #count(): boolean {
    const nowMs = this.#clock.nowMs();
    const aheadMs = Math.max(0, this.#spacedUntilMs - nowMs);
    this.#spacedUntilMs = nowMs + Math.min(aheadMs + BUSY_GAP_MS, 2 * BURST * BUSY_GAP_MS);
    return aheadMs >= BURST * BUSY_GAP_MS;
  }

  #flushLater(): void {
    this.#isTimerSet = true;
    this.#clock.after(this.delayMs, () => {
      this.#isTimerSet = false;
      this.flush();
    });
  }
}
