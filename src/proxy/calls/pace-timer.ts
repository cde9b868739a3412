import type { PacedLeg, Pacing } from '../../rehome/index.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { Runtime } from '../runtime.ts';

/**
 * How long one turn of the event loop may send requests, in ms. A turn reads at most 32 datagrams from a socket. If it sent many more,
 * responses would pile up until their requests are retransmitted.
 */
const TURN_MS = 2;
/** If other work has delayed a turn, it may take half as long as that work, up to this limit in ms. */
const MAX_TURN_MS = 10;
/** Number of legs that start between two looks at the clock. */
const LEGS_PER_STEP = 8;

/** Starts each queued leg when pacing allows it. */
export class PaceTimer {
  readonly #runtime: Pick<Runtime, 'monotonicMs' | 'wallMs' | 'wheel'>;
  readonly #pacing: Pacing;
  readonly #start: (leg: PacedLeg) => void;
  #timer: TimerEntry | undefined;
  /** When the timer is due; Infinity if it is not set. */
  #atMs = Infinity;

  constructor(
    runtime: Pick<Runtime, 'monotonicMs' | 'wallMs' | 'wheel'>,
    pacing: Pacing,
    start: (leg: PacedLeg) => void,
  ) {
    this.#runtime = runtime;
    this.#pacing = pacing;
    this.#start = start;
  }

  /** Sets the timer for the next leg; to be called after each change of the queue or its limits. */
  update(): void {
    const { wallMs, wheel } = this.#runtime;
    const nowMs = wallMs();
    const atMs = this.#pacing.nextTakeMs(nowMs);
    if (atMs >= this.#atMs) return;
    wheel.clear(this.#timer);
    this.#atMs = atMs;
    this.#timer = wheel.set(atMs - nowMs, () => {
      this.#atMs = Infinity;
      const lateMs = wallMs() - Math.max(atMs, nowMs);
      this.#startDueLegs(Math.max(TURN_MS, Math.min(lateMs / 2, MAX_TURN_MS)));
      this.update();
    });
  }

  /** Legs that are left when the turn is over follow after sockets and other timers. */
  #startDueLegs(turnMs: number): void {
    const { monotonicMs, wallMs } = this.#runtime;
    const endsAtMs = monotonicMs() + turnMs;
    let legs: PacedLeg[];
    do {
      legs = this.#pacing.take(wallMs(), LEGS_PER_STEP);
      for (const leg of legs) this.#start(leg);
    } while (legs.length > 0 && monotonicMs() < endsAtMs);
  }
}
