// Every SIP message that reaches the pod, from a socket or from another pod, takes one of three ways:
//
//   a response                 the backlog, unless it is empty -> its transaction
//   a request in a dialog      the backlog, unless it is empty -> `RequestLocator` -> `#act`
//   a request outside dialogs  `Intake`                        -> `RequestLocator` -> `#act`
//
// `#act` passes a request on, answers it, or lets it wait in `SenderQueues`.
//
// Invariants:
//
// 1. The locator decides and the dispatcher acts. No decision is kept: after any wait, the request is located anew.
// 2. While the backlog has tasks, the messages of dialogs queue up behind them. Only the responses of `isUrgent` go ahead.
// 3. A request goes to a call or to another pod only past `#wouldOvertake`.
// 4. An error affects one message.
//
// Example: a BYE reaches pod A, and its token names a shard of B. It is located at B, forwarded, and remembered in `ForwardedRequests`. B dies
// without a response. `retryForwarded` locates the BYE again, and it is held, since the shard has no owner. A takes the shard over,
// `retryHeld` gives the BYE a turn, and it is now located at a call of A.
import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { FrameRange } from '../../../mesh/protocol/index.ts';
import type { SipMessage } from '../../../sip/index.ts';
import { reportFailure, type Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { PHONE_WAIT_MS, type FlowProbes } from '../../routing/location/flow-probes.ts';
import type { NewRequest, NewRequests } from '../requests/new-requests.ts';
import type { RequestMarks } from '../requests/request-marks.ts';
import { acknowledgesStateless, type Answer, type Responder } from '../requests/responder.ts';
import type { ServerEntry } from '../../transactions/handles.ts';
import { acceptsInvite, isValidResponse } from '../../transactions/responses.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Backlog } from '../../transport/backlog.ts';
import type { Flow } from '../../transport/flow.ts';
import type { CallRequests } from './call-requests.ts';
import { type LaterTurns } from './call-requests.ts';
import type { FinalAnswers } from './final-answers.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { ForwardedWith, Forwarder } from './forwarder.ts';
import type { HeldRequests } from './held-requests.ts';
import type { Dispatch, Intake } from './intake.ts';
import { unknownDialog, type RequestLocator } from './locate-request.ts';
import type { LocationNotes } from './location-notes.ts';
import type { MisroutedResponses } from './misrouted-responses.ts';
import { canGoElsewhere, POD_WAIT_MS, senderOf } from './pending-request.ts';
import type { Reception } from './reception.ts';
import type { RequestLimits } from './request-limits.ts';
import {
  mayBeInCall,
  overloaded,
  RESUMABLE,
  TAKEN,
  UNTIL_EARLIER,
  UNTIL_KNOWN,
  type Hold,
  type RequestLocation,
} from './request-location.ts';
import type { OfferOutcomes, RequestOffers } from './request-offers.ts';
import { SenderQueues } from './sender-queues.ts';
import { answerStuckRequests } from './stuck-requests.ts';

export interface DispatcherParts {
  readonly backlog: Backlog;
  readonly finals: FinalAnswers;
  readonly flowProbes: FlowProbes;
  readonly forwarded: ForwardedRequests;
  readonly forwarder: Forwarder;
  readonly held: HeldRequests;
  readonly limits: RequestLimits;
  readonly locator: RequestLocator;
  readonly marks: RequestMarks;
  readonly mesh: MeshView;
  readonly misrouted: MisroutedResponses;
  readonly newCallRequests: (later: LaterTurns) => CallRequests;
  readonly newIntake: (dispatch: Dispatch) => Intake;
  readonly newRequests: NewRequests;
  readonly notes: LocationNotes;
  readonly offers: RequestOffers;
  readonly reception: Reception;
  readonly responder: Responder;
  readonly transactions: Transactions;
}

/** A 503 without Retry-After, which would keep the sender's other requests away, too. */
const UNAVAILABLE_FOR_NOW: Answer = { status: 503, rule: 'unavailable' };

/** Takes every SIP message that reaches the pod, has each request located, and gives it to the part that handles it. */
export class Dispatcher {
  readonly #runtime: Runtime;
  readonly #parts: DispatcherParts;
  readonly #intake: Intake;
  readonly #queues: SenderQueues;
  readonly #callRequests: CallRequests;

  constructor(runtime: Runtime, parts: DispatcherParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    const queues = new SenderQueues(
      { ...parts, runtime },
      {
        take: this.#takeTurn.bind(this),
        refuse: (request, flow) => {
          parts.finals.answer(request, flow, UNAVAILABLE_FOR_NOW);
        },
      },
    );
    this.#intake = parts.newIntake(this.#dispatch.bind(this));
    this.#queues = queues;
    this.#callRequests = parts.newCallRequests({ queues, retry: this.#retry.bind(this) });
    answerStuckRequests(runtime, parts, this.#retry.bind(this));
  }

  /** A message from a socket of this pod. */
  readonly receive = (text: string, flow: Flow): void => {
    this.#guard(() => {
      const { reception } = this.#parts;
      const read = reception.read(text, flow);
      if (!read) return;
      const { request: message, flow: replyFlow } = read.isRequest
        ? reception.accept(read, flow)
        : { request: read, flow };
      if (this.#parts.backlog.isEmpty && !isNew(message)) this.#dispatch(message, replyFlow);
      else this.#dispatchInOrder(message, replyFlow);
    });
  };

  /** A message that the pod `from` forwarded, and what that pod knows of it. */
  receiveForwarded(from: string, text: string, flow: Flow, sent: ForwardedWith = {}): void {
    const { forwarder, reception } = this.#parts;
    const message = reception.parse(text);
    if (message && forwarder.accept(from, { request: message, flow }, sent))
      this.#dispatchInOrder(message, flow);
  }

  /** Whether a request that another pod offers belongs to something here; undefined while this pod cannot tell. */
  hasPlaceFor(text: string, flow: Flow): boolean | undefined {
    const request = this.#parts.reception.parse(text);
    if (request?.isRequest !== true) return false;
    if (this.#intake.isCancelledBy(request)) return true;
    const { kind } = this.#parts.locator.locate(request, flow);
    return kind === 'hold' ? undefined : TAKEN.has(kind);
  }

  /** Locates the held requests of a shard again. */
  retryHeld(shard: string): void {
    this.#queues.wakeShard(shard);
  }

  /** Locates again what was forwarded to a pod that counted as dead. If it `isBack`, it gets the requests again, since its stream may have broken. */
  retryForwarded(pod: string, isBack: boolean): void {
    const { forwarder, marks } = this.#parts;
    for (const { request, flow } of forwarder.leftOpenBy(pod, isBack)) {
      marks.add(request, { isLate: true, isResumed: !isBack && !forwarder.hasRival(pod, request) });
      this.#retry(request, flow);
    }
  }

  /** Locates again the requests that `pod` will not carry out, because they are in these expired frames of a stuck stream. */
  retryExpired(pod: string, frames: FrameRange): void {
    for (const { request, flow } of this.#parts.forwarder.takeExpired(pod, frames))
      this.#retry(request, flow);
  }

  /** Starts the call of an INVITE again that rang at a pod that has died, with the record `former`. False if it cannot go on. */
  resumeInvite(text: string, flow: Flow, former: DialogRecord): boolean {
    const request = this.#parts.reception.parse(text);
    if (request?.isRequest !== true) return false;
    const location = this.#parts.locator.locate(request, flow);
    if (location.kind === 'transaction') return true;
    if (RESUMABLE.has(location.kind)) {
      this.#parts.marks.add(request, { isResumed: true });
      this.#parts.marks.formerRecords.set(request, former);
      this.#act(location, request, flow);
      return true;
    }
    return false;
  }

  /** Handles all messages that only wait for CPU time, because the pod stops. */
  flush(): void {
    this.#parts.backlog.flush();
    this.#intake.flush();
  }

  /** Runs the handler of one message. An exception must not affect other messages. */
  #guard(handle: () => void): void {
    try {
      handle();
    } catch (error) {
      reportFailure(this.#runtime, 'MESSAGE_FAILED', error);
    }
  }

  #takeTurn(request: SipMessage, flow: Flow): void {
    const { held, marks } = this.#parts;
    if (request.toTag === '') marks.checkLate(request, held.waitedMs(request, this.#runtime.monotonicMs()));
    this.#dispatch(request, flow);
  }

  #retry(message: SipMessage, flow: Flow): void {
    this.#guard(this.#dispatch.bind(this, message, flow));
  }

  /** Gives a message to the queue of its kind. */
  #dispatchInOrder(message: SipMessage, flow: Flow): void {
    const { backlog, forwarded, marks } = this.#parts;
    if (message.isRequest && message.method === 'BYE') marks.noteBye(message);
    const run = this.#dispatch.bind(this, message, flow);
    if (isNew(message)) this.#intake.receive(message, flow);
    else if (forwarded.hasReturned(message)) this.#queues.awaitBacklog({ request: message, flow });
    else if (isUrgent(message, flow)) backlog.appendUrgent(run, message.text);
    else backlog.append(run, message.text);
  }

  #receiveResponse(response: SipMessage, flow: Flow): void {
    const { misrouted, transactions } = this.#parts;
    const { drops } = this.#runtime.metrics;
    // The transaction validates a 2xx to an INVITE, so that its call can be ended.
    if (!acceptsInvite(response) && !isValidResponse(response)) drops.inc({ reason: 'invalid_response' });
    else if (!transactions.receiveResponse(response, flow) && !misrouted.forward(response, flow))
      drops.inc({ reason: 'stray_response' });
  }

  #dispatch(message: SipMessage, flow: Flow): void {
    if (!message.isRequest) this.#receiveResponse(message, flow);
    // The ACK of a stateless response is dropped, since no transaction waits for it.
    else if (!acknowledgesStateless(message)) this.#receiveRequest(message, flow);
  }

  #receiveRequest(request: SipMessage, flow: Flow): void {
    if (request.method === 'BYE') this.#parts.marks.noteBye(request);
    const location = this.#parts.locator.locate(request, flow);
    if (this.#wouldOvertake(location, request)) this.#wait(UNTIL_EARLIER, request, flow);
    else if (mayBeInCall(location, request)) this.#act(location, request, flow);
    else if (
      this.#parts.reception.admits(request, flow) &&
      (location.kind === 'refuse' || !this.#parts.responder.repeatRefusal(request, flow))
    )
      this.#act(location, request, flow);
  }

  /** The one rule for order: whether an earlier request of the sender waits here, or at another pod than this request would go to. */
  #wouldOvertake(location: RequestLocation, request: SipMessage): boolean {
    if (request.method === 'ACK' || (location.kind !== 'call' && location.kind !== 'pod')) return false;
    // A request behind a waiting outbox first queues up among the responses of its call. Its order is checked in that
    // turn.
    if (location.kind === 'call' && location.call.outbox.isWaiting) return false;
    if (location.kind === 'pod' && this.#isEarlierOpen(location.call, request)) return true;
    const { forwarder, mesh } = this.#parts;
    const pod = location.kind === 'pod' ? location.pod : mesh.pod;
    return this.#queues.hasEarlier(request) || forwarder.hasEarlierElsewhere(request, pod);
  }

  /**
   * Whether this pod has lost a call while it was passing on an earlier request of the sender. If the receiver rejects its CSeq, that
   * request goes to the new owner, too. A BYE does not wait, since it makes the earlier request needless.
   */
  #isEarlierOpen(call: Call | undefined, request: SipMessage): boolean {
    if (!call?.passing || request.method === 'BYE') return false;
    if (this.#parts.held.waitedMs(request, this.#runtime.monotonicMs()) >= POD_WAIT_MS) return false;
    return [...call.passing].some((each) => senderOf(each) === senderOf(request) && each.cseq < request.cseq);
  }

  #act(location: RequestLocation, request: SipMessage, flow: Flow): void {
    switch (location.kind) {
      case 'transaction':
        this.#receiveAgain(location.server, request, flow);
        return;
      case 'cancel':
        this.#cancel(location.invite, request, flow);
        return;
      case 'call':
        this.#callRequests.receive(location.call, request, flow);
        return;
      case 'pod':
        this.#forward(location, request, flow);
        return;
      case 'hold':
        this.#wait(location, request, flow);
        return;
      case 'newCall':
      case 'standalone':
        this.#start(location, request, flow);
        return;
      case 'offer':
        this.#askOthers(location, request, flow);
        return;
      default:
        this.#parts.finals.finish(location, request, flow);
    }
  }

  /**
   * Gives a retransmitted request to its transaction, and confirms it to the pod that has forwarded it, if that pod
   * will see no response. That is so if it has forwarded only a retransmission, or was passed over as stalled when the
   * 2xx left. The pod would otherwise take the request for unanswered.
   */
  #receiveAgain(server: ServerEntry, request: SipMessage, flow: Flow): void {
    const { forwarder, transactions } = this.#parts;
    const { via } = flow;
    transactions.receiveAgain(server, request, flow);
    if (via !== undefined && (via !== server.flow.via || server.tx.state === 'accepted'))
      forwarder.confirm(via, request, server);
  }

  /**
   * Holds a request. A new request that has waited too long gets 503 instead of timing out, since its sender can try
   * elsewhere.
   */
  #wait(location: Hold, request: SipMessage, flow: Flow): void {
    const { flowProbes, held, notes } = this.#parts;
    if (canGoElsewhere(request) && held.waitedMs(request, this.#runtime.monotonicMs()) > PHONE_WAIT_MS) {
      this.#parts.finals.answer(request, flow, overloaded('unavailable'));
      return;
    }
    if (!held.wasHeld(request)) notes.held(request, location);
    this.#queues.hold({ request, flow }, location);
    flowProbes.start(location.lost);
  }

  #askOthers(location: RequestLocation & { kind: 'offer' }, request: SipMessage, flow: Flow): void {
    const { offers, reception } = this.#parts;
    const act = (next: RequestLocation): void => {
      this.#act(next, request, flow);
    };
    const outcomes: OfferOutcomes = {
      act,
      hold: this.#queues.hold.bind(this.#queues, { request, flow }, UNTIL_KNOWN),
      retry: this.#retry.bind(this, request, flow),
      unknown: () => {
        if (reception.admits(request, flow)) act(unknownDialog(request));
      },
    };
    offers.ask(location, { request, flow }, outcomes);
  }

  #cancel(invite: ServerEntry, cancel: SipMessage, flow: Flow): void {
    this.#parts.responder.respondInTransaction(cancel, flow, 200);
    invite.isCancelled = true;
    invite.cancel?.(cancel);
  }

  #forward(to: RequestLocation & { kind: 'pod' }, request: SipMessage, flow: Flow): void {
    const { forwarded, forwarder, mesh } = this.#parts;
    const stream = mesh.streamTo(to.pod);
    for (const earlier of forwarded.sentBefore(stream, request, to.pod, this.#runtime.monotonicMs()))
      forwarder.forward(to, earlier);
    const isSent = forwarder.forward(to, { request, flow });
    if (isSent) this.#parts.notes.forwarded(request, to.pod);
    else this.#act(to.otherwise, request, flow);
  }

  #start(location: NewRequest, request: SipMessage, flow: Flow): void {
    const { limits, newRequests, transactions } = this.#parts;
    const counted = limits.admits(request, flow) && limits.enter(location.addressee, request, flow);
    if (counted === false) return;
    const { addressee, left } = counted;
    const routed = { ...location, addressee };
    this.#parts.notes.routed(routed, request, flow);
    const server = transactions.openServer(request, flow);
    // A call counts towards its limits until it ends. Any other request counts only towards the rates, so it leaves at
    // once.
    if (!server || location.kind === 'standalone') left();
    if (server) newRequests.begin(routed, server, counted);
  }
}

function isNew(message: SipMessage): boolean {
  return message.isRequest && message.toTag === '';
}

/**
 * Whether a response goes ahead of the backlog: over UDP, the pod would retransmit its request meanwhile, and fall further behind. Failures
 * and responses to BYE keep their place, since they may end the call before earlier requests of their endpoint are handled.
 */
function isUrgent({ isRequest, method, status }: SipMessage, { transport }: Flow): boolean {
  return !isRequest && transport === 'UDP' && status < 300 && method !== 'BYE';
}
