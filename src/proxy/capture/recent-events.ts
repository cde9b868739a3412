import { fnv1a } from '../../common/fnv.ts';
import type { DialogRecord } from '../../dialog/record.ts';
import type { DecisionCode } from '../../schema/reports/trace-report.ts';
import { callIdIn } from '../../sip/index.ts';
import type { DecidedRequest, DecisionTap } from '../base/decisions.ts';
import type { CallTable } from '../calls/call-table.ts';
import type { Flow } from '../transport/flow.ts';
import type { MessageTap } from '../transport/wire.ts';
import { AcceptedIds } from './accepted-ids.ts';
import type { Direction } from './captured-event.ts';
import {
  callIdsOf,
  DECISION_HEAD,
  decisionText,
  messageHead,
  withOutline,
  type StoredDecision,
} from './entry-format.ts';
import type { EventBuffer, Traffic } from './event-buffer.ts';

const OPTIONS_CSEQ = /\ncseq[ \t]*:[ \t]*\d+[ \t]+OPTIONS/i;
/** Decisions by which a pod accepts a request. */
const ACCEPTING: ReadonlySet<DecisionCode> = new Set(['route', 'forwarded']);
/** Decisions that come with the outline of their call. */
const OUTLINED: ReadonlySet<DecisionCode> = new Set(['takeover', 'ended']);
/** Methods that only calls have. */
const OF_CALLS: ReadonlySet<string> = new Set(['INVITE', 'ACK', 'BYE', 'CANCEL', 'PRACK', 'UPDATE']);

interface Message {
  readonly direction: Direction;
  readonly text: string;
  readonly flow: Flow;
  readonly atMs: number;
}

/** Dependencies of `RecentEvents`. */
export interface RecentEventParts {
  readonly buffer: EventBuffer;
  readonly calls: CallTable;
}

/** Copies messages and decisions into the buffer, each to its kind of traffic. It reads no more of a message than its Call-ID and CSeq. */
export class RecentEvents implements MessageTap, DecisionTap {
  readonly #parts: RecentEventParts;
  readonly #wallMs: () => number;
  readonly #accepted = new AcceptedIds();
  /** The last message that has arrived. It waits for the next event, since a decision about it may change its kind. */
  #arrived: Message | undefined;
  #entries = 0;

  constructor(parts: RecentEventParts, wallMs: () => number) {
    this.#parts = parts;
    this.#wallMs = wallMs;
  }

  /** Changes the size of the buffer; with 0, nothing is kept. */
  resize(bytes: number): void {
    this.flush();
    this.#parts.buffer.resize(bytes);
  }

  /** Stores the message that waits. Unless its Call-ID was accepted, it is of the kind `otherwise`. */
  flush(otherwise: Traffic = 'refused'): void {
    if (this.#arrived) this.#addMessage(this.#arrived, otherwise);
    this.#arrived = undefined;
  }

  received(text: string, flow: Flow): void {
    if (this.#isOff) return;
    this.flush();
    this.#arrived = { direction: 'received', text, flow, atMs: this.#wallMs() };
  }

  sent(text: string, flow: Flow): void {
    if (this.#isOff) return;
    this.flush();
    const otherwise = text.startsWith('SIP/') ? 'refused' : 'requests';
    this.#addMessage({ direction: 'sent', text, flow, atMs: this.#wallMs() }, otherwise);
  }

  aboutRequest({ callId, maskedId, method }: DecidedRequest, code: DecisionCode, text: string): void {
    if (this.#isOff) return;
    const key = fnv1a(callId);
    const isNoise = method === 'OPTIONS' || code === 'dropped';
    if (ACCEPTING.has(code) && !isNoise) this.#accepted.add(key, OF_CALLS.has(method) ? 'calls' : 'requests');
    const otherwise = isNoise ? 'noise' : 'refused';
    this.flush(otherwise);
    const traffic = method === 'OPTIONS' ? 'noise' : (this.#accepted.count(key) ?? otherwise);
    this.#addDecision(traffic, {
      code,
      text,
      callIds: maskedId === undefined ? [callId] : [callId, maskedId],
    });
  }

  aboutCall(record: DialogRecord, code: DecisionCode, text: string): void {
    if (this.#isOff) return;
    const traffic = record.subscription ? 'requests' : 'calls';
    const callIds = callIdsOf(record);
    for (const callId of callIds) this.#accepted.add(fnv1a(callId), traffic);
    this.flush();
    const isOutlined = OUTLINED.has(code) && !record.subscription;
    this.#addDecision(
      traffic,
      isOutlined ? withOutline(record, { code, text }, this.#wallMs()) : { code, text, callIds },
    );
  }

  get #isOff(): boolean {
    return this.#parts.buffer.bytes === 0;
  }

  #addMessage({ atMs, direction, flow, text }: Message, otherwise: Traffic): void {
    const callId = callIdIn(text);
    const key = fnv1a(callId);
    const isNoise = callId === '' || OPTIONS_CSEQ.test(text);
    const traffic = isNoise ? 'noise' : this.#trafficOf(key, callId, otherwise);
    const head = messageHead(direction, flow);
    this.#parts.buffer.add(traffic, { number: this.#entries++, atMs, key, otherKey: key, head, text });
  }

  #trafficOf(key: number, callId: string, otherwise: Traffic): Traffic {
    if (!this.#accepted.has(key)) {
      const record = this.#parts.calls.withCallId(callId)?.record;
      if (record) this.#accepted.add(key, record.subscription ? 'requests' : 'calls');
      else if (otherwise === 'requests') this.#accepted.add(key, otherwise);
    }
    return this.#accepted.count(key) ?? otherwise;
  }

  #addDecision(traffic: Traffic, decision: StoredDecision): void {
    const [callId = '', otherId] = decision.callIds;
    const key = fnv1a(callId);
    this.#parts.buffer.add(traffic, {
      number: this.#entries++,
      atMs: this.#wallMs(),
      key,
      otherKey: otherId === undefined ? key : fnv1a(otherId),
      head: DECISION_HEAD,
      text: decisionText(decision),
    });
  }
}
