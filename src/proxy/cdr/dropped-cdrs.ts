import { HOUR_MS } from '../../common/time-units.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { LOG_INTERVAL_MS } from '../base/limit-reports.ts';
import type { Runtime } from '../base/runtime.ts';

/** A number of CDRs, and how many of them are of answered calls. */
export interface CdrCount {
  count: number;
  answered: number;
}

/** Counts the CDRs that will never reach the receiver, and logs their number, summed up for each interval and cause. */
export class DroppedCdrs {
  readonly #runtime: Runtime;
  /** By cause, the dropped CDRs that are not logged yet. A cause is removed after an interval without a drop. */
  readonly #unlogged = new Map<string, CdrCount>();
  readonly #logging: RepeatedTask;
  #recent: (CdrCount & { why: string; lastMs: number }) | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#logging = new RepeatedTask(runtime.wheel, LOG_INTERVAL_MS, () => {
      this.flush();
      return this.#unlogged.size > 0;
    });
  }

  /** The CDRs that were dropped since the last hour without a drop, with the last cause. */
  get recent(): (CdrCount & { why: string }) | undefined {
    return this.#recent && this.#runtime.monotonicMs() - this.#recent.lastMs < HOUR_MS
      ? this.#recent
      : undefined;
  }

  add(why: string, { answered, count }: CdrCount): void {
    const before = this.recent ?? { answered: 0, count: 0 };
    const lastMs = this.#runtime.monotonicMs();
    this.#recent = { answered: before.answered + answered, count: before.count + count, why, lastMs };
    this.#runtime.metrics.cdrDeliveries.inc({ result: 'dropped' }, count);
    const sum = this.#unlogged.get(why);
    if (sum) this.#unlogged.set(why, { count: sum.count + count, answered: sum.answered + answered });
    else this.#log(why, { count, answered });
    this.#logging.wake();
  }

  flush(): void {
    for (const [why, sum] of this.#unlogged)
      if (sum.count > 0) this.#log(why, sum);
      else this.#unlogged.delete(why);
  }

  #log(why: string, sum: CdrCount): void {
    this.#unlogged.set(why, { count: 0, answered: 0 });
    this.#runtime.log.error('CDRs dropped; only standard output has them', {
      code: 'CDR_DROPPED',
      why,
      ...sum,
    });
  }
}

export function countOf(cdrs: readonly { readonly isAnswered: boolean }[]): CdrCount {
  return { count: cdrs.length, answered: cdrs.filter(({ isAnswered }) => isAnswered).length };
}
