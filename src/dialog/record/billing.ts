import { formatHostPort } from '../../common/host-port.ts';
import { H, reasonCause, type SipMessage } from '../../sip/index.ts';
import type { FailedAttempt } from './billing-record.ts';
import type { DialogRecord, EditableRecord } from './record.ts';

/** A CDR lists at most this many attempts: the first ones, and the last. */
const MAX_ATTEMPTS = 16;

/**
 * Adds the failure of the last INVITE to the callee to `attempts`, once. A call whose first INVITE succeeds has no
 * entry.
 */
export function noteFailedAttempt(
  record: EditableRecord,
  failure: Pick<FailedAttempt, 'cause' | 'outcome' | 'status'>,
  nowMs: number,
): void {
  if (!hasOpenAttempt(record)) return;
  const { peer, target } = record.legs[1];
  const afterMs = Math.max(0, Math.round(nowMs - record.createdMs));
  const attempt = { ...failure, target, address: formatHostPort(peer.address, peer.port), afterMs };
  record.attempts = [...(record.attempts ?? []).slice(0, MAX_ATTEMPTS - 2), attempt];
  record.isBetweenAttempts = true;
}

/** The Q.850 cause in the Reason of a response (RFC 6432); 0 if it has none. */
export function isdnCauseOf(response: SipMessage): number {
  return reasonCause(response.all(H.Reason).join(), 'Q.850');
}

/** Whether the last INVITE for the callee is still open, or has led to the call. */
export function hasOpenAttempt({ isBetweenAttempts, legs }: DialogRecord): boolean {
  return legs[1].localCSeq > 0 && !isBetweenAttempts;
}

/** The shorter of two limits on a duration. 0 and undefined mean no limit, and the result is 0 if neither is set. */
export function shortestLimit(one = 0, other = 0): number {
  return one === 0 || other === 0 ? one + other : Math.min(one, other);
}

/** How long a call may last from its answer, in ms; 0 for no limit. */
export function maxDurationOf({ terms }: DialogRecord, ofAllCallsMs: number | undefined): number {
  return shortestLimit(terms?.maxDurationMs, ofAllCallsMs);
}

/**
 * After a transfer, applies the maximum duration of the newly dialled party to the call, counted from that party's
 * answer.
 */
export function adoptDuration(record: EditableRecord, { answeredMs, terms }: DialogRecord): void {
  if (!terms?.maxDurationMs) return;
  const untilMs = Math.max(1, Math.round(answeredMs - record.answeredMs + terms.maxDurationMs));
  record.terms = {
    row: undefined,
    fields: [],
    ...record.terms,
    maxDurationMs: maxDurationOf(record, untilMs),
  };
}
