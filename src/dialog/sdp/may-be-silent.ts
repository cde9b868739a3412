import { directionOf } from '../../sip/index.ts';
import type { DialogRecord } from '../record/record.ts';

/** Whether a call with a media relay need not have audio: on hold, also as RFC 2543 has it, during a transfer, or before there is an answer. */
export function mayBeSilent({ legs, transfer }: DialogRecord): boolean {
  return transfer !== undefined || legs.some(({ sdpOriginal }) => isHeld(sdpOriginal));
}

/** Whether the author of a description may send or expect no audio. */
export function isHeld(sdp: string): boolean {
  const hasNoAddress = /^c=IN IP4 0\.0\.0\.0/m.test(sdp) && !sdp.includes('a=ice-ufrag');
  return sdp === '' || directionOf(sdp) !== 'sendrecv' || hasNoAddress;
}
