import { idleLoop, type Clock } from '../../runtime/clock.ts';
import { Lag } from '../../runtime/lag.ts';
import { newLogger } from '../../runtime/logger.ts';
import { TimingWheel } from '../../runtime/timing-wheel.ts';
import { ProxyMetrics } from '../base/metrics.ts';
import { newRuntime, type Runtime } from '../base/runtime.ts';

/** The fields of a log line that describe an error. */
export type Failure = Readonly<Record<string, unknown>>;

/** Runs simulated work apart from the real pod: it has its own log, metrics and timers, adds up its time, and ends at its first error. */
export class Sandbox {
  /** The runtime for simulated pods. Nothing that they log, count or write leaves it. */
  readonly runtime: Runtime;
  readonly #clock: Clock;
  readonly #onFailure: (failure: Failure) => void;
  #usedMs = 0;
  #isClosed = false;

  /** `onFailure` is called at most once. */
  constructor(clock: Clock, onFailure: (failure: Failure) => void) {
    this.#clock = clock;
    this.#onFailure = onFailure;
    // A pod catches the errors of its messages and events itself, and only logs them.
    const log = Object.assign(newLogger('silent', {}), {
      error: (event: string, fields?: Failure) => {
        this.#fail({ error: event, ...fields });
      },
    });
    const wheel = new TimingWheel({
      nowMs: () => clock.nowMs(),
      after: (delayMs, callback) => {
        clock.after(delayMs, () => {
          this.run(callback);
        });
      },
    });
    const lag = new Lag(wheel, () => clock.nowMs());
    this.runtime = {
      ...newRuntime(log, new ProxyMetrics(), () => undefined),
      lag,
      loop: idleLoop(clock),
      wheel,
    };
  }

  /** Runs `work` now, unless the sandbox is closed. Never throws. */
  run(work: () => void): void {
    if (this.#isClosed) return;
    const startMs = this.#clock.nowMs();
    try {
      work();
    } catch (error) {
      this.#fail({ error: String(error), stack: (error as Error).stack });
    }
    this.#usedMs += this.#clock.nowMs() - startMs;
  }

  /** Returns the time that work and timers have taken since the last call, in ms. It includes waiting for a processor. */
  takeUsedMs(): number {
    const usedMs = this.#usedMs;
    this.#usedMs = 0;
    return usedMs;
  }

  /** Drops all timers and further work. */
  close(): void {
    this.#isClosed = true;
  }

  #fail(failure: Failure): void {
    if (this.#isClosed) return;
    this.close();
    this.#onFailure(failure);
  }
}
