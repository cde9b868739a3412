import type { LimitReports } from '../../base/limit-reports.ts';

/** An overload stays in the status for this long after its last refusal, in ms. */
const SHOWN_MS = 60_000;

/** Counts the requests that the pod refuses for lack of CPU time. */
export class OverloadRefusals {
  readonly #limitReports: LimitReports;
  readonly #monotonicMs: () => number;
  #count = 0;
  #lastMs = -Infinity;

  constructor(reports: LimitReports, monotonicMs: () => number) {
    this.#limitReports = reports;
    this.#monotonicMs = monotonicMs;
  }

  /** The refusals of the current overload; 0 if there is none. */
  get recent(): number {
    return this.#monotonicMs() - this.#lastMs < SHOWN_MS ? this.#count : 0;
  }

  add(source: string): void {
    this.#count = this.recent + 1;
    this.#lastMs = this.#monotonicMs();
    this.#limitReports.add('overload', source);
  }
}
