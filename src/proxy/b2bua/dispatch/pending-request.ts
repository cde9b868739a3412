import { tokenOfUri } from '../../../dialog/addresses/token.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Flow } from '../../transport/flow.ts';

/** A request and where it came from. */
export interface PendingRequest {
  request: SipMessage;
  flow: Flow;
}

/** Maximum length of all held requests, and of all forwarded ones, in bytes: a request may have 64 KiB. */
export const MAX_PENDING_BYTES: number = 16 * 1024 * 1024;

/** How long a request waits for another pod, in ms: longer than a stall and the takeover after it. */
export const POD_WAIT_MS = 7_500;

/**
 * A waiting request within a call gets 503 after this time, in ms. A 503 ends no call, but a timeout would
 * (RFC 3261 §12.2.1.2).
 */
export const IN_CALL_WAIT_MS = 20_000;

/**
 * Whether a held request within a call has to be refused now. An ACK cannot be refused, and a BYE loses nothing by
 * waiting.
 */
export function isOverdue({ method }: SipMessage, waitedMs: number): boolean {
  return waitedMs >= IN_CALL_WAIT_MS && method !== 'ACK' && method !== 'BYE';
}

/**
 * A key for the endpoint and dialog that a request comes from; undefined outside dialogs. It includes the token's
 * secret, which the other endpoint lacks, and which outlasts a re-home.
 */
export function senderOf({ callId, fromTag, requestUri, toTag }: SipMessage): string | undefined {
  return toTag === '' ? undefined : `${tokenOfUri(requestUri)?.secret ?? ''} ${callId} ${fromTag} ${toTag}`;
}

/** Whether the sender of a request tries another server after a 503. */
export function canGoElsewhere({ method, toTag }: SipMessage): boolean {
  return toTag === '' && (method === 'INVITE' || method === 'REGISTER');
}
