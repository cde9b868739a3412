import type { Core } from '../../calls/core.ts';
import { CapturedEvents } from './captured-events.ts';
import { RecentEvents } from './recent-events.ts';
import { TraceReports } from './trace-reports.ts';

/** Size of the buffer without `capture.recent`. */
const DEFAULT_BYTES = 16 * 1024 * 1024;
/** Without `capture.recent`, the buffer takes at most this fraction of its share of memory. */
const DEFAULT_PART = 1 / 4;

/** The messages and decisions of this pod, for traces. */
export interface TraceServices {
  readonly events: CapturedEvents;
  readonly traces: TraceReports;
}

export function buildTrace(given: Core): TraceServices {
  const { calls, live, memory, runtime, wire } = given;
  const recent = new RecentEvents(calls, runtime.wallMs);
  const pod = { ...given, recent };
  const events = new CapturedEvents(pod);
  const share = memory.shares.recent;
  live.follow(['capture'], ({ capture }) => {
    const bytes = capture?.recent ?? Math.min(DEFAULT_BYTES, DEFAULT_PART * share);
    events.masksInput = capture?.maskInput === true;
    recent.resize(Math.min(bytes, share));
  });
  wire.tap(events);
  runtime.decisions.tap = events;
  return { events, traces: new TraceReports(pod) };
}
