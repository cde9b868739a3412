import { MemoryBudget } from '../../runtime/memory-budget.ts';
import { clientKey, type SipMessage, clientKeyOf, serverKey } from '../../sip/index.ts';
import type { RemoteTransactions } from '../cluster/remote-transactions.ts';
import type { StalledPods } from '../cluster/stalled-pods.ts';
import { beginsCall } from '../proxying/responder.ts';
import { SENDER_TIMEOUT_MS } from '../transactions/handles.ts';
import { pendingLimit } from './pending-limit.ts';
import { POD_WAIT_MS, senderOf, type PendingRequest } from './pending-request.ts';

/** So many open requests of one sender are kept in order. */
const MAX_IN_ORDER = 32;

interface ForwardedRequest extends PendingRequest {
  pod: string;
  untilMs: number;
  /** The stream to that pod on which it was last sent. */
  stream: number;
  /** If that pod dies, the next owner of the shard goes on with the copy of the ringing call. */
  isCopied: boolean;
  hasProvisional: boolean;
  /** The pod that last sent it back. */
  returnedBy: string | undefined;
  /** Whether that pod has said that it has handled all its input; undefined until it is asked. */
  hasCaughtUp?: boolean;
}

/**
 * Requests that were forwarded to other pods and are not answered yet. A repeat goes to the same pod. If that pod dies,
 * this one handles the request again, because nobody repeats what came over a stream.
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

  /** If there are more than `limit`, or they are too long, the oldest are forgotten. */
  constructor(limit: number, remote: RemoteTransactions, memory: MemoryBudget = new MemoryBudget()) {
    this.limit = limit;
    this.#maxBytes = pendingLimit(memory, () => this.#bytes);
    this.#remote = remote;
  }

  get size(): number {
    return this.#byKey.size;
  }

  /** Whether a response to any of them may still come. */
  isAwaited(nowMs: number): boolean {
    this.#dropOld(nowMs);
    return this.#byKey.size > 0;
  }

  /** Adds a request, unless it is an ACK, which has no response. */
  add(pod: string, { request, flow }: PendingRequest, nowMs: number, stream: number): void {
    const key = request.method === 'ACK' ? undefined : clientKey(request);
    if (key === undefined) return;
    const known = this.#byKey.get(key);
    if (known) known.stream = stream;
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

  /** Whether an earlier request of the same sender may still wait at another pod than `pod`: it is recent, or that pod is far behind. */
  hasEarlierElsewhere(request: SipMessage, pod: string, nowMs: number, stalled: StalledPods): boolean {
    return this.#earlier(request).some((each) => {
      if (each.pod === pod || nowMs >= each.untilMs) return false;
      if (nowMs < each.untilMs - SENDER_TIMEOUT_MS + POD_WAIT_MS) return true;
      if (each.hasCaughtUp === undefined) {
        each.hasCaughtUp = false;
        stalled.wait(each.pod, () => (each.hasCaughtUp = true));
      }
      return !each.hasCaughtUp;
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

  /** Notes a response of a pod. A final one removes its request; if it is lost, only that pod can repeat it. */
  answered(response: SipMessage, pod: string): void {
    const key = clientKey(response) ?? '';
    const forwarded = this.#byKey.get(key);
    if (response.status >= 200 && forwarded?.flow.transport === 'UDP')
      this.#remote.add(serverKey(forwarded.request) ?? '', pod);
    if (response.status >= 200) this.#forget(key);
    else if (forwarded) forwarded.hasProvisional = true;
  }

  /**
   * Removes a request that the pod `from` has sent back, so that it does not go to the same pod again. False for a late copy of a request outside
   * dialogs, which would start a second call. `isResumed`: the pod where it rang has died.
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

  /** This pod answers the request itself. */
  giveUp(request: SipMessage): void {
    this.#forget(clientKey(request) ?? '');
  }

  /** The request is not handled again if its pod dies: standbys have a copy of its ringing call, or this was only a retransmission. */
  copied(key: string): void {
    const forwarded = this.#byKey.get(key);
    if (forwarded) forwarded.isCopied = true;
  }

  /** What was forwarded to a pod and has had no response. Over a connection, only a copy of an INVITE brings back a lost refusal. */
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
    this.#dropOld(nowMs);
    const taken = [...this.#byKey].filter(([, request]) => request.pod === pod);
    for (const [key] of taken) this.#forget(key);
    return taken.map(([, request]) => request).filter(({ isCopied }) => !isCopied);
  }

  /** The oldest come first. */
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
