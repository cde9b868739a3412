import { randomFillSync, randomInt } from 'node:crypto';
import { batchClock, loopClock, systemClock, type LoopClock } from '../../runtime/clock.ts';
import { Lag } from '../../runtime/lag.ts';
import type { Logger } from '../../runtime/logger.ts';
import { standardOutput } from '../../runtime/standard-output.ts';
import { TimingWheel } from '../../runtime/timing-wheel.ts';
import { Decisions } from './decisions.ts';
import type { ProxyMetrics } from './metrics.ts';
import { PodClock } from './pod-clock.ts';

/** Random bytes that are fetched at once, because a large request takes no longer than a small one. */
const POOL_BYTES = 4096;
/** When the monotonic clock was 0, in ms since 1970. */
const START_MS = performance.timeOrigin;
const CLOCK_IDS = 2 ** 42;

/** Unpredictable values. */
export interface RandomSource {
  /** Lower-case hex digits. */
  hex(digits: number): string;
  /** Uniform in [0, 1). */
  next(): number;
}

/** Time, randomness, log, metrics, decisions and output of one process. */
export interface Runtime {
  readonly log: Logger;
  readonly metrics: ProxyMetrics;
  readonly decisions: Decisions;
  readonly wheel: TimingWheel;
  readonly lag: Lag;
  readonly loop: LoopClock;
  readonly random: RandomSource;
  /** Milliseconds that never go back, for intervals in this process. */
  readonly monotonicMs: () => number;
  /** Milliseconds since 1970 by the steady clock, for records. It does not follow when the system clock is set. */
  readonly wallMs: () => number;
  /** Converts times of `wallMs` to those of the system clock, which people and the operator read, and from those of other pods. */
  readonly clock: PodClock;
  /** Writes a CDR to standard output when the current task has ended, whatever the log level is. */
  readonly writeLine: (line: string) => void;
}

/** The runtime with the real clocks and randomness. CDRs go to `writeLine`, by default to standard output. */
export function newRuntime(log: Logger, metrics: ProxyMetrics, writeLine = writeToOutput): Runtime {
  const wheel = new TimingWheel(batchClock);
  return {
    log,
    metrics,
    decisions: new Decisions(),
    wheel,
    lag: new Lag(wheel, monotonicMs, () => performance.nodeTiming.idleTime),
    loop: loopClock,
    random: new RandomPool(),
    monotonicMs,
    wallMs,
    clock: new PodClock(randomInt(CLOCK_IDS), {
      steadyMs: () => START_MS + systemClock.nowMs(),
      systemMs: Date.now,
    }),
    writeLine,
  };
}

// All runtimes share these two functions, so that code which V8 has compiled for the simulated pod also fits the real one.
function monotonicMs(): number {
  return batchClock.nowMs();
}

function wallMs(): number {
  return START_MS + batchClock.nowMs();
}

/** Writes a CDR to standard output. */
export function writeToOutput(line: string): void {
  standardOutput().write('cdr', line);
}

/** Counts and logs the error that ended the handling of one message or event; everything else goes on (promise 7). */
export function reportFailure(
  { log, metrics }: Runtime,
  code: 'MESSAGE_FAILED' | 'UNCAUGHT',
  error: unknown,
): void {
  metrics.drops.inc({ reason: 'internal_error' });
  const event = code === 'UNCAUGHT' ? 'uncaught error' : 'message handling failed';
  log.error(event, { code, error: String(error), stack: (error as Error).stack });
}

/** Randomness of the operating system, drawn in blocks. */
class RandomPool implements RandomSource {
  readonly #pool = Buffer.alloc(POOL_BYTES);
  #at = POOL_BYTES;

  hex(digits: number): string {
    const bytes = (digits + 1) >> 1;
    if (this.#at + bytes > POOL_BYTES) this.#refill();
    const text = this.#pool.toString('hex', this.#at, this.#at + bytes);
    this.#at += bytes;
    return text.length === digits ? text : text.slice(0, digits);
  }

  next(): number {
    if (this.#at + 4 > POOL_BYTES) this.#refill();
    const value = this.#pool.readUInt32BE(this.#at);
    this.#at += 4;
    return value / 2 ** 32;
  }

  #refill(): void {
    randomFillSync(this.#pool);
    this.#at = 0;
  }
}
