import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Arrival } from '../../calls/ending/call-closer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import { buildResponse, serverKey, type SipMessage } from '../../../sip/index.ts';
import { RecentIds } from '../../base/recent-ids.ts';
import type { PodMessage } from '../../cluster/pod-message.ts';
import { MAX_KEY_LENGTH } from '../../cluster/remote-transactions.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Wire } from '../../transport/wire.ts';

/**
 * An INVITE that has waited this long at a pod may have been retransmitted, in ms. It is only half of T1, since the pod
 * cannot measure all of the wait.
 */
const LATE_INVITE_MS = 250;
/**
 * After a stall this long, a caller may have given up, in ms. A caller waits for 32 s (RFC 3261 §17.1.1.2), but the pod
 * cannot measure all of a stall.
 */
const TIMED_OUT_MS = 30_000;
/** Number of postponed requests whose retransmissions are recognised. */
const MAX_POSTPONED = 2_000;

export interface RequestMarksParts {
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly runtime: Runtime;
  readonly transactions: Transactions;
  readonly wire: Wire;
}

/**
 * Remembers facts about requests while they are held, located again or forwarded: whether they are late or resumed, and
 * when a BYE arrived. These marks travel with a forwarded request; see `PodMessage`.
 */
export class RequestMarks {
  readonly #parts: RequestMarksParts;
  /** The records of INVITEs that rang at a pod that has died. They were within the limits on calls there. */
  readonly formerRecords: WeakMap<SipMessage, DialogRecord> = new WeakMap();
  readonly #resumed = new WeakSet<SipMessage>();
  readonly #late = new WeakSet<SipMessage>();
  readonly #byes = new WeakMap<SipMessage, Arrival>();
  /** The postponed requests, by the key of their transaction, because a retransmission may get to the owner first. */
  readonly #postponed = new RecentIds(MAX_POSTPONED);

  constructor(parts: RequestMarksParts) {
    this.#parts = parts;
  }

  add(request: SipMessage, { isLate, isResumed, waitedMs }: Partial<PodMessage & { kind: 'handle' }>): void {
    if (isResumed === true) this.#resumed.add(request);
    if (isLate === true) this.#late.add(request);
    if (waitedMs !== undefined) this.noteBye(request, waitedMs);
  }

  /**
   * Notes when a BYE was first read, which is when its call ends, however long the BYE then waits for its turn.
   * `waitedMs` is the time that it has spent at other pods.
   */
  noteBye(bye: SipMessage, waitedMs = 0): Arrival {
    const { lag, wallMs } = this.#parts.runtime;
    const readMs = wallMs();
    const arrival = this.#byes.get(bye) ?? {
      readMs,
      earliestMs: readMs - Math.ceil(lag.busyMs) - waitedMs,
    };
    this.#byes.set(bye, arrival);
    return arrival;
  }

  /** How long ago a BYE may have reached its first pod, in whole ms. */
  waitedMsOf(bye: SipMessage): number {
    return Math.max(0, Math.ceil(this.#parts.runtime.wallMs() - this.noteBye(bye).earliestMs));
  }

  /**
   * Marks a request and its retransmissions as resumed, because the other endpoint has rejected the CSeq with which
   * this pod passed it on.
   */
  postpone(request: SipMessage): void {
    const key = serverKey(request) ?? '';
    this.#resumed.add(request);
    if (key.length <= MAX_KEY_LENGTH) this.#postponed.add(key);
  }

  isResumed(request: SipMessage): boolean {
    if (this.#resumed.has(request)) return true;
    return this.#postponed.size > 0 && this.#postponed.has(serverKey(request) ?? '');
  }

  /** Whether a request has waited before this turn, here or at another pod. */
  wasLate(request: SipMessage): boolean {
    return this.#late.has(request);
  }

  /**
   * Whether the sender may by now have retransmitted a request that this pod read `waitedMs` ago. If so, the request is
   * marked as late.
   */
  checkLate(request: SipMessage, waitedMs = 0): boolean {
    const { mesh, runtime } = this.#parts;
    if (runtime.lag.behindMs + waitedMs >= LATE_INVITE_MS || mesh.hasJustWoken()) this.#late.add(request);
    return this.#late.has(request);
  }

  /** Marks a request as late if it has waited too long, `waitedMs`, since it reached the pod's socket. */
  noteWait(request: SipMessage, waitedMs: number): void {
    if (waitedMs >= LATE_INVITE_MS) this.#late.add(request);
  }

  /**
   * Whether a request that was read at `readMs`, by default now, may have waited through a stall so long that its
   * sender has given up.
   */
  mayHaveTimedOut(readMs: number = this.#parts.monotonicMs()): boolean {
    const { monotonicMs, runtime } = this.#parts;
    const stall = runtime.lag.lastStall;
    if (!stall || stall.untilMs - stall.fromMs < TIMED_OUT_MS) return false;
    return Math.min(readMs, monotonicMs() - runtime.lag.behindMs) < stall.untilMs;
  }

  /**
   * Sends the 100 to an INVITE that was read at `readMs`. When the 100 has left, it checks whether the INVITE is late,
   * and calls `then`.
   */
  sayTrying(server: ServerHandle, readMs: number, then?: () => void): void {
    const { monotonicMs, transactions, wire } = this.#parts;
    const { flow, request, tx } = server;
    const isFirst = tx.response === '';
    if (isFirst) transactions.respond(server, 100, buildResponse(request, 100));
    if (!isFirst || !this.mayHaveRival(request, flow)) {
      then?.();
      return;
    }
    wire.afterSending(() => {
      this.checkLate(request, monotonicMs() - readMs);
      then?.();
    });
  }

  /** Whether another pod may have answered a late INVITE: one that got its retransmission, or the one that has forwarded it. */
  mayHaveRival(request: SipMessage, { transport, via }: Flow): boolean {
    return (transport === 'UDP' || via !== undefined) && !this.#resumed.has(request);
  }
}
