import { MemoryBudget } from '../../runtime/memory-budget.ts';
import { clientKey, type SipMessage } from '../../sip/index.ts';
import { SENDER_TIMEOUT_MS } from '../transactions/handles.ts';
import { pendingLimit } from './pending-limit.ts';
import type { PendingRequest } from './pending-request.ts';

interface ForwardedRequest extends PendingRequest {
  pod: string;
  untilMs: number;
  /** If that pod dies, the next owner of the shard goes on with the copy of the ringing call. */
  isCopied: boolean;
  hasProvisional: boolean;
  /** The pod that last sent it back. */
  returnedBy: string | undefined;
}

/**
 * Requests that were forwarded to other pods and are not answered yet. A repeat goes to the same pod. If that pod dies,
 * this one handles the request again, because nobody repeats what came over a stream.
 */
export class ForwardedRequests {
  readonly #byKey = new Map<string, ForwardedRequest>();
  readonly #returnedBy = new WeakMap<SipMessage, string>();
  readonly #limit: number;
  readonly #maxBytes: () => number;
  #bytes = 0;
  /** Until this time, a request that is not in the table may have been forgotten for lack of room, rather than answered. */
  #incompleteUntilMs = -Infinity;

  /** If there are more than `limit`, or they are too long, the oldest are forgotten. */
  constructor(limit: number, memory: MemoryBudget = new MemoryBudget()) {
    this.#limit = limit;
    this.#maxBytes = pendingLimit(memory, () => this.#bytes);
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
  add(pod: string, { request, flow }: PendingRequest, nowMs: number): void {
    const key = request.method === 'ACK' ? undefined : clientKey(request);
    if (key === undefined) return;
    const returnedBy = this.#returnedBy.get(request) ?? this.#byKey.get(key)?.returnedBy;
    this.#forget(key);
    const untilMs = nowMs + SENDER_TIMEOUT_MS;
    this.#byKey.set(key, { pod, request, flow, untilMs, isCopied: false, hasProvisional: false, returnedBy });
    this.#bytes += request.text.length;
    this.#dropOld(nowMs);
  }

  /** The pod that this request was forwarded to before. */
  podOf(request: SipMessage): string | undefined {
    const key = clientKey(request);
    return key === undefined ? undefined : this.#byKey.get(key)?.pod;
  }

  /** Whether this request was forwarded to `pod`, and has had no response. */
  isUnanswered(request: SipMessage, pod: string): boolean {
    const forwarded = this.#byKey.get(clientKey(request) ?? '');
    return forwarded?.pod === pod && !forwarded.hasProvisional;
  }

  /** Notes a response. A final one removes its request. */
  answered(response: SipMessage): void {
    const key = clientKey(response) ?? '';
    const forwarded = this.#byKey.get(key);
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

  /** Standbys have a copy of the call that this INVITE began. */
  copied(key: string): void {
    const forwarded = this.#byKey.get(key);
    if (forwarded) forwarded.isCopied = true;
  }

  /** Removes and returns what was forwarded to a pod. */
  take(pod: string, nowMs: number): PendingRequest[] {
    this.#dropOld(nowMs);
    const taken = [...this.#byKey].filter(([, request]) => request.pod === pod);
    for (const [key] of taken) this.#forget(key);
    return taken.map(([, request]) => request).filter(({ isCopied }) => !isCopied);
  }

  /** The oldest come first. */
  #dropOld(nowMs: number): void {
    for (const [key, { untilMs }] of this.#byKey) {
      if (untilMs > nowMs && this.#byKey.size <= this.#limit && this.#bytes <= this.#maxBytes()) return;
      this.#incompleteUntilMs = untilMs;
      this.#forget(key);
    }
  }

  #forget(key: string): void {
    this.#bytes -= this.#byKey.get(key)?.request.text.length ?? 0;
    this.#byKey.delete(key);
  }
}
