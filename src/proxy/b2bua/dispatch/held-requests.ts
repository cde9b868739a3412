import { tokenOfUri } from '../../../dialog/addresses/token.ts';
import { MemoryBudget } from '../../../runtime/memory-budget.ts';
import type { SipMessage } from '../../../sip/index.ts';
import { pendingLimit } from './pending-limit.ts';
import type { Hold } from './request-location.ts';

/** In a full table, a request of the highest priority displaces one of the lowest. */
const PRIORITY = { beyondCallQuota: 0, outsideDialog: 1, unknown: 2, inCall: 3 } as const;
type Priority = (typeof PRIORITY)[keyof typeof PRIORITY];

/**
 * How many bytes of each call's requests get the highest priority. It is limited since everyone who was ever called has
 * a valid token.
 */
const CALL_QUOTA_BYTES = 16_384;
/** A request takes at least this much of that quota. */
const MIN_REQUEST_BYTES = 2_048;
/** Unknown requests may take only this share of the table. */
const UNKNOWN_SHARE = 0.5;

/** The room that a request takes. */
interface Place {
  readonly request: SipMessage;
  readonly priority: Priority;
  /** The key of the quota of the request's call. */
  readonly quota: string;
}

type DropReason = 'held_limit';

/** Bounds the number and size of the requests that `SenderQueues` holds, and remembers since when each has been held (design §4). */
export class HeldRequests {
  /** The most requests that may be held. If it is lowered, requests that are already held stay. */
  limit: number;
  /** The held requests by their text, so that a request is held once however often its sender retransmits it. */
  readonly #places = new Map<string, Place>();
  readonly #byPriority = [new Set<Place>(), new Set<Place>(), new Set<Place>(), new Set<Place>()] as const;
  /** How much of its quota each call has used. */
  readonly #quotaBytes = new Map<string, number>();
  /** The Call-IDs of the INVITEs that wait for a number table. */
  readonly #withoutTable = new Set<string>();
  /** When each request was first held. A request that comes back from another pod or an endpoint keeps that time. */
  readonly #sinceMs = new WeakMap<SipMessage, number>();
  readonly #maxBytes: () => number;
  readonly #dropped: (reason: DropReason) => void;
  #bytes = 0;
  #unknownBytes = 0;

  /** `dropped` is called for each request that is given up. */
  constructor(
    limit: number,
    dropped: (reason: DropReason) => void,
    memory: MemoryBudget = new MemoryBudget(),
  ) {
    this.limit = limit;
    this.#maxBytes = pendingLimit(memory, () => this.#bytes);
    this.#dropped = dropped;
  }

  get size(): number {
    return this.#places.size;
  }

  /** Finds room for a request. Returns the requests to drop: those that it displaces, or itself. */
  add(request: SipMessage, reason: Hold, nowMs: number): SipMessage[] {
    if (this.#places.has(request.text)) return [request];
    const quota = quotaKeyOf(request);
    const priority = priorityOf(request, reason, (this.#quotaBytes.get(quota) ?? 0) + quotaBytesOf(request));
    const displaced = priority === PRIORITY.inCall ? this.#makeRoom() : [];
    if (this.#isFull || (priority === PRIORITY.unknown && !this.#hasRoomForUnknown)) {
      this.#dropped('held_limit');
      return [...displaced, request];
    }
    if (reason.until === 'table' && request.method === 'INVITE') this.#withoutTable.add(request.callId);
    if (!this.#sinceMs.has(request)) this.#sinceMs.set(request, nowMs);
    const place = { request, priority, quota };
    this.#places.set(request.text, place);
    this.#byPriority[priority].add(place);
    this.#count(place, 1);
    return displaced;
  }

  /** Frees the room of a request, if it has any. */
  delete(request: SipMessage): void {
    const place = this.#places.size === 0 ? undefined : this.#places.get(request.text);
    if (place?.request !== request) return;
    if (request.method === 'INVITE') this.#withoutTable.delete(request.callId);
    this.#places.delete(request.text);
    this.#byPriority[place.priority].delete(place);
    this.#count(place, -1);
  }

  /** Whether this request or a copy of it is held. */
  has({ text }: SipMessage): boolean {
    return this.#places.size > 0 && this.#places.has(text);
  }

  /** Whether the INVITE of a new call waits for a number table. */
  awaitsTable(callId: string): boolean {
    return this.#withoutTable.has(callId);
  }

  /** Whether this request was held before. */
  wasHeld(request: SipMessage): boolean {
    return this.#sinceMs.has(request);
  }

  /** How long ago this request was first held, in ms; 0 if it never was. */
  waitedMs(request: SipMessage, nowMs: number): number {
    return nowMs - (this.#sinceMs.get(request) ?? nowMs);
  }

  get #isFull(): boolean {
    return this.size >= this.limit || this.#bytes >= this.#maxBytes();
  }

  get #hasRoomForUnknown(): boolean {
    const { size } = this.#byPriority[PRIORITY.unknown];
    return size < UNKNOWN_SHARE * this.limit && this.#unknownBytes < UNKNOWN_SHARE * this.#maxBytes();
  }

  /** Drops requests of lower priorities while the table is full, and returns them. */
  #makeRoom(): SipMessage[] {
    const displaced: SipMessage[] = [];
    while (this.#isFull) {
      const [lowest] = this.#byPriority.find(({ size }) => size > 0) ?? [];
      if (lowest === undefined || lowest.priority === PRIORITY.inCall) break;
      this.delete(lowest.request);
      this.#dropped('held_limit');
      displaced.push(lowest.request);
    }
    return displaced;
  }

  #count({ priority, quota, request }: Place, sign: 1 | -1): void {
    this.#bytes += sign * request.text.length;
    if (priority === PRIORITY.unknown) this.#unknownBytes += sign * request.text.length;
    if (priority !== PRIORITY.inCall) return;
    const bytes = (this.#quotaBytes.get(quota) ?? 0) + sign * quotaBytesOf(request);
    if (bytes > 0) this.#quotaBytes.set(quota, bytes);
    else this.#quotaBytes.delete(quota);
  }
}

function quotaBytesOf({ text }: SipMessage): number {
  return Math.max(text.length, MIN_REQUEST_BYTES);
}

/**
 * The key of the quota that a request counts towards. The BYEs of a call have a quota of their own, so that an endpoint
 * can hang up after any number of other requests.
 */
function quotaKeyOf({ callId, method, requestUri }: SipMessage): string {
  const call = tokenOfUri(requestUri)?.id ?? callId;
  return method === 'BYE' ? `BYE ${call}` : call;
}

/** `callBytes`: how much of its quota the call would have used with this request. */
function priorityOf(request: SipMessage, { isUnknown }: Hold, callBytes: number): Priority {
  if (isUnknown === true) return PRIORITY.unknown;
  if (request.toTag === '') return PRIORITY.outsideDialog;
  return callBytes > CALL_QUOTA_BYTES ? PRIORITY.beyondCallQuota : PRIORITY.inCall;
}
