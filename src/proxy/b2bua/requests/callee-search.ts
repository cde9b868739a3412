// The callee's side of a new call: serial forking over the addresses of its targets. For each address, it writes and
// sends the INVITE, answers challenges, and enforces the time limits. After a failure, it decides whether to try the
// same address again, try the next one, or give up.

import { applyRequest } from '../../../dialog/record/apply.ts';
import { isdnCauseOf, noteFailedAttempt } from '../../../dialog/record/billing.ts';
import { type FailedAttempt } from '../../../dialog/record/billing-record.ts';
import { retargetCall, type CalleeStart } from '../../../dialog/record/call-start.ts';
import { skipCalleeCSeq } from '../../../dialog/messages/epoch-cseq.ts';
import { MAX_PHRASE } from '../../../dialog/messages/final-response.ts';
import { forwardInvite } from '../../../dialog/messages/forward-request.ts';
import type { Hop } from '../../../dialog/addresses/hop.ts';
import type { EditableRecord } from '../../../dialog/record/record.ts';
import { mayBeRefusal } from '../../../policy/reach/entry.ts';
import { flat, H, type SipMessage } from '../../../sip/index.ts';
import type { BalanceTurns } from '../server-load/balance-turns.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import { TIMER_C_MS } from '../../calls/ringing/outgoing-invite.ts';
import { withHeader } from '../../calls/replaced-calls.ts';
import { allowingTransfers } from '../../calls/transferred-calls.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { TriedServer } from '../../cluster/server-messages.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { Diagnoses } from '../../cdr/diagnosis/diagnoses.ts';
import type { InviteSigns } from '../../cdr/diagnosis/signs.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import type { Credentials } from '../../routing/targets/credentials.ts';
import { LogIn, type LogInStep } from '../../routing/targets/log-in.ts';
import type { Balancing } from '../../routing/next-hop/next-hop.ts';
import { pathToPhone, type PhonePathsParts } from '../../routing/next-hop/phone-paths.ts';
import { isForFlow } from '../../routing/location/outbound.ts';
import { firstLimit, shiftedLimits, type TimeLimits } from '../../routing/routes/time-limits.ts';
import type { CallResults } from '../../routing/paths/call-results.ts';
import { SILENCE_LIMIT_MS } from '../../transactions/path-walk.ts';
import type { ClientRequest } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import { isLarge } from '../../transactions/large-requests.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import {
  UNREGISTERED_ACCOUNT,
  CANCELLED,
  CREDENTIALS_REJECTED,
  NO_MEDIA_RELAY,
  SERVERS_FULL,
  unanswered,
  withoutAddress,
} from './call-failures.ts';
import type { ExclusiveInvite } from './exclusive-invite.ts';
import type { Forks } from '../../calls/ringing/forks.ts';
import { InviteAttempt } from '../../calls/ringing/invite-attempt.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';
import { recoverCallee, type LostGatewayParts } from './lost-gateway.ts';
import type { RequestTargets } from './request-targets.ts';
import { SearchNotes } from './search-notes.ts';

/** The caller's side of a new call, which is told how the search goes. */
export interface SearchUser {
  /** Called before each INVITE to a callee. The user calls `send` when the INVITE may leave, and may change it. */
  beforeSending(invite: ClientRequest, send: (invite: ClientRequest) => void): void;
  /** Changes a further request to a callee as `beforeSending` has changed its INVITE. */
  editRequest?(text: string): string;
  /** A provisional response other than 100, or a 2xx. */
  progressed(response: SipMessage): void;
  /** A final response that is for the caller. */
  refused(response: SipMessage): void;
  /** An address has run out of time, or has been cancelled after the loss of its gateway. */
  timedOut?(): void;

  /** The search has ended without a response for the caller. */
  giveUp(end: CallEnd): void;
  /** Another pod goes on with the call. */
  withdraw(): void;
}

/** The call whose callee is sought. */
export interface SearchStart {
  readonly call: Call;
  readonly targets: RequestTargets;
  readonly exclusive: Pick<ExclusiveInvite, 'beforeFinal' | 'mayBeTakenOver'>;
  readonly forks: Forks;
  readonly user: SearchUser;
  /** The INVITE for the callee, without what differs between addresses. */
  readonly invite: SipMessage;
}

export interface CalleeSearchParts extends LostGatewayParts, PhonePathsParts {
  readonly callResults: CallResults;
  readonly calls: Calls;
  readonly credentials: Credentials;
  readonly diagnoses: Diagnoses;
  readonly gateways: GatewayPods;
  readonly knownTargets: KnownTargets;
  readonly listeners: Listeners;
  readonly media: MediaSessions;
  readonly stalled: StalledPods;
  readonly transactions: Transactions;
  readonly turns: BalanceTurns;
}

/** Sends the INVITE of a new call to one address after the other, and answers their challenges, until one takes or refuses it. */
export class CalleeSearch {
  readonly #runtime: Runtime;
  readonly #parts: CalleeSearchParts;
  readonly #start: SearchStart;
  readonly #notes: SearchNotes;
  /** The INVITE with the offer for the present address. */
  #invite: SipMessage;
  #current: InviteAttempt | undefined;
  /** The time limits of an INVITE that is written, and not yet sent. */
  #nextLimits: TimeLimits | undefined;
  /** Set while the present address is tried once more, through another pod. */
  #secondTry: Flow | undefined;
  #invitesSent = 0;
  #lastFailure = '';
  /** The last INVITE that has got a provisional response. */
  #proceeding: InviteAttempt | undefined;

  constructor(runtime: Runtime, parts: CalleeSearchParts, start: SearchStart) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#start = start;
    this.#invite = start.invite;
    this.#notes = new SearchNotes(runtime.decisions, parts.connections, start.call.record);
  }

  /** The last INVITE that was sent. */
  get current(): InviteAttempt | undefined {
    return this.#current;
  }

  get invitesSent(): number {
    return this.#invitesSent;
  }

  /** Status code and reason phrase of the last final response other than a 2xx; '' if there was none. */
  get lastFailure(): string {
    return this.#lastFailure;
  }

  /** What the diagnosis has to know about the last INVITE. */
  get signs(): InviteSigns {
    const sent = this.#current?.start.sent;
    const isDatagram = sent?.flow.transport === 'UDP' && !this.#start.call.record.wasSentOverTcp;
    return { hasResponse: this.#proceeding === this.#current, isLarge: isDatagram && isLarge(sent.text) };
  }

  /**
   * The tried servers and their limits, for the replica of a call with `timeouts`, so that another pod neither goes
   * back to a server nor restarts its time.
   */
  get tried(): TriedServer[] | undefined {
    const { call, targets } = this.#start;
    const limits = this.#nextLimits ?? this.#current?.limits;
    if (!targets.hasTimeouts) return undefined;
    const { monotonicMs, wallMs } = this.#runtime;
    const sinceStart = shiftedLimits(limits ?? {}, wallMs() - call.record.createdMs - monotonicMs());
    return targets.servers.map((server, index, all) =>
      index === all.length - 1 ? { ...server, ...sinceStart } : server,
    );
  }

  start(): void {
    this.#tryNext(withoutAddress(this.#start.targets.current));
  }

  /**
   * Leaves a lost server for the next address, or gives up with `end`. After a provisional response, only Timer C would
   * otherwise end the wait.
   */
  leaveServer(end: CallEnd | undefined): void {
    const { targets, user } = this.#start;
    const attempt = this.#current;
    if (attempt?.invite.isProceeding !== true || attempt.isAbandoned) return;
    if (targets.hasNext) {
      attempt.abandon();
      this.#notes.lost(attempt.start.address);
      this.#noteFailure('unreachable', 503);
      this.#tryNext(unanswered(503));
    } else if (end) {
      user.giveUp(end);
    }
  }

  #noteFailure(outcome: FailedAttempt['outcome'], status: number, cause = 0): void {
    this.#parts.writer.edit(this.#start.call, (record) => {
      noteFailedAttempt(record, { outcome, status, cause: cause || undefined }, this.#runtime.wallMs());
    });
  }

  /** Tries the next address. If there is none, the call ends as `end` says. */
  #tryNext(end: CallEnd): void {
    const { call, targets, user } = this.#start;
    if (isHungUp(call)) {
      user.giveUp(CANCELLED);
      return;
    }
    if (this.#current?.dialog === call) this.#current.dialog = this.#parts.writer.edit(call, withOwnCallee);
    countWithTarget(this.#parts.calls, call, targets);
    // After ringing without an answer, the target's other addresses are skipped, so that nobody hears the same call
    // ring again.
    if (end.status === 408 && targets.hasRung) this.#try(undefined, end);
    else if (targets.balancing) this.#awaitTurn(targets.balancing, end);
    else this.#try(targets.nextAddress(), end);
  }

  #try(address: CalleeStart | undefined, end: CallEnd, why?: string): void {
    const { targets, user } = this.#start;
    this.#secondTry = undefined;
    const limits = address && targets.limitsAt(address);
    // The time may have run out during a failover.
    if (limits && firstLimit(limits) <= this.#runtime.monotonicMs()) {
      this.#timeOut(address, limits);
      return;
    }
    if (address) this.#parts.diagnoses.trying(this.#start.call.record, this.#current && this.signs);
    if (address) this.#notes.trying(address, why);
    else if (targets.current.hops.length === 0) this.#notes.noAddress(targets.current);
    if (address) this.#send(address, new LogIn(this.#parts.credentials), end, limits);
    else if (targets.turn()) this.#tryNext(end);
    else user.giveUp(end);
  }

  #awaitTurn(balancing: Balancing, end: CallEnd): void {
    const { call, targets, user } = this.#start;
    const choose = (): void => {
      if (call.phase.name !== 'ringing') return;
      const next = isHungUp(call) ? undefined : targets.nextBalanced(balancing);
      if (!next) user.giveUp(CANCELLED);
      else if (next.hop) this.#try(next.hop, end, next.why);
      else if (next.reason === 'order') this.#try(undefined, end);
      else this.#overflow(next.reason === 'key at full server', this.#invitesSent === 0 ? SERVERS_FULL : end);
    };
    this.#parts.turns.take({ key: balancing.key, settings: balancing.settings, choose });
  }

  #overflow(isBound: boolean, end: CallEnd): void {
    const { targets, user } = this.#start;
    this.#notes.full(targets.current, isBound);
    if (targets.overflow(isBound)) this.#tryNext(end);
    else user.giveUp(end);
  }

  /**
   * Sends the INVITE to an address, with the SDP from the media relay if there is one. If the pod has no listener for
   * the address, it goes on with `#tryNext(end)`.
   */
  #send(address: CalleeStart, logIn: LogIn, end: CallEnd, limits: TimeLimits | undefined): void {
    const { call, user } = this.#start;
    const hop = this.#parts.listeners.newHop(address.listener, address.transport);
    if (!hop) {
      this.#tryNext(end);
      return;
    }
    this.#parts.media.offerTo(call, address, this.#invite, (invite) => {
      if (invite !== this.#invite && call.phase.name !== 'ringing') return;
      this.#invite = invite ?? this.#invite;
      if (invite) this.#sendOver(hop, address, logIn, limits);
      else user.giveUp(NO_MEDIA_RELAY);
    });
  }

  #sendOver(hop: Hop, address: CalleeStart, logIn: LogIn, limits: TimeLimits | undefined): void {
    const { user } = this.#start;
    hop.credentials = logIn.credentials;
    const sent = this.#writeInvite(address, hop);
    this.#nextLimits = limits;
    const writtenMs = limits && this.#runtime.monotonicMs();
    user.beforeSending(sent, (invite) => {
      // The time of an address does not run while the INVITE waits.
      const left = limits && shiftedLimits(limits, this.#runtime.monotonicMs() - (writtenMs ?? 0));
      this.#open(address, logIn, left, invite);
    });
  }

  #open(address: CalleeStart, logIn: LogIn, limits: TimeLimits | undefined, written: ClientRequest): void {
    const { call, exclusive, forks, targets, user } = this.#start;
    const { registered } = this.#parts.gateways;
    const gateway = registered.podFor(address.target);
    const sent = address.account ? this.#toPhone(written, () => attempt.isWanted) : written;
    const attempt: InviteAttempt = new InviteAttempt(this.#parts, {
      address,
      dialog: call,
      forks,
      logIn,
      sent,
    });
    this.#current = attempt;
    this.#nextLimits = undefined;
    this.#invitesSent++;
    if (sent.flow.way && sent.flow.via) this.#notes.detour(address, sent.flow, gateway !== undefined);
    attempt.watch(SILENCE_LIMIT_MS, () => {
      // Only an INVITE over a connection needs a new attempt: a datagram is retransmitted through whichever pod has
      // registered by now.
      if (sent.flow.transport !== 'UDP' && registered.hasMoved(address.target, gateway))
        this.#callAgain(attempt);
      else if (targets.hasNext || this.#secondTry) this.#silent(attempt);
    });
    if (limits) this.#limit(attempt, limits);
    attempt.send({
      provisional: this.#provisional.bind(this, attempt),
      beforeFinal: exclusive.beforeFinal.bind(exclusive),
      answered: user.progressed.bind(user),
      refused: (response, step) => {
        const goOn = this.#failure.bind(this, attempt, response, step);
        const mayBeForSource = mayBeRefusal(response.status) || response.status >= 500;
        if (step === 'repeat' || !mayBeForSource || targets.hasRung) goOn();
        else this.#followRegistration(attempt, gateway, goOn);
      },
      failed: (cause) => {
        if (cause === 'unusable') this.#failed(attempt, cause);
        else this.#followRegistration(attempt, gateway, this.#failed.bind(this, attempt, cause));
      },
      lostGateway: this.#lostGateway.bind(this, attempt, gateway),
    });
  }

  /** Connects a callee that has picked up while its responses went to a dead pod, and calls any other callee again. */
  #lostGateway(attempt: InviteAttempt, gateway: string | undefined, cause: 'timeout' | 'transport'): void {
    const { call, user } = this.#start;
    const { limits, start } = attempt;
    if (!attempt.isAbandoned) this.#notes.lostGateway(start.address);
    recoverCallee(this.#parts, this.#start, attempt, (isReached) => {
      user.timedOut?.();
      if (limits && firstLimit(limits) <= this.#runtime.monotonicMs()) this.#timeOut(start.address, limits);
      else if (isReached) this.#callAgain(attempt, 'nobody had picked up');
      else this.#followRegistration(attempt, gateway, this.#failed.bind(this, attempt, cause));
    });
    if (isHungUp(call) && !attempt.isAbandoned) user.giveUp(CANCELLED);
  }

  #toPhone(invite: ClientRequest, isWanted: () => boolean): ClientRequest {
    const { call, targets } = this.#start;
    // A registrar that asks for one flow of a phone may have another one to try.
    const mayWait = !targets.hasNext && !isForFlow(this.#invite);
    const callee = call.record.legs[1];
    return { ...invite, flow: pathToPhone(this.#parts, { callee, flow: invite.flow, isWanted, mayWait }) };
  }

  /**
   * Calls an address again if its INVITE may have failed because the registration at its target has moved to another
   * pod, and else calls `otherwise`. `gateway` is the pod that had the registration when the INVITE left.
   */
  #followRegistration(attempt: InviteAttempt, gateway: string | undefined, otherwise: () => void): void {
    const { call } = this.#start;
    const { registered } = this.#parts.gateways;
    const { target } = attempt.start.address;
    if (!registered.decides(target)) {
      otherwise();
      return;
    }
    registered.afterMove(target, () => {
      if (call.phase.name !== 'ringing') attempt.abandon();
      else if (registered.hasMoved(target, gateway)) this.#callAgain(attempt);
      else otherwise();
    });
  }

  /**
   * Sends a new INVITE to the same address, on the way that leads there now. The former INVITE is cancelled if it still
   * rings.
   */
  #callAgain(attempt: InviteAttempt, why = 'another pod has registered there'): void {
    const { call, user } = this.#start;
    const { credentials, writer } = this.#parts;
    // A phone may have been reached over another flow meanwhile.
    const { connectedTo, peer, transport } = call.record.legs[1];
    const address =
      connectedTo === '' ? attempt.start.address : { ...attempt.start.address, connectedTo, peer, transport };
    attempt.abandon();
    if (isHungUp(call)) {
      user.giveUp(CANCELLED);
      return;
    }
    attempt.dialog = writer.edit(call, withOwnCallee);
    this.#notes.callingAgain(address, why);
    // The new INVITE gets the next CSeq, or the server would take it for a loop (RFC 3261 §8.2.2.2).
    writer.edit(call, skipCalleeCSeq);
    this.#secondTry = undefined;
    this.#send(address, new LogIn(credentials), unanswered(503), attempt.limits);
  }

  #silent(attempt: InviteAttempt): void {
    attempt.abandon();
    this.#notes.silent(attempt.start.address, this.#start.targets.hasRung);
    this.#noteFailure('timeout', 408);
    this.#tryNext(unanswered(408));
  }

  /**
   * Sets the time limits of an attempt. A timeout counts like a 408 of the callee (RFC 3261 §16.8): it waits for
   * earlier messages, and until no other pod has the call.
   */
  #limit(attempt: InviteAttempt, limits: TimeLimits): void {
    const { call, exclusive, user } = this.#start;
    const leave = (): void => {
      if (attempt.isFinished || attempt.limits !== limits) return;
      attempt.abandon();
      if (call.phase.name === 'ringing') this.#timeOut(attempt.start.address, limits);
      else user.giveUp(CANCELLED);
    };
    attempt.limit(limits, () => {
      exclusive.beforeFinal({ status: 408 }, () => {
        call.outbox.add(leave);
      });
    });
  }

  #timeOut(address: CalleeStart, limits: TimeLimits): void {
    this.#start.user.timedOut?.();
    this.#notes.late(address, limits);
    this.#noteFailure('timeout', 408);
    this.#start.targets.noteTimeout();
    this.#tryNext(unanswered(408));
  }

  #writeInvite(address: CalleeStart, hop: Hop): ClientRequest {
    const { call, targets } = this.#start;
    const invite = this.#invite;
    const { gateways, writer } = this.#parts;
    const { mayRepeat, replaces } = targets.current;
    writer.change(call, (record) => {
      record.open = [];
      record.isBetweenAttempts = false;
      retargetCall(record, targets.current, address);
    });
    hop.mayRepeat = mayRepeat;
    const { flow, forwarded } = writer.edit(call, (record) => {
      const written = forwardInvite(record, invite, hop);
      applyRequest(record, 0, invite, { ...written, vias: invite.vias, peer: record.legs[0].peer });
      return { flow: gateways.toCallee(record.legs[1], this.#secondTry), forwarded: written };
    });
    const text = allowingTransfers(this.#parts.knownTargets, call, 1, forwarded.text);
    return {
      text: replaces === undefined ? text : withHeader(text, H.Replaces, replaces),
      method: 'INVITE',
      branch: forwarded.branch,
      flow,
      // With these, V8 gives the INVITE the layout of a request within a call.
      account: undefined,
      leg: undefined,
      mayRetransmit: undefined,
    };
  }

  #provisional(attempt: InviteAttempt, response: SipMessage): void {
    const { limits } = attempt;
    this.#proceeding = attempt;
    if (limits?.answerMs === undefined) attempt.watch(TIMER_C_MS, this.#silent.bind(this, attempt));
    if (response.status === 100) return;
    if (limits?.ringingMs !== undefined) this.#limit(attempt, { answerMs: limits.answerMs });
    this.#start.user.progressed(response);
  }

  #failure(attempt: InviteAttempt, response: SipMessage, step: LogInStep): void {
    const { call } = this.#start;
    const { address, logIn } = attempt.start;
    this.#lastFailure = flat(`${String(response.status)} ${response.reason.slice(0, MAX_PHRASE)}`);
    if (step !== 'repeat' && !isHungUp(call))
      this.#noteFailure('rejected', response.status, isdnCauseOf(response));
    if (step === 'relay') {
      if (!this.#tryThroughOtherPod(attempt, response.status)) this.#refused(response);
    } else if (step === 'refused' || isHungUp(call)) {
      if (step === 'refused') this.#notes.credentialsRefused(address);
      this.#tryNext(CREDENTIALS_REJECTED);
    } else {
      // The retry with credentials gets the next CSeq number (RFC 3261 §22.2).
      this.#parts.writer.edit(call, skipCalleeCSeq);
      this.#notes.loggingIn(address);
      this.#send(address, logIn, CREDENTIALS_REJECTED, attempt.limits);
    }
  }

  /**
   * Tries the same address through another pod, since the fault may lie with the path of this pod. `status` is 0 if the
   * INVITE could not be sent. Returns false if no second try is due.
   */
  #tryThroughOtherPod({ limits, start: { address, sent } }: InviteAttempt, status: number): boolean {
    const { call } = this.#start;
    const { callResults, credentials, writer } = this.#parts;
    this.#secondTry = isHungUp(call) ? undefined : callResults.secondTry(sent.flow, status);
    if (!this.#secondTry) return false;
    // The new INVITE gets the next CSeq, or the server would take it for a loop (RFC 3261 §8.2.2.2).
    writer.edit(call, skipCalleeCSeq);
    this.#send(address, new LogIn(credentials), unanswered(503), limits);
    return true;
  }

  #refused(given: SipMessage): void {
    const { call, targets, user } = this.#start;
    const response = targets.screened(given, call.record.legs[0]);
    const isRedirect = response.status < 400;
    if (isHungUp(call)) {
      // Nobody should follow the redirect of a call that is over.
      if (isRedirect) user.giveUp(CANCELLED);
      else user.refused(response);
    } else if (response.status === 487 && this.#start.exclusive.mayBeTakenOver) {
      // The pod that took the call over has cancelled this INVITE, and answers the caller.
      user.withdraw();
    } else {
      const status = targets.after(response);
      // After a redirect, the CSeq is raised, or a server that redirects to itself would see a loop
      // (RFC 3261 §8.2.2.2).
      if (status !== undefined && isRedirect) this.#parts.writer.edit(call, skipCalleeCSeq);
      if (status === undefined) user.refused(response);
      else this.#tryNext({ status, cause: 'rejected' });
    }
  }

  #failed(attempt: InviteAttempt, cause: 'timeout' | 'transport' | 'unusable'): void {
    // After a malformed 2xx, the attempt is abandoned, so that answers from other branches of that INVITE are ended.
    attempt.isAbandoned ||= cause === 'unusable';
    if (cause === 'timeout') this.#notes.silent(attempt.start.address, false);
    else this.#notes.unreachable(attempt.start.address);
    if (cause === 'timeout') this.#noteFailure('timeout', 408);
    else this.#noteFailure('unreachable', 503);
    if (cause === 'transport' && !this.#start.targets.hasNext && this.#tryThroughOtherPod(attempt, 0)) return;
    if (cause === 'transport' && this.#start.targets.current.isAccount) this.#tryNext(UNREGISTERED_ACCOUNT);
    else this.#tryNext(unanswered(cause === 'timeout' ? 408 : 503));
  }
}

/** A record that keeps the present callee when the call gets another one. */
function withOwnCallee(record: EditableRecord): EditableRecord {
  return { ...record, legs: [record.legs[0], { ...record.legs[1] }] };
}

/** Whether the caller has sent a CANCEL, or a BYE in an early dialog. */
export function isHungUp({ record }: Call): boolean {
  return record.hangUp?.by === 0;
}

/** Counts a call with the target that it is sent to. */
export function countWithTarget(calls: Calls, call: Call, { current }: RequestTargets): void {
  if (current.target !== call.record.target) calls.retarget(call, current.target);
}
