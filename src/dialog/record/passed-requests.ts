import { buildResponse, flat, H, type SipMessage } from '../../sip/index.ts';
import type { EditableRecord, LegIndex } from './record.ts';

/** Limits on the number of requests that a record keeps, and on the size of their responses, since all are replicated. */
const MAX_PASSED = 8;
const MAX_RESPONSE_BYTES = 4_000;

/** The status for requests whose outcome does not matter, or follows in a NOTIFY. Some phones hang up after a failed REFER. */
const ACCEPTED: ReadonlyMap<string, number> = new Map([
  ['BYE', 200],
  ['OPTIONS', 200],
  ['REFER', 202],
]);

/** Stores what the next owner needs to answer a request. */
export function notePassed(record: EditableRecord, from: LegIndex, request: SipMessage): void {
  const response = flat(substituteFor(request));
  if (response.length > MAX_RESPONSE_BYTES) return;
  forgetPassed(record, from, request);
  record.passed = [...(record.passed ?? []), { from, cseqIn: request.cseq, response }].slice(-MAX_PASSED);
}

/** Removes a request from the record once it has its final response. Returns whether the record has changed. */
export function forgetPassed(record: EditableRecord, from: LegIndex, { cseq }: SipMessage): boolean {
  const before = record.passed ?? [];
  const others = before.filter((passed) => passed.from !== from || passed.cseqIn !== cseq);
  record.passed = others.length > 0 ? others : undefined;
  return others.length < before.length;
}

/**
 * The response that the next owner sends if the true one is lost. It is usually 500, which ends only the transaction
 * (RFC 5057 §5.1). A NOTIFY needs a Retry-After to keep its subscription (RFC 3265 §3.2.2). Other requests get no
 * Retry-After, since they have probably arrived.
 */
function substituteFor(request: SipMessage): string {
  const { method } = request;
  return buildResponse(request, ACCEPTED.get(method) ?? 500, {
    headers: method === 'NOTIFY' ? [[H.RetryAfter, '1']] : [],
  });
}
