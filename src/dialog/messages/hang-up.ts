import { flat, H, type SipMessage } from '../../sip/index.ts';
import type { EditableRecord, LegIndex } from '../record/record.ts';

/** Longer values of Reason are cut off. */
const MAX_REASON = 256;

/** Stores that the endpoint of leg `by` ends the call with this message. */
export function noteHangUp(record: EditableRecord, by: LegIndex, message: SipMessage, nowMs: number): void {
  const reason = flat(message.all(H.Reason).join(', ').slice(0, MAX_REASON));
  record.hangUp = { by, atMs: nowMs, reason };
}
