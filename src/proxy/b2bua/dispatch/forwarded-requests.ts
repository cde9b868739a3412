// Remembers the requests that this pod has forwarded to other pods, until their final responses. With this table,
// retransmissions go to the same pod, later requests of a sender do not overtake earlier ones, and a request is handled
// again if its pod dies.

import type { FrameRange } from '../../../mesh/protocol/index.ts';
import { MemoryBudget } from '../../../runtime/memory-budget.ts';
import { clientKey, type SipMessage, clientKeyOf, serverKey } from '../../../sip/index.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { RemoteTransactions } from '../../cluster/remote-transactions.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import { beginsCall } from '../requests/responder.ts';
import { SENDER_TIMEOUT_MS } from '../../transactions/handles.ts';
import { pendingLimit } from './pending-limit.ts';
import { IN_CALL_WAIT_MS, POD_WAIT_MS, senderOf, type PendingRequest } from './pending-request.ts';

/** How many open requests of one sender are tracked to keep their order. */
const MAX_IN_ORDER = 32;
/**
 * If a sender over UDP has not retransmitted its request for this long, the other pod must have answered it from its
 * own socket, in ms.
 */
const QUIET_MS = 10_000;

/** Where a message is on the way to another pod. */
interface StreamPosition {
  readonly stream: number;
  readonly frame: number;
}

interface ForwardedRequest extends PendingRequest {
  pod: string;
  untilMs: number;
  /** The stream to `pod` on which the request was last sent. */
  stream: number;
  /** Where the first copy of the request was sent. All copies are between `first` and the frame `lastFrame`. */
  readonly first: StreamPosition;
  lastFrame: number;
  /** When the endpoint last sent or retransmitted the request. */
  heardMs: number;
  /**
   * The request need not be handled again if `pod` dies, since the shard's next owner goes on with the copy of the
   * ringing call.
   */
  isCopied: boolean;
  hasProvisional: boolean;
  /** The pod that last sent the request back. */
  returnedBy: string | undefined;
  /** Whether `pod` has said that it has handled all its input; undefined until it is asked. */
  hasCaughtUp?: boolean;
}

/** The key of a request in `ForwardedRequests`; undefined for a request that is not kept there. */
export function keyOf(request: SipMessage): string | undefined {
  return request.method === 'ACK' ? undefined : clientKey(request);
}

/**
 * Requests that were forwarded to other pods and are not answered yet. A retransmission goes to the same pod. If that
 * pod dies, this one handles the request again, because an endpoint does not retransmit over a connection.
 */
export class ForwardedRequests {
  limit: number;
  readonly #byKey = new Map<string, ForwardedRequest>();
  readonly #bySender = new Map<string | undefined, Set<ForwardedRequest>>();
  readonly #returnedBy = new WeakMap<SipMessage, string>();
  readonly #maxBytes: () => number;
  readonly #remote: RemoteTransactions;
  #bytes = 0;
  /** Until this time, a request that is not in the table may have been forgotten for lack of room, rather than answered. */
  #incompleteUntilMs = -Infinity;

  /** If there are more than `limit` requests, or they take too much memory, the oldest are forgotten. */
  constructor(limit: number, remote: RemoteTransactions, memory: MemoryBudget = new MemoryBudget()) {
    this.limit = limit;
    this.#maxBytes = pendingLimit(memory, () => this.#bytes);
    this.#remote = remote;
  }

  get size(): number {
    return this.#byKey.size;
  }

  /** Whether a response to any forwarded request may still come. */
  isAwaited(nowMs: number): boolean {
    this.#dropOld(nowMs);
    return this.#byKey.size > 0;
  }

  /** Adds a request, unless it is an ACK, which has no response. */
  add(pod: string, { request, flow }: PendingRequest, nowMs: number, at: StreamPosition): void {
    const { frame, stream } = at;
    const key = keyOf(request);
    if (key === undefined) return;
    const known = this.#byKey.get(key);
    if (known) {
      known.stream = stream;
      known.lastFrame = frame;
    }
    if (known?.pod === pod) return;
    const returnedBy = this.#returnedBy.get(request) ?? known?.returnedBy;
    this.#forget(key);
    const untilMs = nowMs + SENDER_TIMEOUT_MS;
    const added = {
      pod,
      request,
      flow,
      untilMs,
      stream,
      first: at,
      lastFrame: frame,
      heardMs: nowMs,
      isCopied: false,
      hasProvisional: false,
      returnedBy,
    };
    this.#byKey.set(key, added);
    const sender = senderOf(request);
    const open = this.#bySender.get(sender) ?? new Set();
    if (sender !== undefined && open.size < MAX_IN_ORDER) this.#bySender.set(sender, open.add(added));
    this.#bytes += request.text.length;
    this.#dropOld(nowMs);
  }

  /** This pod has sent a copy of a request on its own initiative, in this frame. */
  noteCopy(request: SipMessage, frame: number): void {
    const known = this.#byKey.get(clientKey(request) ?? '');
    if (known) known.lastFrame = frame;
  }

  /** The sender has repeated a request, so it still waits. */
  noteRepeat(request: SipMessage, nowMs: number): void {
    const known = this.#byKey.get(clientKey(request) ?? '');
    if (known) known.heardMs = nowMs;
  }

  /** The pod that this request was forwarded to before; for a CANCEL, its INVITE. */
  podOf({ branch, method }: SipMessage): string | undefined {
    if (this.#byKey.size === 0 || branch === undefined) return undefined;
    return this.#byKey.get(clientKeyOf(branch, method === 'CANCEL' ? 'INVITE' : method))?.pod;
  }

  /** Whether this request was forwarded to `pod`, and has had no response. */
  isUnanswered(request: SipMessage, pod: string): boolean {
    const forwarded = this.#byKey.get(clientKey(request) ?? '');
    return forwarded?.pod === pod && !forwarded.hasProvisional && !forwarded.isCopied;
  }

  /**
   * Whether an earlier request of the same sender may still wait at another pod than `pod`, because it was forwarded
   * recently, that pod is far behind, or the sender still repeats it.
   */
  hasEarlierElsewhere(
    request: SipMessage,
    pod: string,
    nowMs: number,
    { mesh, stalled }: { mesh: MeshView; stalled: StalledPods },
  ): boolean {
    return this.#earlier(request).some((each) => {
      if (each.pod === pod || nowMs >= each.untilMs) return false;
      // A stuck pod is not waited for: what it has not read has expired by the time that another pod has its calls.
      if (mesh.isStuck(each.pod)) return false;
      if (nowMs < each.untilMs - SENDER_TIMEOUT_MS + POD_WAIT_MS) return true;
      if (each.hasCaughtUp === undefined) {
        each.hasCaughtUp = false;
        stalled.wait(each.pod, () => (each.hasCaughtUp = true));
      }
      // A pod that has caught up may still hold the request, as long as its sender repeats it.
      return !each.hasCaughtUp || (mesh.isAlive(each.pod) && nowMs - each.heardMs < QUIET_MS);
    });
  }

  /** The earlier requests of the same sender that a broken stream to `pod` may have lost. A pod that is only slow needs no more copies. */
  sentBefore(stream: number, request: SipMessage, pod: string, nowMs: number): PendingRequest[] {
    this.#dropOld(nowMs);
    return this.#earlier(request).filter((each) => each.pod === pod && each.stream !== stream);
  }

  #earlier(request: SipMessage): ForwardedRequest[] {
    if (this.#bySender.size === 0) return [];
    return [...(this.#bySender.get(senderOf(request)) ?? [])].filter(
      (each) => each.request.cseq < request.cseq && !each.hasProvisional && !each.isCopied,
    );
  }

  /**
   * Notes a response that `pod` has sent. A final response removes its request. Over UDP, the pod is still remembered,
   * since only it can resend that response if it is lost.
   */
  answered(response: SipMessage, pod: string): void {
    const key = clientKey(response) ?? '';
    const forwarded = this.#byKey.get(key);
    if (response.status >= 200 && forwarded?.flow.transport === 'UDP')
      this.#remote.add(serverKey(forwarded.request) ?? '', pod);
    if (response.status >= 200) this.#forget(key);
    else if (forwarded) forwarded.hasProvisional = true;
  }

  /**
   * Removes a request that the pod `from` has sent back, so that it does not go to the same pod again. Returns false
   * for a late copy of a request outside dialogs, which would start a second call. `isResumed` means that the pod where
   * the call rang has died.
   */
  takeBack(request: SipMessage, from: string, isResumed: boolean, nowMs: number): boolean {
    this.#returnedBy.set(request, from);
    const key = clientKey(request);
    if (key === undefined) return true;
    if (request.toTag === '' && !isResumed) {
      const forwarded = this.#byKey.get(key);
      if (!forwarded) return nowMs < this.#incompleteUntilMs;
      if (forwarded.hasProvisional) return false;
      // An earlier copy has come back the same way and gone on to a third pod. This one follows it, like a retransmission.
      if (forwarded.returnedBy === from && forwarded.pod !== from) return true;
    }
    this.#forget(key);
    return true;
  }

  /** Whether another pod has sent this request back. */
  hasReturned(request: SipMessage): boolean {
    return this.#returnedBy.has(request);
  }

  /** Forgets a request, because this pod answers it itself. */
  giveUp(request: SipMessage): void {
    this.#forget(clientKey(request) ?? '');
  }

  /** The request is not handled again if its pod dies: standbys have a copy of its ringing call, or this was only a retransmission. */
  copied(key: string): void {
    const forwarded = this.#byKey.get(key);
    if (forwarded) forwarded.isCopied = true;
  }

  /**
   * The requests that were forwarded to a pod and have had no response. Initial INVITEs over a connection are included
   * even after a provisional response, since only another copy brings back a lost refusal.
   */
  unansweredAt(pod: string): PendingRequest[] {
    return [...this.#byKey.values()]
      .filter((each) => each.pod === pod)
      .filter(
        ({ flow, request }) =>
          this.isUnanswered(request, pod) || (flow.transport !== 'UDP' && beginsCall(request)),
      );
  }

  /** Removes and returns what was forwarded to a pod. */
  take(pod: string, nowMs: number): ForwardedRequest[] {
    return this.#take((each) => each.pod === pod, nowMs);
  }

  /** Removes and returns the requests of which every copy to a pod is in these expired frames of a stream. */
  takeExpired(pod: string, stream: number, { after, upTo }: FrameRange, nowMs: number): PendingRequest[] {
    const isExpired = ({ first, lastFrame }: ForwardedRequest): boolean =>
      first.stream === stream && first.frame > after && lastFrame <= upTo;
    return this.#take((each) => each.pod === pod && isExpired(each), nowMs);
  }

  /** Removes and returns the requests within calls whose senders have waited too long for one of these pods. */
  takeOverdue(pods: readonly string[], nowMs: number): PendingRequest[] {
    return this.#take(({ flow, hasProvisional, heardMs, pod, request, untilMs }) => {
      const isOverdue = request.toTag !== '' && nowMs >= untilMs - SENDER_TIMEOUT_MS + IN_CALL_WAIT_MS;
      const isWaiting = flow.transport !== 'UDP' || hasProvisional || nowMs - heardMs < QUIET_MS;
      return isOverdue && isWaiting && pods.includes(pod);
    }, nowMs);
  }

  #take(isWanted: (request: ForwardedRequest) => boolean, nowMs: number): ForwardedRequest[] {
    this.#dropOld(nowMs);
    const taken = [...this.#byKey].filter(([, request]) => isWanted(request));
    for (const [key] of taken) this.#forget(key);
    return taken.map(([, request]) => request).filter(({ isCopied }) => !isCopied);
  }

  /** Forgets the requests that have timed out, and the oldest ones while the table is over its limits. */
  #dropOld(nowMs: number): void {
    for (const [key, { untilMs }] of this.#byKey) {
      if (untilMs > nowMs && this.#byKey.size <= this.limit && this.#bytes <= this.#maxBytes()) return;
      this.#incompleteUntilMs = untilMs;
      this.#forget(key);
    }
  }

  #forget(key: string): void {
    const known = this.#byKey.get(key);
    if (!known) return;
    const sender = senderOf(known.request);
    const open = this.#bySender.get(sender);
    if (open?.delete(known) && open.size === 0) this.#bySender.delete(sender);
    this.#bytes -= known.request.text.length;
    this.#byKey.delete(key);
  }
}
