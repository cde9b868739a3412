import type { LimitReports } from '../../base/limit-reports.ts';
import { RecentCount } from './recent-count.ts';

/** Counts the requests that the pod refuses for lack of CPU time. */
export class OverloadRefusals {
  readonly #limitReports: LimitReports;
  readonly #count: RecentCount;

  constructor(reports: LimitReports, monotonicMs: () => number) {
    this.#limitReports = reports;
    this.#count = new RecentCount(monotonicMs);
  }

  /** The refusals of the current overload; 0 if there is none. */
  get recent(): number {
    return this.#count.value;
  }

  /** The time since the last refusal. */
  get ageMs(): number {
    return this.#count.ageMs;
  }

  add(source: string): void {
    this.#count.add();
    this.#limitReports.add('overload', source);
  }
}
