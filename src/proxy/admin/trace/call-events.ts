import { fnv1a } from '../../../common/fnv.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import type {
  LegOutline,
  TracedDecision,
  TracedEvent,
  TraceEventsReport,
} from '../../../schema/reports/trace-report.ts';
import { maskForExport } from '../../base/credential-headers.ts';
import type { TokenKeys } from '../../base/keys.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import { audioOf } from '../../cdr/cdr.ts';
import { relayOf } from '../../calls/dialog-filter.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Listeners } from '../../transport/listeners.ts';
import { endsOf } from './captured-event.ts';
import {
  DECISION_HEAD,
  readDecision,
  readMessageHead,
  withOutline,
  type StoredDecision,
} from './entry-format.ts';
import type { Entry } from './event-block.ts';
import { ALL_TRAFFIC, type Traffic } from './event-buffer.ts';
import { ReaderView } from './reader-view.ts';
import type { RecentEvents } from './recent-events.ts';
import type { TraceFetch } from './trace-query.ts';

/** How many of its newest entries a Call-ID gets into a report, of each kind of traffic. */
const MAX_ENTRIES: Readonly<Record<Traffic, number>> = {
  calls: 300,
  failed: 300,
  requests: 60,
  refused: 30,
  noise: 12,
};
/** How many bytes a Call-ID gets into a report, of all kinds of traffic together. */
const MAX_CALL_BYTES = 262_144;

export interface CallEventsParts {
  readonly calls: Calls;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly recent: RecentEvents;
  readonly runtime: Runtime;
  readonly tokens: TokenKeys;
}

/** Collects the messages and decisions of some Call-IDs for one report. */
export class CallEvents {
  /** The calls in `live` of the report. */
  readonly liveRecords: DialogRecord[] = [];
  readonly #parts: CallEventsParts;
  readonly #fetch: TraceFetch;
  readonly #reader: ReaderView | undefined;
  /** The time of the query by the steady clock, and the offset from that clock to the system clock. */
  readonly #time: { nowMs: number; offsetMs: number };
  readonly #found: TraceEventsReport['events'] = [];
  readonly #bytes = new Map<number, number>();
  readonly #shortened = new Set<number>();

  constructor(parts: CallEventsParts, fetch: TraceFetch) {
    this.#parts = parts;
    this.#fetch = fetch;
    this.#reader = fetch.isAdmin ? undefined : new ReaderView(parts.tokens);
    this.#time = { nowMs: parts.runtime.wallMs(), offsetMs: parts.runtime.clock.offsetMs() };
  }

  /** Builds the report. It yields after each short step, so that the pod can handle messages in between. */
  *run(): Generator<undefined, TraceEventsReport> {
    // The call table is read before the buffer, so that a call which ends meanwhile is not missing from both.
    const live: TracedDecision[] = [];
    for (const call of this.#parts.calls.values()) {
      if (this.#isWanted(call)) {
        live.push(this.#liveEvent(call));
        this.liveRecords.push(call.record);
      }
      yield;
    }
    for (const traffic of ALL_TRAFFIC) yield* this.#collect(traffic);
    const events = this.#found.sort((one, other) => one.number - other.number);
    const nowMs = this.#time.nowMs + this.#time.offsetMs;
    const report = { pod: this.#parts.mesh.pod, nowMs, events, live, shortened: [...this.#shortened] };
    return this.#reader ? { ...report, forReader: true } : report;
  }

  *#collect(traffic: Traffic): Generator<undefined> {
    const { keys } = this.#fetch;
    const open = new Set(keys);
    const counts = new Map<number, number>();
    for (const block of this.#parts.recent.buffer.blocksOf(traffic)) {
      for (const entry of block.entries((key) => open.has(key))) {
        const key = open.has(entry.key) ? entry.key : entry.otherKey;
        const count = (counts.get(key) ?? 0) + 1;
        const bytes = (this.#bytes.get(key) ?? 0) + entry.text.length;
        if (count > MAX_ENTRIES[traffic] || bytes > MAX_CALL_BYTES) {
          this.#shortened.add(key);
          open.delete(key);
        } else {
          counts.set(key, count);
          this.#bytes.set(key, bytes);
          this.#found.push({ number: entry.number, ...this.#eventOf(entry) });
        }
        yield;
      }
      yield;
    }
  }

  #isWanted({ phase, record }: Call): boolean {
    if (record.subscription || phase.name === 'relayed') return false;
    return record.legs.some(({ callId }) => this.#fetch.keys.has(fnv1a(callId)));
  }

  #liveEvent({ record }: Call): TracedDecision {
    const { nowMs } = this.#time;
    const text = record.answeredMs === 0 ? 'the call is not answered yet' : 'the call is up';
    const decision = withOutline(record, { code: 'live', text }, nowMs);
    if (decision.outline) {
      decision.outline.audio = { ...audioOf(record, {}), mediaRelay: relayOf(record) };
      decision.outline.talkMs = record.answeredMs && nowMs - record.answeredMs;
    }
    return this.#decisionEvent(decision, nowMs);
  }

  #eventOf(entry: Entry): TracedEvent {
    if (entry.head.startsWith(DECISION_HEAD)) return this.#decisionEvent(readDecision(entry), entry.atMs);
    const { direction, flow } = readMessageHead(entry);
    return {
      kind: 'message',
      atMs: entry.atMs + this.#time.offsetMs,
      direction,
      ...endsOf(flow, this.#parts.listeners),
      text: this.#shown(entry.text),
    };
  }

  #decisionEvent({ callIds, code, outline, text }: StoredDecision, atMs: number): TracedDecision {
    return {
      kind: 'decision',
      atMs: atMs + this.#time.offsetMs,
      code,
      text: this.#shown(text),
      callIds,
      ...(outline && {
        outline: { ...outline, legs: [this.#shownLeg(outline.legs[0]), this.#shownLeg(outline.legs[1])] },
      }),
    };
  }

  #shownLeg(leg: LegOutline): LegOutline {
    return { ...leg, party: this.#shown(leg.party), tag: this.#reader?.standIn(leg.tag) ?? leg.tag };
  }

  #shown(text: string): string {
    const allowed = this.#reader?.text(text) ?? text;
    return this.#fetch.showsSecrets ? allowed : maskForExport(allowed);
  }
}
