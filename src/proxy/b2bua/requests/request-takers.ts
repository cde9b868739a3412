import type { LegStart } from '../../../dialog/record/call-start.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Answer } from './responder.ts';

/** Takes what servers say about their replacement. */
export interface ConsentTaker {
  /** A server has answered the INVITE of a new call. */
  answered(call: Call, invite: SipMessage, success: SipMessage): void;
  /** Whether a request is a server's consent, which the pod answers itself. */
  isConsent(call: Call, from: LegIndex, request: SipMessage): boolean;
  receive(call: Call, from: LegIndex, request: SipMessage, respond: (status: number) => void): void;
}

/** A request that may concern a transfer. */
export interface ReceivedRequest {
  readonly call: Call;
  /** The leg that has sent the request; undefined if it belongs to neither leg. */
  readonly from: LegIndex | undefined;
  readonly server: ServerHandle;
  /** Has the request located again, once this pod has a lease, knows the new owner, or has the callee's 2xx. */
  readonly postpone: () => void;
}

/** Takes the requests that concern transfers. */
export interface ReferTaker {
  /**
   * Gets each REFER and SUBSCRIBE in a call, and each request during a transfer. Returns true if it answers the request
   * itself, or will call `passOn` later.
   */
  take(received: ReceivedRequest, passOn: (from: LegIndex) => void): boolean;
  /** The Refer-To that the other endpoint gets, if that has to be written for its target. */
  referToFor(call: Call, from: LegIndex, refer: SipMessage): string | undefined;
  /** The response to a request of leg `from`, without the Contacts that the other endpoint may not dial. */
  screened(asked: { call: Call; from: LegIndex; server: ServerHandle }, response: SipMessage): SipMessage;
  /** The refusal of a REFER outside dialogs, if it must not go to this address. */
  refusalOf(server: ServerHandle, recipient: LegStart | undefined): Answer | undefined;
}
