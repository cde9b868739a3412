import type { PacedLeg, Pacing } from '../../rehoming/index.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Backlog } from '../transport/backlog.ts';

/**
 * Number of legs that start in one turn of the event loop, at most. A turn reads 32 datagrams from each socket, and legs use two sockets as a
 * rule. If it sent more requests, responses would pile up until their requests are retransmitted. A higher limit saves no
 * measurable CPU time.
 */
const LEGS_PER_TURN = 64;
/** How long a turn may take for that, in ms. */
const TURN_MS = 10;
/** Number of legs that start between two looks at the clock. */
const LEGS_PER_STEP = 8;
/** While the pod has a backlog, legs start only this often, in ms: the requests of endpoints need the CPU time more urgently. */
const BEHIND_MS = 250;

/** Dependencies of `PaceTimer`. */
export interface PaceParts {
  readonly backlog: Backlog;
  readonly pacing: Pacing;
}

/** Starts each queued leg when pacing allows it. */
export class PaceTimer {
  readonly #runtime: Runtime;
  readonly #backlog: Backlog;
  readonly #pacing: Pacing;
  readonly #start: (leg: PacedLeg) => void;
  #timer: TimerEntry | undefined;
  /** When the timer is due; Infinity if it is not set. */
  #atMs = Infinity;
  #startedAtMs = -Infinity;

  constructor(runtime: Runtime, { backlog, pacing }: PaceParts, start: (leg: PacedLeg) => void) {
    this.#runtime = runtime;
    this.#backlog = backlog;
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
      this.#startDueLegs();
      this.update();
    });
  }

  /** Legs that are left when the turn is over follow after sockets and other timers. */
  #startDueLegs(): void {
    const { monotonicMs, wallMs } = this.#runtime;
    if (!this.#backlog.isEmpty && monotonicMs() - this.#startedAtMs < BEHIND_MS) return;
    this.#startedAtMs = monotonicMs();
    const endsAtMs = this.#startedAtMs + TURN_MS;
    for (let started = 0; started < LEGS_PER_TURN && monotonicMs() < endsAtMs; started += LEGS_PER_STEP) {
      const legs = this.#pacing.take(wallMs(), LEGS_PER_STEP);
      if (legs.length === 0) return;
      for (const leg of legs) this.#start(leg);
    }
  }
}
