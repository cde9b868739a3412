import type { SipMessage } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';

/** A request and where it came from. */
export interface PendingRequest {
  request: SipMessage;
  flow: Flow;
}

/** After this time the sender of a request has given up, in ms (timer F, RFC 3261 §17.1.2.2). */
export const SENDER_TIMEOUT_MS = 32_000;

/** Maximum length of all held requests, and of all forwarded ones, in bytes: a request may have 64 KiB. */
export const MAX_PENDING_BYTES: number = 16 * 1024 * 1024;
