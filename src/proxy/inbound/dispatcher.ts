import type { DialogRecord } from '../../dialog/record.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { H, identifyingPart, parseMessage, SipMessage, clientKey, serverKey } from '../../sip/index.ts';
import { reportFailure, type Runtime } from '../base/runtime.ts';
import type { PodMessage } from '../cluster/pod-message.ts';
import { PHONE_WAIT_MS } from '../phones/flow-probes.ts';
import type { NewRequest } from '../proxying/new-requests.ts';
import { acknowledgesStateless, type Answer } from '../proxying/responder.ts';
import type { ServerEntry } from '../transactions/handles.ts';
import { acceptsInvite, isValidResponse } from '../transactions/responses.ts';
import { responseFlow, type Flow } from '../transport/flow.ts';
import { type CallRequestParts, CallRequests } from './call-requests.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { Forwarder } from './forwarder.ts';
import type { HeldRequests } from './held-requests.ts';
import { unknownDialog, type RequestLocator } from './locate-request.ts';
import type { LocationNotes } from './location-notes.ts';
import type { MisroutedResponses } from './misrouted-responses.ts';
import { canGoElsewhere, isOverdue, type PendingRequest } from './pending-request.ts';
import { mayBeInCall, overloaded, RESUMABLE, TAKEN, type RequestLocation } from './request-location.ts';
import type { StunKeepAlives } from './stun-keep-alives.ts';

/** Dependencies of `Dispatcher`. */
export interface DispatcherParts extends CallRequestParts {
  readonly forwarded: ForwardedRequests;
  readonly forwarder: Forwarder;
  readonly held: HeldRequests;
  readonly locator: RequestLocator;
  readonly misrouted: MisroutedResponses;
  readonly notes: LocationNotes;
  readonly stun: StunKeepAlives;
}

/** What a pod sends along with a request that it forwards. */
export type ForwardedWith = Pick<PodMessage & { kind: 'handle' }, 'binding' | 'isLate' | 'isResumed'>;

/** Requests are held under this name until every pod has said whether it knows them. */
const UNKNOWN_SHARD = '';
/** Without a Retry-After, which would keep the sender's other requests away, too. */
const UNAVAILABLE_FOR_NOW: Answer = { status: 503, rule: 'unavailable' };

/** How often held requests are located again, besides after each change of an owner, in ms. */
const RETRY_HELD_MS = 100;

/** Takes every SIP message that reaches the pod, has each request located, and gives it to the part that handles it. */
export class Dispatcher {
  readonly #runtime: Runtime;
  readonly #parts: DispatcherParts;
  readonly #retries: RepeatedTask;
  readonly #callRequests: CallRequests;

  constructor(runtime: Runtime, parts: DispatcherParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#callRequests = new CallRequests(runtime, parts, {
      hold: this.#hold.bind(this),
      retry: this.#retry.bind(this),
    });
    const { backlog, held, mesh } = parts;
    const retryAll = (): void => {
      for (const shard of held.shards()) this.retryHeld(shard, mesh.isBlocked(shard));
    };
    this.#retries = new RepeatedTask(runtime.wheel, RETRY_HELD_MS, () => {
      // Each round waits for its turn. Otherwise, rounds that take long would leave no time for other messages.
      backlog.append(retryAll, 'retry held requests');
      return held.size > 0;
    });
  }

  /** A message from a socket of this pod. */
  readonly receive = (text: string, flow: Flow): void => {
    this.#guard(() => {
      const { floodGuard, listeners, stun } = this.#parts;
      if (stun.receive(text, flow)) return;
      if (floodGuard.drops(text, flow)) {
        this.#parts.notes.banned(text);
        return;
      }
      const message = this.#parse(text, flow);
      if (!message || (!message.isRequest && this.#parts.sharedConnections.passBack(message, flow))) return;
      this.#runtime.decisions.tap?.parsed?.(message);
      const replyFlow = message.isRequest
        ? responseFlow(message, flow, listeners.reachOf(flow.listener))
        : flow;
      if (this.#parts.backlog.isEmpty) this.#dispatch(message, replyFlow);
      else this.#dispatchInOrder(message, replyFlow);
    });
  };

  /** A message that the pod `from` forwarded, and what that pod knows of it. */
  receiveForwarded(from: string, text: string, flow: Flow, sent: ForwardedWith = {}): void {
    const { binding, isResumed } = sent;
    const message = this.#parse(text);
    if (!message) return;
    const nowMs = this.#runtime.monotonicMs();
    const hasReturned = message.isRequest && flow.via === undefined;
    if (hasReturned && !this.#parts.forwarded.takeBack(message, from, isResumed === true, nowMs)) {
      this.#runtime.metrics.drops.inc({ reason: 'returned_late' });
      return;
    }
    if (binding) this.#parts.phones.received(message, binding);
    this.#parts.marks.add(message, sent);
    // The pod that had the request has let go of it, or is gone.
    if (isResumed === true && message.toTag !== '') this.#parts.remote.delete(serverKey(message) ?? '');
    this.#dispatchInOrder(message, flow);
  }

  /** Whether a request that another pod offers belongs to something here; undefined while this pod cannot tell. */
  hasPlaceFor(text: string, flow: Flow): boolean | undefined {
    const request = this.#parse(text);
    if (request?.isRequest !== true) return false;
    const { kind } = this.#parts.locator.locate(request, flow);
    return kind === 'hold' ? undefined : TAKEN.has(kind);
  }

  /** Locates the held requests of a shard again. Those that belong to calls keep waiting if the shard `isBlocked`. */
  retryHeld(shard: string, isBlocked = false): void {
    const nowMs = this.#runtime.monotonicMs();
    const released: (() => void)[] = [];
    for (const held of this.#parts.held.take(shard, nowMs))
      if (held.request.toTag === '') this.#retryNew(held, nowMs);
      else if (
        held.isUnknown !== true &&
        isOverdue(held.request, this.#parts.held.waitedMs(held.request, nowMs))
      )
        this.#answer(held.request, held.flow, UNAVAILABLE_FOR_NOW);
      else if (isBlocked) this.#parts.held.hold(shard, held, nowMs);
      else released.push(this.#dispatch.bind(this, held.request, held.flow));
    this.#parts.backlog.prepend(released);
  }

  /** Locates again what was forwarded to a pod that counted as dead. If it `isBack`, it gets the requests again, since its stream may have broken. */
  retryForwarded(pod: string, isBack: boolean): void {
    for (const { request, flow } of this.#parts.forwarder.leftOpenBy(pod, isBack)) {
      this.#parts.marks.add(request, { isLate: true, isResumed: !isBack });
      this.#retry(request, flow);
    }
  }

  /** Starts the call of an INVITE again that rang at a pod that has died, with the record `former`. False if it cannot go on. */
  resumeInvite(text: string, flow: Flow, former: DialogRecord): boolean {
    const request = this.#parse(text);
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

  /**
   * Of a string with unreadable lines, only what identifies it, so that its sender gets 400. `source` is left out for what
   * another pod has received and marked with its source.
   */
  #parse(text: string, source?: Flow): SipMessage | undefined {
    const message = parseMessage(text, source);
    if (message instanceof SipMessage)
      return source ? this.#parts.trustBoundary.admit(message, source.listener) : message;
    this.#runtime.metrics.drops.inc({ reason: message.code });
    this.#parts.notes.malformed(text, message.code);
    if (source && !this.#parts.floodGuard.admits(source)) return undefined;
    const part = parseMessage(identifyingPart(text, message.code) ?? '', source);
    return part instanceof SipMessage ? part : undefined;
  }

  /** Runs the handler of one message. An exception must not affect other messages. */
  #guard(handle: () => void): void {
    try {
      handle();
    } catch (error) {
      reportFailure(this.#runtime, 'MESSAGE_FAILED', error);
    }
  }

  #retryNew({ flow, request }: PendingRequest, nowMs: number): void {
    this.#parts.marks.checkLate(request, this.#parts.held.waitedMs(request, nowMs));
    this.#retry(request, flow);
  }

  #retry(message: SipMessage, flow: Flow): void {
    this.#guard(this.#dispatch.bind(this, message, flow));
  }

  /** Queues a message, except for a request outside dialogs: its sender would repeat it, and a Service may lead the repeat to another pod. */
  #dispatchInOrder(message: SipMessage, flow: Flow): void {
    const { backlog } = this.#parts;
    const run = this.#dispatch.bind(this, message, flow);
    if (message.isRequest && message.toTag === '') run();
    else if (isUrgent(message, flow)) backlog.appendUrgent(run, message.text);
    else backlog.append(run, message.text);
  }

  #receiveResponse(response: SipMessage, flow: Flow): void {
    const { misrouted, transactions } = this.#parts;
    const { drops } = this.#runtime.metrics;
    // The transaction validates a 2xx to an INVITE, so that its call can be ended.
    if (!acceptsInvite(response) && !isValidResponse(response)) drops.inc({ reason: 'invalid_response' });
    else if (!transactions.receiveResponse(response) && !misrouted.forward(response, flow))
      drops.inc({ reason: 'stray_response' });
  }

  #dispatch(message: SipMessage, flow: Flow): void {
    if (!message.isRequest) this.#receiveResponse(message, flow);
    // Nothing waits for the ACK of a response without a transaction.
    else if (!acknowledgesStateless(message)) this.#receiveRequest(message, flow);
  }

  #receiveRequest(request: SipMessage, flow: Flow): void {
    const location = this.#parts.locator.locate(request, flow);
    if (mayBeInCall(location, request)) this.#act(location, request, flow);
    else if (
      this.#isAdmitted(request, flow) &&
      (location.kind === 'refuse' || !this.#parts.responder.repeatRefusal(request, flow))
    )
      this.#act(location, request, flow);
  }

  /** Counts a request outside calls once, at the pod that it reached. False if its source is banned. */
  #isAdmitted(request: SipMessage, flow: Flow): boolean {
    const { floodGuard, forwarded, held } = this.#parts;
    if (flow.via !== undefined || held.wasHeld(request) || forwarded.hasReturned(request)) return true;
    const isAdmitted = floodGuard.admits(flow, request.get(H.UserAgent));
    if (!isAdmitted) this.#parts.notes.banned(request.text);
    return isAdmitted;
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
      case 'respond':
        if (location.limit) this.#parts.limitReports.add(location.limit, flow.address);
        this.#parts.refreshes.flowFailed(location.failed);
        this.#answer(request, flow, location.answer);
        return;
      case 'routeAnswer':
        this.#runtime.metrics.routeAnswers.inc({ status: String(location.answer.status) });
        this.#answer(request, flow, location.answer);
        return;
      case 'refuse':
        this.#refuse(location, request, flow);
        return;
      case 'drop':
        this.#runtime.metrics.drops.inc({ reason: location.reason });
        this.#parts.notes.dropped(request, location.reason);
    }
  }

  /**
   * A pod that has forwarded only a retransmission sees no response, and must not take the request for unanswered. Nor does one that was
   * passed over as stalled when the 2xx left.
   */
  #receiveAgain(server: ServerEntry, request: SipMessage, flow: Flow): void {
    const { peers, transactions } = this.#parts;
    const { via } = flow;
    transactions.receiveAgain(server, request, flow);
    if (via !== undefined && (via !== server.flow.via || server.tx.state === 'accepted'))
      peers.send(via, { kind: 'copied', key: clientKey(request) ?? '' });
  }

  #answer(request: SipMessage, flow: Flow, answer: Answer): void {
    this.#parts.responder.answer(request, flow, answer, this.#parts.held.wasHeld(request));
  }

  /** The sender of a new request can try elsewhere, so it is not left to time out. */
  #wait(location: RequestLocation & { kind: 'hold' }, request: SipMessage, flow: Flow): void {
    const { flowProbes, held, notes } = this.#parts;
    if (canGoElsewhere(request) && held.waitedMs(request, this.#runtime.monotonicMs()) > PHONE_WAIT_MS) {
      this.#answer(request, flow, overloaded('unavailable'));
      return;
    }
    if (!held.wasHeld(request)) notes.held(request, location);
    this.#hold(location.shard, request, flow, location.isUnknown);
    flowProbes.start(location.lost);
  }

  #hold(shard: string, request: SipMessage, flow: Flow, isUnknown = false): void {
    this.#parts.held.hold(shard, { request, flow, isUnknown }, this.#runtime.monotonicMs());
    this.#retries.wake();
  }

  #askOthers(
    { isTransfer, otherwise }: RequestLocation & { kind: 'offer' },
    request: SipMessage,
    flow: Flow,
  ): void {
    if (isTransfer)
      this.#parts.replaced.ask(request, () => {
        this.#retry(request, flow);
      });
    else if (otherwise) this.#offerBefore(this.#act.bind(this, otherwise, request, flow), request, flow);
    else this.#offer(request, flow);
  }

  #offerBefore(goOn: () => void, request: SipMessage, flow: Flow): void {
    if (!this.#parts.peers.offer(request, flow, { declined: goOn, unanswered: goOn })) goOn();
  }

  #refuse({ answer, reason }: RequestLocation & { kind: 'refuse' }, request: SipMessage, flow: Flow): void {
    if (reason === 'forbidden_source') this.#parts.limitReports.forbid(flow);
    else this.#runtime.metrics.drops.inc({ reason });
    this.#parts.responder.respondStateless(request, flow, answer);
  }

  /** Beyond the limit there is no response: a 481 might end a live call, and the sender repeats the request. */
  #offer(request: SipMessage, flow: Flow): void {
    const { forwarded, limitReports, peers, stalled, ways } = this.#parts;
    const isOffered = peers.offer(request, flow, {
      declined: () => {
        // An INVITE that this pod has forwarded may still wait somewhere, without a transaction.
        const mayFindInvite =
          stalled.areCallsInDoubt || ways.hasOutage || forwarded.podOf(request) !== undefined;
        const mayBeKnown = (request.method === 'CANCEL' && mayFindInvite) || !this.#parts.locator.isSettled;
        if (mayBeKnown) this.#hold(UNKNOWN_SHARD, request, flow, true);
        else if (this.#isAdmitted(request, flow)) this.#act(unknownDialog(request), request, flow);
      },
      unanswered: () => {
        this.#hold(UNKNOWN_SHARD, request, flow, true);
      },
    });
    if (!isOffered) limitReports.add('offer_limit', flow.address);
  }

  #cancel(invite: ServerEntry, cancel: SipMessage, flow: Flow): void {
    this.#parts.responder.respondInTransaction(cancel, flow, 200);
    invite.isCancelled = true;
    invite.cancel?.(cancel);
  }

  #forward(to: RequestLocation & { kind: 'pod' }, request: SipMessage, flow: Flow): void {
    const { forwarded, forwarder } = this.#parts;
    for (const earlier of forwarded.overdue(request, to.pod, this.#runtime.monotonicMs()))
      forwarder.forward(to, earlier);
    const isSent = forwarder.forward(to, { request, flow });
    if (isSent) this.#parts.notes.forwarded(request, to.pod);
    else this.#act(to.otherwise, request, flow);
  }

  #start(location: NewRequest, request: SipMessage, flow: Flow): void {
    const { limits, newRequests, transactions } = this.#parts;
    const entered = limits.admits(request, flow) && limits.enter(location.addressee, request, flow);
    if (entered === false) return;
    const { addressee, left } = entered;
    const routed = { ...location, addressee };
    this.#parts.notes.routed(routed, request);
    const server = transactions.openServer(request, flow);
    // A call counts until it ends, any other request only towards the rate.
    if (!server || location.kind === 'standalone') left();
    const isResumed = this.#parts.marks.isResumed(request);
    if (server) newRequests.begin(routed, server, { isResumed, left });
  }
}

/**
 * Whether a response goes ahead of the backlog: over UDP, the pod would retransmit its request meanwhile, and fall further behind. Failures
 * and responses to BYE keep their place, since they may end the call before earlier requests of their endpoint are handled.
 */
function isUrgent({ isRequest, method, status }: SipMessage, { transport }: Flow): boolean {
  return !isRequest && transport === 'UDP' && status < 300 && method !== 'BYE';
}
