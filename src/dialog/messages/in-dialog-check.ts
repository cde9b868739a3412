import type { SipMessage } from '../../sip/index.ts';
import { replacementAt } from '../record/either-leg.ts';
import type { DialogRecord, Leg, LegIndex } from '../record/record.ts';

/** The response to an in-dialog request that is rejected. */
export interface Refusal {
  status: number;
  reason: string;
}

/**
 * The leg that a request comes from, by Call-ID and tags (RFC 3261 §12.2.2); undefined when it belongs to another dialog.
 * In a ringing call the request may belong to any early dialog.
 */
export function legOfRequest(record: DialogRecord, request: SipMessage): LegIndex | undefined {
  const [caller, callee] = record.legs;
  const ringing = record.state === 'early';
  if (isFrom(caller, request) && (ringing || request.toTag === caller.localTag)) return 0;
  if (request.callId === callee.callId && request.toTag === callee.localTag) {
    if (ringing || request.fromTag === callee.remoteTag) return 1;
  }
  return undefined;
}

/**
 * Whether the call is over once this BYE has its final response. A BYE for an early dialog ends only that dialog:
 * the INVITE still gets a final response, or another branch answers (RFC 3261 §15.1).
 */
export function endsCall(record: DialogRecord, bye: SipMessage): boolean {
  return record.state !== 'early' && legOfRequest(record, bye) !== undefined;
}

/** Whether a message of a leg belongs to an endpoint that has been replaced since. */
export function isReplaced(record: DialogRecord, leg: LegIndex, { callId }: { callId: string }): boolean {
  return record.legs[leg].callId !== callId && replacementAt(record, leg) !== undefined;
}

/** Compares the CSeq number of a request with the last one of its endpoint. A `repeat` must not be executed again. */
export function cseqOrder(leg: Leg, request: SipMessage): 'new' | 'repeat' | 'lower' {
  const { cseq } = request;
  if (cseq > leg.remoteCSeq) return 'new';
  return cseq === leg.remoteCSeq ? 'repeat' : 'lower';
}

/** RFC 3261 §12.2.2: a request with a lower CSeq number is rejected; ACK and CANCEL have the number of their INVITE. */
export function refusalOf(leg: Leg, request: SipMessage): Refusal | undefined {
  if (request.method === 'ACK' || request.method === 'CANCEL') return undefined;
  return cseqOrder(leg, request) === 'lower' ? { status: 500, reason: 'CSeq Out Of Order' } : undefined;
}

/** What names the dialog of a request (RFC 3261 §12). */
export type DialogId = Pick<SipMessage, 'callId' | 'fromTag' | 'toTag'>;

/** Whether a request comes from the endpoint of this leg. */
export function isInDialog({ callId, fromTag, toTag }: DialogId, leg: Leg): boolean {
  return leg.callId === callId && leg.remoteTag === fromTag && leg.localTag === toTag;
}

function isFrom(leg: Leg, request: SipMessage): boolean {
  return request.callId === leg.callId && request.fromTag === leg.remoteTag;
}

/**
 * Whether a request may carry an offer. Offers must stay in order (RFC 3264 §4), so such a request is never carried out
 * late: it gets 491, and its sender tries again.
 */
export function makesOffer({ method }: SipMessage): boolean {
  return method === 'INVITE' || method === 'UPDATE';
}

/** The status that makes the sender of a request try again, and leaves its dialog as it is (RFC 5057 §5.1). */
export function statusOfWait(request: SipMessage): number {
  return makesOffer(request) ? 491 : 500;
}

/** What an endpoint may take for a REFER. Methods are case-sensitive (RFC 3261 §7.1), but not to every parser. */
export const ANY_REFER = /^REFER$/i;
