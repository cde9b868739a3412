// Finds out whether a callee has picked up while its responses went to a dead pod: the owner of its call, or the
// gateway through which it was called. The INVITE is cancelled, and a re-INVITE then asks for the answer (design §7).

import { abilitiesOf } from '../../../dialog/record/leg-abilities.ts';
import type { EditableLeg, EditableRecord } from '../../../dialog/record/record.ts';
import { H, MessageEdit, parseMessage, sdpOf, SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import type { Reconnections } from '../../cluster/flows/reconnections.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import { PHONE_WAIT_MS } from '../../routing/location/flow-probes.ts';
import { connectionOf, type AbsentEndpoints } from '../delivery/absent-endpoints.ts';
import type { CalleeQuestion, InheritedCallee } from './inherited-callee.ts';

/** How long a callee may take to respond to each request, in ms. The request has been sent four times by then. */
const RESPONSE_LIMIT_MS = 4_000;

/** The refusals of a callee that mean the same to the caller without their headers. */
const PLAIN_REFUSALS: readonly number[] = [486, 600, 603];

export interface PickUpCheckParts {
  readonly absent: AbsentEndpoints;
  readonly gateways: GatewayPods;
  readonly reconnections: Reconnections;
  readonly runtime: Runtime;
}

/** The content of the re-INVITE, and who is told what it has shown. */
export interface PickUpQuestion extends Pick<CalleeQuestion, 'edit' | 'offer'> {
  /** The INVITE that the callee has got. */
  readonly invite: SipMessage;
  /** By when a callee that rings for the re-INVITE has to answer, by the monotonic clock. */
  readonly answerMs: number | undefined;
  /** The callee has taken the re-INVITE for a new call, which rings in place of the cancelled one. */
  readonly ringing?: () => void;
  /** Gets the first 2xx, as a response to `invite` but for its CSeq. `isNewCall`: it does not continue an early dialog. */
  readonly answered: (success: SipMessage, isNewCall: boolean) => void;
  readonly repeated: (success: SipMessage) => void;
  /** The call has failed, and the callee must not be rung again. */
  readonly refused: (end: CallEnd) => void;
  /** Nobody has picked up, as far as the callee tells. `isInTime` is false if it has been silent. */
  readonly missed: (isInTime: boolean) => void;
}

export class PickUpCheck {
  readonly callee: InheritedCallee;
  /** The record whose leg 1 is the callee. */
  readonly record: EditableRecord;
  readonly #parts: PickUpCheckParts;
  /**
   * Whether the CANCEL has been settled in time, or the callbacks that wait to learn this; undefined before the CANCEL
   * is sent.
   */
  #cancelled: boolean | ((isInTime: boolean) => void)[] | undefined;

  constructor(parts: PickUpCheckParts, record: EditableRecord, callee: InheritedCallee) {
    this.#parts = parts;
    this.record = record;
    this.callee = callee;
  }

  get hasBegun(): boolean {
    return this.#cancelled !== undefined;
  }

  /** Cancels the INVITE once, and calls `done` when that is settled. */
  cancel(done: (isInTime: boolean) => void): void {
    if (typeof this.#cancelled === 'boolean') {
      done(this.#cancelled);
    } else if (this.#cancelled) {
      this.#cancelled.push(done);
    } else {
      const waiting = [done];
      const settle = (isInTime: boolean): void => {
        this.#cancelled = isInTime;
        for (const each of waiting) each(isInTime);
      };
      this.#cancelled = waiting;
      // Many carriers take a request only from the pod that has registered.
      this.#parts.gateways.registered.afterMove(this.record.legs[1].target, this.#reach.bind(this, settle));
    }
  }

  /** Cancels the INVITE, and then asks whether the callee has picked up. */
  ask(question: PickUpQuestion): void {
    this.cancel((isInTime) => {
      if (!this.callee.isOpen) return;
      // An agent takes no re-INVITE, so it is called again.
      if (isInTime && this.callee.mayHaveDialog && abilitiesOf(this.record.legs[1]).takesOffers)
        this.#ask(question);
      else question.missed(isInTime);
    });
  }

  /** Ends the callee's dialogs before it is called again. The response of a callee that has been silent is not awaited. */
  hangUp(isInTime: boolean, done: () => void): void {
    const once = this.#inTime(done);
    this.callee.hangUp(once);
    if (!isInTime) once();
  }

  /** Cancels the INVITE, and ends the callee's dialogs. */
  release(): void {
    this.cancel(() => {
      this.callee.hangUp();
    });
  }

  /** Gives the callee's own leg the CSeq numbers that the check has used, and the way on which it has reached the callee. */
  passProgressTo(leg: EditableLeg): void {
    const [, copy] = this.record.legs;
    const { connectedTo, firstPeer, gateway, localCSeq, localCSeqEpoch, peer, site, transport } = copy;
    Object.assign(leg, { connectedTo, firstPeer, gateway, peer, site, transport });
    if (localCSeq > leg.localCSeq) Object.assign(leg, { localCSeq, localCSeqEpoch });
  }

  /** Sends the CANCEL. A phone that has rung, and has lost its flow with the dead pod, gets it when it has connected again. */
  #reach(settle: (isInTime: boolean) => void): void {
    const { absent, reconnections, runtime } = this.#parts;
    const { callee, record } = this;
    const connection = connectionOf(record.legs[1]);
    const untilMs = runtime.monotonicMs() + PHONE_WAIT_MS;
    const tried = (isInTime: boolean): void => {
      const over = (isBack: boolean): void => {
        if (isBack) callee.cancel(this.#inTime(settle));
        else settle(false);
      };
      const mayReturn = !callee.hasResponded && callee.mayHaveDialog;
      if (mayReturn && reconnections.hasMoved(record.legs[1])) over(true);
      else if (!mayReturn || !absent.hold(record, 1, { bytes: 0, connection, untilMs, over }))
        settle(isInTime);
    };
    callee.cancel(this.#inTime(tried));
  }

  #ask(question: PickUpQuestion): void {
    const { callee } = this;
    const { runtime } = this.#parts;
    const { remoteTag } = this.record.legs[1];
    let state: 'asked' | 'ringing' | 'answered' | 'over' = 'asked';
    const isOpen = (): boolean => callee.isOpen && (state === 'asked' || state === 'ringing');
    const end = (tell: () => void): void => {
      if (!isOpen()) return;
      state = 'over';
      tell();
    };
    const miss = end.bind(undefined, question.missed.bind(undefined, true));
    const ringing = (): void => {
      if (!isOpen() || state === 'ringing') return;
      state = 'ringing';
      if (question.answerMs !== undefined)
        new SilenceTimer(runtime, Math.max(0, question.answerMs - runtime.monotonicMs()), miss);
      question.ringing?.();
    };
    const answered = (success: SipMessage): void => {
      if (state === 'answered') {
        question.repeated(success);
      } else if (isOpen() && sdpOf(success) !== '') {
        const isNewCall = state === 'ringing' || success.toTag !== remoteTag;
        state = 'answered';
        callee.leave();
        question.answered(this.#withRouteSet(success, isNewCall), isNewCall);
      } else {
        callee.acknowledge(success.cseq);
        miss();
      }
    };
    const failed = (status: number): void => {
      const refusal = refusalOf(status, state === 'ringing');
      if (refusal) end(question.refused.bind(undefined, refusal));
      else miss();
    };
    new SilenceTimer(runtime, RESPONSE_LIMIT_MS, () => {
      if (state === 'asked') end(question.missed.bind(undefined, false));
    });
    const { edit, invite, offer } = question;
    callee.ask({ offer, ...(edit && { edit }), whole: { invite, ringing }, answered, failed });
  }

  /** The 2xx with the Record-Route of its dialog, which the response to a re-INVITE may lack (RFC 3261 §12.2.1.2). */
  #withRouteSet(success: SipMessage, isNewCall: boolean): SipMessage {
    if (isNewCall && success.has(H.RecordRoute)) return success;
    const routes = this.record.legs[1].routeSet.toReversed();
    const edited = parseMessage(new MessageEdit(success).setAll(H.RecordRoute, routes).toString());
    return edited instanceof SipMessage ? edited : success;
  }

  /** Returns a function that calls `done(true)`. If it is not called in time, `done(false)` is called instead. */
  #inTime(done: (isInTime: boolean) => void): () => void {
    let isSettled = false;
    const settle = (isInTime: boolean): void => {
      if (isSettled) return;
      isSettled = true;
      done(isInTime);
    };
    new SilenceTimer(this.#parts.runtime, RESPONSE_LIMIT_MS, settle.bind(undefined, false));
    return settle.bind(undefined, true);
  }
}

/** How a call ends whose re-INVITE has failed with this status; undefined if the callee may be called again. */
function refusalOf(status: number, hasRung: boolean): CallEnd | undefined {
  if (hasRung && status !== 0)
    return { status: PLAIN_REFUSALS.includes(status) ? status : 480, cause: 'rejected' };
  // Only a callee that has the dialog judges an offer.
  return status === 488 || status === 491 ? { status: 503, cause: 'lost', isGuess: true } : undefined;
}
