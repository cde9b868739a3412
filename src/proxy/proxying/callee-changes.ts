import type { LegIndex } from '../../dialog/record.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Call } from '../calls/call.ts';

/** What takes the messages that concern a change of a call's server. */
export interface CalleeChanges {
  readonly consents: {
    /** A server has answered the INVITE of a new call. */
    answered(call: Call, invite: SipMessage, success: SipMessage): void;
    /** Whether a request is for the pod. */
    isConsent(call: Call, from: LegIndex, request: SipMessage): boolean;
    receive(call: Call, from: LegIndex, request: SipMessage, respond: (status: number) => void): void;
  };
  readonly formerLegs: {
    /** The status for a request that belongs to neither leg of a call. */
    answer(call: Call, request: SipMessage): number;
  };
}
