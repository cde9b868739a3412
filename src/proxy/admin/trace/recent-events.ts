import { fnv1a } from '../../../common/fnv.ts';
import { firstCallerOf } from '../../../dialog/record/either-leg.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import { diagnosisIn, spoilsCall } from '../../../schema/reports/diagnoses.ts';
import type { DecisionCode } from '../../../schema/reports/trace-report.ts';
import { callIdIn } from '../../../sip/index.ts';
import type { DecidedRequest, DecisionTap } from '../../base/decisions.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { Flow } from '../../transport/flow.ts';
import type { MessageTap } from '../../transport/wire.ts';
import { AcceptedIds } from './accepted-ids.ts';
import type { Direction } from './captured-event.ts';
import { DECISION_HEAD, decisionText, messageHead, OUTLINE_HEAD, withOutline } from './entry-format.ts';
import type { Entry } from './event-block.ts';
import { EventBuffer, type Traffic } from './event-buffer.ts';

const OPTIONS_CSEQ = /\ncseq[ \t]*:[ \t]*\d+[ \t]+OPTIONS/i;
/** Decisions by which a pod accepts a request. */
const ACCEPTING: ReadonlySet<DecisionCode> = new Set(['route', 'forwarded']);

/** Methods that only calls have. */
const OF_CALLS: ReadonlySet<string> = new Set(['INVITE', 'ACK', 'BYE', 'CANCEL', 'PRACK', 'UPDATE']);

interface Message {
  readonly direction: Direction;
  readonly text: string;
  readonly flow: Flow;
  readonly atMs: number;
  /** Undefined if the Call-ID still has to be searched for in the text. */
  callId: string | undefined;
}

/**
 * Copies messages and decisions into the buffer, each to its kind of traffic. A message is searched for its Call-ID
 * only if neither the parser nor the previous event supplies it.
 */
export class RecentEvents implements MessageTap, DecisionTap {
  readonly buffer = new EventBuffer();
  readonly #calls: Calls;
  readonly #wallMs: () => number;
  readonly #accepted = new AcceptedIds();
  /** The last message that has arrived. It waits for the next event, since a decision about it may change its kind. */
  #arrived: Message | undefined;
  #entries = 0;
  #isOff = true;
  /** The Call-ID of the last event, its key, and its header line unless that event was noise. */
  #last = { callId: '', key: fnv1a(''), line: '' };

  constructor(calls: Calls, wallMs: () => number) {
    this.#calls = calls;
    this.#wallMs = wallMs;
  }

  /** Changes the size of the buffer; with 0, nothing is kept. */
  resize(bytes: number): void {
    this.flush();
    this.buffer.resize(bytes);
    this.#isOff = this.buffer.bytes === 0;
  }

  /** Stores the message that waits. Unless its Call-ID was accepted, it is of the kind `otherwise`. */
  flush(otherwise: Traffic = 'refused'): void {
    if (this.#arrived) this.#addMessage(this.#arrived, otherwise);
    this.#arrived = undefined;
  }

  received(text: string, flow: Flow): void {
    if (this.#isOff) return;
    if (this.#arrived) this.flush();
    this.#arrived = { direction: 'received', text, flow, atMs: this.#wallMs(), callId: undefined };
  }

  parsed({ callId, method }: DecidedRequest): void {
    if (this.#arrived && method !== 'OPTIONS') this.#arrived.callId = callId;
  }

  sent(text: string, flow: Flow): void {
    if (this.#isOff) return;
    if (this.#arrived) this.flush();
    const { callId, line } = this.#last;
    const isSame = line !== '' && !text.startsWith('OPTIONS') && text.includes(line);
    const otherwise = text.startsWith('SIP/') ? 'refused' : 'requests';
    this.#addMessage(
      { direction: 'sent', text, flow, atMs: this.#wallMs(), callId: isSame ? callId : undefined },
      otherwise,
    );
  }

  aboutRequest(
    { callId, maskedId = callId, method }: DecidedRequest,
    code: DecisionCode,
    text: string,
  ): void {
    if (this.#isOff) return;
    const key = this.#keyOf(callId);
    const isNoise = method === 'OPTIONS' || code === 'dropped';
    if (ACCEPTING.has(code) && !isNoise) this.#accepted.add(key, OF_CALLS.has(method) ? 'calls' : 'requests');
    const otherwise = isNoise ? 'noise' : 'refused';
    this.flush(otherwise);
    const traffic = method === 'OPTIONS' ? 'noise' : (this.#accepted.count(key) ?? otherwise);
    this.buffer.add(traffic, this.#decision(callId, maskedId, code, text));
  }

  aboutCall(record: DialogRecord, code: DecisionCode, text: string): void {
    if (this.#isOff) return;
    const { buffer } = this;
    const { legs, subscription } = record;
    const caller = firstCallerOf(record);
    const callee = legs[1];
    const traffic = subscription ? 'requests' : 'calls';
    const keys = [this.#keyOf(callee.callId), this.#keyOf(caller.callId)];
    for (const key of keys) this.#accepted.add(key, traffic);
    this.flush();
    const entry = this.#decision(caller.callId, callee.callId, code, text);
    const isFailure =
      code === 'ended' ? hasFailed(record) : code === 'diagnosis' && spoilsCall(diagnosisIn(text));
    if (isFailure) for (const key of keys) buffer.markFailed(key, entry.atMs);
    if (subscription || !this.#needsOutline(record, code)) buffer.add(traffic, entry);
    else
      buffer.add(traffic, {
        ...entry,
        head: OUTLINE_HEAD,
        text: decisionText(withOutline(record, { code, text }, entry.atMs)),
      });
  }

  /**
   * Whether a decision is stored with an outline of its call. An ended call needs none if an endpoint has hung up and
   * this pod has all its messages, since these tell everything.
   */
  #needsOutline({ createdMs, formerPods, hangUp }: DialogRecord, code: DecisionCode): boolean {
    if (code !== 'ended') return code === 'takeover';
    return !hangUp || formerPods.length > 0 || createdMs <= this.buffer.callsLostMs;
  }

  #keyOf(callId: string): number {
    if (callId !== this.#last.callId)
      this.#last = { callId, key: fnv1a(callId), line: `\nCall-ID: ${callId}\r` };
    return this.#last.key;
  }

  #addMessage({ atMs, callId: known, direction, flow, text }: Message, otherwise: Traffic): void {
    const callId = known ?? callIdIn(text);
    const key = this.#keyOf(callId);
    const isNoise = callId === '' || (known === undefined && OPTIONS_CSEQ.test(text));
    if (isNoise) this.#last.line = '';
    const traffic = isNoise
      ? 'noise'
      : (this.#accepted.count(key) ?? this.#trafficOfUnknown(key, callId, otherwise));
    const head = messageHead(direction, flow);
    this.buffer.add(traffic, { number: this.#entries++, atMs, key, otherKey: key, head, text });
  }

  #trafficOfUnknown(key: number, callId: string, otherwise: Traffic): Traffic {
    const record = this.#calls.withCallId(callId)?.record;
    if (record) this.#accepted.add(key, record.subscription ? 'requests' : 'calls');
    else if (otherwise === 'requests') this.#accepted.add(key, otherwise);
    return this.#accepted.count(key) ?? otherwise;
  }

  #decision(callId: string, otherId: string, code: DecisionCode, text: string): Entry {
    return {
      number: this.#entries++,
      atMs: this.#wallMs(),
      key: this.#keyOf(callId),
      otherKey: this.#keyOf(otherId),
      head: DECISION_HEAD + code,
      text: `${callId}\n${otherId}\n${text}`,
    };
  }
}

/** Whether the pod has ended a call, the callee has refused it, or the caller has given up before it rang. */
function hasFailed({ answeredMs, hangUp, ringMs }: DialogRecord): boolean {
  return !hangUp || (answeredMs === 0 && (hangUp.by === 1 || ringMs === 0));
}
