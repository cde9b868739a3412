import { flat, reasonPhrase, type SipMessage } from '../../sip/index.ts';
import type { EditableRecord } from '../record/record.ts';

/** Longer reason phrases are cut off. */
export const MAX_PHRASE = 256;

/** Stores what a CDR needs of the callee's final response to the first INVITE. A carrier's own words often say why a call fails. */
export function noteFinalResponse(record: EditableRecord, { reason, status, via }: SipMessage): void {
  record.reasonPhrase = reason === reasonPhrase(status) ? '' : flat(reason.slice(0, MAX_PHRASE));
  record.wasSentOverTcp = record.legs[1].transport === 'UDP' && via?.transport === 'TCP';
}
