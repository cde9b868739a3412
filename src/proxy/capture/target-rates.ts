import { groupBy } from '../../common/group-by.ts';
import { sumOf } from '../../common/sum.ts';
import { SECOND_MS } from '../../common/time-units.ts';
import type { DialogRecord } from '../../dialog/record.ts';
import type { TargetTraffic } from '../../schema/reports/pod-report.ts';
import { hasFailed } from './recent-events.ts';

/** Rates are averages over this time, in seconds. */
const WINDOW_SECONDS = 60;

/** What has happened in one second, by target. */
type Counts = Map<string, { calls: number; failures: number }>;

/** Counts the attempts and failures of each target, from the decisions about calls. */
export class TargetRates {
  readonly #nowMs: () => number;
  readonly #seconds = new Map<number, Counts>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get reports(): TargetTraffic[] {
    this.#forget(this.#nowMs() / SECOND_MS);
    const all = [...this.#seconds.values()].flatMap((counts) => [...counts]);
    return [...groupBy(all, ([target]) => target)].map(([target, own]) => ({
      target,
      callsPerSecond: sumOf(own, ([, { calls }]) => calls) / WINDOW_SECONDS,
      failuresPerSecond: sumOf(own, ([, { failures }]) => failures) / WINDOW_SECONDS,
    }));
  }

  /** A call goes to an address. If its INVITE is open already, the address before has failed. */
  tried({ legs: [, callee], open, target }: DialogRecord): void {
    if (open.length > 0) this.#countsOf(callee.target).failures++;
    this.#countsOf(target).calls++;
  }

  ended(record: DialogRecord): void {
    if (record.answeredMs === 0 && hasFailed(record)) this.#countsOf(record.target).failures++;
  }

  #countsOf(target: string): { calls: number; failures: number } {
    const second = Math.floor(this.#nowMs() / SECOND_MS);
    let counts = this.#seconds.get(second);
    if (!counts) {
      this.#forget(second);
      this.#seconds.set(second, (counts = new Map() as Counts));
    }
    const own = counts.get(target) ?? { calls: 0, failures: 0 };
    counts.set(target, own);
    return own;
  }

  #forget(now: number): void {
    for (const second of this.#seconds.keys())
      if (second <= now - WINDOW_SECONDS) this.#seconds.delete(second);
  }
}
