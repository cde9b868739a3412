import { withTransfersAllowed } from '../../dialog/allow.ts';
import { applyResponse, type Applied } from '../../dialog/apply.ts';
import { confirmCallee, noteEarlyDialog, type EarlyDialogs } from '../../dialog/early-dialogs.ts';
import { forwardResponse } from '../../dialog/forward-response.ts';
import { noteHangUp } from '../../dialog/hang-up.ts';
import type { LegHop } from '../../dialog/hop.ts';
import { findOpen } from '../../dialog/open-request.ts';
import { asRelayed } from '../../dialog/unavailable.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import { H, sdpOf, type SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { Setup } from '../calls/call-phase.ts';
import type { CallEnd } from '../calls/cdr/cdr.ts';
import { relayOf } from '../calls/dialog-filter.ts';
import type { RingingCall } from '../calls/ringing-call.ts';
import type { RingingCopy } from '../calls/ringing-copies.ts';
import { handlesTransfers } from '../calls/transfers.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import { CANCELLED, NO_MEDIA_RELAY, SERVERS_FULL } from './call-failures.ts';
import type { CalleeChanges } from './callee-changes.ts';
import { CalleeSearch, countWithTarget, isHungUp, type SearchUser } from './callee-search.ts';
import { ExclusiveInvite } from './exclusive-invite.ts';
import { Forks } from '../calls/forks.ts';
import { LateAnswers } from './late-answers.ts';
import { newRecord, type NewCall } from './new-call.ts';
import type { ReconnectedCallers } from './reconnected-callers.ts';
import type { RequestTargets } from './request-targets.ts';
import { RETRY_AFTER, type Responder, type ResponderParts } from './responder.ts';

/** Dependencies of `InitialInvite`. */
export interface InitialInviteParts extends CalleeChanges, ResponderParts {
  readonly reconnected: ReconnectedCallers;
  readonly responder: Responder;
}

/** Reason of the CANCEL by the next owner: phones then list no missed call (RFC 3326). */
const GOES_ON = 'SIP;cause=200;text="Call completed elsewhere"';
const TRYING = 100;
/** After so many times T1, the pod itself acknowledges the repeats of a 2xx whose ACK it has passed on. */
const RELAYS_REPEATS_FOR = 8;

/** A call from its INVITE to its final answer: has the callee sought, relays its responses to the caller, confirms the dialog. */
export class InitialInvite implements SearchUser, Setup {
  readonly early: EarlyDialogs = [];
  readonly #runtime: Runtime;
  readonly #parts: InitialInviteParts;
  readonly #server: ServerHandle;
  readonly #targets: RequestTargets;
  readonly #callerHop: LegHop;
  readonly #call: Call;
  readonly #copy: RingingCopy;
  readonly #left: () => void;
  readonly #forks: Forks;
  readonly #exclusive: ExclusiveInvite;
  /** The INVITE for the callee, without what differs between targets. */
  #invite: SipMessage;
  #search: CalleeSearch | undefined;
  /** Runs while the answer may be repeated. */
  #needed: TimerEntry | undefined;

  constructor(runtime: Runtime, parts: InitialInviteParts, server: ServerHandle, start: NewCall) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#server = server;
    this.#targets = start.targets;
    this.#callerHop = start.callerHop;
    this.#invite = server.request;
    this.#call = parts.calls.add(newRecord(runtime, parts, server, start), { name: 'ringing', setup: this });
    this.#copy = parts.ringing.watch(this.#call);
    this.#left = start.left;
    this.#forks = new Forks(parts.requests);
    this.#exclusive = new ExclusiveInvite(runtime, parts, {
      call: this.#call,
      copy: this.#copy,
      server,
      withdraw: this.withdraw.bind(this),
    });
    this.#call.left = this.#release.bind(this);
  }

  /** Sends the INVITE to the first target. */
  start(): void {
    this.#parts.responder.respond(this.#server, TRYING);
    this.#parts.reconnected.watch(this.#call, 0, this.#server);
    this.#server.cancel = (cancel) => {
      this.#exclusive.beforeCancelling(cancel, this.#cancel.bind(this, cancel));
    };
    if (this.#parts.marks.mayHaveRival(this.#invite, this.#server.flow))
      this.#exclusive.beforeCalling(this.#begin.bind(this));
    else this.#begin();
  }

  #begin(): void {
    if (this.#call.phase.name !== 'ringing') return;
    this.#runtime.metrics.callsStarted.inc();
    this.#targets.begin();
    countWithTarget(this.#parts.calls, this.#call, this.#targets);
    const { media } = this.#targets.current;
    if (media === '') this.#seekCallee(this.#invite);
    else this.#relayMedia(media);
  }

  #relayMedia(target: string): void {
    const { media } = this.#parts;
    const { decisions } = this.#runtime;
    const { record } = this.#call;
    media.begin(this.#call, target, this.#invite, (invite) => {
      if (this.#call.phase.name !== 'ringing') {
        media.end(record);
      } else if (invite) {
        decisions.aboutCall(record, 'relay', `the media goes through relay ${relayOf(record)}`);
        this.#seekCallee(invite);
      } else {
        decisions.aboutCall(record, 'failed', `no media relay of target ${target} took the call`);
        this.giveUp(NO_MEDIA_RELAY);
      }
    });
  }

  #seekCallee(invite: SipMessage): void {
    this.#invite = invite;
    this.#search = new CalleeSearch(this.#runtime, this.#parts, {
      call: this.#call,
      targets: this.#targets,
      exclusive: this.#exclusive,
      forks: this.#forks,
      user: this,
      invite,
    });
    this.#search.start();
  }

  get version(): number {
    return (this.#search?.invitesSent ?? 0) + this.early.length;
  }

  copy(): RingingCall | undefined {
    const { flow, request } = this.#server;
    const cancel = this.#search?.current?.invite.writeCancel([GOES_ON]);
    return cancel === undefined
      ? undefined
      : { invite: request.text, caller: flow, cancel, record: this.#call.record, tried: this.#search?.tried };
  }

  leaveServer(end: CallEnd | undefined): void {
    this.#search?.leaveServer(end);
  }

  /** The callee may still answer and hang up, which must not end the call. */
  timedOut(): void {
    for (const dialog of this.early) dialog.isOver = true;
  }

  /** The next owner has to know whom to cancel, and whose time runs. */
  movedOn(): void {
    this.#parts.ringing.update(this.#copy, true);
  }

  giveUp(end: CallEnd): void {
    this.#end(end);
    const isFull = end === SERVERS_FULL;
    if (isFull) this.#parts.limitReports.add('server_call_limit', this.#server.flow.address);
    this.#parts.responder.respond(this.#server, end.status, isFull ? [RETRY_AFTER] : []);
    this.#search?.current?.abandon();
  }

  /** Another pod goes on with the INVITE, answers the caller and writes the CDR. */
  withdraw(): void {
    const { closer, mesh, media, ringing, transactions } = this.#parts;
    const { phase, record } = this.#call;
    // Standbys may have the answer that the caller has not got.
    if (phase.name !== 'ringing') mesh.end(record.shard, record.id);
    closer.forget(this.#call);
    media.end(this.#call.record);
    ringing.end(this.#copy);
    transactions.abandon(this.#server);
    this.#search?.current?.abandon();
  }

  /** The call ends without an answer. */
  #end(end: CallEnd): void {
    const { cdrs, claims, closer, media, ringing } = this.#parts;
    const offer = sdpOf(this.#server.request);
    const calleeStatusLine = this.#search?.lastFailure ?? '';
    if (closer.forget(this.#call)) cdrs.unanswered(this.#call.record, { ...end, calleeStatusLine, offer });
    media.end(this.#call.record);
    ringing.end(this.#copy);
    // The transaction ends soon after the ACK, and a pod that has stalled may still have the INVITE.
    claims.reserve(this.#server.key);
  }

  /** Waits for the messages before this one. */
  progressed(response: SipMessage): void {
    this.#call.outbox.admit(() => {
      if (response.status < 200) this.#provisional(response);
      else this.#success(response);
    });
  }

  #provisional(response: SipMessage): void {
    if (!noteEarlyDialog(this.early, this.#call.record, response)) return;
    if (response.toTag !== '') this.#targets.noteRinging();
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
    const isRepeat = this.#server.tx.state === 'accepted';
    if (isRepeat && this.#parts.owedAnswers.takeRepeat(call, 0, this.#server, response)) return;
    // The relay may have the description of another branch.
    if (this.early.length > 1) this.#parts.media.restore(call);
    this.#parts.media.translate(call, 1, response, (translated) => {
      this.#answer(translated);
    });
  }

  #answer(response: SipMessage): void {
    const call = this.#call;
    if (call.phase.name === 'ended') {
      // The caller may have cancelled while the answer waited for a relay. Otherwise only its ACK no longer finds the call.
      if (this.#search?.current?.isAbandoned === true) this.#forks.end(call.record, response);
      else this.#parts.requests.acknowledge(call.record, 1, { cseq: response.cseq });
      return;
    }
    const { text, applied } = this.#translate(response);
    const deliver = (): void => {
      this.#parts.transactions.respond(this.#server, response.status, text);
    };
    if (!applied.completesOfferAnswer) {
      deliver();
      return;
    }

    this.#parts.consents.answered(call, this.#server.request, response);
    this.#runtime.metrics.callsAnswered.inc();
    this.#keepWhileNeeded(response.callId);
    const { owedAnswers, writer, ringing } = this.#parts;
    writer.answered(call, (isSafe) => {
      this.#exclusive.beforeAnswering(isSafe);
      call.outbox.add(() => {
        deliver();
        owedAnswers.sent(call, 0, this.#server.flow);
      });
    });
    ringing.end(this.#copy);
  }

  /** The set-up takes several times the memory of its call, so it stays only as long as repeats of the answer need it. */
  #keepWhileNeeded(callId: string): void {
    const call = this.#call;
    const { wheel } = this.#runtime;
    const { t1 } = this.#parts.transactions.timers;
    const forget = (): void => {
      call.left = this.#left;
    };
    this.#needed = wheel.set(RELAYS_REPEATS_FOR * t1, () => {
      const open = findOpen(call.record, 0, 'INVITE', this.#invite.cseq);
      // The pod could not write an ACK that has an answer or credentials.
      const isPlain = open?.acked === true && !open.lateOffer && !open.credentials;
      if (isPlain && call.phase.name === 'up' && call.record.legs[1].callId === callId) {
        forget();
        this.#handOn();
      } else this.#needed = wheel.set((64 - RELAYS_REPEATS_FOR) * t1, forget);
    });
  }

  refused(given: SipMessage): void {
    const response = asRelayed(given);
    const isCancelled = isHungUp(this.#call);
    const { text } = this.#translate(response);
    if (!isCancelled) noteHangUp(this.#call.record, 1, response, this.#runtime.wallMs());
    this.#end({ status: response.status, cause: isCancelled ? 'cancelled' : 'rejected' });
    this.#parts.transactions.respond(this.#server, response.status, text);
  }

  /** Makes a callee's response into the caller's, and applies it to the record. */
  #translate(response: SipMessage): { text: string; applied: Applied } {
    const { record } = this.#call;
    const request = this.#invite;
    const exchange = { response, request, vias: request.vias };
    const relayed = forwardResponse(record, 1, exchange, this.#callerHop);
    const text = handlesTransfers(this.#call, 0) ? withTransfersAllowed(relayed) : relayed;
    return { text, applied: applyResponse(record, 1, exchange, { text, nowMs: this.#runtime.wallMs() }) };
  }

  /** RFC 3261 §9.2. A target that has not responded at all cannot be cancelled yet, so the caller gets 487 at once. */
  #cancel(cancel: SipMessage): void {
    if (this.#call.phase.name !== 'ringing') return;
    noteHangUp(this.#call.record, 0, cancel, this.#runtime.wallMs());
    if (this.#search?.current?.invite.cancel(cancel.all(H.Reason)) !== true) this.giveUp(CANCELLED);
  }

  /** The call leaves this pod. If it was answered and has ended, its record is enough for what may still come from the callee. */
  #release(): void {
    this.#left();
    if (this.#call.phase.name === 'ended' && this.#server.tx.state === 'accepted') this.#handOn();
  }

  #handOn(): void {
    const { record } = this.#call;
    this.#runtime.wheel.clear(this.#needed);
    this.#parts.transactions.release(this.#server);
    this.#search?.current?.invite.handOn(new LateAnswers(record, this.#parts.requests, this.#forks));
  }
}
