import { clientKey, type SipMessage } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';

/** A request and where it came from. */
export interface PendingRequest {
  request: SipMessage;
  flow: Flow;
}

/** After this time the sender of a request has given up, in ms (timer F, RFC 3261 §17.1.2.2). */
const SENDER_TIMEOUT_MS = 32_000;

/** Maximum length of the text that waits in each of the two tables, in bytes: a request may have 64 KiB. */
const MAX_BYTES = 16 * 1024 * 1024;

/** Requests that wait because nobody can act for their shard at the moment (design §4). Bounded in number and time. */
export class HeldRequests {
  /** By shard and text, so that a request is held once however often its sender repeats it. */
  readonly #byShard = new Map<string, Map<string, PendingRequest>>();
  /** A request that is held again keeps its first deadline. */
  readonly #deadlines = new WeakMap<SipMessage, number>();
  readonly #limit: number;
  readonly #dropped: () => void;
  #count = 0;
  #bytes = 0;

  /** `dropped` is called for each request that is given up. */
  constructor(limit: number, dropped: () => void) {
    this.#limit = limit;
    this.#dropped = dropped;
  }

  get size(): number {
    return this.#count;
  }

  /** `isUnknown`: the request matches no known call. Strangers can send such requests, so they are dropped once half of the room is taken. */
  hold(shard: string, pending: PendingRequest, nowMs: number, isUnknown = false): void {
    const { request } = pending;
    const others = this.#byShard.get(shard) ?? new Map<string, PendingRequest>();
    if (others.has(request.text)) return;
    const share = isUnknown ? 0.5 : 1;
    if (this.#count >= share * this.#limit || this.#bytes >= share * MAX_BYTES) {
      this.#dropped();
      return;
    }
    if (!this.#deadlines.has(request)) this.#deadlines.set(request, nowMs + SENDER_TIMEOUT_MS);
    this.#byShard.set(shard, others.set(request.text, pending));
    this.#count++;
    this.#bytes += request.text.length;
  }

  /** Whether this request was held before. */
  wasHeld(request: SipMessage): boolean {
    return this.#deadlines.has(request);
  }

  /** How long ago this request was first held, in ms; 0 if it never was. */
  waitedMs(request: SipMessage, nowMs: number): number {
    const deadlineMs = this.#deadlines.get(request);
    return deadlineMs === undefined ? 0 : nowMs - (deadlineMs - SENDER_TIMEOUT_MS);
  }

  shards(): string[] {
    return [...this.#byShard.keys()];
  }

  /** Removes and returns the requests of a shard in order of arrival; expired ones are dropped. */
  take(shard: string, nowMs: number): PendingRequest[] {
    const held = [...(this.#byShard.get(shard)?.values() ?? [])];
    this.#byShard.delete(shard);
    this.#count -= held.length;
    for (const { request } of held) this.#bytes -= request.text.length;
    return held.filter(({ request }) => {
      const isFresh = (this.#deadlines.get(request) ?? 0) > nowMs;
      if (!isFresh) this.#dropped();
      return isFresh;
    });
  }
}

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
  #bytes = 0;
  /** Until this time, a request that is not in the table may have been forgotten for lack of room, rather than answered. */
  #incompleteUntilMs = -Infinity;

  /** If there are more than `limit`, or they are too long, the oldest are forgotten. */
  constructor(limit: number) {
    this.#limit = limit;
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
      if (untilMs > nowMs && this.#byKey.size <= this.#limit && this.#bytes <= MAX_BYTES) return;
      this.#incompleteUntilMs = untilMs;
      this.#forget(key);
    }
  }

  #forget(key: string): void {
    this.#bytes -= this.#byKey.get(key)?.request.text.length ?? 0;
    this.#byKey.delete(key);
  }
}
