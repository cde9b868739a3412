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
import { OutgoingInvite, TIMER_C_MS } from '../calls/outgoing-invite.ts';
import type { OwnRequests } from '../calls/own-requests.ts';
import { withHeader } from '../calls/replaced-calls.ts';
import type { Replicator } from '../calls/replicator.ts';
import type { RingingCall } from '../calls/ringing-call.ts';
import type { RingingCopies } from '../calls/ringing-copies.ts';
import type { MediaSessions } from '../media/media-sessions.ts';
import type { Credentials } from '../routes/credentials.ts';
import { LogIn } from '../routes/log-in.ts';
import { SILENCE_LIMIT_MS } from '../transactions/fallback.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import type { ClientRequest, Transactions } from '../transactions/transactions.ts';
import { flowTo } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';
import { Forks } from './forks.ts';
import { LateAnswers } from './late-answers.ts';
import { newRecord, type NewCall, type NewRecordParts } from './new-call.ts';
import { repeatAnswer } from './repeated-answer.ts';
import type { RequestTargets } from './request-targets.ts';
import type { Responder } from './responder.ts';

/** Dependencies of `InitialInvite`. */
export interface InitialInviteParts extends NewRecordParts {
  readonly calls: CallTable;
  readonly cdrs: CdrWriter;
  readonly credentials: Credentials;
  readonly listeners: Listeners;
  readonly media: MediaSessions;
  readonly replicator: Replicator;
  readonly requests: OwnRequests;
  readonly responder: Responder;
  readonly ringing: RingingCopies;
  readonly transactions: Transactions;
}

/** Reason of the CANCEL by the next owner: phones then list no missed call (RFC 3326). */
const GOES_ON = 'SIP;cause=200;text="Call completed elsewhere"';
const TRYING = 100;

/** One INVITE to one target. */
interface Attempt {
  target: LegStart;
  logIn: LogIn;
  sent: ClientRequest;
  invite: OutgoingInvite;
  isAbandoned: boolean;
  silence: TimerEntry | undefined;
}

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
  /** The INVITE for the callee, without what differs between targets. */
  #invite: SipMessage;
  #current: Attempt | undefined;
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
    this.#call.left = this.#release.bind(this);
    parts.ringing.watch(this.#call);
  }

  /** Sends the INVITE to the first target. */
  start(): void {
    this.#runtime.metrics.callsStarted.inc();
    this.#parts.responder.respond(this.#server, TRYING);
    this.#server.cancel = this.#cancel.bind(this);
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
    if (this.#current) this.#abandon(this.#current);
  }

  /** The call ends without an answer. */
  #end(status: number, cause: CdrCause): void {
    const { calls, cdrs, media, ringing } = this.#parts;
    if (calls.end(this.#call)) cdrs.unanswered(this.#call.record, { status, cause });
    media.end(this.#call.record);
    ringing.end(this.#call);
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
    const attempt: Attempt = {
      target,
      logIn,
      sent,
      invite: new OutgoingInvite(
        { transactions: this.#parts.transactions, wheel: this.#runtime.wheel },
        sent,
      ),
      isAbandoned: false,
      silence: undefined,
    };
    this.#current = attempt;
    this.#invitesSent++;
    this.#watch(attempt, SILENCE_LIMIT_MS);
    attempt.invite.send({
      response: (message) => {
        this.#receive(attempt, message);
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

  #receive(attempt: Attempt, response: SipMessage): void {
    this.#stopWatch(attempt);
    const { status } = response;
    if (attempt.isAbandoned) {
      if (status >= 200 && status < 300) this.#forks.end(this.#call.record, response);
    } else if (status < 300) {
      if (status < 200) this.#watch(attempt, TIMER_C_MS);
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
      deliver();
      return;
    }
    call.enter({ name: 'up' });
    this.#runtime.metrics.callsAnswered.inc();
    // A call may last for hours. Its INVITE is needed only as long as the answer may be repeated.
    this.#needed = this.#runtime.wheel.set(64 * this.#parts.transactions.timers.t1, () => {
      call.left = this.#left;
    });
    this.#parts.replicator.protect(call, deliver);
    const { mesh, transactions } = this.#parts;
    repeatAnswer({ mesh, transactions, wheel: this.#runtime.wheel }, call, 0, this.#server);
    this.#parts.ringing.end(call);
  }

  #failure(attempt: Attempt, response: SipMessage): void {
    const { text, flow } = attempt.sent;
    const step = attempt.logIn.next(response, { text, flow, target: this.#targets.current.target });
    if (step === 'relay') this.#refused(response);
    else if (this.#isHungUp) this.#stop(487, 'cancelled');
    else if (step === 'refused' || !this.#repeat(attempt)) this.#tryNext(403);
  }

  /** Sends the INVITE again with credentials and the next CSeq number (RFC 3261 §22.2). */
  #repeat({ logIn, target }: Attempt): boolean {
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
      this.#parts.calls.end(this.#call);
      this.#parts.ringing.end(this.#call);
      this.#parts.transactions.abandon(this.#server);
      return;
    }
    const { text } = this.#translate(response);
    if (!this.#isHungUp) noteHangUp(this.#call.record, 1, response, this.#runtime.wallMs());
    this.#end(response.status, this.#isHungUp ? 'cancelled' : 'rejected');
    this.#parts.transactions.respond(this.#server, response.status, text);
  }

  #failed(attempt: Attempt, cause: 'timeout' | 'transport'): void {
    this.#stopWatch(attempt);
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

  /** Stops waiting for a target. If it answers anyway, that dialog is ended. */
  #abandon(attempt: Attempt): void {
    attempt.isAbandoned = true;
    this.#stopWatch(attempt);
    attempt.invite.cancel();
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

  /** Tries the next target if this one sends nothing for `limitMs`. */
  #watch(attempt: Attempt, limitMs: number): void {
    attempt.silence = this.#runtime.wheel.set(limitMs, () => {
      this.#abandon(attempt);
      this.#tryNext(408);
    });
  }

  #stopWatch(attempt: Attempt): void {
    if (attempt.silence) this.#runtime.wheel.clear(attempt.silence);
    attempt.silence = undefined;
  }
}
