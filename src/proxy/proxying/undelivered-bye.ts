import { endsCall } from '../../dialog/in-dialog-check.ts';
import { otherLeg, type LegIndex } from '../../dialog/record.ts';
import type { Call } from '../calls/call.ts';
import type { CallCloser } from '../calls/call-closer.ts';
import type { OwnRequests } from '../calls/own-requests.ts';
import type { Ways } from '../cluster/ways.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import type { Responder } from './responder.ts';

export interface UndeliveredByeParts {
  readonly closer: CallCloser;
  readonly requests: OwnRequests;
  readonly responder: Responder;
  readonly ways: Ways;
}

/** A BYE from the endpoint of leg `from`. */
interface Bye {
  readonly call: Call;
  readonly from: LegIndex;
  readonly server: ServerHandle;
}

/** A BYE is about to be passed on. Its sender must not wait for a site that is probably dead. */
export function beginHangUp(
  { closer, responder, ways }: UndeliveredByeParts,
  { call, from, server }: Bye,
): void {
  closer.beginEnd(call);
  if (ways.isAway(call.record.legs[otherLeg(from)])) responder.respond(server, 200);
}

/** The endpoint that hangs up gets its 200 anyway; the other one cannot be reached, at least until it connects again or a cut heals. */
export function finishUndelivered(
  { closer, ways, requests, responder }: UndeliveredByeParts,
  { call, from, server }: Bye,
  cause: 'timeout' | 'transport',
): void {
  const { record } = call;
  responder.respond(server, 200);
  if (!endsCall(record, server.request)) return;
  call.slot.clear();
  // An end would win over the call that the caller may have with a new server by now (protocol §11).
  if (call.phase.name === 'ending' && ways.mayBeTakenOver(record)) {
    closer.finishUnderLease(call);
    return;
  }
  requests.hangUp(call, otherLeg(from), { reason: record.hangUp?.reason ?? '', after: cause });
  closer.close(call, 'unreachable');
}
