import { applyResponse, type Applied } from '../../../dialog/record/apply.ts';
import { forwardResponse } from '../../../dialog/messages/forward-response.ts';
import type { LegHop } from '../../../dialog/addresses/hop.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import { allowingTransfers } from '../../calls/transferred-calls.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';

interface CalleeResponseParts {
  readonly knownTargets: KnownTargets;
  readonly runtime: Runtime;
  readonly writer: CallWriter;
}

/**
 * Turns the callee's response to a call's first INVITE into the response for the caller, and applies it to the record.
 */
export function applyCalleeResponse(
  { knownTargets, runtime, writer }: CalleeResponseParts,
  call: Call,
  { request, response }: { request: SipMessage; response: SipMessage },
  callerHop: LegHop,
): { text: string; applied: Applied } {
  const exchange = { response, request, vias: request.vias };
  return writer.edit(call, (record) => {
    const relayed = forwardResponse(record, 1, exchange, callerHop);
    const text = allowingTransfers(knownTargets, call, 0, relayed);
    return { text, applied: applyResponse(record, 1, exchange, { text, nowMs: runtime.wallMs() }) };
  });
}
