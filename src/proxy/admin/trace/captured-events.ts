import { BoundedMap } from '../../../common/bounded-map.ts';
import { firstCallerOf } from '../../../dialog/record/either-leg.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { DecisionCode } from '../../../schema/reports/trace-report.ts';
import { callIdIn, flat, maskInput } from '../../../sip/index.ts';
import type { DecidedRequest, DecisionTap } from '../../base/decisions.ts';
import { reportFailure, type Runtime } from '../../base/runtime.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { MessageTap } from '../../transport/wire.ts';
import { endsOf, type CapturedEvent, type Direction } from './captured-event.ts';
import type { RecentEvents } from './recent-events.ts';

/** Number of masked Call-IDs that are remembered beyond the call table, for the last messages of their calls. */
const MAX_MASKS = 1_024;
/** The longest Call-ID that is remembered beyond the call table. */
const MAX_MASKED_LENGTH = 256;

export interface CapturedEventsParts {
  readonly calls: Calls;
  readonly listeners: Listeners;
  readonly recent: RecentEvents;
  readonly runtime: Runtime;
}

/** Gives every message and decision of the pod to the buffer of recent events, and to whoever listens. */
export class CapturedEvents implements MessageTap, DecisionTap {
  /** The setting `capture.maskInput`. */
  masksInput = false;
  /** Called for every event. If it throws, the error is counted, and affects no call. */
  listener: ((event: CapturedEvent) => void) | undefined;
  readonly #parts: CapturedEventsParts;
  /** The caller's Call-ID, by the masked Call-ID that replaces it on the callee's leg. */
  readonly #masks = new BoundedMap<string, string>({ count: MAX_MASKS });

  constructor(parts: CapturedEventsParts) {
    this.#parts = parts;
  }

  received(message: string, flow: Flow): void {
    const text = this.masksInput ? maskInput(message) : message;
    this.#parts.recent.received(text, flow);
    if (this.listener) this.#showMessage('received', text, flow);
  }

  parsed(message: DecidedRequest): void {
    this.#parts.recent.parsed(message);
  }

  sent(message: string, flow: Flow): void {
    const text = this.masksInput ? maskInput(message) : message;
    this.#parts.recent.sent(text, flow);
    if (this.listener) this.#showMessage('sent', text, flow);
  }

  aboutRequest(request: DecidedRequest, code: DecisionCode, text: string): void {
    this.#parts.recent.aboutRequest(request, code, text);
    if (!this.listener) return;
    if (request.maskedId !== undefined) this.#remember(request.maskedId, request.callId);
    this.#showDecision(this.#correlationOf(request.callId), code, text);
  }

  aboutCall(record: DialogRecord, code: DecisionCode, text: string): void {
    this.#parts.recent.aboutCall(record, code, text);
    if (!this.listener) return;
    const caller = firstCallerOf(record);
    const callee = record.legs[1];
    if (callee.callId !== caller.callId) this.#remember(callee.callId, caller.callId);
    this.#showDecision(caller.callId, code, text);
  }

  #showMessage(direction: Direction, text: string, flow: Flow): void {
    const ends = endsOf(flow, this.#parts.listeners);
    const correlationId = this.#correlationOf(callIdIn(text));
    this.#show({ kind: 'message', atMs: this.#nowMs(), direction, correlationId, text, ...ends });
  }

  #showDecision(correlationId: string, code: DecisionCode, text: string): void {
    this.#show({ kind: 'decision', atMs: this.#nowMs(), correlationId, code, text });
  }

  #show(event: CapturedEvent): void {
    try {
      this.listener?.(event);
    } catch (error) {
      reportFailure(this.#parts.runtime, 'UNCAUGHT', error);
    }
  }

  #nowMs(): number {
    return this.#parts.runtime.wallMs() + this.#parts.runtime.clock.offsetMs();
  }

  #correlationOf(callId: string): string {
    const call = this.#parts.calls.withCallId(callId);
    return call ? firstCallerOf(call.record).callId : (this.#masks.get(callId) ?? callId);
  }

  #remember(maskedId: string, callId: string): void {
    if (callId.length <= MAX_MASKED_LENGTH) this.#masks.set(maskedId, flat(callId));
  }
}
