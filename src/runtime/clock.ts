// `performance` is imported because the global is a getter, which takes as long as reading the clock.
import { performance } from 'node:perf_hooks';

/** Monotonic time and timers. Tests use a virtual clock. */
export interface Clock {
  /** Returns milliseconds that never decrease. */
  nowMs(): number;
  /** Calls `callback` once after `delayMs`. */
  after(delayMs: number, callback: () => void): void;
}

/** The clock of the machine. */
export const systemClock: Clock = {
  nowMs: () => performance.now(),
  after: (delayMs, callback) => {
    // A timer alone must not keep the process running.
    setTimeout(callback, delayMs).unref();
  },
};

/** The monotonic time, and how long the event loop has waited for input so far, in ms. */
export interface LoopClock extends Pick<Clock, 'nowMs'> {
  idleMs(): number;
  /** Runs a function when the event loop has next read its sockets, without letting it wait for input. */
  afterTurn(run: () => void): void;
}

export const loopClock: LoopClock = {
  nowMs: () => performance.now(),
  idleMs: () => performance.nodeTiming.idleTime,
  afterTurn: (run) => {
    setImmediate(run);
  },
};

/** An event loop that always has time to spare. */
export function idleLoop(clock: Clock): LoopClock {
  const nowMs = (): number => clock.nowMs();
  return { nowMs, idleMs: nowMs, afterTurn: clock.after.bind(clock, 0) };
}

/** Periodic checks are aligned to multiples of this, in ms, so that they share their wake-ups. */
const SHARED_STEP_MS = 500;

/**
 * The clock for periodic checks. Its timers fire at the nearest multiple of `SHARED_STEP_MS`, so delays should be
 * multiples, too.
 */
export const sharedClock: Clock = {
  ...systemClock,
  after: (delayMs, callback) => {
    const nowMs = performance.now();
    const dueMs = Math.round((nowMs + delayMs) / SHARED_STEP_MS) * SHARED_STEP_MS;
    systemClock.after(delayMs < SHARED_STEP_MS ? delayMs : Math.ceil(dueMs - nowMs), callback);
  },
};

let batchBeganMs: number | undefined;

/**
 * Like `systemClock`, but it stands still during a batch of messages. Leases must not count by it, because the process
 * may be paused in the middle of a batch.
 */
export const batchClock: Clock = { ...systemClock, nowMs: () => batchBeganMs ?? performance.now() };

/** Reads `batchClock` once for all that `handle` does. */
export function asBatch(handle: () => void): void {
  batchBeganMs = performance.now();
  try {
    handle();
  } finally {
    batchBeganMs = undefined;
  }
}
