import { enterEarlyDialog } from '../../dialog/early-dialogs.ts';
import type { LegIndex } from '../../dialog/record.ts';
import { confirmSubscription } from '../../dialog/subscription.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Call } from '../calls/call.ts';

/** Before the dialog is confirmed, switches the record to the early dialog that the request names; false if there is none. */
export function entersDialog({ phase, record }: Call, from: LegIndex, request: SipMessage): boolean {
  if (record.subscription && record.state === 'early')
    return from === 1 && confirmSubscription(record, request);
  if (phase.name !== 'ringing' || request.toTag === '') return true;
  return enterEarlyDialog(phase.setup.early, record, from, from === 0 ? request.toTag : request.fromTag);
}
