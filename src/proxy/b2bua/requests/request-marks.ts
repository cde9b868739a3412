import type { DialogRecord } from '../../../dialog/record.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Arrival } from '../../calls/call-closer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import { buildResponse, serverKey, type SipMessage } from '../../../sip/index.ts';
import { RecentIds } from '../../base/recent-ids.ts';
import type { PodMessage } from '../../cluster/pod-message.ts';
import { MAX_KEY_LENGTH } from '../../cluster/remote-transactions.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Wire } from '../../transport/wire.ts';

/** An INVITE that has waited this long at a pod may have been repeated, in ms: half of T1, since not all of the wait shows. */
const LATE_INVITE_MS = 250;
/** A caller gives up after 32 s without a response (RFC 3261 §17.1.1.2). Not all of a stall shows, so this is less, in ms. */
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

/** What is known of the way that requests have come, while they are held, located again or forwarded; see `PodMessage`. */
export class RequestMarks {
  readonly #parts: RequestMarksParts;
  /** The records of INVITEs that rang at a pod that has died. They were within the limits on calls there. */
  readonly formerRecords: WeakMap<SipMessage, DialogRecord> = new WeakMap();
  readonly #resumed = new WeakSet<SipMessage>();
  readonly #late = new WeakSet<SipMessage>();
  readonly #byes = new WeakMap<SipMessage, Arrival>();
  /** By key, because a retransmission may get to the owner first. */
  readonly #postponed = new RecentIds(MAX_POSTPONED);

  constructor(parts: RequestMarksParts) {
    this.#parts = parts;
  }

  add(request: SipMessage, { isLate, isResumed, waitedMs }: Partial<PodMessage & { kind: 'handle' }>): void {
    if (isResumed === true) this.#resumed.add(request);
    if (isLate === true) this.#late.add(request);
    if (waitedMs !== undefined) this.noteBye(request, waitedMs);
  }

  /** A call ends when its BYE is read, however long that then waits for its turn. `waitedMs`: at other pods. */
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

  /** The other endpoint has rejected the CSeq with which this pod passed a request on. */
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

  /** Whether the sender may have repeated a request by now, which this pod has read `waitedMs` ago. That is remembered. */
  checkLate(request: SipMessage, waitedMs = 0): boolean {
    const { mesh, runtime } = this.#parts;
    if (runtime.lag.behindMs + waitedMs >= LATE_INVITE_MS || mesh.hasJustWoken()) this.#late.add(request);
    return this.#late.has(request);
  }

  /** A request has waited this long since it reached the pod's socket. */
  noteWait(request: SipMessage, waitedMs: number): void {
    if (waitedMs >= LATE_INVITE_MS) this.#late.add(request);
  }

  /** Whether a request may have waited through a stall that has outlasted its sender. By default, it is read now. */
  mayHaveTimedOut(readMs: number = this.#parts.monotonicMs()): boolean {
    const { monotonicMs, runtime } = this.#parts;
    const stall = runtime.lag.lastStall;
    if (!stall || stall.untilMs - stall.fromMs < TIMED_OUT_MS) return false;
    return Math.min(readMs, monotonicMs() - runtime.lag.behindMs) < stall.untilMs;
  }

  /** Stops the repeats of an INVITE that was read at `readMs`. Its delay is judged when the 100 has left, and then `then` is called. */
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
