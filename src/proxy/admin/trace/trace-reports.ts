import { setImmediate } from 'node:timers/promises';
import type { TraceEventsReport, TraceSearchReport } from '../../../schema/reports/trace-report.ts';
import type { LivePackets } from '../../media/live-packets.ts';
import { CallEvents, type CallEventsParts } from './call-events.ts';
import { CallSearch, type CallSearchParts } from './call-search.ts';
import { readTraceFetch, readTraceSearch } from './trace-query.ts';

/** How long a query runs before the pod handles messages again, in ms. */
const SLICE_MS = 2;
/** Number of queries that may run at a time. */
export const MAX_QUERIES = 16;

/** Why a query gets no report. */
export interface QueryRefusal {
  /** An HTTP status. */
  readonly status: 400 | 429;
  readonly problem: string;
}

const BUSY: QueryRefusal = { status: 429, problem: 'too many traces are running; try again' };

export interface TraceReportsParts extends CallEventsParts, CallSearchParts {
  readonly livePackets: LivePackets;
}

/**
 * Answers the queries of `rehome trace`. They take turns in slices of time, so a long search holds up no short one. A query
 * rejects at its next turn once its `signal` is aborted.
 */
export class TraceReports {
  readonly #parts: TraceReportsParts;
  readonly #startedMs: number;
  #queries = 0;
  /** Resolves at the last turn that has been given out. */
  #lastTurn: Promise<void> = Promise.resolve();

  constructor(parts: TraceReportsParts) {
    this.#parts = parts;
    this.#startedMs = parts.runtime.wallMs();
  }

  /** GET /debug/trace */
  async search(query: URLSearchParams, signal?: AbortSignal): Promise<TraceSearchReport | QueryRefusal> {
    const { mesh, recent, runtime } = this.#parts;
    const offsetMs = runtime.clock.offsetMs();
    const search = readTraceSearch(query, Math.round(runtime.wallMs() + offsetMs));
    if (typeof search === 'string') return { status: 400, problem: search };
    if (this.#queries >= MAX_QUERIES) return BUSY;
    const matches = await this.#run(new CallSearch(this.#parts, search, offsetMs).run(), signal);
    const keptSinceMs = Math.max(this.#startedMs, recent.buffer.callsLostMs) + offsetMs;
    return { pod: mesh.pod, bufferBytes: recent.buffer.bytes, keptSinceMs, matches };
  }

  /** GET /debug/trace/events */
  async events(
    query: URLSearchParams,
    isAdmin = false,
    signal?: AbortSignal,
  ): Promise<TraceEventsReport | QueryRefusal> {
    const fetch = readTraceFetch(query, isAdmin);
    if (typeof fetch === 'string') return { status: 400, problem: fetch };
    if (this.#queries >= MAX_QUERIES) return BUSY;
    const events = new CallEvents(this.#parts, fetch);
    const report = await this.#run(events.run(), signal);
    const found = await this.#parts.livePackets.of(events.liveRecords);
    for (const [index, { outline }] of report.live.entries())
      Object.assign(outline?.audio ?? {}, found[index]);
    return report;
  }

  async #run<T>(steps: Generator<undefined, T>, signal: AbortSignal | undefined): Promise<T> {
    const { monotonicMs } = this.#parts.runtime;
    this.#parts.recent.flush();
    this.#queries++;
    try {
      for (;;) {
        await this.#nextTurn();
        signal?.throwIfAborted();
        const endMs = monotonicMs() + SLICE_MS;
        do {
          const step = steps.next();
          if (step.done === true) return step.value;
        } while (monotonicMs() < endMs);
      }
    } finally {
      this.#queries--;
    }
  }

  /** There is one turn in each round of the event loop. Timers would make the search of a large buffer slow. */
  #nextTurn(): Promise<void> {
    this.#lastTurn = this.#lastTurn.then(() => setImmediate());
    return this.#lastTurn;
  }
}
