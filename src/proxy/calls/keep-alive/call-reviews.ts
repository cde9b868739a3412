// Reviews each call when something is due for it, so that a call at rest costs no CPU time.
//
// A call waits either in the queue for the next round, or in the set of the second of its next deadline. Each change of
// the call puts it into the queue, where its deadline is computed again. So does a change outside the call that may
// bring a deadline forward. If something is due but has to wait, the call is reviewed in every round until it is done.

import { SECOND_MS } from '../../../common/time-units.ts';
import type { Runtime } from '../../base/runtime.ts';
import { QUEUED, type Call } from '../call.ts';
import type { Calls } from '../call-table.ts';
import { reportOverlooked } from '../overlooked.ts';

/**
 * A round is split into steps with this pause in ms, so that many calls do not block the pod: 200,000 calls take 10 s.
 */
const STEP_MS = 50;
const CALLS_PER_STEP = 1_000;
/** The sweep for overlooked calls passes all calls within this many rounds, or sooner with its least number in each. */
const SWEEP = { rounds: 300, leastCalls: 10 };
/** The `reviewSecond` of a call without a deadline. */
const NEVER = -1;

/** What is done for a call at certain times. All times are by the wall clock. */
export interface Deadlines {
  /** Called before each round. Returns whether the round has to review all calls. */
  begin(): boolean;
  /** The call's next deadline; Infinity if nothing will be due without a change. */
  dueMs(call: Call, nowMs: number): number;
  /** Does what is due, as far as that is possible now. */
  perform(call: Call, nowMs: number): void;
}

type CallTest = (call: Call) => boolean;

const anyCall: CallTest = () => true;

export class CallReviews {
  readonly #runtime: Runtime;
  readonly #calls: Calls;
  readonly #deadlines: Deadlines;
  readonly #bySecond = new Map<number, Set<Call>>();
  /** The tests for the calls that changes outside them have affected since the last round. */
  readonly #affected = new Set<CallTest>();
  /** These lists have ids, so that they keep no ended call in memory. */
  #queue: string[] = [];
  #round: string[] = [];
  #unswept: string[] = [];
  /** The second in which the last round began. */
  #second = 0;
  /** Whether the rounds have stopped for lack of calls, so that an idle pod does not wake up for them. */
  #isIdle = false;

  constructor(runtime: Runtime, calls: Calls, deadlines: Deadlines) {
    this.#runtime = runtime;
    this.#calls = calls;
    this.#deadlines = deadlines;
    calls.onChanged(this.#enqueue.bind(this));
  }

  /** Runs the next step, and all later ones. */
  start(): void {
    const nowMs = this.#runtime.wallMs();
    try {
      if (this.#round.length === 0) this.#begin(nowMs);
      for (let left = Math.min(CALLS_PER_STEP, this.#round.length); left > 0; left--) {
        const call = this.#calls.get(this.#round.pop() ?? '');
        if (call?.reviewSecond === QUEUED) this.#review(call, nowMs);
      }
    } finally {
      this.#isIdle = this.#calls.size === 0;
      if (!this.#isIdle) this.#continueAfter(this.#round.length > 0 ? STEP_MS : SECOND_MS);
    }
  }

  /** Something outside the calls has changed. The next round reviews those that pass the test. */
  reviewAll(test: CallTest = anyCall): void {
    this.#affected.add(test);
  }

  #continueAfter(delayMs: number): void {
    this.#runtime.wheel.set(delayMs, this.start.bind(this));
  }

  #enqueue(call: Call): void {
    const { reviewSecond } = call;
    if (reviewSecond === QUEUED) return;
    const others = this.#bySecond.get(reviewSecond);
    if (others?.delete(call) && others.size === 0) this.#bySecond.delete(reviewSecond);
    call.reviewSecond = QUEUED;
    this.#queue.push(call.record.id);
    if (!this.#isIdle) return;
    this.#isIdle = false;
    this.#continueAfter(SECOND_MS);
  }

  #begin(nowMs: number): void {
    if (this.#deadlines.begin()) this.reviewAll();
    for (const test of this.#affected)
      for (const call of this.#calls.values()) if (test(call)) this.#enqueue(call);
    this.#affected.clear();
    const second = Math.floor(nowMs / SECOND_MS);
    while (this.#second < second && this.#bySecond.size > 0)
      for (const call of this.#bySecond.get(++this.#second) ?? []) this.#enqueue(call);
    this.#second = second;
    this.#sweep(nowMs);
    this.#round = this.#queue.reverse();
    this.#queue = [];
  }

  #review(call: Call, nowMs: number): void {
    call.reviewSecond = NEVER;
    let dueMs = this.#deadlines.dueMs(call, nowMs);
    if (dueMs <= nowMs) {
      this.#deadlines.perform(call, nowMs);
      if (call.reviewSecond === QUEUED) return;
      dueMs = this.#deadlines.dueMs(call, nowMs);
    }
    const second = Math.floor(dueMs / SECOND_MS);
    if (second <= this.#second) {
      this.#enqueue(call);
    } else if (second < Infinity) {
      call.reviewSecond = second;
      this.#bySecond.set(second, (this.#bySecond.get(second) ?? new Set<Call>()).add(call));
    }
  }

  /** Looks at the next few calls, so that a lost event cannot leave a call for ever. */
  #sweep(nowMs: number): void {
    const calls = this.#calls;
    if (this.#unswept.length === 0) this.#unswept = Array.from(calls.values(), ({ record }) => record.id);
    for (const id of this.#unswept.splice(-Math.max(SWEEP.leastCalls, calls.size / SWEEP.rounds))) {
      const call = calls.get(id);
      if (!call || call.reviewSecond === QUEUED || this.#deadlines.dueMs(call, nowMs) > nowMs) continue;
      reportOverlooked(this.#runtime, call);
      this.#enqueue(call);
    }
  }
}
