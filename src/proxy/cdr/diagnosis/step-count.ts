import { faultOf, type Diagnosis } from '../../../schema/reports/diagnoses.ts';
import type { StepFacts } from '../../cluster/facts-message.ts';

/** A count has the calls of the last minute. If those are few, it has the last ten calls of five minutes. */
export const WINDOW_MS = 60_000;
export const FEW = { calls: 10, ms: 300_000 };
const SLOT_MS = 2_000;
/** For this long after a call has passed a step, the step is known to work, in ms. */
export const WORKING_MS = 600_000;
/** After this many failures in a row, a step is no longer known to work, even within `WORKING_MS`. */
export const LONG_RUN = 50;
/** A step's problem ends when this many calls in a row pass the step. */
export const PASSES_TO_END = 8;

/** The diagnoses that count as a pass, because the endpoint has behaved correctly. */
const PASSES: ReadonlySet<Diagnosis> = new Set(['normal', 'busy', 'no_answer']);

/** Whose calls are counted. */
export type CountKey = Pick<StepFacts, 'isOfStrangers' | 'part' | 'peer' | 'step'>;

/** The last call with a diagnosis. */
export interface Example {
  /** '' if it is too long to be shown. */
  readonly callId: string;
  /** A detail of the failure, such as the status code or the sender; '' for nothing. */
  readonly detail: string;
}

interface Slot {
  readonly startMs: number;
  readonly counts: Map<Diagnosis, number>;
  calls: number;
}

/** How the recent calls of one peer have fared at one step. Its memory does not depend on the number of calls. */
export class StepCount {
  readonly key: CountKey;
  readonly examples: Map<Diagnosis, Example> = new Map();
  /** The oldest first. */
  readonly #slots: Slot[] = [];
  #calls = 0;
  #passedMs = -Infinity;
  #failedMs = -Infinity;
  /** The number of passes since the last failure, and the times of the first of those passes. */
  #streak = 0;
  #passesMs: number[] = [];
  /** The times of the last failures of any class. */
  readonly #failuresMs: number[] = [];

  constructor(key: CountKey) {
    this.key = key;
  }

  get passedMs(): number {
    return this.#passedMs;
  }

  /** Counts a call. Returns whether the call has begun a new time slot. */
  add(diagnosis: Diagnosis, nowMs: number, example?: Example): boolean {
    const last = this.#slots.at(-1);
    const slot = last && nowMs - last.startMs < SLOT_MS ? last : this.#newSlot(nowMs);
    slot.counts.set(diagnosis, (slot.counts.get(diagnosis) ?? 0) + 1);
    slot.calls++;
    this.#calls++;
    if (example) this.examples.set(diagnosis, example);
    if (PASSES.has(diagnosis)) {
      this.#passedMs = nowMs;
      if (this.#streak++ < PASSES_TO_END) this.#passesMs.push(nowMs);
    } else if (diagnosis === 'refused' || faultOf(diagnosis)) this.#fail(diagnosis, nowMs);
    return slot !== last;
  }

  /** The calls since a time, by their diagnosis. */
  countsSince(sinceMs: number): Map<Diagnosis, number> {
    const sums = new Map<Diagnosis, number>();
    for (const { counts, startMs } of this.#slots)
      if (startMs > sinceMs)
        for (const [diagnosis, calls] of counts) sums.set(diagnosis, (sums.get(diagnosis) ?? 0) + calls);
    return sums;
  }

  /** The count as pods compare it. `systemMs` is `nowMs` by the system clock, and `peerPassedMs` the last pass in any count of the peer and step. */
  facts(nowMs: number, systemMs: number, peerPassedMs: number): StepFacts {
    this.#forget(nowMs);
    const hasFailed = this.#failedMs >= (this.#slots[0]?.startMs ?? Infinity);
    const timeOf = (ms: number): number => Math.round(ms - nowMs + systemMs);
    return {
      ...this.key,
      counts: [...this.countsSince(-Infinity)].map(([diagnosis, calls]) => ({ diagnosis, calls })),
      isWorking: nowMs - this.#passedMs < WORKING_MS,
      failedMs: hasFailed ? timeOf(this.#failedMs) : 0,
      streak: hasFailed ? this.#streak : 0,
      passesMs: hasFailed ? this.#passesMs.map(timeOf) : [],
      run: this.#failuresMs.filter((ms) => ms > peerPassedMs).length,
      hasPaused: nowMs - this.#passedMs >= WINDOW_MS,
    };
  }

  #fail(diagnosis: Diagnosis, nowMs: number): void {
    if (this.#failuresMs.push(nowMs) > LONG_RUN) this.#failuresMs.shift();
    if (faultOf(diagnosis)?.namedAt === 'all') return;
    this.#failedMs = nowMs;
    this.#streak = 0;
    this.#passesMs = [];
  }

  #newSlot(nowMs: number): Slot {
    const slot = { startMs: nowMs, counts: new Map<Diagnosis, number>(), calls: 0 };
    this.#forget(nowMs);
    this.#slots.push(slot);
    return slot;
  }

  #forget(nowMs: number): void {
    for (let [oldest] = this.#slots; oldest; [oldest] = this.#slots) {
      const keptMs = this.#calls - oldest.calls >= FEW.calls ? WINDOW_MS : FEW.ms;
      if (nowMs - oldest.startMs < keptMs) return;
      this.#calls -= oldest.calls;
      this.#slots.shift();
    }
  }
}
