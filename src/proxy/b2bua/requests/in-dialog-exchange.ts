// Passes one in-dialog request to the other endpoint, and its responses back. Along the way, it updates and replicates
// the record, answers challenges, waits for an endpoint to reconnect, and repairs a 500 that the pod's own CSeq has
// caused.

import { applyNoResponse, type Applied } from '../../../dialog/record/apply.ts';
import { countVersions } from '../../../dialog/sdp/continued-session.ts';
import { hasReferrerLeft, replacementAt } from '../../../dialog/record/either-leg.ts';
import { nextCSeq } from '../../../dialog/messages/epoch-cseq.ts';
import { noteFailedRefer, type ForwardedRequest } from '../../../dialog/messages/forward-request.ts';
import { hasStableContact, viaOver, type LegHop } from '../../../dialog/addresses/hop.ts';
import { endsCall, isReplaced, makesOffer, statusOfWait } from '../../../dialog/messages/in-dialog-check.ts';
import { forgetPassed, notePassed } from '../../../dialog/record/passed-requests.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../../dialog/record/record.ts';
import { standInResponse } from '../../../dialog/messages/stand-in-response.ts';
import { asRelayed } from '../../../dialog/messages/unavailable.ts';
import { formatReason, H, type SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { connectionOf, type AbsentEndpoints } from '../../calls/delivery/absent-endpoints.ts';
import type { Call, WaitingRequest } from '../../calls/call.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import { noteResult } from '../../calls/liveness/call-signs.ts';
import type { CallWriter, Durability } from '../../calls/call-writer.ts';
import { refusesBye, type ByeFailure } from '../../calls/ending/owed-byes.ts';
import type { LegService, LegTransaction, Failure, LegUser } from '../../calls/leg-service.ts';
import { withHeader } from '../../calls/replaced-calls.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import { PHONE_WAIT_MS } from '../../routing/location/flow-probes.ts';
import type { SentRequest } from '../../routing/targets/credentials.ts';
import type { LogIn } from '../../routing/targets/log-in.ts';
import type { NextHops } from '../../routing/next-hop/next-hop.ts';
import type { ClientUser } from '../../transactions/handles.ts';
import { acceptsInvite } from '../../transactions/responses.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import { entersDialog } from './enter-dialog.ts';
import type { RequestMarks } from './request-marks.ts';
import type { ReferTaker } from './request-takers.ts';
import type { Responder } from './responder.ts';
import { judgeUnknown, mayFollowAnswer, type UnknownDialogParts } from './unknown-dialog.ts';

/** How many times one request is sent to the other endpoint at most, each time with a new CSeq. */
const MAX_SENDINGS = 4;

/** Requests that would do harm twice, such as digits or the result of a transfer. */
const CARRIED_OUT_ONCE: ReadonlySet<string> = new Set(['INFO', 'MESSAGE', 'NOTIFY', 'REFER']);

const OWNER_CHECK_MS = 50;

/** A request of an endpoint, and how the pod has passed it on. */
interface PassedRequest {
  readonly from: LegIndex;
  readonly request: SipMessage;
  /** The CSeq with which the request was last sent on the other leg. */
  readonly cseq: number;
  readonly sendings: number;
}

/** What this pod knows of the call's shard. */
interface Ownership {
  /**
   * Whether this pod has the lease. Also true without the lease, if no other pod can have sent a request to the
   * receiver.
   */
  readonly hasLease: boolean;
  /** The call has no owner any more: it was ending at a handover, or the next owner has ended it. */
  readonly hasEnded: boolean;
}

/**
 * What to do about a 500 that a CSeq has caused. `refuse`: the sender gets 491 and tries again. `confirm`: it gets 200,
 * since the call has ended anyway. `repeat`: the request is sent again with the next CSeq. `postpone`: the request
 * waits until the pod has its lease or knows the new owner.
 */
type Remedy = 'refuse' | 'confirm' | 'repeat' | 'postpone';

/** Brings the content of a request to its receiver in another way, and tells `use` whether that has worked. */
export type OtherDelivery = (use: (isDelivered: boolean) => void) => void;

/** A request inside a dialog that may pass. */
export interface ExchangeStart extends LegTransaction {
  /** The request for the other endpoint, without the headers that its leg will set. */
  readonly request: SipMessage;
  /** The Refer-To for the other endpoint, if it differs. */
  readonly referTo: string | undefined;
  /** Removes the blocked Contacts from a redirect. */
  readonly referrals: Pick<ReferTaker, 'screened'>;
  /** Another way to deliver the content, which is tried if the other endpoint refuses the request. */
  readonly deliverOtherwise: OtherDelivery | undefined;
  /** This pod's address as the sender sees it. */
  readonly back: LegHop;
  /** Has the request located again, once this pod has a lease, knows the new owner, or has the callee's 2xx. */
  readonly postpone: () => void;
}

/** A request as it is sent to the other endpoint. */
type Written = Pick<ForwardedRequest, 'branch' | 'text'>;

const UNUSABLE = formatReason({ protocol: 'SIP', cause: 502, text: 'Malformed answer' });
const UNKNOWN = formatReason({ protocol: 'SIP', cause: 481, text: 'Unknown to an endpoint' });

export interface InDialogExchangeParts extends UnknownDialogParts {
  readonly absent: AbsentEndpoints;
  readonly closer: CallCloser;
  readonly gateways: GatewayPods;
  readonly listeners: Listeners;
  readonly marks: RequestMarks;
  readonly media: MediaSessions;
  readonly nextHops: NextHops;
  readonly siteReach: SiteReach;
  readonly legService: LegService;
  readonly responder: Responder;
  readonly runtime: Runtime;
  readonly transactions: Transactions;
  readonly writer: CallWriter;
}

/** One request inside a dialog and its responses: a server transaction on one leg, and a client transaction on the other. */
export class InDialogExchange implements WaitingRequest {
  readonly #runtime: Runtime;
  readonly #parts: InDialogExchangeParts;
  readonly #start: ExchangeStart;
  readonly #logIn: LogIn;

  /** The CSeq with which the request was last sent, and how often it was sent. */
  #cseqOut = 0;
  #sendings = 0;
  /** The request has waited until its receiver connected again. */
  #wasHeld = false;
  #isInterrupted = false;
  /** The pod that was registered at the receiver's target when a BYE left. */
  #gateway: string | undefined;

  constructor(runtime: Runtime, parts: InDialogExchangeParts, start: ExchangeStart) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#start = start;
    this.#logIn = parts.legService.newLogIn();
  }

  /** Finds the next hop, and sends the request there. */
  start(): void {
    this.#withNextHop(this.#forward.bind(this));
  }

  #withNextHop(use: (onward: Flow) => void): void {
    const { call, from } = this.#start;
    const { nextHops } = this.#parts;
    call.outbox.after(nextHops.ofCall.bind(nextHops, call, otherLeg(from)), use);
  }

  interrupt(): void {
    const { request } = this.#start.server;
    if (this.#isInterrupted) return;
    if (request.method === 'BYE') {
      this.#failed('transport');
    } else {
      this.#giveUp();
      this.#refuse(statusOfWait(request));
    }
    this.#isInterrupted = true;
  }

  #forward(onward: Flow): void {
    const { call, from, request, server } = this.#start;
    const { closer, legService, listeners, marks, writer } = this.#parts;
    const hop = listeners.newHop(onward.listener, onward.transport);
    if (!hop || server.isCancelled) {
      this.#parts.media.refused(call, request);
      this.#refuse(503);
      return;
    }
    // The early dialog is selected again, since another phone may have rung while the next hop was looked up.
    entersDialog(this.#parts.writer, call, from, request);
    hop.credentials = this.#logIn.credentials;
    if (request.method === 'BYE') closer.noteBye(call, from, server, marks.noteBye(server.request));
    else if (request.method !== 'INVITE') (call.passing ??= new Set()).add(server.request);
    if (needsSubstitute(this.#start))
      writer.edit(call, (record) => {
        notePassed(record, from, server.request);
      });
    const { applied, branch, cseqOut, text: written } = legService.forward(this.#start, request, hop);
    this.#cseqOut = cseqOut;
    this.#sendings++;
    const { referTo } = this.#start;
    const text = referTo === undefined ? written : withHeader(written, H.ReferTo, referTo);
    const deliver = this.#open.bind(this, { text, branch }, onward);
    if (needsCopy(this.#start)) writer.save(call, 'request', deliver);
    else writer.saveApplied(call, applied, deliver);
  }

  #open(sent: Written, flow: Flow): void {
    const { call, server } = this.#start;
    const { method } = server.request;
    if (method === 'BYE') {
      beginHangUp(this.#parts, this.#start);
      this.#gateway = this.#parts.gateways.registered.podFor(this.#onwardTarget);
    }
    const connection = connectionOf(call.record.legs[otherLeg(this.#start.from)]);
    if (replacementAt(call.record, otherLeg(this.#start.from))) {
      (call.waitingRequests ??= new Set()).add(this);
      call.slot.change?.notify();
    }
    const mayBeEarly = mayFollowAnswer(call, server.request);
    const user = {
      response: (message: SipMessage): void => {
        const answered = { text: sent.text, flow };
        if (message.status !== 481) this.#receiveResponse(message, answered);
        else if (mayBeEarly && method !== 'BYE' && !this.#parts.marks.isResumed(server.request))
          this.#postpone();
        else this.#receiveUnknown(message, answered);
      },
      failed: (cause: Failure): void => {
        if (this.#isInterrupted || (cause === 'transport' && this.#hold(sent, connection))) return;
        this.#failed(cause === 'timeout' ? cause : 'transport');
      },
      unusable: (success: SipMessage): void => {
        if (!this.#isInterrupted) this.#endUnusable(success);
      },
    };
    this.#parts.transactions.legs.inTurn(call.record.legs[otherLeg(this.#start.from)], flow, () => {
      if (!this.#isInterrupted) this.#send(sent, flow, user);
    });
  }

  #send({ branch, text }: Written, flow: Flow, user: LegUser): void {
    const { call, from, server } = this.#start;
    const { absent, legService } = this.#parts;
    const to = otherLeg(from);
    const isOffer = makesOffer(server.request);
    const mayRetransmit = (): boolean => !isOffer || this.#mayOffer();
    if (isOffer && !this.#mayOffer()) return;
    const standIn =
      isOffer && hasReferrerLeft(call.record, to) && standInResponse(text, call.record.legs[to]);
    if (server.isCancelled) this.#failed('transport');
    else if (standIn) this.#answerForReferrer(standIn, user);
    else if (absent.isHolding(call, to)) user.failed('transport');
    else legService.passOn(this.#start, { branch, flow, mayRetransmit, text }, user);
  }

  /**
   * Answers an offer in place of a referrer that has left. The referrer may have left during an offer of its own, whose
   * SDP version the answer must not use again (RFC 3264 §8).
   */
  #answerForReferrer(response: SipMessage, user: ClientUser): void {
    this.#parts.writer.edit(this.#start.call, countVersions);
    user.response(response);
  }

  /**
   * Whether this pod may still pass on an offer or its answer. If it has lost the call, its Contact would undo the
   * re-home, so the request is refused, and the sender tries again at the next owner.
   */
  #mayOffer(): boolean {
    if (this.#start.call.may('relayOffer')) return true;
    this.#runtime.wheel.set(0, () => {
      if (this.#start.server.tx.state !== 'accepted') this.interrupt();
    });
    return false;
  }

  /** Keeps a request that could not be sent until its receiver has connected again. False if it cannot be kept. */
  #hold(sent: Written, connection: string): boolean {
    const { call, server } = this.#start;
    if (this.#wasHeld || server.request.method === 'BYE') return false;
    this.#wasHeld = true;
    const { absent, mesh } = this.#parts;
    const to = otherLeg(this.#start.from);
    const over = (isBack: boolean): void => {
      // The request is also retried if the pod that had the connection is alive: only that pod knows whether the
      // endpoint has connected to it again from the same port.
      const mayBeBack = isBack || mesh.isAlive(call.record.legs[to].connectedTo);
      if (!mayBeBack || call.phase.name === 'ended') this.#failed('transport');
      else
        this.#withNextHop((flow) => {
          this.#open({ ...sent, text: viaOver(sent.text, flow.transport) }, flow);
        });
    };
    const bytes = call.bytes + sent.text.length;
    const untilMs = this.#runtime.monotonicMs() + PHONE_WAIT_MS;
    return absent.hold(call, to, { bytes, connection, untilMs, over });
  }

  #receiveUnknown(response: SipMessage, sent: SentRequest): void {
    const { call, from } = this.#start;
    if (this.#isInterrupted) return;
    judgeUnknown(this.#parts, { call, from, response }, (isPassedOn) => {
      if (isPassedOn) this.#receiveResponse(response, sent);
      else this.interrupt();
    });
  }

  #receiveResponse(response: SipMessage, sent: SentRequest): void {
    const { call, from } = this.#start;
    if (this.#isInterrupted) {
      this.#acceptLate(response);
      return;
    }
    call.noteHeard(otherLeg(from));
    if (response.status === 100) return;
    if (makesOffer(response)) awaitOwner(this.#parts, call);
    if (call.outbox.isWaiting) {
      // Only a response that can recur may be dropped for lack of room, since the transaction reports any other only
      // once.
      const mayRecur = response.status < 200 || acceptsInvite(response);
      call.outbox[mayRecur ? 'admit' : 'add'](this.#receiveResponse.bind(this, response, sent));
      return;
    }
    if (!acceptsInvite(response) || !this.#isOfFormerServer(response)) this.#take(response, sent);
    // The pod acknowledges a 2xx that an endpoint retransmits, and that its former server can no longer acknowledge.
    else this.#acceptLate(response);
  }

  #isOfFormerServer(response: SipMessage): boolean {
    const { call, from, request } = this.#start;
    return isReplaced(call.record, from, request) || isReplaced(call.record, otherLeg(from), response);
  }

  #take(response: SipMessage, sent: SentRequest): void {
    const { call, from, server } = this.#start;
    if (
      server.tx.state === 'accepted' &&
      this.#parts.legService.answers.takeRepeat(call, from, server, response)
    )
      return;
    if (response.status >= 200) this.#stopWaiting();
    if (this.#mend(response)) return;
    const step = this.#logIn.next(response, sent);
    if (step !== 'relay') this.#answerChallenge(step);
    else if (makesOffer(response) && response.status < 300 && !this.#mayOffer()) this.#acceptLate(response);
    else this.#settle(response, sent.flow);
  }

  /** Deals with a refusal that may be due to the cluster, and not to the sender's request; false if there is no sign of that. */
  #mend({ status }: SipMessage): boolean {
    const isChallenge = status === 401 || status === 407;
    if (isChallenge || !refusesBye(status) || !this.#isByeShutOut())
      return status === 500 && this.#mendOrder();
    this.#failed('unregistered');
    return true;
  }

  get #onwardTarget(): string {
    return this.#start.call.record.legs[otherLeg(this.#start.from)].target;
  }

  /** Whether the request ends its call, and may have failed only because its sender was not registered at the target. */
  #isByeShutOut(): boolean {
    const { call, server } = this.#start;
    if (server.request.method !== 'BYE' || !endsCall(call.record, server.request)) return false;
    return this.#parts.gateways.registered.mayHaveShutOut(this.#onwardTarget, this.#gateway);
  }

  #settle(response: SipMessage, onward: Flow): void {
    const { deliverOtherwise, server } = this.#start;
    if (!deliverOtherwise || !refusesOnlyRequest(response)) {
      this.#passOn(response, onward);
      return;
    }
    deliverOtherwise((isDelivered) => {
      this.#forgetPassed();
      if (isDelivered) this.#parts.responder.respond(server, 200);
      else this.#passOn(response, onward);
    });
  }

  #passOn(response: SipMessage, onward: Flow): void {
    const { call, from, server } = this.#start;
    this.#parts.legService.noteResponse(call, otherLeg(from), onward, response);
    // The early dialog is selected again, since another phone may have rung since the request was sent.
    entersDialog(this.#parts.writer, call, from, server.request);
    this.#parts.media.translate(call, otherLeg(from), response, (translated) => {
      this.#deliver(this.#start.referrals.screened(this.#start, asRelayed(translated)));
    });
    if (call.phase.name === 'ended') this.#acceptLate(response);
    if (response.method === 'BYE') this.#parts.closer.cancelEnd(call);
    // Only a 2xx to an INVITE proves that the endpoint has this pod's Contact. After an UPDATE, some endpoints keep the
    // old target.
    if (acceptsInvite(response)) call.slot.offers?.answered(otherLeg(from));
  }

  /** Sends a request again with credentials and the next CSeq number (RFC 3261 §22.2), unless nobody waits for it any more. */
  #answerChallenge(step: 'repeat' | 'refused'): void {
    const { call, from, server } = this.#start;
    const { request } = server;
    if (
      step === 'repeat' &&
      !server.isCancelled &&
      call.phase.name !== 'ended' &&
      entersDialog(this.#parts.writer, call, from, request)
    ) {
      // The first sending is closed in the record, since the receiver takes the retry for a new request.
      this.#parts.writer.edit(call, (record) => applyNoResponse(record, from, request));
      this.#sendAgain();
    } else if (request.method === 'BYE') {
      this.#failed('transport');
    } else {
      this.#giveUp();
      this.#refuse(403);
    }
  }

  /** Acknowledges a 2xx to a re-INVITE whose sender will not, or whose call has ended (RFC 3261 §13.2.2.4). */
  #acceptLate(response: SipMessage): void {
    const { call, from } = this.#start;
    if (isReplaced(call.record, otherLeg(from), response)) return;
    if (acceptsInvite(response)) this.#parts.legService.acknowledge(call, otherLeg(from), response);
  }

  #deliver(response: SipMessage): void {
    const { back, call, from, request, server } = this.#start;
    const { closer, lateByes, legService } = this.#parts;
    const { status } = response;
    if (status >= 300) this.#noteRefusal();
    const { applied, text } = legService.forwardResponse(
      call,
      from,
      { response, request, vias: request.vias },
      back,
    );
    if (status >= 200) noteResult(call, otherLeg(from), server.request, status);
    legService.respond(this.#start, { status, text, durability: durabilityOf(applied) }, () => {
      if (call.record.passed && status >= 200) this.#forgetPassed();
    });
    if (!applied.ends) return;
    if (status === 481) lateByes.note(call, otherLeg(from));
    if (request.method === 'BYE') closer.close(call, 'bye');
    else closer.close(call, 'left', UNKNOWN);
  }

  #noteRefusal(): void {
    const { call, from, request } = this.#start;
    this.#parts.media.refused(call, request);
    this.#parts.writer.edit(call, (record) => {
      noteFailedRefer(record, from, request);
    });
  }

  #sendAgain(): void {
    const { call, from, request } = this.#start;
    // A replaced server's request is refused, or the new server's leg would take on its CSeq and source.
    if (isReplaced(call.record, from, request)) this.#refuse(statusOfWait(request));
    else this.#withNextHop(this.#forward.bind(this));
  }

  /** Deals with a 500 that is due to the CSeq of this pod, not to the sender's request; false if there is no sign of that. */
  #mendOrder(): boolean {
    const { call, from, server } = this.#start;
    const { mesh, responder } = this.#parts;
    const sent = { from, request: server.request, cseq: this.#cseqOut, sendings: this.#sendings };
    const { id, shard } = call.record;
    const remedy = remedyFor500(call, sent, {
      hasLease: this.#parts.siteReach.isOnlySender(call.record, otherLeg(from)),
      hasEnded: mesh.hasEnded(shard, id),
    });
    if (remedy === undefined) return false;
    this.#giveUp();
    if (remedy === 'refuse') {
      responder.respond(server, 491);
    } else if (remedy === 'confirm') {
      responder.respond(server, 200);
      if (call.phase.name !== 'ended') this.#parts.closer.close(call, 'bye');
    } else if (remedy === 'repeat') {
      this.#sendAgain();
    } else {
      if (server.request.method === 'BYE') this.#parts.closer.cancelEnd(call);
      call.needsLease = true;
      this.#postpone();
    }
    return true;
  }

  #postpone(): void {
    this.#giveUp();
    this.#parts.transactions.abandon(this.#start.server);
    this.#start.postpone();
  }

  #failed(cause: ByeFailure): void {
    const { call, from, server } = this.#start;
    const { method } = server.request;
    this.#giveUp();
    if (method !== 'BYE' && !server.isCancelled) noteResult(call, otherLeg(from), server.request, 408);
    if (method === 'BYE') {
      finishUndelivered(this.#parts, this.#start, this.#isByeShutOut() ? 'unregistered' : cause);
    } else if (cause === 'timeout' && method !== 'INVITE') {
      // RFC 4320 §4.2: no 408 to a non-INVITE request; its sender has given up by now.
      this.#parts.transactions.abandon(server);
    } else {
      this.#refuse(cause === 'timeout' ? 408 : 503);
    }
  }

  #refuse(status: number): void {
    const { server } = this.#start;
    this.#parts.responder.respond(server, server.isCancelled ? 487 : status);
  }

  /**
   * Ends a call on both legs after a malformed 2xx: one endpoint has changed the session, and the other cannot be shown
   * how.
   */
  #endUnusable({ cseq }: SipMessage): void {
    const { call, from, server } = this.#start;
    const { legService, responder } = this.#parts;
    legService.acknowledge(call, otherLeg(from), { cseq });
    responder.respond(server, 502);
    if (call.phase.name !== 'ended') this.#parts.closer.hangUp(call, { cause: 'lost', reason: UNUSABLE });
  }

  /** The other endpoint will not answer this request. */
  #giveUp(): void {
    const { call, from, server } = this.#start;
    const { changed } = this.#parts.writer.edit(call, (record) =>
      applyNoResponse(record, from, server.request),
    );
    this.#stopWaiting();
    this.#parts.media.refused(call, server.request);
    if (changed) this.#parts.writer.save(call);
    this.#forgetPassed();
  }

  #stopWaiting(): void {
    const { call, server } = this.#start;
    call.waitingRequests?.delete(this);
    if (call.passing?.delete(server.request) && call.passing.size === 0) call.passing = undefined;
  }

  #forgetPassed(): void {
    const { call, from, server } = this.#start;
    const { writer } = this.#parts;
    const hasChanged = writer.edit(call, (record) => forgetPassed(record, from, server.request));
    if (hasChanged && call.phase.name === 'up') writer.save(call);
  }
}

/** How a response is saved. The end of a call is saved by the closer. */
function durabilityOf({ changed, completesOfferAnswer, ends }: Applied): Durability | undefined {
  if (completesOfferAnswer) return 'answer';
  return changed && !ends ? 'soon' : undefined;
}

/**
 * Whether a response refuses only its request. A 408 or 481 says that the whole dialog is gone (RFC 3261 §12.2.1.2).
 */
function refusesOnlyRequest({ status }: SipMessage): boolean {
  return status >= 400 && status !== 408 && status !== 481;
}

/**
 * What to do about a 500, by which an endpoint rejects a CSeq below its last one (RFC 3261 §12.2.2). A later request of this pod may have
 * overtaken this one; without the lease, also one of a new owner (protocol §4). Undefined if the sender gets the 500.
 */
function remedyFor500(
  call: Call,
  passed: PassedRequest,
  { hasEnded, hasLease }: Ownership,
): Remedy | undefined {
  const { phase, record } = call;
  const { cseq, from, request } = passed;
  const ended = request.method === 'BYE' ? 'confirm' : undefined;
  if (phase.name === 'ended') return ended;
  if (phase.name === 'ringing') return undefined;
  const isLast = nextCSeq(record.legs[otherLeg(from)], record.epoch) === cseq + 1;
  if (isLast && hasEnded) return ended;
  if (isLast && hasLease) return undefined;
  if (makesOffer(request)) return 'refuse';
  return hasLease || hasEnded || mayBeOwnFault(call, passed)
    ? repeatUnlessOutdated(record, passed)
    : 'postpone';
}

/**
 * Whether a 500 may only mean that this pod's next request has overtaken the datagram. Without the lease, it takes a
 * second 500 to tell that case from a new owner.
 */
function mayBeOwnFault({ phase, record }: Call, { cseq, from, sendings }: PassedRequest): boolean {
  return phase.name === 'up' && sendings === 1 && record.legs[otherLeg(from)].localCSeq > cseq;
}

function repeatUnlessOutdated(
  record: DialogRecord,
  { from, request, sendings }: PassedRequest,
): Remedy | undefined {
  // The state in a NOTIFY must not replace a newer one.
  const isOutdated = request.method === 'NOTIFY' && record.legs[from].remoteCSeq > request.cseq;
  return isOutdated || sendings >= MAX_SENDINGS ? undefined : 'repeat';
}

/**
 * Whether a request waits until a standby has it. Otherwise the next owner would take its retransmission for a new
 * request, or could not answer it. A BYE never waits, since its timeout does no harm.
 */
function needsCopy(start: ExchangeStart): boolean {
  const { phase, record } = start.call;
  const { method } = start.server.request;
  if (phase.name !== 'up' || record.subscription || method === 'BYE') return false;
  return method === 'INVITE' || CARRIED_OUT_ONCE.has(method) || !reachesNextOwner(start);
}

/**
 * Whether the record must note a request, because the next owner would get no retransmission and would have to answer
 * it unasked. Offers need no such note, since the record has them among its open requests.
 */
function needsSubstitute(start: ExchangeStart): boolean {
  const { phase, record } = start.call;
  const { flow, request } = start.server;
  if (request.method === 'BYE' && flow.transport === 'UDP') return false;
  return phase.name === 'up' && !record.subscription && !makesOffer(request) && !reachesNextOwner(start);
}

/** Whether the sender repeats a request to an address that outlives this pod. */
function reachesNextOwner({ call, from, server }: ExchangeStart): boolean {
  return server.flow.transport === 'UDP' && hasStableContact(call.record.legs[from]);
}

/** Lets the outbox of a call wait a moment if this pod may have lost the call during a pause, and is about to learn that. */
function awaitOwner({ runtime }: InDialogExchangeParts, call: Call): void {
  if (call.outbox.isWaiting || call.phase.name !== 'up' || call.may('repeat')) return;
  call.outbox.after(
    (done) => runtime.wheel.set(OWNER_CHECK_MS, done),
    () => undefined,
  );
}

/**
 * Begins the end of a call whose BYE is about to be passed on. If the other endpoint's site is probably dead, the
 * sender gets its 200 at once.
 */
function beginHangUp(
  { closer, responder, siteReach }: InDialogExchangeParts,
  { call, from, server }: LegTransaction,
): void {
  closer.beginEnd(call);
  if (siteReach.isAway(call.record.legs[otherLeg(from)])) responder.respond(server, 200);
}

/**
 * Ends a call whose BYE could not be delivered. The endpoint that hangs up gets its 200 anyway. The pod keeps trying to
 * reach the other endpoint, which may connect again, wait for a REGISTER, or be beyond a partition that heals.
 */
function finishUndelivered(
  { closer, siteReach, legService, responder }: InDialogExchangeParts,
  { call, from, server }: LegTransaction,
  cause: ByeFailure,
): void {
  const { record } = call;
  responder.respond(server, 200);
  if (!endsCall(record, server.request)) return;
  call.slot.clear();
  // During a partition, the end waits for the lease, or it would win over the call that the caller may have with a new
  // server by now (protocol §11).
  if (call.phase.name === 'ending' && siteReach.mayBeTakenOver(record)) {
    closer.finishUnderLease(call);
    return;
  }
  legService.hangUp(call, otherLeg(from), { reason: record.hangUp?.reason ?? '', after: cause });
  closer.close(call, cause === 'unregistered' ? 'bye' : 'unreachable');
}
