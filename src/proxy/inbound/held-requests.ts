import { groupBy } from '../../common/group-by.ts';
import { tokenOfUri } from '../../dialog/token.ts';
import { MemoryBudget } from '../../runtime/memory-budget.ts';
import type { SipMessage } from '../../sip/index.ts';
import { SENDER_TIMEOUT_MS } from '../transactions/handles.ts';
import { pendingLimit } from './pending-limit.ts';
import { senderOf, type PendingRequest } from './pending-request.ts';

/** A request that has to wait. */
export interface HeldRequest extends PendingRequest {
  /** It matches no known call. Anybody can send such requests. */
  isUnknown?: boolean;
}

/** In a full table, a request of the highest priority displaces one of the lowest. */
const PRIORITY = { beyondCallQuota: 0, outsideDialog: 1, unknown: 2, inCall: 3 } as const;
type Priority = (typeof PRIORITY)[keyof typeof PRIORITY];

/** How much of each call has the highest priority, in bytes: everyone who was ever called has a valid token. */
const CALL_QUOTA_BYTES = 16_384;
/** A request takes at least this much of that quota. */
const MIN_REQUEST_BYTES = 2_048;
/** Unknown requests may take only this share of the table. */
const UNKNOWN_SHARE = 0.5;

/** The held requests of one shard. */
interface Queue {
  readonly shard: string;
  readonly senders: Set<string>;
  /** By text, so that a request is held once however often its sender repeats it. */
  readonly entries: Map<string, Entry>;
  /** How much of its quota each call has used. */
  readonly callBytes: Map<string, number>;
  /** The Call-IDs of its INVITEs outside dialogs. */
  readonly newCalls: Set<string>;
}

interface Entry {
  readonly held: HeldRequest;
  readonly priority: Priority;
  readonly queue: Queue;
}

type DropReason = 'held_limit' | 'held_too_long';

/** Requests that wait because nobody can act for their shard at the moment (design §4). Bounded in number, size and time. */
export class HeldRequests {
  /** Requests that are held beyond a lowered limit stay. */
  limit: number;
  readonly #byShard = new Map<string, Queue>();
  /** All held requests of one sender wait in one queue. `cseq` is the lowest. */
  readonly #bySender = new Map<string | undefined, { queue: Queue; cseq: number }>();
  /** The requests of each sender that are held no more, but have not had their turn yet. */
  readonly #released = new Map<string | undefined, Set<SipMessage>>();
  readonly #byPriority = [new Set<Entry>(), new Set<Entry>(), new Set<Entry>(), new Set<Entry>()] as const;
  /** A request that is held again keeps its first deadline. */
  readonly #deadlines = new WeakMap<SipMessage, number>();
  readonly #maxBytes: () => number;
  readonly #dropped: (reason: DropReason) => void;
  #count = 0;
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
    return this.#count;
  }

  get isIdle(): boolean {
    return this.#count + this.#released.size === 0;
  }

  /** Holds a request, or drops it if there is no room. */
  hold(shard: string, held: HeldRequest, nowMs: number): void {
    const { request } = held;
    const sender = senderOf(request);
    const queue = this.#bySender.get(sender)?.queue ?? this.#byShard.get(shard) ?? newQueue(shard);
    if (queue.entries.has(request.text)) return;
    const call = quotaKeyOf(request);
    const callBytes = (queue.callBytes.get(call) ?? 0) + Math.max(request.text.length, MIN_REQUEST_BYTES);
    const priority = priorityOf(held, callBytes);
    if (!this.#makeRoom(priority)) {
      this.#dropped('held_limit');
      return;
    }
    if (priority === PRIORITY.inCall) queue.callBytes.set(call, callBytes);
    if (request.method === 'INVITE' && request.toTag === '') queue.newCalls.add(request.callId);
    if (!this.#deadlines.has(request)) this.#deadlines.set(request, nowMs + SENDER_TIMEOUT_MS);
    this.#byShard.set(queue.shard, queue);
    this.#add({ held, priority, queue });
    if (sender !== undefined) this.#addSender(sender, queue, request.cseq);
  }

  #addSender(sender: string, queue: Queue, cseq: number): void {
    queue.senders.add(sender);
    this.#bySender.set(sender, { queue, cseq: Math.min(cseq, this.#bySender.get(sender)?.cseq ?? cseq) });
  }

  /** Whether an earlier request of the same sender is held, or waits for its turn after that. */
  hasEarlier(request: SipMessage): boolean {
    if (this.isIdle) return false;
    const sender = senderOf(request);
    for (const { cseq } of this.#released.get(sender) ?? []) if (cseq < request.cseq) return true;
    return (this.#bySender.get(sender)?.cseq ?? Infinity) < request.cseq;
  }

  /** Returns the turn of a request that was taken. Until that has begun, later requests of its sender stay behind it. */
  release(request: SipMessage, handle: () => void): () => void {
    const sender = senderOf(request);
    if (sender === undefined) return handle;
    const waiting = this.#released.get(sender) ?? new Set();
    this.#released.set(sender, waiting.add(request));
    return () => {
      if (waiting.delete(request) && waiting.size === 0) this.#released.delete(sender);
      handle();
    };
  }

  /** Whether the INVITE of a new call is held. */
  hasCall(shard: string, callId: string): boolean {
    return this.#byShard.get(shard)?.newCalls.has(callId) === true;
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

  /** Removes and returns the requests of a shard in order of arrival, and those of one sender by CSeq; expired ones are dropped. */
  take(shard: string, nowMs: number): HeldRequest[] {
    const fresh: HeldRequest[] = [];
    for (const entry of this.#byShard.get(shard)?.entries.values() ?? []) {
      this.#remove(entry);
      if ((this.#deadlines.get(entry.held.request) ?? 0) > nowMs) fresh.push(entry.held);
      else this.#dropped('held_too_long');
    }
    for (const sender of this.#byShard.get(shard)?.senders ?? []) this.#bySender.delete(sender);
    this.#byShard.delete(shard);
    return inOrderOfSenders(fresh);
  }

  get #isFull(): boolean {
    return this.#count >= this.limit || this.#bytes >= this.#maxBytes();
  }

  get #hasRoomForUnknown(): boolean {
    const { size } = this.#byPriority[PRIORITY.unknown];
    return size < UNKNOWN_SHARE * this.limit && this.#unknownBytes < UNKNOWN_SHARE * this.#maxBytes();
  }

  /** Returns whether there is room for a request. For one of the highest priority, others are dropped if necessary. */
  #makeRoom(priority: Priority): boolean {
    if (priority === PRIORITY.unknown && !this.#hasRoomForUnknown) return false;
    if (priority !== PRIORITY.inCall) return !this.#isFull;
    while (this.#isFull) {
      const [lowest] = this.#byPriority.find(({ size }) => size > 0) ?? [];
      if (lowest === undefined || lowest.priority === PRIORITY.inCall) return false;
      this.#remove(lowest);
      this.#dropped('held_limit');
    }
    return true;
  }

  #add(entry: Entry): void {
    const { text } = entry.held.request;
    entry.queue.entries.set(text, entry);
    this.#byPriority[entry.priority].add(entry);
    this.#count++;
    this.#bytes += text.length;
    if (entry.priority === PRIORITY.unknown) this.#unknownBytes += text.length;
  }

  #remove(entry: Entry): void {
    const { text } = entry.held.request;
    entry.queue.entries.delete(text);
    this.#byPriority[entry.priority].delete(entry);
    this.#count--;
    this.#bytes -= text.length;
    if (entry.priority === PRIORITY.unknown) this.#unknownBytes -= text.length;
  }
}

function newQueue(shard: string): Queue {
  return { shard, senders: new Set(), entries: new Map(), callBytes: new Map(), newCalls: new Set() };
}

/** A request that has come back from a pod or an endpoint is held after later ones. They swap places, and all others keep theirs. */
function inOrderOfSenders(all: HeldRequest[]): HeldRequest[] {
  const keyOf = ({ request }: HeldRequest): unknown => senderOf(request) ?? request;
  const lastFirst = all.toSorted((one, other) => one.request.cseq - other.request.cseq).reverse();
  const bySender = groupBy(lastFirst, keyOf);
  return all.map((each) => bySender.get(keyOf(each))?.pop() ?? each);
}

/** The BYEs of a call have a quota of their own, so that an endpoint can hang up after any number of other requests. */
function quotaKeyOf({ callId, method, requestUri }: SipMessage): string {
  const call = tokenOfUri(requestUri)?.id ?? callId;
  return method === 'BYE' ? `BYE ${call}` : call;
}

/** `callBytes`: how much of its quota the call would have used with this request. */
function priorityOf({ isUnknown, request }: HeldRequest, callBytes: number): Priority {
  if (isUnknown === true) return PRIORITY.unknown;
  if (request.toTag === '') return PRIORITY.outsideDialog;
  return callBytes > CALL_QUOTA_BYTES ? PRIORITY.beyondCallQuota : PRIORITY.inCall;
}
