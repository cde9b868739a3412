import type { LegIndex } from '../../dialog/record.ts';
import { SkippedCSeqs } from '../../dialog/skipped-cseqs.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Call } from '../calls/call.ts';

/** Requests in the order of offers (RFC 3264 §4): none of them is carried out late. */
const ORDERED: ReadonlySet<string> = new Set(['INVITE', 'UPDATE']);

/**
 * Whether a request with a low CSeq is merely late: it was held at the former owner while a later one reached this pod.
 * True once for each request.
 */
export function isLate({ skipped }: Call, from: LegIndex, { method, cseq }: SipMessage): boolean {
  return !ORDERED.has(method) && skipped?.[from].take(cseq) === true;
}

/**
 * Notes the CSeqs between the last request of this endpoint and this one. A callee may begin with any number, so those below its first
 * request count only if a former owner of the call may still hold one.
 */
export function noteSkipped(call: Call, from: LegIndex, { method, cseq }: SipMessage): void {
  const last = call.record.legs[from].remoteCSeq;
  if (method === 'ACK' || method === 'CANCEL' || cseq <= last + 1) return;
  if (last === 0 && call.record.formerPods.length === 0) return;
  call.skipped ??= [new SkippedCSeqs(), new SkippedCSeqs()];
  call.skipped[from].note(last, cseq);
}
