import { applyRequest, applyResponse, type Applied } from '../../dialog/apply.ts';
import { retargetCall, type LegStart } from '../../dialog/call-start.ts';
import { confirmCallee, noteEarlyDialog, type EarlyDialogs } from '../../dialog/early-dialogs.ts';
import { takeCSeq } from '../../dialog/epoch-cseq.ts';
import { forwardInvite } from '../../dialog/forward-request.ts';
import { forwardResponse } from '../../dialog/forward-response.ts';
import { noteHangUp } from '../../dialog/hang-up.ts';
import type { Hop, LegHop } from '../../dialog/hop.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { CdrCause } from '../../schema/cdr.ts';
import { H, type SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { Setup } from '../calls/call-phase.ts';
import type { CallTable } from '../calls/call-table.ts';
import type { CdrWriter } from '../calls/cdr/cdr-writer.ts';
import { TIMER_C_MS } from '../calls/outgoing-invite.ts';
import type { OwnRequests } from '../calls/own-requests.ts';
import { withHeader } from '../calls/replaced-calls.ts';
import type { Replicator } from '../calls/replicator.ts';
import type { RingingCall } from '../calls/ringing-call.ts';
import type { MediaSessions } from '../media/media-sessions.ts';
import type { Credentials } from '../routes/credentials.ts';
import { LogIn } from '../routes/log-in.ts';
import { SILENCE_LIMIT_MS } from '../transactions/fallback.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import type { ClientRequest, Transactions } from '../transactions/transactions.ts';
import { flowTo } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';
import { type ExclusiveInviteParts, ExclusiveInvite } from './exclusive-invite.ts';
import { Forks } from './forks.ts';
import { InviteAttempt, type AttemptStart, type AttemptParts } from './invite-attempt.ts';
import { LateAnswers } from './late-answers.ts';
import { newRecord, type NewCall, type NewRecordParts } from './new-call.ts';
import { repeatAnswer } from './repeated-answer.ts';
import type { RequestTargets } from './request-targets.ts';
import type { Responder } from './responder.ts';

/** Dependencies of `InitialInvite`. */
export interface InitialInviteParts extends AttemptParts, ExclusiveInviteParts, NewRecordParts {
  readonly calls: CallTable;
  readonly cdrs: CdrWriter;
  readonly credentials: Credentials;
  readonly listeners: Listeners;
  readonly media: MediaSessions;
  readonly replicator: Replicator;
  readonly requests: OwnRequests;
  readonly responder: Responder;
  readonly transactions: Transactions;
}

/** Reason of the CANCEL by the next owner: phones then list no missed call (RFC 3326). */
const GOES_ON = 'SIP;cause=200;text="Call completed elsewhere"';
const TRYING = 100;

/** A call from its INVITE to its final answer: tries targets, relays provisional responses, confirms the dialog. */
export class InitialInvite implements Setup {
  readonly early: EarlyDialogs = [];
  readonly #runtime: Runtime;
  readonly #parts: InitialInviteParts;
  readonly #server: ServerHandle;
  readonly #targets: RequestTargets;
  readonly #callerHop: LegHop;
  readonly #call: Call;
  readonly #left: () => void;
  readonly #forks: Forks;
  readonly #exclusive: ExclusiveInvite;
  /** The INVITE for the callee, without what differs between targets. */
  #invite: SipMessage;
  #current: InviteAttempt | undefined;
  /** Runs while the answer may be repeated. */
  #needed: TimerEntry | undefined;
  #invitesSent = 0;

  constructor(runtime: Runtime, parts: InitialInviteParts, server: ServerHandle, start: NewCall) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#server = server;
    this.#targets = start.targets;
    this.#callerHop = start.callerHop;
    this.#invite = server.request;
    this.#call = parts.calls.add(newRecord(runtime, parts, server, start), { name: 'ringing', setup: this });
    this.#left = start.left;
    this.#forks = new Forks(parts.requests);
    this.#exclusive = new ExclusiveInvite(runtime, parts, {
      call: this.#call,
      server,
      withdraw: this.#withdraw.bind(this),
    });
    this.#call.left = this.#release.bind(this);
    parts.ringing.watch(this.#call);
  }

  /** Sends the INVITE to the first target. Only over UDP does a caller repeat it. */
  start({ isLate, isResumed }: NewCall): void {
    this.#parts.responder.respond(this.#server, TRYING);
    this.#server.cancel = (cancel) => {
      this.#exclusive.beforeCancelling(cancel, this.#cancel.bind(this, cancel));
    };
    if (isResumed || this.#server.flow.transport !== 'UDP') this.#begin();
    else this.#exclusive.beforeCalling(isLate, this.#begin.bind(this));
  }

  #begin(): void {
    if (this.#call.phase.name !== 'ringing') return;
    this.#runtime.metrics.callsStarted.inc();
    this.#targets.avoidDown();
    this.#followTarget();
    const { media } = this.#targets.current;
    if (media === '') this.#tryNext();
    else this.#relayMedia(media);
  }

  #relayMedia(target: string): void {
    const { media } = this.#parts;
    media.begin(this.#call, target, this.#invite, (invite) => {
      if (this.#call.phase.name !== 'ringing') {
        media.end(this.#call.record);
      } else if (invite) {
        this.#invite = invite;
        this.#tryNext();
      } else {
        this.#stop(503, 'unanswered');
      }
    });
  }

  /** Whether the caller has sent a CANCEL, or a BYE in an early dialog. */
  get #isHungUp(): boolean {
    return this.#call.record.hangUp?.by === 0;
  }

  get version(): number {
    return this.#invitesSent + this.early.length;
  }

  copy(): RingingCall | undefined {
    const { flow, request } = this.#server;
    const cancel = this.#current?.invite.writeCancel([GOES_ON]);
    return cancel === undefined
      ? undefined
      : { invite: request.text, caller: flow, cancel, record: this.#call.record };
  }

  stop(status: number): void {
    this.#stop(status, 'shutdown');
  }

  #stop(status: number, cause: CdrCause): void {
    this.#end(status, cause);
    this.#parts.responder.respond(this.#server, status);
    this.#current?.abandon();
  }

  /** Another pod goes on with the INVITE, answers the caller and writes the CDR. */
  #withdraw(): void {
    const { calls, media, ringing, transactions } = this.#parts;
    calls.end(this.#call);
    media.end(this.#call.record);
    ringing.end(this.#call);
    transactions.abandon(this.#server);
    this.#current?.abandon();
  }

  /** The call ends without an answer. */
  #end(status: number, cause: CdrCause): void {
    const { calls, cdrs, claims, media, ringing } = this.#parts;
    if (calls.end(this.#call)) cdrs.unanswered(this.#call.record, { status, cause });
    media.end(this.#call.record);
    ringing.end(this.#call);
    // The transaction ends soon after the ACK, and a pod that has stalled may still have the INVITE.
    claims.reserve(this.#server.key);
  }

  /** Answers the caller with `status` if there is no other address. */
  #tryNext(status = this.#targets.current.refusal ?? 503): void {
    this.#followTarget();
    // Nobody has answered, and nobody should have to hear the same call ring again.
    const target = status === 408 && this.#hasRung ? undefined : this.#targets.nextAddress();
    if (target) {
      if (!this.#send(target, new LogIn(this.#parts.credentials))) this.#tryNext(status);
    } else if (!this.#hasRung && this.#targets.turn()) this.#tryNext(status);
    else this.#stop(status, 'unanswered');
  }

  /** The call counts with the target that it is sent to. */
  #followTarget(): void {
    const { target } = this.#targets.current;
    if (target !== this.#call.record.target) this.#parts.calls.retarget(this.#call, target);
  }

  get #hasRung(): boolean {
    return this.early.length > 0;
  }

  /** False if the pod has no such listener. */
  #send(target: LegStart, logIn: LogIn): boolean {
    const hop = this.#parts.listeners.newHop(target.listener, target.transport);
    if (!hop) return false;
    hop.credentials = logIn.credentials;
    const sent = this.#writeInvite(target, hop);
    const silent = this.#tryNext.bind(this, 408);
    const attempt = new InviteAttempt(this.#runtime, this.#parts, {
      target,
      logIn,
      sent,
      silent,
    });
    this.#current = attempt;
    this.#invitesSent++;
    attempt.watch(SILENCE_LIMIT_MS);
    attempt.invite.send({
      response: (message) => {
        attempt.stopWatch();
        if (message.status < 200) this.#receive(attempt, message);
        else this.#exclusive.beforeFinal(message, this.#receive.bind(this, attempt, message));
      },
      failed: (cause) => {
        this.#failed(attempt, cause);
      },
      unusable: (success) => {
        this.#forks.end(this.#call.record, success);
        this.#failed(attempt, 'transport');
        attempt.isAbandoned = true;
      },
    });
    return true;
  }

  #writeInvite(target: LegStart, hop: Hop): ClientRequest {
    const { record } = this.#call;
    const request = this.#invite;
    const { hasCredentials, replaces } = this.#targets.current;
    record.open = [];
    retargetCall(record, this.#targets.current, target);
    hop.mayRepeat = hasCredentials;
    const forwarded = forwardInvite(record, request, hop);
    applyRequest(record, 0, request, { ...forwarded, vias: request.vias, peer: record.legs[0].peer });
    return {
      text: replaces === undefined ? forwarded.text : withHeader(forwarded.text, H.Replaces, replaces),
      method: 'INVITE',
      branch: forwarded.branch,
      flow: flowTo(target),
    };
  }

  #receive(attempt: InviteAttempt, response: SipMessage): void {
    const { status } = response;
    if (attempt.isAbandoned) {
      if (status >= 200 && status < 300) this.#forks.end(this.#call.record, response);
    } else if (status < 300) {
      if (status < 200) attempt.watch(TIMER_C_MS);
      if (status > TRYING) this.#receiveInOrder(response);
    } else {
      this.#failure(attempt, response);
    }
  }

  /** Waits for the messages before this one. */
  #receiveInOrder(response: SipMessage): void {
    const { gate } = this.#call.replication;
    if (gate) {
      gate.push(() => {
        this.#receiveInOrder(response);
      });
    } else if (response.status < 200) {
      this.#provisional(response);
    } else {
      this.#success(response);
    }
  }

  #provisional(response: SipMessage): void {
    if (!noteEarlyDialog(this.early, this.#call.record, response)) return;
    this.#call.measure();
    this.#parts.media.translate(this.#call, 1, response, (translated) => {
      const { text } = this.#translate(translated);
      this.#parts.transactions.respond(this.#server, response.status, text);
    });
  }

  #success(response: SipMessage): void {
    const call = this.#call;
    if (confirmCallee(this.early, call.record, response) === 'fork') {
      this.#forks.end(this.#call.record, response);
      return;
    }
    // The relay may have the description of another branch.
    if (this.early.length > 1) this.#parts.media.restore(call);
    this.#parts.media.translate(call, 1, response, (translated) => {
      this.#answer(translated);
    });
  }

  #answer(response: SipMessage): void {
    const call = this.#call;
    if (call.phase.name === 'ended') {
      // The ACK of the caller no longer finds the call.
      this.#parts.requests.acknowledge(call.record, 1, { cseq: response.cseq });
      return;
    }
    const { text, applied } = this.#translate(response);
    const deliver = (): void => {
      this.#parts.transactions.respond(this.#server, response.status, text);
    };
    if (!applied.completesOfferAnswer) {
      this.#exclusive.beforeAnswering(false, deliver);
      return;
    }
    call.enter({ name: 'up' });
    this.#runtime.metrics.callsAnswered.inc();
    // A call may last for hours. Its INVITE is needed only as long as the answer may be repeated.
    this.#needed = this.#runtime.wheel.set(64 * this.#parts.transactions.timers.t1, () => {
      call.left = this.#left;
    });
    const { mesh, replicator, ringing, transactions } = this.#parts;
    const wasCopied = ringing.wasCopied(call);
    replicator.protect(call, (isUnprotected) => {
      this.#exclusive.beforeAnswering(isUnprotected && wasCopied, () => {
        deliver();
        repeatAnswer({ mesh, transactions, wheel: this.#runtime.wheel }, call, 0, this.#server);
      });
    });
    ringing.end(call);
  }

  #failure(attempt: InviteAttempt, response: SipMessage): void {
    const { text, flow } = attempt.start.sent;
    const step = attempt.start.logIn.next(response, { text, flow, target: this.#targets.current.target });
    if (step === 'relay') this.#refused(response);
    else if (this.#isHungUp) this.#stop(487, 'cancelled');
    else if (step === 'refused' || !this.#repeat(attempt.start)) this.#tryNext(403);
  }

  /** Sends the INVITE again with credentials and the next CSeq number (RFC 3261 §22.2). */
  #repeat({ logIn, target }: AttemptStart): boolean {
    const { record } = this.#call;
    takeCSeq(record.legs[1], record.epoch);
    return this.#send(target, logIn);
  }

  #refused(response: SipMessage): void {
    if (!this.#isHungUp && this.#targets.goesOnAfter(response.status, this.#hasRung)) {
      this.#tryNext(503);
      return;
    }
    // The pod that took the call over has cancelled this INVITE, and answers the caller.
    if (response.status === 487 && !this.#isHungUp && this.#parts.ringing.isTakenOver(this.#call)) {
      this.#withdraw();
      return;
    }
    const { text } = this.#translate(response);
    if (!this.#isHungUp) noteHangUp(this.#call.record, 1, response, this.#runtime.wallMs());
    this.#end(response.status, this.#isHungUp ? 'cancelled' : 'rejected');
    this.#parts.transactions.respond(this.#server, response.status, text);
  }

  #failed(attempt: InviteAttempt, cause: 'timeout' | 'transport'): void {
    attempt.stopWatch();
    if (attempt.isAbandoned) return;
    if (this.#isHungUp) this.#stop(487, 'cancelled');
    else this.#tryNext(cause === 'timeout' ? 408 : 503);
  }

  /** Makes a callee's response into the caller's, and applies it to the record. */
  #translate(response: SipMessage): { text: string; applied: Applied } {
    const { record } = this.#call;
    const request = this.#invite;
    const exchange = { response, request, vias: request.vias };
    const text = forwardResponse(record, 1, exchange, this.#callerHop);
    return { text, applied: applyResponse(record, 1, exchange, { text, nowMs: this.#runtime.wallMs() }) };
  }

  /** RFC 3261 §9.2. A target that has not responded at all cannot be cancelled yet, so the caller gets 487 at once. */
  #cancel(cancel: SipMessage): void {
    if (this.#call.phase.name !== 'ringing') return;
    noteHangUp(this.#call.record, 0, cancel, this.#runtime.wallMs());
    if (this.#current?.invite.cancel(cancel.all(H.Reason)) !== true) this.#stop(487, 'cancelled');
  }

  /** The call leaves this pod. If it was answered and has ended, its record is enough for what may still come from the callee. */
  #release(): void {
    this.#left();
    const { phase, record } = this.#call;
    if (phase.name !== 'ended' || this.#server.tx.state !== 'accepted') return;
    this.#runtime.wheel.clear(this.#needed);
    this.#parts.transactions.release(this.#server);
    this.#current?.invite.handOn(new LateAnswers(record, this.#parts.requests, this.#forks));
  }
}
