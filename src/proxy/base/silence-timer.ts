import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { Runtime } from './runtime.ts';

/** A pod that stalls again and again gives a peer this much more time at most, in ms. */
const MAX_EXTENSION_MS = 16_000;

/** A timer that judges a peer's silence. The pod's own stalls do not count, and before the timer expires, the pod reads what waits in its sockets. */
export class SilenceTimer {
  readonly #runtime: Runtime;
  #expired: (() => void) | undefined;
  #timer: TimerEntry;
  /** The pod's total stall time when this timer began, and the time by which later stalls have extended the timer. */
  readonly #stalledBeforeMs: number;
  #extendedMs = 0;

  constructor(runtime: Runtime, limitMs: number, expired: () => void) {
    this.#runtime = runtime;
    this.#expired = expired;
    this.#stalledBeforeMs = runtime.lag.stalledMs;
    this.#timer = runtime.wheel.set(limitMs, SilenceTimer.#check, this);
  }

  stop(): void {
    this.#expired = undefined;
    this.#runtime.wheel.clear(this.#timer);
  }

  static #check(timer: SilenceTimer): void {
    const { lag, wheel } = timer.#runtime;
    const owedMs = Math.min(lag.stalledMs - timer.#stalledBeforeMs, MAX_EXTENSION_MS) - timer.#extendedMs;
    timer.#extendedMs += owedMs;
    if (owedMs > 0) timer.#timer = wheel.set(owedMs, SilenceTimer.#check, timer);
    else lag.afterInput(() => timer.#expired?.());
  }
}
