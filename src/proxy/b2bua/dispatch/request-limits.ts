import type { SipMessage } from '../../../sip/index.ts';
import type { Admission, Counted } from '../admission/admission.ts';
import type { Permitted } from '../admission/permits.ts';
import type { TransactionLimits } from '../admission/transaction-limits.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { Call } from '../../calls/call.ts';
import type { RequestMarks } from '../requests/request-marks.ts';
import type { Responder } from '../requests/responder.ts';
import type { Flow } from '../../transport/flow.ts';
import { overloaded } from './request-location.ts';

export interface RequestLimitsParts {
  readonly admission: Admission;
  readonly limitReports: LimitReports;
  readonly marks: RequestMarks;
  readonly responder: Responder;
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
    // A BYE is exempt from its call's limit, so that an endpoint can hang up whatever the other one does.
    const bytesOfCall = request.method === 'BYE' && call?.phase.name === 'up' ? 0 : call?.transactions.bytes;
    if (request.method === 'ACK' || transactionLimits.hasRoom(bytesOfCall)) return true;
    limitReports.add('transaction_limit', flow.address);
    responder.answer(request, flow, overloaded('transaction_limit'));
    return false;
  }

  /** Counts a request outside dialogs. False if a limit leaves no room for it, and it gets 503. */
  enter(addressee: Permitted, request: SipMessage, flow: Flow): Counted | false {
    const { admission, marks, responder } = this.#parts;
    const counted = admission.count({
      addressee,
      request,
      flow,
      wasCounted: marks.formerRecords.has(request),
    });
    if (typeof counted === 'object') return counted;
    responder.answer(request, flow, overloaded(counted));
    return false;
  }
}
