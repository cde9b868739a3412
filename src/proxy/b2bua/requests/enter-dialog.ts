import { enterEarlyDialog } from '../../../dialog/record/early-dialogs.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import { confirmSubscription } from '../../../dialog/record/subscription.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';

/** Before the dialog is confirmed, switches the record to the early dialog that the request names; false if there is none. */
export function entersDialog(writer: CallWriter, call: Call, from: LegIndex, request: SipMessage): boolean {
  const { phase, record } = call;
  if (record.subscription && record.state === 'early')
    return from === 1 && writer.edit(call, (early) => confirmSubscription(early, request));
  if (phase.name !== 'ringing' || request.toTag === '') return true;
  const tag = from === 0 ? request.toTag : request.fromTag;
  return writer.edit(call, (early) => enterEarlyDialog(phase.setup.early, early, from, tag));
}
