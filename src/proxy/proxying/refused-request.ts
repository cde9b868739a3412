import { refusalOf } from '../../dialog/in-dialog-check.ts';
import { hasRoomFor } from '../../dialog/open-request.ts';
import type { LegIndex } from '../../dialog/record.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Call } from '../calls/call.ts';
import { entersDialog } from './enter-dialog.ts';
import { isLate, noteSkipped } from './late-requests.ts';

/** The status of the response to a request that its call cannot take, at least not now; undefined if it can. */
export function statusOfRefusal(call: Call, from: LegIndex, request: SipMessage): number | undefined {
  const outOfOrder = refusalOf(call.record.legs[from], request);
  if (outOfOrder && !isLate(call, from, request)) return outOfOrder.status;
  noteSkipped(call, from, request);
  if (!entersDialog(call, from, request)) return 481;
  // RFC 3261 §14.1: no second INVITE before the first one has its final response.
  if (request.method === 'INVITE' && call.phase.name === 'ringing') return 491;
  return hasRoomFor(call.record, request) ? undefined : 491;
}
