// Makes sure that a 2xx to an INVITE reaches its receiver. The pod retransmits the 2xx until the ACK if the endpoint
// that sent it may not do so, and holds back the callee's requests until the caller has acknowledged the answer.

import { legOfRequest } from '../../../dialog/messages/in-dialog-check.ts';
import { findOpen, lacksFirstAck } from '../../../dialog/record/open-request.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../../dialog/record/record.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { Diagnoses } from '../../cdr/diagnosis/diagnoses.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import { Outbox } from '../../transactions/outbox.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import { flowTo, type Flow, type Send } from '../../transport/flow.ts';
import { noteRepeatedAnswer } from '../liveness/call-signs.ts';
import type { Call, Repeats } from '../call.ts';

/**
 * For how long after the answer the callee's requests wait for the caller's ACK, in ms: half of a transaction's
 * timeout.
 */
const FIRST_ACK_MS = 16_000;
/** The shorter `FIRST_ACK_MS` of a pod that no longer owns the call, and that the ACK may therefore never reach. */
const FORMER_OWNER_ACK_MS = 2_000;
/** After this time, the ACK to a re-INVITE counts as late, in ms. By then, the 2xx has been sent four times. */
const LATE_ACK_MS = 4_000;

/** Acknowledges a 2xx of the endpoint of a leg in place of the other endpoint. */
interface AckSender {
  acknowledgeInstead(call: Call, leg: LegIndex, success: SipMessage): void;
}

export interface OwedAnswerParts {
  readonly diagnoses: Diagnoses;
  readonly mesh: MeshView;
  readonly runtime: Runtime;
  readonly send: Send;
  readonly transactions: Transactions;
}

/** Repeats a 2xx until its ACK comes, wherever its sender cannot be relied on for that (RFC 3261 §13.3.1.4). */
export class OwedAnswers {
  readonly #parts: OwedAnswerParts;
  readonly #acks: AckSender;

  constructor(parts: OwedAnswerParts, acks: AckSender) {
    this.#parts = parts;
    this.#acks = acks;
  }

  /**
   * A 2xx has been sent along `flow` to leg `to`. The pod retransmits a 2xx that `isOwn`. It also does so if the
   * flow is UDP but the other leg is not, since many endpoints retransmit only over UDP.
   */
  sent(call: Call, to: LegIndex, flow: Flow, isOwn = false): void {
    if (isOwn || (flow.transport === 'UDP' && call.record.legs[otherLeg(to)].transport !== 'UDP'))
      this.repeat(call);
  }

  /**
   * Handles a retransmission of the 2xx to an INVITE of leg `from`. Returns false if it is to be passed on like the
   * first 2xx. The pod acknowledges it itself if the endpoint is being replaced, or if the endpoint's ACK may reach a
   * record that does not have the INVITE.
   */
  takeRepeat(call: Call, from: LegIndex, server: ServerHandle, success: SipMessage): boolean {
    const { mesh, transactions } = this.#parts;
    const { record } = call;
    // After a stall, the 2xx is dropped: the next owner may have acknowledged it meanwhile, and if not, it comes again.
    if (!call.may('repeat')) return true;
    const open = findOpen(record, from, 'INVITE', server.request.cseq);
    const isAcked = (open?.answer ?? '') === '';
    const isKnown = open !== undefined && !isBeingReplaced(call, from) && mesh.mayAct(record.shard);
    if (isAcked) noteRepeatedAnswer(call, server.request, this.#parts.runtime.wallMs());
    // The stored answer is sent again, since a media relay must not get the SDP of the 2xx a second time.
    if (open && !isAcked) transactions.respond(server, success.status, open.answer);
    if (isKnown && (isAcked || !this.#mayMissAck(record, from, server))) return !isAcked;
    this.#acks.acknowledgeInstead(call, otherLeg(from), success);
    this.repeat(call);
    return true;
  }

  /**
   * Whether the sender of a re-INVITE may be sending its ACK to a dead pod. The pod then sends the ACK itself, or the
   * other endpoint would hang up.
   */
  #mayMissAck({ legs }: DialogRecord, from: LegIndex, { request }: ServerHandle): boolean {
    const { mesh, runtime } = this.#parts;
    const waitedMs = runtime.wallMs() - (legs[otherLeg(from)].lastInvite?.atMs ?? Infinity);
    return request.toTag !== '' && waitedMs > LATE_ACK_MS && mesh.silentPods().length > 0;
  }

  /** Repeats each 2xx of a call that has no ACK. */
  repeat(call: Call): void {
    if (call.repeats || !hasOwedAnswer(call.record)) return;
    const { t1 } = this.#parts.transactions.timers;
    call.repeats = {};
    this.#wait(call, call.repeats, t1, 64 * t1);
  }

  /**
   * Whether a request of the callee has to wait, since only an ACK proves that the caller knows the dialog (RFC 3261 §15). The 2xx may be
   * lost, or still be on its way through another pod.
   */
  isEarly(call: Call, request: SipMessage): boolean {
    if (request.method === 'ACK' || !(call.repeats?.early ?? this.awaitsFirstAck(call))) return false;
    return legOfRequest(call.record, request) === 1;
  }

  /**
   * Holds an early request of the callee until the caller's ACK; false if there is no room. It waits in a queue of its
   * own, since the ACK has to pass through the call's outbox.
   */
  hold(call: Call, retry: () => void): boolean {
    // The pod retransmits the 2xx meanwhile, since a callee that has hung up no longer does.
    this.repeat(call);
    const { repeats } = call;
    if (repeats && !repeats.early) {
      repeats.early = new Outbox(this.#parts.runtime);
      repeats.early.after(
        (done) => (repeats.release = done),
        () => (repeats.early = undefined),
      );
    }
    return repeats?.early?.admit(retry) === true;
  }

  /**
   * Stops retransmitting and releases the held requests if their wait is over. Called after each ACK, and by the timer.
   */
  review(call: Call): void {
    const { record, repeats } = call;
    if (!repeats) return;
    if (!hasOwedAnswer(record) || !isHere(call)) call.repeats = undefined;
    if (!this.awaitsFirstAck(call)) repeats.release?.();
  }

  /**
   * Notes the delay of the caller's first ACK, and counts the call as established. Call it before the ACK is applied.
   */
  noteAck(call: Call): void {
    if (!lacksFirstAck(call.record)) return;
    call.ackDelayMs = Math.round(this.#parts.runtime.wallMs() - call.record.answeredMs);
    this.#parts.diagnoses.established(call.record);
  }

  /** Whether the caller may not know the dialog yet. */
  awaitsFirstAck(call: Call): boolean {
    if (!lacksFirstAck(call.record) || !isHere(call)) return false;
    const limitMs = call.phase.name === 'up' ? FIRST_ACK_MS : FORMER_OWNER_ACK_MS;
    return this.#parts.runtime.wallMs() - call.record.answeredMs < limitMs;
  }

  #wait(call: Call, repeats: Repeats, intervalMs: number, leftMs: number): void {
    const { runtime, transactions } = this.#parts;
    runtime.wheel.set(intervalMs, () => {
      this.review(call);
      if (call.repeats !== repeats) return;
      if (leftMs < intervalMs && !repeats.early) {
        call.repeats = undefined;
        return;
      }
      this.#send(call);
      this.#wait(call, repeats, Math.min(2 * intervalMs, transactions.timers.t2), leftMs - intervalMs);
    });
  }

  #send(call: Call): void {
    const { send, transactions } = this.#parts;
    const { outbox, record, slot } = call;
    // The 2xx itself may still wait in the outbox.
    if (outbox.isWaiting || !call.may('repeat')) return;
    for (const { answer, from, peer } of record.open) {
      // During a re-home, the re-home itself retransmits the 2xx of a former owner, with another Contact.
      if (answer === '' || transactions.respondAgain(answer) || slot.offers?.kind === 'rehome') continue;
      send({ ...flowTo(record.legs[from]), ...peer }, answer);
    }
  }
}

function isBeingReplaced({ slot: { current } }: Call, leg: LegIndex): boolean {
  return current?.kind === 'switching' && current.leg === leg;
}

function hasOwedAnswer({ open }: DialogRecord): boolean {
  return open.some(({ answer }) => answer !== '');
}

function isHere({ phase }: Call): boolean {
  return phase.name === 'up' || phase.name === 'finishing';
}
