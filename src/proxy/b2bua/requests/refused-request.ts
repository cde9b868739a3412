import { makesOffer, refusalOf } from '../../../dialog/messages/in-dialog-check.ts';
import { findOpen, hasRoomFor } from '../../../dialog/record/open-request.ts';
import type { DialogRecord, LegIndex } from '../../../dialog/record/record.ts';
import { isSkipped } from '../../../dialog/messages/skipped-cseqs.ts';
import { sdpOf, type SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import { entersDialog } from './enter-dialog.ts';

/** The status of the response to a request that its call cannot take, at least not now; undefined if it can. */
export function statusOfRefusal(
  writer: CallWriter,
  call: Call,
  from: LegIndex,
  request: SipMessage,
): number | undefined {
  const outOfOrder = refusalOf(call.record.legs[from], request);
  if (outOfOrder && !isSkipped(call.record.legs[from], request.cseq)) return outOfOrder.status;
  if (outOfOrder && makesOffer(request)) return 491;
  if (request.method === 'INVITE' && wasRefused(call.record, from, request)) return 491;
  if (!entersDialog(writer, call, from, request)) return 481;
  // RFC 3261 §14.1: no second INVITE before the first one has its final response.
  if (request.method === 'INVITE' && call.phase.name === 'ringing') return 491;

  return hasRoomFor(call.record, request) && !crossesLateOffer(call.record, request) ? undefined : 491;
}

/**
 * Whether a request makes an offer while the offer in a 2xx still awaits its answer, which RFC 3264 §4 forbids. The ACK
 * with that answer would put the older session back.
 */
function crossesLateOffer({ open }: DialogRecord, request: SipMessage): boolean {
  const awaitsAnswer = open.some(
    ({ answer, lateOffer, offer }) => lateOffer && answer !== '' && offer !== '',
  );
  return awaitsAnswer && makesOffer(request) && sdpOf(request) !== '';
}

/** Whether this repeats an INVITE that was refused without a transaction here: by a former owner, or as inherited from one. */
function wasRefused(record: DialogRecord, from: LegIndex, { cseq }: SipMessage): boolean {
  const isRepeat = cseq > 0 && cseq === record.legs[from].remoteCSeq;
  return isRepeat && record.formerPods.length > 0 && !findOpen(record, from, 'INVITE', cseq);
}
