import { serverKey, type SipMessage } from '../../sip/index.ts';
import { RecentIds } from '../base/recent-ids.ts';
import { LATE_INVITE_MS } from '../calls/request-claims.ts';
import { MAX_KEY_LENGTH } from '../cluster/remote-transactions.ts';
import type { HeldRequests } from './held-requests.ts';

/** Number of postponed requests whose retransmissions are recognised. */
const MAX_POSTPONED = 2_000;

/** What is known of the way that a request has come; see `PodMessage`. */
export interface Marks {
  readonly isResumed: boolean;
  readonly isLate: boolean;
}

/** Keeps the marks of requests while they are held, located again or forwarded. */
export class RequestMarks {
  readonly #held: HeldRequests;
  readonly #monotonicMs: () => number;
  readonly #resumed = new WeakSet<SipMessage>();
  readonly #late = new WeakSet<SipMessage>();
  /** By key, because a retransmission may get to the owner first. */
  readonly #postponed = new RecentIds(MAX_POSTPONED);

  constructor(held: HeldRequests, monotonicMs: () => number) {
    this.#held = held;
    this.#monotonicMs = monotonicMs;
  }

  add(request: SipMessage, { isLate, isResumed }: { isLate?: boolean; isResumed?: boolean }): void {
    if (isResumed === true) this.#resumed.add(request);
    if (isLate === true) this.#late.add(request);
  }

  /** The other endpoint has rejected the CSeq with which this pod passed a request on. */
  postpone(request: SipMessage): void {
    const key = serverKey(request) ?? '';
    this.#resumed.add(request);
    if (key.length <= MAX_KEY_LENGTH) this.#postponed.add(key);
  }

  isResumed(request: SipMessage): boolean {
    return this.#resumed.has(request) || this.#postponed.has(serverKey(request) ?? '');
  }

  of(request: SipMessage): Marks {
    const isLate =
      this.#late.has(request) || this.#held.waitedMs(request, this.#monotonicMs()) >= LATE_INVITE_MS;
    return { isLate, isResumed: this.isResumed(request) };
  }
}
