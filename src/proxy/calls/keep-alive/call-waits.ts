import { noteUnattended } from '../../../dialog/record/last-alive.ts';
import { closeRequest, lacksFirstAck } from '../../../dialog/record/open-request.ts';
import {
  otherLeg,
  type EditableRecord,
  type LegIndex,
  type OpenRequest,
  type ReferNumbers,
} from '../../../dialog/record/record.ts';
import { takeOwedAck, type OwedAck } from '../../../policy/replacement/steps.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { CallWriter } from '../call-writer.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { LegService } from '../leg-service.ts';
import type { Liveness } from '../liveness/liveness.ts';
import { DEADLINES_MS } from '../operations/operation-rules.ts';
import { offersOf } from '../rehoming/call-offers.ts';
import { noteMissingAck } from '../ringing/second-answer.ts';

/** What an endpoint owes: a final response, an ACK, or the last NOTIFY of a transfer. */
type Debt = 'ack' | 'offer' | 'transfer';
type Exchange = OpenRequest | ReferNumbers;

const DEBTS: Readonly<Record<Debt, string>> = {
  ack: 'the ACK of a 2xx',
  offer: 'the final response to an offer',
  transfer: 'the last NOTIFY of a transfer',
};

export interface CallWaitsParts {
  readonly legService: LegService;
  readonly liveness: Liveness;
  readonly media: MediaSessions;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/** Gives up what an endpoint owes at its deadline, so that the operations of its call go on. The time restarts after a takeover. */
export class CallWaits {
  readonly #parts: CallWaitsParts;
  /** What each unfinished exchange lacks, and until when, by the wall clock. */
  readonly #deadlines = new WeakMap<Exchange, { readonly debt: Debt; readonly atMs: number }>();

  constructor(parts: CallWaitsParts) {
    this.#parts = parts;
  }

  /** The first deadline in an answered call. A wait begins with the review that finds it. */
  dueMs({ record: { open, refers } }: Call, nowMs: number): number {
    let dueMs = Infinity;
    for (const each of open) if (!each.acked) dueMs = Math.min(dueMs, this.#deadlineMs(each, nowMs));
    for (const each of refers) if (!each.isOver) dueMs = Math.min(dueMs, this.#deadlineMs(each, nowMs));
    return dueMs;
  }

  perform(call: Call, nowMs: number): void {
    if (this.dueMs(call, nowMs) > nowMs || !call.may('refresh')) return;
    // A re-home finishes the exchanges that it has inherited only when a network partition is over.
    const isPostponed = BOTH_LEGS.some((leg) => offersOf(call)?.isLeftAlone(leg));
    const isOverdue = (exchange: Exchange): boolean => {
      const isLate = this.#deadlineMs(exchange, nowMs) <= nowMs;
      if (isLate && isPostponed) this.#deadlines.delete(exchange);
      else if (isLate)
        this.#parts.runtime.decisions.aboutCall(
          call.record,
          'failed',
          `stops waiting for ${DEBTS[debtOf(exchange)]}`,
        );
      return isLate && !isPostponed;
    };
    this.#parts.writer.change(call, (record) => {
      for (const refer of record.refers) refer.isOver ||= isOverdue(refer);
      for (const open of record.open.filter((each) => !each.acked && isOverdue(each)))
        if (open.answer === '') closeRequest(record, open);
        else this.#giveUpAck(call, record, open);
    });
  }

  #deadlineMs(exchange: Exchange, nowMs: number): number {
    const debt = debtOf(exchange);
    const known = this.#deadlines.get(exchange);
    if (known?.debt === debt) return known.atMs;
    const atMs = nowMs + DEADLINES_MS[debt];
    this.#deadlines.set(exchange, { debt, atMs });
    return atMs;
  }

  /**
   * Checks an endpoint whose ACK is missing, instead of hanging up on it (RFC 3261 §13.3.1.4). The other endpoint gets no
   * ACK in place of one that is silent, and so may end the call by that rule itself.
   */
  #giveUpAck(call: Call, record: EditableRecord, open: EditableRecord['open'][number]): void {
    const { from } = open;
    if (open === record.open[0] && lacksFirstAck(record)) {
      noteMissingAck(call);
      noteUnattended(record.legs[from], 0);
    }
    const [ack, { callId }] = [takeOwedAck(record, open), record.legs[otherLeg(from)]];
    this.#parts.liveness.ask(call, from, 'missingAck', {
      done: (answer) => {
        const isThere = answer !== 'gone' && answer !== 'silent';
        if (isThere && callId === call.record.legs[otherLeg(from)].callId)
          this.#acknowledge(call, otherLeg(from), ack);
      },
    });
  }

  #acknowledge(call: Call, to: LegIndex, ack: OwedAck): void {
    if (ack.cseq === 0 || !call.may('refresh')) return;
    // The relay has had the offer in the 2xx, which the ACK answers with the session in force.
    if (ack.sdp !== '') this.#parts.media.restore(call);
    this.#parts.legService.acknowledge(call, to, ack);
  }
}

function debtOf(exchange: Exchange): Debt {
  if (!('answer' in exchange)) return 'transfer';
  return exchange.answer === '' ? 'offer' : 'ack';
}
