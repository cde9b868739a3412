import type { DialogRecord } from '../../dialog/record/record.ts';
import type { DecisionCode } from '../../schema/reports/trace-report.ts';
import type { SipMessage } from '../../sip/index.ts';

/** The request that a decision is about. */
export type DecidedRequest = Pick<SipMessage, 'callId' | 'method'> & {
  /** The Call-ID with which the pod passes the request on, if it differs from the received Call-ID. */
  readonly maskedId?: string | undefined;
};

/**
 * A listener that gets each decision as it is made. The text is a sentence without a full stop. Its subject is the pod,
 * unless it names another subject.
 */
export interface DecisionTap {
  /** Gives the tap the Call-ID and method of the message that has just arrived, so that it need not parse them again. */
  parsed?(message: DecidedRequest): void;
  aboutRequest(request: DecidedRequest, code: DecisionCode, text: string): void;
  aboutCall(record: DialogRecord, code: DecisionCode, text: string): void;
}

/** Where all services say what they do with a call or request, and why. `CapturedEvents` passes it on to traces. */
export class Decisions implements DecisionTap {
  tap: DecisionTap | undefined;

  aboutRequest(request: DecidedRequest, code: DecisionCode, text: string): void {
    this.tap?.aboutRequest(request, code, text);
  }

  aboutCall(record: DialogRecord, code: DecisionCode, text: string): void {
    this.tap?.aboutCall(record, code, text);
  }
}
