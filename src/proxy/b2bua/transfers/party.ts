import type { EditableRecord } from '../../../dialog/record.ts';
import type { Dialling } from '../../../dialog/transfer-record.ts';
import { answeredDraft } from '../../../policy/replacement/invite.ts';
import type { HeaderLine, SipMessage } from '../../../sip/index.ts';
import type { CallEnd } from '../../cdr/cdr.ts';

/** The 2xx of a new party. */
export interface PartyAnswer {
  readonly success: SipMessage;
  /** The session description in it, or else in the last provisional response. */
  readonly sdp: string;
  /** Those of the INVITE, which the ACK repeats. */
  readonly credentials: readonly HeaderLine[];
}

/** What the transferred call has of a party, and the record in that. */
export interface StoredParty {
  readonly dialling: Dialling;
  readonly record: EditableRecord;
}

/** The call to the new party of a transfer. It only notes how it goes: the transfer acts on that under the lease. */
export interface Party {
  /** The remaining party stands as its caller. */
  readonly record: EditableRecord;
  readonly answer: PartyAnswer | undefined;
  readonly failure: CallEnd | undefined;
  /** The transferred call has the dialog now. Returns what takes the sender of its ACK. */
  handOver(): (acknowledge: () => void) => void;
  /** Cancels the call, or ends it. */
  abandon(): void;
  /** Leaves the party to the next owner. */
  leave(): void;
}

/** The end of a call to a party whose pod has not seen it through. */
export const INTERRUPTED: CallEnd = { status: 503, cause: 'lost' };

/** The call as a 2xx has answered it. */
export function answeredParty(party: EditableRecord, success: SipMessage, nowMs: number): EditableRecord {
  const answered = answeredDraft(party, success, nowMs);
  answered.state = 'confirmed';
  answered.answeredMs ||= nowMs;
  return answered;
}
