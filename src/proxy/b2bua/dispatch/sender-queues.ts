// A request that has been located and cannot go on waits here, in the queue of its sender. A sender is one endpoint of one dialog. A request
// outside dialogs has a queue to itself. Before it is first located, a request only keeps its order of arrival in the backlog: it may be a mere
// retransmission, which must not hold up later requests.
//
// Invariants:
//
// 1. A request enters its queue once. It keeps its place, by CSeq, whatever it waits for next, and leaves when a turn ends without another
//    wait: it has been passed on, offered to other pods, answered or dropped.
// 2. No request is passed on while an earlier one is in its queue (`hasEarlier`). Only ACK and CANCEL pass, since they end an open exchange.
// 3. The backlog, shards and outboxes only say when a turn is due. A held request gets a turn only at the head of its queue, so a burst
//    takes linear time.
// 4. Each wait has a bound on its number: that of the backlog, of the outbox, or of `HeldRequests`. No wait outlasts the sender's timeout.
//
// Example: INFO 2 arrives while its shard has no owner, and is held for the shard. This pod takes the shard over, and `wakeShard` asks the
// backlog for a turn. In that turn the call's outbox waits for a copy, so INFO 2 now waits for the outbox. INFO 3 arrives, and does the same.
// If INFO 2 then has to be held again, INFO 3 finds it ahead, and is held until `earlier`. It gets its turn when INFO 2 leaves.
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { SipMessage } from '../../../sip/index.ts';
import { reportFailure, type Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { SENDER_TIMEOUT_MS } from '../../transactions/handles.ts';
import type { Backlog } from '../../transport/backlog.ts';
import type { Flow } from '../../transport/flow.ts';
import type { HeldRequests } from './held-requests.ts';
import { isOverdue, senderOf, type PendingRequest } from './pending-request.ts';
import type { Hold } from './request-location.ts';

/**
 * How often the head of each queue gets a turn, in ms. Many holds end without an event, when a lease or a time limit
 * runs out.
 */
const REVIEW_MS = 100;

/** What a request waits for. A turn is due if it waits for the backlog. */
type Wait = Hold | { readonly kind: 'backlog' | 'outbox' };

const BACKLOG: Wait = { kind: 'backlog' };
const OUTBOX: Wait = { kind: 'outbox' };

/** What the dispatcher does with the requests. */
export interface Turns {
  /** Locates a request and acts on the result, which may be another wait. */
  take(request: SipMessage, flow: Flow): void;
  /** Answers a request that has been held for too long. */
  refuse(request: SipMessage, flow: Flow): void;
}

interface Entry extends PendingRequest {
  readonly sender: string | undefined;
  readonly sinceMs: number;
  /** What the request waits for; undefined during its turn. */
  waitsFor: Wait | undefined;
}

export interface SenderQueueParts {
  readonly backlog: Backlog;
  readonly held: HeldRequests;
  readonly mesh: MeshView;
  readonly runtime: Runtime;
}

/** The requests that wait at this pod, in the order of each sender. */
export class SenderQueues {
  readonly #parts: SenderQueueParts;
  readonly #turns: Turns;
  /** All waiting requests, in order of arrival. */
  readonly #entries = new Map<SipMessage, Entry>();
  readonly #bySender = new Map<string | undefined, Entry[]>();
  readonly #reviews: RepeatedTask;

  constructor(parts: SenderQueueParts, turns: Turns) {
    this.#parts = parts;
    this.#turns = turns;
    this.#reviews = new RepeatedTask(parts.runtime.wheel, REVIEW_MS, () => {
      // Each review waits in the backlog. Otherwise, reviews that take long would leave no time for other messages.
      if (this.#entries.size > 0) parts.backlog.append(this.#review.bind(this), 'review of the queues');
      return this.#entries.size > 0;
    });
  }

  /** Whether an earlier request of the same sender waits. */
  hasEarlier(request: SipMessage): boolean {
    if (this.#bySender.size === 0 || request.method === 'ACK' || request.method === 'CANCEL') return false;
    return (this.#bySender.get(senderOf(request))?.[0]?.request.cseq ?? Infinity) < request.cseq;
  }

  /** A request that another pod has sent back takes its place at once, and gets its turn after the messages that have arrived before it. */
  awaitBacklog(pending: PendingRequest): void {
    const { backlog } = this.#parts;
    const key = `returned ${pending.request.text}`;
    if (!backlog.has(key)) backlog.append(this.#turn.bind(this, this.#enter(pending, BACKLOG)), key);
  }

  /** Gives a request its turn among the other messages of its call. `admit` reserves that turn, or returns false for lack of room. */
  awaitOutbox(pending: PendingRequest, admit: (wake: () => void) => boolean): void {
    const entry = this.#enter(pending, OUTBOX);
    if (!admit(this.#turn.bind(this, entry))) this.#leave(entry);
  }

  /** Holds a request. It is dropped if there is no room, or if it repeats a held request. */
  hold(pending: PendingRequest, reason: Hold): void {
    const { held, runtime } = this.#parts;
    this.#enter(pending, reason);
    for (const dropped of held.add(pending.request, reason, runtime.monotonicMs())) {
      const entry = this.#entries.get(dropped);
      if (entry) this.#leave(entry);
    }
  }

  /** The owner of a shard has changed, or has become ready. */
  wakeShard(shard: string): void {
    for (const entry of [...this.#entries.values()])
      if (entry.waitsFor?.kind === 'hold' && entry.waitsFor.shard === shard && !this.#expires(entry))
        this.#wake(entry);
  }

  #review(): void {
    for (const entry of [...this.#entries.values()]) {
      const { sender, waitsFor } = entry;
      if (!waitsFor || this.#expires(entry) || waitsFor.kind !== 'hold') continue;
      // A request outside dialogs is woken even if its shard is blocked, since it may go to another shard instead.
      if (sender === undefined || !this.#parts.mesh.isBlocked(waitsFor.shard ?? '')) this.#wake(entry);
    }
  }

  /** Ends a wait that has lasted too long, and returns whether it has. */
  #expires(entry: Entry): boolean {
    const { held, runtime } = this.#parts;
    const { flow, request, sinceMs, waitsFor } = entry;
    const nowMs = runtime.monotonicMs();
    const heldMs = held.waitedMs(request, nowMs);
    const isOfCall = waitsFor?.kind === 'hold' && waitsFor.isUnknown !== true && request.toTag !== '';
    if (waitsFor === BACKLOG) return false;
    if (Math.max(heldMs, nowMs - sinceMs) >= SENDER_TIMEOUT_MS)
      runtime.metrics.drops.inc({ reason: 'held_too_long' });
    else if (isOfCall && isOverdue(request, heldMs)) this.#turns.refuse(request, flow);
    else return false;
    this.#leave(entry);
    return true;
  }

  /** Gives a held request its turn. It goes ahead of the backlog, whose messages have arrived later. */
  #wake(entry: Entry): void {
    if (entry.waitsFor?.kind !== 'hold' || this.hasEarlier(entry.request)) return;
    entry.waitsFor = BACKLOG;
    this.#parts.backlog.resume(this.#turn.bind(this, entry));
  }

  #turn(entry: Entry): void {
    // The request has been dropped meanwhile.
    if (!entry.waitsFor) return;
    this.#endWait(entry);
    try {
      this.#turns.take(entry.request, entry.flow);
    } catch (error) {
      reportFailure(this.#parts.runtime, 'MESSAGE_FAILED', error);
    }
    if (!this.#entries.get(entry.request)?.waitsFor) this.#leave(entry);
  }

  #endWait(entry: Entry): void {
    entry.waitsFor = undefined;
    this.#parts.held.delete(entry.request);
  }

  #enter({ flow, request }: PendingRequest, waitsFor: Wait): Entry {
    const known = this.#entries.get(request);
    if (known) {
      this.#endWait(known);
      known.waitsFor = waitsFor;
      return known;
    }
    const sender = senderOf(request);
    const entry = { request, flow, sender, sinceMs: this.#parts.runtime.monotonicMs(), waitsFor };
    this.#entries.set(request, entry);
    this.#reviews.wake();
    if (sender === undefined) return entry;
    const queue = this.#bySender.get(sender) ?? [];
    queue.splice(placeIn(queue, request.cseq), 0, entry);
    this.#bySender.set(sender, queue);
    return entry;
  }

  #leave(entry: Entry): void {
    if (!this.#entries.delete(entry.request)) return;
    this.#endWait(entry);
    const queue = this.#bySender.get(entry.sender);
    if (!queue) return;
    if (queue[0] !== entry) {
      queue.splice(queue.lastIndexOf(entry, placeIn(queue, entry.request.cseq) - 1), 1);
      return;
    }
    queue.shift();
    const next = queue.at(0);
    if (next) this.#wake(next);
    else this.#bySender.delete(entry.sender);
  }
}

/** The index after the last request with at most this CSeq. */
function placeIn(queue: readonly Entry[], cseq: number): number {
  let [low, high] = [0, queue.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((queue[middle]?.request.cseq ?? Infinity) <= cseq) low = middle + 1;
    else high = middle;
  }
  return low;
}
