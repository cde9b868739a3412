import type { SipMessage } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';

/** A request and where it came from. */
export interface PendingRequest {
  request: SipMessage;
  flow: Flow;
}

/** Maximum length of all held requests, and of all forwarded ones, in bytes: a request may have 64 KiB. */
export const MAX_PENDING_BYTES: number = 16 * 1024 * 1024;
