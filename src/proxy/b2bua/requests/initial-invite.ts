// The caller's side of a new call, from its INVITE to the final response. It adds the call to the table, replicates it
// while it rings, and passes the callee's responses to the caller. `CalleeSearch` does the callee's side.

import { awaitsPrecondition, NO_PRECONDITION } from '../../../dialog/first-only/preconditions.ts';
import type { Applied } from '../../../dialog/record/apply.ts';
import { buildCancel } from '../../../dialog/messages/cancel.ts';
import { confirmCallee, noteEarlyDialog, type EarlyDialogs } from '../../../dialog/record/early-dialogs.ts';
import type { LegHop } from '../../../dialog/addresses/hop.ts';
import { findOpen } from '../../../dialog/record/open-request.ts';
import { asRelayed } from '../../../dialog/messages/unavailable.ts';
import type { TimerEntry } from '../../../runtime/timing-wheel.ts';
import { flat, H, parseMessage, sdpOf, SipMessage, type HeaderLine } from '../../../sip/index.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { Setup } from '../../calls/call-phase.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import type { CdrWriter } from '../../cdr/cdr-writer.ts';
import { relayOf } from '../../calls/dialog-filter.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { RingingCall } from '../../calls/ringing/ringing-call.ts';
import type { RingingCopies, RingingCopy } from '../../calls/ringing/ringing-copies.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { ClientRequest, ServerHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { ReliableResponses } from '../first-only/reliable-responses.ts';
import { CANCELLED, NO_MEDIA_RELAY, SERVERS_FULL, unanswered } from './call-failures.ts';
import type { CalleeSearch } from './callee-search.ts';
import { countWithTarget, isHungUp, type SearchStart, type SearchUser } from './callee-search.ts';
import type { ExclusiveInvite } from './exclusive-invite.ts';
import { type ExclusiveStart } from './exclusive-invite.ts';
import { Forks } from '../../calls/ringing/forks.ts';
import { LateAnswers } from './late-answers.ts';
import { continueRecord, type NewCall, type NewRecord } from './new-call.ts';
import type { ReconnectedCallers } from './reconnected-callers.ts';
import type { RequestMarks } from './request-marks.ts';
import type { ConsentTaker } from './request-takers.ts';
import type { RequestTargets } from './request-targets.ts';
import { RETRY_AFTER, type Responder } from './responder.ts';

export interface InitialInviteParts {
  readonly calls: Calls;
  readonly cdrs: CdrWriter;
  readonly closer: CallCloser;
  readonly consents: ConsentTaker;
  readonly limitReports: LimitReports;
  readonly marks: RequestMarks;
  readonly media: MediaSessions;
  readonly newExclusive: (start: ExclusiveStart) => ExclusiveInvite;
  readonly newRecord: NewRecord;
  readonly newSearch: (start: SearchStart) => CalleeSearch;
  readonly reconnected: ReconnectedCallers;
  readonly reliableResponses: ReliableResponses;
  readonly legService: LegService;
  readonly responder: Responder;
  readonly ringing: RingingCopies;
  readonly runtime: Runtime;
  readonly transactions: Transactions;
  readonly writer: CallWriter;
}

/** Reason of the CANCEL by the next owner: phones then list no missed call (RFC 3326). */
const GOES_ON = 'SIP;cause=200;text="Call completed elsewhere"';

/**
 * The time after which the pod itself acknowledges retransmissions of a 2xx whose ACK it has passed on, in multiples of
 * T1.
 */
const RELAYS_REPEATS_FOR = 8;

/**
 * A call from its INVITE to its final response: starts the search for the callee, relays the responses, confirms the
 * dialog.
 */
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
  /** When this pod read the INVITE, by the monotonic clock. */
  readonly #readMs: number;
  /** The CANCEL for the last INVITE to a callee, and the number of INVITEs that have been written. */
  #cancelText = '';
  #invites = 0;
  /** The timer that runs while the callee may still retransmit its answer. */
  #needed: TimerEntry | undefined;

  constructor(runtime: Runtime, parts: InitialInviteParts, server: ServerHandle, start: NewCall) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#server = server;
    this.#targets = start.targets;
    this.#callerHop = start.callerHop;
    this.#invite = server.request;
    this.#call = parts.calls.add(parts.newRecord(server, start), { name: 'ringing', setup: this });
    this.#copy = parts.ringing.watch(server, start.shard, this.#call);
    this.#readMs = runtime.monotonicMs();
    this.#left = start.left;
    const former = parts.marks.formerRecords.get(server.request);
    if (former) parts.writer.change(this.#call, continueRecord.bind(undefined, former, runtime.wallMs()));
    this.#forks = new Forks(parts.legService);
    this.#exclusive = parts.newExclusive({
      call: this.#call,
      copy: this.#copy,
      server,
      withdraw: this.withdraw.bind(this),
    });
    this.#call.left = this.#release.bind(this);
  }

  /** Sends the INVITE to the first target. */
  start(): void {
    this.#parts.reconnected.watch(this.#call, 0, this.#server);
    this.#server.cancel = (cancel) => {
      this.#exclusive.beforeCancelling(cancel, this.#cancel.bind(this, cancel));
    };
    this.#exclusive.beforeCalling(this.#begin.bind(this));
  }

  #begin(): void {
    // A cancelled call does not begin. If the CANCEL has come during the claim, it is next in the outbox.
    if (this.#call.phase.name !== 'ringing' || this.#server.isCancelled) return;
    this.#runtime.metrics.callsStarted.inc();
    this.#targets.begin();
    countWithTarget(this.#parts.calls, this.#call, this.#targets);
    const { media } = this.#targets.current;
    if (media === '') this.#seekCallee(this.#invite);
    else this.#relayMedia(media);
    this.#saveWhileWaiting();
  }

  /**
   * Replicates the call and sends the caller its 100 if no INVITE has left yet, since a relay or the choice of a server
   * may take long.
   */
  #saveWhileWaiting(): void {
    if (this.#invites === 0 && this.#call.phase.name === 'ringing') this.#save();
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
    this.#search = this.#parts.newSearch({
      call: this.#call,
      targets: this.#targets,
      exclusive: this.#exclusive,
      forks: this.#forks,
      user: this,
      invite,
    });
    this.#search.start();
  }

  /** Replicates the call with the CANCEL of an INVITE before that INVITE is sent, so that a standby could cancel it. */
  beforeSending(invite: ClientRequest, send: (invite: ClientRequest) => void): void {
    if (this.#call.record.legs[1].firstOnly && awaitsPrecondition(this.#server.request)) {
      this.giveUp(unanswered(NO_PRECONDITION.status), NO_PRECONDITION.headers);
      return;
    }
    const parsed = parseMessage(invite.text);
    this.#cancelText = parsed instanceof SipMessage ? flat(buildCancel(parsed, [GOES_ON])) : '';
    this.#invites++;
    this.#save(() => {
      this.#exclusive.beforeCalling(() => {
        if (this.#call.phase.name !== 'ringing') return;
        if (!this.#parts.marks.mayHaveTimedOut(this.#readMs)) send(invite);
        else if (this.#exclusive.mayBeTakenOver) this.withdraw();
        else this.giveUp(unanswered(408));
      });
    });
  }

  /** Replicates the call, and only then sends the 100 that stops the caller's retransmissions (protocol §6). */
  #save(then?: () => void): void {
    const { marks, ringing } = this.#parts;
    ringing.save(this.#copy, this.copy(), marks.sayTrying.bind(marks, this.#server, this.#readMs, then));
  }

  get version(): number {
    return this.#invites + this.early.length;
  }

  copy(): RingingCall {
    const { flow, request } = this.#server;
    const { record } = this.#call;
    // If a large INVITE went over TCP instead, its Via has changed, so the CANCEL is written anew.
    const moved = record.wasSentOverTcp ? this.#search?.current?.invite.writeCancel([GOES_ON]) : undefined;
    return {
      invite: request.text,
      caller: flow,
      cancel: moved ?? this.#cancelText,
      record,
      tried: this.#search?.tried,
    };
  }

  leaveServer(end: CallEnd | undefined): void {
    this.#search?.leaveServer(end);
  }

  /**
   * Marks the early dialogs as over. The callee that has timed out may still answer and hang up, which must not end the
   * call.
   */
  timedOut(): void {
    for (const dialog of this.early) dialog.isOver = true;
  }

  giveUp(end: CallEnd, given: readonly HeaderLine[] = []): void {
    const isFull = end === SERVERS_FULL;
    if (isFull) this.#parts.limitReports.add('server_call_limit', this.#server.flow.address);
    const headers = isFull ? [RETRY_AFTER] : given;
    this.#end(end, this.#parts.responder.write(this.#server, { status: end.status, headers }));
    this.#search?.current?.abandon();
  }

  /** Another pod goes on with the INVITE, answers the caller and writes the CDR. */
  withdraw(): void {
    const { closer, media, ringing, transactions } = this.#parts;
    const { phase, record } = this.#call;
    const attempt = this.#search?.current;
    // The next owner goes on with the record, the relay and a callee that has picked up, or ends them.
    const isInherited = attempt !== undefined && ringing.mayBeTakenOver(this.#copy);
    // The record is discarded, since standbys may have an answer that the caller has not got.
    if (phase.name !== 'ringing' && !isInherited) closer.discard(record);
    closer.forget(this.#call);
    if (!isInherited) media.end(record);
    ringing.end(this.#copy);
    transactions.abandon(this.#server);
    if (isInherited) attempt.leave();
    else attempt?.abandon();
  }

  /**
   * Ends the call with this final response. The CDR waits for the standby's copy, too, or the next owner might answer a
   * call that already has a CDR.
   */
  #end(given: CallEnd, text: string): void {
    const { cdrs, closer, media, ringing } = this.#parts;
    const { record } = this.#call;
    const end = { ...given, calleeStatusLine: this.#search?.lastFailure ?? '', invite: this.#search?.signs };
    // If the call was taken over, the CDR is a guess: the next owner may have answered it, and that pod's CDR must
    // prevail.
    const isGuess = this.#copy.reach === 'taken' && end.cause === 'unanswered';
    const isFirst = closer.forget(this.#call);
    ringing.refuse(this.#server, { status: end.status, text, end }, () => {
      if (isFirst) cdrs.unanswered(record, { ...end, isGuess, offer: sdpOf(this.#server.request) });
    });
    media.end(record);
    // The INVITE stays reserved here, since its transaction ends soon after the ACK, and a stalled pod may still have a
    // copy.
    this.#exclusive.reserve();
  }

  /** Passes on a provisional response or a 2xx of the callee, after the earlier messages in the outbox. */
  progressed(response: SipMessage): void {
    this.#call.outbox.admit(() => {
      if (this.#parts.reliableResponses.postpones(this.#call, response, this)) return;
      if (response.status < 200) this.#provisional(response);
      else this.#success(response);
    });
  }

  #provisional(response: SipMessage): void {
    if (!this.#parts.writer.edit(this.#call, (record) => noteEarlyDialog(this.early, record, response)))
      return;
    const { reliableResponses } = this.#parts;
    if (!reliableResponses.receive(this.#call, response)) return;
    if (response.toTag !== '') this.#targets.noteRinging();
    this.#call.measure();
    this.#parts.ringing.changed(this.#copy);
    this.#parts.media.translate(this.#call, 1, response, (translated) => {
      reliableResponses.send(this.#call, this.#server, translated, (shown) => this.#translate(shown).text);
    });
  }

  #success(response: SipMessage): void {
    const call = this.#call;
    this.#parts.ringing.changed(this.#copy);
    if (this.#parts.writer.edit(call, (record) => confirmCallee(this.early, record, response)) === 'fork') {
      this.#forks.end(this.#call, response);
      return;
    }
    const isRepeat = this.#server.tx.state === 'accepted';
    if (isRepeat && this.#parts.legService.answers.takeRepeat(call, 0, this.#server, response)) return;
    // With several early dialogs, the relay first gets the SDPs in force again, since it may have those of another
    // branch.
    if (this.early.length > 1) this.#parts.media.restore(call);
    this.#parts.media.translate(call, 1, response, (translated) => {
      this.#answer(this.#parts.reliableResponses.success(call, this.#server, translated));
    });
  }

  #answer(response: SipMessage): void {
    const call = this.#call;
    if (call.phase.name === 'ended') {
      // If the caller has cancelled while the answer waited for a relay, the dialog is ended. Otherwise the call is
      // simply over, and the pod sends the ACK, since the caller's no longer finds the call.
      if (this.#search?.current?.isAbandoned === true) this.#forks.end(call, response);
      else this.#parts.legService.acknowledge(call, 1, { cseq: response.cseq });
      return;
    }
    const { text, applied } = this.#translate(response);
    const { legService, ringing } = this.#parts;
    if (!applied.completesOfferAnswer) {
      legService.respond({ call, from: 0, server: this.#server }, { status: response.status, text });
      return;
    }

    this.#parts.consents.answered(call, this.#server.request, response);
    this.#runtime.metrics.callsAnswered.inc();
    this.#keepWhileNeeded(response.callId);
    legService.confirm(
      call,
      this.#server,
      { status: response.status, text },
      this.#exclusive.beforeAnswering.bind(this.#exclusive),
    );
    ringing.end(this.#copy);
  }

  /**
   * Keeps this object only as long as retransmissions of the answer need it, since it takes several times the memory of
   * its call.
   */
  #keepWhileNeeded(callId: string): void {
    const call = this.#call;
    const { wheel } = this.#runtime;
    const { t1 } = this.#parts.transactions.timers;
    const forget = (): void => {
      call.left = this.#left;
    };
    this.#needed = wheel.setCoarse(RELAYS_REPEATS_FOR * t1, () => {
      const open = findOpen(call.record, 0, 'INVITE', this.#invite.cseq);
      // The pod can only take over acknowledging if the ACK is plain: it cannot write one with an SDP answer or
      // credentials.
      const isPlain = open?.acked === true && !open.lateOffer && !open.credentials;
      if (isPlain && call.phase.name === 'up' && call.record.legs[1].callId === callId) {
        forget();
        this.#handOn();
      } else this.#needed = wheel.setCoarse((64 - RELAYS_REPEATS_FOR) * t1, forget);
    });
  }

  refused(given: SipMessage): void {
    const response = asRelayed(given);
    const isCancelled = isHungUp(this.#call);
    const { text } = this.#translate(response);
    if (!isCancelled) this.#parts.closer.noteHangUp(this.#call, 1, response);
    this.#end({ status: response.status, cause: isCancelled ? 'cancelled' : 'rejected' }, text);
  }

  #translate(response: SipMessage): { text: string; applied: Applied } {
    const exchange = { response, request: this.#invite, vias: this.#invite.vias };
    return this.#parts.legService.forwardResponse(this.#call, 0, exchange, this.#callerHop);
  }

  /**
   * Handles the caller's CANCEL (RFC 3261 §9.2). A target that has not responded at all cannot be cancelled yet, so the
   * caller then gets 487 at once.
   */
  #cancel(cancel: SipMessage): void {
    if (this.#call.phase.name !== 'ringing') return;
    this.#parts.closer.noteHangUp(this.#call, 0, cancel);
    // The hang-up is replicated, so that the next owner does not call again.
    if (this.#search?.current?.invite.cancel(cancel.all(H.Reason)) === true) this.#save();
    else this.giveUp(CANCELLED);
  }

  /** The call leaves this pod. If it was answered and has ended, its record is enough for what may still come from the callee. */
  #release(): void {
    this.#left();
    this.#parts.ringing.changed(this.#copy);
    if (this.#call.phase.name === 'ended' && this.#server.tx.state === 'accepted') this.#handOn();
  }

  #handOn(): void {
    const { record } = this.#call;
    this.#runtime.wheel.clear(this.#needed);
    this.#parts.transactions.release(this.#server);
    this.#search?.current?.invite.handOn(new LateAnswers(record, this.#parts.legService, this.#forks));
  }
}
