import { reportFailure, type Runtime } from '../base/runtime.ts';

/** How long the backlog may block the event loop at a time, in ms. A pod that answers probes much later loses its leases. */
const SLICE_MS = 30;
/** If more than this was appended and still waits, the pod works through the backlog without a pause until it fits again, in bytes. */
export const MAX_BACKLOG_BYTES = 1_000_000;
/** Estimated memory of a task besides its key, in bytes. */
const OVERHEAD_BYTES = 500;
/** After this many urgent tasks in a row, an ordinary one runs, so that the urgent ones cannot starve it. */
export const URGENT_IN_A_ROW = 8;

interface Task {
  readonly run: () => void;
  readonly key: string;
  /** What the task counts against {@link MAX_BACKLOG_BYTES}. */
  readonly bytes: number;
}

/**
 * Handles bursts of messages in order and in time slices, so that the pod answers probes and new calls in between. A takeover brings such
 * bursts: the requests that were held, and those that the former owner forwards. Events that must not overtake a message wait here, too.
 */
export class Backlog {
  readonly #runtime: Runtime;
  readonly #tasks: Task[] = [];
  /** The tasks of requests that were held and now go on. They run before `#tasks`. */
  readonly #resumed: Task[] = [];
  /** Tasks that run before `#resumed` and `#tasks`. */
  readonly #urgent: Task[] = [];
  readonly #keys = new Set<string>();
  #urgentInARow = 0;
  #bytes = 0;
  #isRunning = false;
  /** When the current slice ends; undefined once the event loop has gone on. */
  #endsAtMs: number | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    runtime.lag.afterQueued = this.#afterWaiting.bind(this);
  }

  get isEmpty(): boolean {
    return this.#tasks.length + this.#resumed.length + this.#urgent.length === 0;
  }

  /** Whether a task with this key waits. */
  has(key: string): boolean {
    return this.#keys.has(key);
  }

  /**
   * Runs a task after all that wait, or now if the slice has time left. It is dropped if a task with the same `key` waits. The key of a
   * message is its text, so that retransmissions cost nothing.
   */
  append(run: () => void, key = ''): void {
    this.#add(this.#tasks, run, key);
  }

  /** Like {@link append}, but the task goes ahead of the ordinary ones. */
  appendUrgent(run: () => void, key: string): void {
    this.#add(this.#urgent, run, key);
  }

  /** Runs a task before the ordinary ones that wait, because its message arrived earlier. The caller bounds the number of such tasks. */
  resume(run: () => void): void {
    this.#resumed.push({ run, key: '', bytes: 0 });
    this.#runSlice();
  }

  /** Runs all tasks now, because the pod stops. */
  flush(): void {
    this.#runUntil(Infinity);
  }

  /** Runs a task after all that wait. The timers that ask for it bound the number of such tasks. */
  #afterWaiting(run: () => void): void {
    const afterUrgent = (): void => {
      if (this.#urgent.length === 0) run();
      else this.#urgent.push({ run, key: '', bytes: 0 });
    };
    if (this.#tasks.length + this.#resumed.length === 0) afterUrgent();
    else this.#tasks.push({ run: afterUrgent, key: '', bytes: 0 });
  }

  #add(queue: Task[], run: () => void, key: string): void {
    if (this.#keys.has(key)) return;
    if (key !== '') this.#keys.add(key);
    const bytes = key.length + OVERHEAD_BYTES;
    queue.push({ run, key, bytes });
    this.#bytes += bytes;
    this.#runSlice();
  }

  #runSlice(): void {
    if (this.#endsAtMs === undefined) {
      this.#endsAtMs = this.#runtime.monotonicMs() + SLICE_MS;
      this.#runtime.wheel.set(0, () => {
        this.#endsAtMs = undefined;
        if (!this.isEmpty) this.#runSlice();
      });
    }
    this.#runUntil(this.#endsAtMs);
  }

  #runUntil(endsAtMs: number): void {
    // A running task may add tasks, which must not start a nested loop.
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (this.#bytes > MAX_BACKLOG_BYTES || this.#runtime.monotonicMs() < endsAtMs) {
      const task = this.#takeNext();
      if (!task) break;
      this.#keys.delete(task.key);
      this.#bytes -= task.bytes;
      try {
        task.run();
      } catch (error) {
        reportFailure(this.#runtime, 'MESSAGE_FAILED', error);
      }
    }
    this.#isRunning = false;
  }

  #takeNext(): Task | undefined {
    const ordinary = this.#resumed.length > 0 ? this.#resumed : this.#tasks;
    const isUrgent =
      this.#urgent.length > 0 && (this.#urgentInARow < URGENT_IN_A_ROW || ordinary.length === 0);
    this.#urgentInARow = isUrgent ? this.#urgentInARow + 1 : 0;
    return isUrgent ? this.#urgent.shift() : ordinary.shift();
  }
}
