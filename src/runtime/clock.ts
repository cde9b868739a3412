// The global of this name is a getter, which takes as long as reading the clock.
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
