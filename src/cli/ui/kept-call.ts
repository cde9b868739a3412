import { groupBy } from '../../common/group-by.ts';
import type { CdrsReport } from '../../schema/reports/pod-report.ts';
import type { TraceEventsReport } from '../../schema/reports/trace-report.ts';
import type { CallMemory } from '../trace/find-ladders.ts';

type Event = TraceEventsReport['events'][number];

/** The events and CDRs of one Call-ID that the pods have reported so far. Its ladder keeps them when a pod dies or forgets them. */
export class KeptCall implements CallMemory {
  /** The events of each pod in their order, by their number and text. A pod that restarts uses its numbers again. */
  readonly #ofPods = new Map<string, Map<string, Event>>();
  /** The last report of each pod that had CDRs. */
  readonly #cdrs = new Map<string, CdrsReport>();

  cdrs(reports: readonly CdrsReport[]): CdrsReport[] {
    for (const report of reports) if (report.cdrs.length > 0) this.#cdrs.set(report.pod, report);
    return [...this.#cdrs.values()];
  }

  /** The reports with all events so far, which are numbered anew. */
  events(reports: readonly TraceEventsReport[]): TraceEventsReport[] {
    for (const [pod, own] of groupBy(reports, (report) => report.pod)) {
      const kept = this.#ofPods.get(pod) ?? new Map<string, Event>();
      for (const event of own.flatMap(({ events }) => events).sort((one, other) => one.number - other.number))
        kept.set(`${event.number} ${event.text}`, event);
      this.#ofPods.set(pod, kept);
    }
    const ofKept = [...this.#ofPods].map(([pod, kept]) => {
      const events = [...kept.values()].map((event, number) => ({ ...event, number }));
      return { pod, events, nowMs: 0, live: [], shortened: [] };
    });
    return [...ofKept, ...reports.map((report) => ({ ...report, events: [] }))];
  }
}
