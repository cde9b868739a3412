import { BoundedMap } from '../../common/bounded-map.ts';
import { groupBy } from '../../common/group-by.ts';
import { sumOf } from '../../common/sum.ts';
import { SECOND_MS } from '../../common/time-units.ts';
import type { DialogRecord } from '../../dialog/record.ts';
import type { TargetTraffic } from '../../schema/reports/pod-report.ts';
import type { CallOutcome } from '../base/decisions.ts';
import type { PodFacts } from '../cluster/facts-message.ts';
import { hasFailed } from './recent-events.ts';

/** Rates are averages over this time, in seconds. */
const WINDOW_SECONDS = 60;

/** A target with few calls is judged by at least so many, as far as they are at most so old. */
const JUDGED = { calls: 10, seconds: 300 };
const MAX_STATUSES = 1_000;

/** What has happened in one second, by target. */
type Counts = Map<string, Count>;

/** `faults` are the failures that say something about the target, and not about one subscriber. */
type Count = Record<'calls' | 'failures' | 'faults', number>;

/** Responses about the callee, and challenges that the caller will answer. */
const OF_SUBSCRIBER: ReadonlySet<number> = new Set([
  401, 404, 407, 410, 422, 480, 484, 486, 487, 600, 603, 604,
]);

/** The causes in CDRs for which the pod and the caller are not to blame. */
const OF_TARGET: ReadonlySet<string> = new Set(['rejected', 'unanswered', 'unauthorized']);

function noCounts(): Count {
  return { calls: 0, failures: 0, faults: 0 };
}

/** Counts the attempts and failures of each target, from the decisions about calls. */
export class TargetRates {
  readonly #nowMs: () => number;
  readonly #seconds = new Map<number, Counts>();
  /** The response with which each target has last failed a call. */
  readonly #statuses = new BoundedMap<string, number>({ count: MAX_STATUSES });

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get reports(): TargetTraffic[] {
    const since = this.#nowMs() / SECOND_MS - WINDOW_SECONDS;
    const all = [...this.#seconds].flatMap(([second, counts]) => (second > since ? [...counts] : []));
    return [...groupBy(all, ([target]) => target)].map(([target, own]) => ({
      target,
      callsPerSecond: sumOf(own, ([, { calls }]) => calls) / WINDOW_SECONDS,
      failuresPerSecond: sumOf(own, ([, { failures }]) => failures) / WINDOW_SECONDS,
    }));
  }

  /** The calls by which each target is judged. */
  get recent(): PodFacts['targets'] {
    const now = this.#nowMs() / SECOND_MS;
    this.#forget(now);
    const sums: Counts = new Map();
    for (const [second, counts] of [...this.#seconds].reverse())
      for (const [target, { calls, faults }] of counts) {
        const sum = sums.get(target) ?? noCounts();
        if (second <= now - WINDOW_SECONDS && Math.max(sum.calls, sum.faults) >= JUDGED.calls) continue;
        sums.set(target, { ...sum, calls: sum.calls + calls, faults: sum.faults + faults });
      }
    return [...sums]
      .filter(([target]) => target !== '')
      .map(([target, { calls, faults }]) => ({
        target,
        calls: Math.max(calls, faults),
        failures: faults,
        status: this.#statuses.get(target) ?? 0,
      }));
  }

  /** A call goes to an address. If its INVITE is open already, the address before has failed. */
  tried({ legs: [, callee], open, target }: DialogRecord): void {
    if (open.length > 0) this.#failed(callee.target, true);
    this.#countsOf(target).calls++;
  }

  ended(record: DialogRecord, { cause, status }: CallOutcome = { cause: '', status: 0 }): void {
    if (record.answeredMs > 0 || !hasFailed(record)) return;
    const isOfSubscriber =
      OF_SUBSCRIBER.has(status) || (record.ringMs > 0 && (status === 408 || cause === 'unanswered'));
    this.#failed(record.target, OF_TARGET.has(cause) && !isOfSubscriber);
    if (!isOfSubscriber) this.#statuses.set(record.target, cause === 'rejected' ? status : 0);
  }

  #failed(target: string, isFault: boolean): void {
    const counts = this.#countsOf(target);
    counts.failures++;
    if (isFault) counts.faults++;
  }

  #countsOf(target: string): Count {
    const second = Math.floor(this.#nowMs() / SECOND_MS);
    let counts = this.#seconds.get(second);
    if (!counts) {
      this.#forget(second);
      this.#seconds.set(second, (counts = new Map() as Counts));
    }
    const own = counts.get(target) ?? noCounts();
    counts.set(target, own);
    return own;
  }

  #forget(now: number): void {
    for (const second of this.#seconds.keys())
      if (second <= now - JUDGED.seconds) this.#seconds.delete(second);
      else break;
  }
}
