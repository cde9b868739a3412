import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../call.ts';
import type { PacedTask, Pacer, Turn } from '../pacer.ts';

/** Time between two rounds over all calls, in ms. */
const ROUND_MS = 1_000;
/**
 * A round is split into steps with this pause in ms, so that many calls do not block the pod: 200,000 calls take 10 s.
 */
const STEP_MS = 50;
const CALLS_PER_STEP = 1_000;

export interface CallRoundParts {
  /** Begins a round, and returns its calls. */
  readonly begin: () => Iterator<Call>;
  readonly calls: { readonly size: number };
  readonly pacer: Pacer;
  /** `wallMs`: the wall-clock time at which this step of the round began. */
  readonly visit: (call: Call, wallMs: number) => void;
}

/** Visits all calls again and again. A round waits while many of its requests wait for the pacer. */
export class CallRounds {
  readonly #runtime: Runtime;
  readonly #parts: CallRoundParts;
  /** The calls that are left in this round; undefined between two rounds. */
  #round: Iterator<Call> | undefined;
  /** The tasks of the rounds that wait for their turn. */
  #queued = 0;
  /** Whether the rounds have stopped for lack of calls, so that an idle pod does not wake up for them. */
  #isIdle = false;

  constructor(runtime: Runtime, parts: CallRoundParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  start(): void {
    this.#isIdle = this.#round === undefined && this.#parts.calls.size === 0;
    if (this.#isIdle) return;
    // The timer is set before the step, so that an exception in the step does not end the cycle.
    this.#continueAfter(this.#round === undefined ? ROUND_MS : STEP_MS);
    this.#step();
  }

  /** Resumes the rounds; to be called for each new call. */
  wake(): void {
    if (this.#isIdle) this.#continueAfter(ROUND_MS);
    this.#isIdle = false;
  }

  /** Queues requests. `send` returns whether they have left; if not, a later round tries again. */
  pace(task: Omit<PacedTask, 'run'>, send: () => boolean): void {
    const hadTurn = this.awaitTurn();
    const run = (): Turn => {
      hadTurn();
      return send() ? 'sent' : 'needless';
    };
    this.#parts.pacer.add({ ...task, run });
  }

  /** Counts a request that waits for the pacer, until the returned function is first called. */
  awaitTurn(): () => void {
    let isWaiting = true;
    this.#queued++;
    return () => {
      if (isWaiting) this.#queued--;
      isWaiting = false;
    };
  }

  #continueAfter(delayMs: number): void {
    this.#runtime.wheel.set(delayMs, () => {
      this.start();
    });
  }

  /** Visits the next calls of the round. */
  #step(): void {
    const round = (this.#round ??= this.#parts.begin());

    const wallMs = this.#runtime.wallMs();
    for (let left = CALLS_PER_STEP; left > 0 && this.#queued < CALLS_PER_STEP; left--) {
      const next = round.next();
      if (next.done === true) {
        this.#round = undefined;
        return;
      }
      this.#parts.visit(next.value, wallMs);
    }
  }
}
