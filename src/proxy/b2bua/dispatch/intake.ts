// New calls, registrations and other requests outside dialogs come last. A busy pod only parses and queues them, so its sockets stay empty, and
// the messages of existing calls and of the mesh wait behind nothing.
//
// Invariants:
//
// 1. A pod that has lately waited for input queues nothing.
// 2. A queued request is taken at the end of a turn of the event loop that has emptied the sockets and the backlog. A flood that never lets
//    them run empty only slows this down.
// 3. A request is refused before it is located, so the refusal needs no route, call or copy. `LoadControl` chooses the requests to refuse.
// 4. A request that this pod or another one has begun is never queued or refused, and neither is its retransmission.
import { subscriberOf } from '../../../common/ip-address.ts';
import { TokenBucket } from '../../../common/token-bucket.ts';
import { READS_PER_TURN } from '../../../runtime/lag.ts';
import { cancelKey, serverKey, type SipMessage } from '../../../sip/index.ts';
import { LoadControl, type Lane, type Queued } from '../admission/load-control.ts';
import type { OverloadRefusals } from '../admission/overload-refusals.ts';
import type { TransactionLimits } from '../admission/transaction-limits.ts';
import { reportFailure, type Runtime } from '../../base/runtime.ts';
import type { RequestClaims } from '../../calls/ringing/request-claims.ts';
import type { RemoteTransactions } from '../../cluster/remote-transactions.ts';
import type { AwaitedPhones } from '../../routing/location/awaited-phones.ts';
import type { RequestMarks } from '../requests/request-marks.ts';
import type { Responder } from '../requests/responder.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Backlog } from '../../transport/backlog.ts';
import type { Flow } from '../../transport/flow.ts';
import type { SipConnections } from '../../transport/sockets.ts';
import type { EntryRules } from './entry-rules.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { HeldRequests } from './held-requests.ts';
import { MAX_URI_BYTES } from './locate-request.ts';
import { overloadAnswer } from './overload-answer.ts';
import { POD_WAIT_MS, type PendingRequest } from './pending-request.ts';
import type { Reception } from './reception.ts';

/** A pod is busy if it has not waited for input for this long, in ms. */
export const BUSY_MS = 30;
/** What one turn of the event loop gives to new requests. Their responses then fit into the reads of one turn. */
const SLICE = { ms: 5, requests: 8 };
/** After this many turns with more urgent work, the pod takes one request anyway. */
const MAX_SKIPPED_TURNS = 4;
const REFUSALS_PER_TURN = 16;
/**
 * After this wait a request is refused in any case, in ms. It is shorter than the time for which a forwarding pod
 * waits.
 */
const MAX_WAIT_MS = POD_WAIT_MS - 1_500;
/** Estimated memory of a parsed request besides its text, in bytes. */
const OVERHEAD_BYTES = 1_000;
/** The methods that bypass the queue, because they end an exchange, or ask whether the pod is alive. */
const NEVER_QUEUED: ReadonlySet<string> = new Set(['ACK', 'CANCEL', 'OPTIONS']);
/**
 * The rate limit on claims. Before a late INVITE is refused, a claim asks the other pods whether its retransmission
 * rings there, which is expensive.
 */
const CLAIMS = { perSecond: 1, burstMs: 30_000 };

interface Arrival extends PendingRequest, Queued {
  /** The key of the request's server transaction. */
  readonly key: string;
  /** How long the request may have waited in its socket. */
  readonly unreadMs: number;
  /**
   * The other flows on which the request was retransmitted, by the pod that has forwarded it. Those pods need a
   * response, too.
   */
  otherWays?: Map<string, Flow>;
}

export type Dispatch = (request: SipMessage, flow: Flow) => void;

export interface IntakeParts {
  readonly awaitedPhones: AwaitedPhones;
  readonly backlog: Backlog;
  readonly claims: RequestClaims;
  readonly connections: SipConnections;
  readonly entry: EntryRules;
  readonly forwarded: ForwardedRequests;
  readonly held: HeldRequests;
  readonly marks: RequestMarks;
  readonly overloadRefusals: OverloadRefusals;
  readonly reception: Reception;
  readonly remote: RemoteTransactions;
  readonly responder: Responder;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
  readonly transactionLimits: TransactionLimits;
  readonly transactions: Transactions;
}

/** Passes on the requests outside dialogs as fast as the pod has time for them, and refuses the rest. */
export class Intake {
  readonly #parts: IntakeParts;
  readonly #dispatch: Dispatch;
  readonly #control = new LoadControl<Arrival>();
  /** The queued requests by key, without the cancelled ones. */
  readonly #waiting = new Map<string, Arrival>();
  readonly #claims = new TokenBucket(CLAIMS.perSecond, 0, CLAIMS.burstMs);
  /** The idle time of the event loop, and since when it is known not to have grown. */
  #idleMs = NaN;
  #busySinceMs = 0;
  /** The time and the count of messages read when the next turn was asked for; undefined if no turn is due. */
  #asked: { atMs: number; read: number } | undefined;
  #skippedTurns = 0;

  constructor(parts: IntakeParts, dispatch: Dispatch) {
    this.#parts = parts;
    this.#dispatch = dispatch;
  }

  /** Takes a request outside dialogs. */
  receive(request: SipMessage, flow: Flow): void {
    if (this.#control.size === 0 && !this.#isBusy()) {
      this.#dispatch(request, flow);
      return;
    }
    if (this.#hasCrossedRefusal(request, flow)) return;
    const key = serverKey(request);
    if (request.method === 'CANCEL') this.#settle(this.#inviteOf(request), this.#cancel);
    if (key === undefined || !this.#mayWait(request) || this.#isBegun(request, key))
      this.#dispatch(request, flow);
    else if (flow.via !== undefined || this.#parts.entry.admits(flow)) this.#enqueue(request, flow, key);
    else this.#answerStranger(request, flow);
  }

  /** Whether a request is the CANCEL of a queued INVITE. */
  isCancelledBy(request: SipMessage): boolean {
    return request.method === 'CANCEL' && this.#inviteOf(request) !== undefined;
  }

  /** Passes on all requests now, because the pod stops. */
  flush(): void {
    while (this.#control.size > 0) this.#settle(this.#control.next(), this.#take);
  }

  #inviteOf(cancel: SipMessage): Arrival | undefined {
    return this.#waiting.get(cancelKey(cancel) ?? '');
  }

  #isBusy(): boolean {
    const { loop } = this.#parts.runtime;
    const idleMs = loop.idleMs();
    const nowMs = loop.nowMs();
    if (idleMs !== this.#idleMs) this.#busySinceMs = nowMs;
    this.#idleMs = idleMs;
    return nowMs - this.#busySinceMs >= BUSY_MS;
  }

  /**
   * Whether an INVITE was most likely retransmitted before its refusal left. Another response would bring another ACK, and keep the pod
   * behind. A caller who has missed the refusal goes on retransmitting.
   */
  #hasCrossedRefusal(request: SipMessage, { via }: Flow): boolean {
    const { claims, runtime, transactions } = this.#parts;
    if (via !== undefined || runtime.lag.behindMs < transactions.timers.t1) return false;
    return request.method === 'INVITE' && claims.refusalOf(request) !== undefined;
  }

  #mayWait(request: SipMessage): boolean {
    const { marks } = this.#parts;
    return !(NEVER_QUEUED.has(request.method) || marks.isResumed(request) || marks.mayHaveTimedOut());
  }

  /**
   * A stranger gets its 403 or challenge at once, so forged sources get no share of the queue. But a phone is not asked for a password with
   * which its REGISTER would only be refused: when all phones register at once, those challenges would take all the time.
   */
  #answerStranger(request: SipMessage, flow: Flow): void {
    const isCrowded = request.method === 'REGISTER' && this.#control.isCrowded;
    if (isCrowded && !this.#parts.awaitedPhones.takePass(request, flow))
      this.#refuse({ request, flow, readMs: this.#parts.runtime.loop.nowMs() });
    else this.#dispatch(request, flow);
  }

  #isBegun(request: SipMessage, key: string): boolean {
    const { claims, forwarded, held, remote, transactions } = this.#parts;
    if (transactions.hasServer(key) || held.has(request) || forwarded.hasReturned(request)) return true;
    return (forwarded.podOf(request) ?? remote.podOf(key) ?? claims.refusalOf(request)) !== undefined;
  }

  #enqueue(request: SipMessage, flow: Flow, key: string): void {
    const known = this.#waiting.get(key);
    if (known) {
      if (flow.via !== undefined && flow.via !== known.flow.via)
        (known.otherWays ??= new Map()).set(flow.via, flow);
      return;
    }
    const { lag, loop } = this.#parts.runtime;
    this.#parts.marks.checkLate(request);
    const arrival: Arrival = {
      request,
      flow,
      key,
      lane: this.#laneOf(request, flow),
      source: subscriberOf(flow.address),
      bytes: request.text.length + OVERHEAD_BYTES,
      readMs: loop.nowMs(),
      unreadMs: lag.behindMs,
    };
    this.#waiting.set(key, arrival);
    this.#control.add(arrival);
    // -Infinity stands for the unknown number of messages that this turn has read already.
    if (!this.#asked) this.#askForTurn(-Infinity);
    do this.#settle(this.#control.shed(arrival.readMs), this.#refuse);
    while (this.#control.isFull);
  }

  #laneOf(request: SipMessage, flow: Flow): Lane {
    // The length is checked before routing, since the request has not been validated yet.
    const mayRoute = request.requestUri.length <= MAX_URI_BYTES;
    if (mayRoute && this.#parts.routes.isAdmittedFirst(request, flow)) return 'first';
    if (this.#parts.awaitedPhones.takePass(request, flow)) return 'awaited';
    return request.method === 'INVITE' ? 'call' : 'other';
  }

  #askForTurn(read: number): void {
    const { loop } = this.#parts.runtime;
    this.#asked = { atMs: loop.nowMs(), read };
    loop.afterTurn(this.#turn);
  }

  readonly #turn = (): void => {
    const { lag, loop } = this.#parts.runtime;
    const control = this.#control;
    const read = this.#parts.connections.finishReading();
    const startMs = loop.nowMs();
    control.review(startMs, lag.lastStall);
    for (const arrival of this.#waiting.values()) {
      if (startMs - arrival.readMs < MAX_WAIT_MS) break;
      this.#settle(arrival, this.#refuse);
    }
    for (let left = this.#allowance(read); left > 0 && loop.nowMs() - startMs < SLICE.ms; left--)
      this.#settle(control.next(), this.#take);
    for (let left = REFUSALS_PER_TURN; left > 0; left--) {
      const refused = control.shed(startMs);
      if (!refused) break;
      this.#settle(refused, this.#refuse);
    }
    this.#asked = undefined;
    if (control.size > 0) this.#askForTurn(read);
  };

  /** How many requests the pod may take at the end of this turn. */
  #allowance(read: number): number {
    const { backlog, runtime } = this.#parts;
    const asked = this.#asked;
    const hasReadAll = asked !== undefined && read - asked.read < READS_PER_TURN;
    if (hasReadAll) runtime.lag.noteEmptySockets(asked.atMs);
    const hasCaughtUp = hasReadAll && backlog.isEmpty;
    if (!hasCaughtUp && this.#skippedTurns++ < MAX_SKIPPED_TURNS) return 0;
    this.#skippedTurns = 0;
    return Math.min(this.#control.size, hasCaughtUp ? SLICE.requests : 1);
  }

  /** Ends the wait of a request, unless a CANCEL or its time limit has ended it. Another pod may have claimed the request meanwhile. */
  #settle(arrival: Arrival | undefined, act: (arrival: Arrival) => void): void {
    if (!arrival || this.#waiting.get(arrival.key) !== arrival) return;
    const { marks, runtime } = this.#parts;
    const { flow, key, readMs, request, unreadMs } = arrival;
    this.#waiting.delete(key);
    marks.noteWait(request, unreadMs + runtime.loop.nowMs() - readMs);
    try {
      if (this.#isBegun(request, key)) this.#dispatch(request, flow);
      else act(arrival);
      for (const way of arrival.otherWays?.values() ?? [])
        if (this.#isBegun(request, key)) this.#dispatch(request, way);
    } catch (error) {
      reportFailure(runtime, 'MESSAGE_FAILED', error);
    }
  }

  readonly #take = ({ flow, request }: Arrival): void => {
    this.#dispatch(request, flow);
  };

  readonly #refuse = ({ flow, readMs, request }: Pick<Arrival, 'flow' | 'readMs' | 'request'>): void => {
    const { marks, overloadRefusals, reception, responder, runtime } = this.#parts;
    // After a long stall, the request is dropped instead of refused: another pod may have answered it, and forgotten it
    // since.
    if (marks.mayHaveTimedOut(readMs) && marks.mayHaveRival(request, flow)) {
      runtime.metrics.drops.inc({ reason: 'timed_out' });
      return;
    }
    if (!reception.admits(request, flow)) return;
    overloadRefusals.add(flow.address);
    const answer = overloadAnswer(request);
    if (flow.via !== undefined || this.#mayClaim(request, flow)) responder.answer(request, flow, answer);
    else responder.answerOnce(request, flow, answer);
  };

  #mayClaim(request: SipMessage, flow: Flow): boolean {
    const { marks, runtime } = this.#parts;
    const nowMs = runtime.monotonicMs();
    const needsClaim =
      request.method === 'INVITE' && marks.wasLate(request) && marks.mayHaveRival(request, flow);
    if (!needsClaim || !this.#claims.has(nowMs)) return false;
    this.#claims.take(nowMs);
    return true;
  }

  /**
   * Answers a queued INVITE that was cancelled with 487. A late INVITE is dispatched instead, since it may ring at
   * another pod, which then needs the CANCEL. Its call finds that out before it rings anybody.
   */
  readonly #cancel = ({ flow, request }: Arrival): void => {
    const { marks, reception, responder, transactionLimits } = this.#parts;
    if (marks.checkLate(request) && marks.mayHaveRival(request, flow)) this.#dispatch(request, flow);
    else if (reception.admits(request, flow))
      responder.answer(request, flow, { status: 487 }, transactionLimits.hasRoom());
  };
}
