import { TokenBucket } from '../../common/token-bucket.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';

/** Time between two rounds over all calls, in ms. */
const ROUND_MS = 1_000;
/** A round has steps, so that many calls do not block the pod: 200,000 calls take 10 s. */
const STEP_MS = 50;
const CALLS_PER_STEP = 1_000;

/** Dependencies of `CallRounds`. */
export interface CallRoundParts {
  readonly rehoming: Rehoming;
  readonly calls: { readonly size: number };
  /** Begins a round, and returns its calls. */
  readonly begin: () => Iterator<Call>;
  /** `wallMs`: the wall-clock time at which this step of the round began. */
  readonly visit: (call: Call, wallMs: number) => void;
}

/** Visits all calls again and again. A round waits while its requests to endpoints exceed the pace of re-homing a single peer. */
export class CallRounds {
  readonly #runtime: Runtime;
  readonly #parts: CallRoundParts;
  /** The calls that are left in this round; undefined between two rounds. */
  #round: Iterator<Call> | undefined;
  #budget: TokenBucket;
  /** Whether the rounds have stopped for lack of calls, so that an idle pod does not wake up for them. */
  #isIdle = false;

  constructor(runtime: Runtime, parts: CallRoundParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#budget = this.#newBudget();
  }

  start(): void {
    this.#isIdle = this.#round === undefined && this.#parts.calls.size === 0;
    if (this.#isIdle) return;
    // Set first, so that an error does not end the cycle.
    this.#continueAfter(this.#round === undefined ? ROUND_MS : STEP_MS);
    this.#step();
  }

  /** Resumes the rounds; to be called for each new call. */
  wake(): void {
    if (this.#isIdle) this.#continueAfter(ROUND_MS);
    this.#isIdle = false;
  }

  /** Counts requests that were sent to endpoints. */
  spend(requests: number): void {
    for (let left = requests; left > 0; left--) this.#budget.take(this.#runtime.monotonicMs());
  }

  #continueAfter(delayMs: number): void {
    this.#runtime.wheel.set(delayMs, () => {
      this.start();
    });
  }

  /** Visits the next calls of the round, as long as there is a budget for requests. */
  #step(): void {
    if (this.#round === undefined) this.#budget = this.#newBudget();
    const round = (this.#round ??= this.#parts.begin());
    const nowMs = this.#runtime.monotonicMs();
    const wallMs = this.#runtime.wallMs();
    for (let left = CALLS_PER_STEP; left > 0 && this.#budget.has(nowMs); left--) {
      const next = round.next();
      if (next.done === true) {
        this.#round = undefined;
        return;
      }
      this.#parts.visit(next.value, wallMs);
    }
  }

  #newBudget(): TokenBucket {
    const { legsPerSecond, perPeer } = this.#parts.rehoming.pace;
    return new TokenBucket(Math.min(legsPerSecond, perPeer.legsPerSecond), this.#runtime.monotonicMs());
  }
}
