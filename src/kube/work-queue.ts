import { backOffMs } from '../common/back-off.ts';
import type { Clock } from '../runtime/clock.ts';

/** Delay after the first failure of a key. Each further failure in a row doubles it. */
const FIRST_BACK_OFF_MS = 5;
/** Longest delay between retries. */
const MAX_BACK_OFF_MS = 30_000;

export interface WorkQueueOptions {
  clock: Clock;
  /** Processes a key. If it resolves to a number, the key is queued again after that many ms; after an error, with back-off. */
  work: (key: string) => Promise<number | undefined>;
  /** Called for each error, with the number of failures in a row and the delay until the retry. */
  onFailure?: (key: string, error: unknown, retry: { failures: number; afterMs: number }) => void;
  /** Number of keys processed concurrently; default: 1. */
  workers?: number;
}

/**
 * Queue of keys with the semantics of client-go: a key is queued only once, is never processed twice at the same time, and is
 * processed again if it was added in the meantime.
 */
export class WorkQueue {
  private readonly options: WorkQueueOptions;
  /** The keys that wait for a worker, in order of arrival. */
  private readonly waiting = new Set<string>();
  private readonly working = new Set<string>();
  /** Keys that were added while they were being processed. */
  private readonly again = new Set<string>();
  /** Due times of delayed keys. */
  private readonly dueMs = new Map<string, number>();
  private readonly failures = new Map<string, number>();
  private readonly idle: (() => void)[] = [];
  private stopped = false;

  constructor(options: WorkQueueOptions) {
    this.options = options;
  }

  /** Queues the key now, even during its back-off. */
  add(key: string): void {
    if (this.stopped) return;
    this.dueMs.delete(key);
    if (this.working.has(key)) this.again.add(key);
    else this.waiting.add(key);
    this.startNext();
  }

  /** Queues the key in `delayMs`, unless it is due earlier. */
  addAfter(key: string, delayMs: number): void {
    if (this.stopped) return;
    const { clock } = this.options;
    const due = clock.nowMs() + delayMs;
    if (due >= (this.dueMs.get(key) ?? Infinity)) return;
    this.dueMs.set(key, due);
    clock.after(delayMs, () => {
      // The key may have been added or rescheduled in the meantime.
      if (this.dueMs.get(key) === due) this.add(key);
    });
  }

  /** Stops accepting keys. Resolves when no key is being processed any more. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.waiting.clear();
    this.again.clear();
    this.dueMs.clear();
    if (this.working.size === 0) return;
    await new Promise<void>((resolve) => {
      this.idle.push(resolve);
    });
  }

  private startNext(): void {
    const { workers = 1 } = this.options;
    for (const key of this.waiting) {
      if (this.working.size >= workers) return;
      this.waiting.delete(key);
      this.working.add(key);
      void this.process(key);
    }
  }

  private async process(key: string): Promise<void> {
    try {
      const againAfterMs = await this.options.work(key);
      this.failures.delete(key);
      if (againAfterMs !== undefined) this.addAfter(key, againAfterMs);
    } catch (error) {
      this.failed(key, error);
    }
    this.working.delete(key);
    if (this.again.delete(key)) this.add(key);
    this.startNext();
    if (this.working.size === 0) for (const resolve of this.idle.splice(0)) resolve();
  }

  private failed(key: string, error: unknown): void {
    const failures = (this.failures.get(key) ?? 0) + 1;
    this.failures.set(key, failures);
    const afterMs = backOffMs(FIRST_BACK_OFF_MS, failures - 1, MAX_BACK_OFF_MS);
    this.addAfter(key, afterMs);
    this.options.onFailure?.(key, error, { failures, afterMs });
  }
}
