import { beginsSubscription } from '../../dialog/subscription.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { CallLimits } from '../admission/call-limits.ts';
import type { TransactionLimits } from '../admission/transaction-limits.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import type { Call } from '../calls/call.ts';
import type { RequestMarks } from '../proxying/request-marks.ts';
import type { Responder } from '../proxying/responder.ts';
import type { Addressee } from '../routes/destinations.ts';
import type { Flow } from '../transport/flow.ts';
import { overloaded } from './request-location.ts';

/** A call that is within its limits. */
export interface Entered {
  addressee: Addressee;
  /** Called when the call has ended, or has moved to another pod. */
  left: () => void;
}

export interface RequestLimitsParts {
  readonly callLimits: CallLimits;
  readonly limitReports: LimitReports;
  readonly marks: RequestMarks;
  readonly responder: Responder;
  readonly subscriptionLimits: CallLimits;
  readonly transactionLimits: TransactionLimits;
}

/** Applies the limits of the pod to a request, and answers it with 503 if there is no room for it. */
export class RequestLimits {
  readonly #parts: RequestLimitsParts;

  constructor(parts: RequestLimitsParts) {
    this.#parts = parts;
  }

  /** Whether there is room for the transaction of a request. If not, the request gets 503. */
  admits(request: SipMessage, flow: Flow, call?: Call): boolean {
    const { limitReports, responder, transactionLimits } = this.#parts;
    // An endpoint can hang up, whatever the other one does.
    const bytesOfCall = request.method === 'BYE' && call?.phase.name === 'up' ? 0 : call?.transactions.bytes;
    if (request.method === 'ACK' || transactionLimits.hasRoom(bytesOfCall)) return true;
    limitReports.add('transaction_limit', flow.address);
    responder.answer(request, flow, overloaded('transaction_limit'));
    return false;
  }

  /**
   * Counts a call with the first target of its route that has room; `left` ends its count. False if a limit leaves no room
   * for it, and the request gets 503.
   */
  enter(addressee: Addressee, request: SipMessage, flow: Flow): Entered | false {
    const { callLimits, limitReports, marks, responder, subscriptionLimits } = this.#parts;
    if (marks.formerRecords.has(request)) return { addressee, left: () => undefined };
    const route = addressee.kind === 'route' ? addressee.route : undefined;
    const limits = beginsSubscription(request) ? subscriptionLimits : callLimits;
    const left = limits.enter(request.method, flow, route?.meters ?? []);
    if (typeof left === 'function') return { addressee, left };
    if (left === 'target_call_limit' && route) {
      limitReports.targetFull(route.target, route.next?.target);
      if (route.next) return this.enter({ kind: 'route', route: route.next }, request, flow);
    }
    limitReports.add(left, flow.address);
    responder.answer(request, flow, overloaded(left));
    return false;
  }
}
