import type { TimerName } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Running } from './running.ts';

/** The timers that send something and leave the transaction in its state. */
const REPEATS: ReadonlySet<TimerName> = new Set<TimerName>(['A', 'E', 'G', 'Trying']);

/** Runs the timers of transactions (RFC 3261 §17). */
export class TransactionTimers {
  readonly #runtime: Runtime;
  readonly #fired: (running: Running, timer: TimerName) => void;

  constructor(runtime: Runtime, fired: (running: Running, timer: TimerName) => void) {
    this.#runtime = runtime;
    this.#fired = fired;
  }

  start(running: Running, timer: TimerName, delayMs: number): void {
    const { wheel } = this.#runtime;
    this.stop(running, timer);
    if (REPEATS.has(timer)) {
      running.repeats = wheel.set(delayMs, () => {
        if (running.mayRetransmit?.() === false) this.start(running, timer, delayMs);
        else this.#fired(running, timer);
      });
    } else {
      running.endTimer = timer;
      running.endsAtMs = this.#runtime.monotonicMs() + delayMs;
      running.ends = wheel.set(delayMs, this.#endState, running);
    }
  }

  stop(running: Running, timer: TimerName): void {
    if (REPEATS.has(timer)) {
      this.#runtime.wheel.clear(running.repeats);
      running.repeats = undefined;
    } else {
      this.#runtime.wheel.clear(running.ends);
    }
  }

  stopAll({ ends, repeats }: Running): void {
    this.#runtime.wheel.clear(repeats);
    this.#runtime.wheel.clear(ends);
  }

  readonly #endState = (running: Running): void => {
    const { endTimer: timer } = running;
    if (timer === 'B' || timer === 'F')
      this.#runtime.lag.afterInput(this.#timeOut.bind(this, running, timer));
    else if (timer) this.#fired(running, timer);
  };

  /**
   * Fires timer B or F after the sockets were read. If a response waited there, the transaction's new state ignores the
   * timer.
   */
  #timeOut(running: Running, timer: TimerName): void {
    if (!running.isOver) this.#fired(running, timer);
  }
}
