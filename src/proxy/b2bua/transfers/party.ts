import type { EditableRecord } from '../../../dialog/record/record.ts';
import type { Dialling, Transfer } from '../../../dialog/record/transfer-record.ts';
import { answeredDraft } from '../../../policy/replacement/invite.ts';
import { ringLimitIn } from '../../../policy/replacement/referral.ts';
import type { HeaderLine, SipMessage } from '../../../sip/index.ts';
import { LONGEST_TRANSFER_MS } from '../../calls/operations/operation-rules.ts';
import type { CallEnd } from '../../cdr/cdr.ts';

/** How long a new party may ring if its route has no `timeouts`, in ms. */
const RING_MS = 60_000;
const LONGEST_RING_MS = LONGEST_TRANSFER_MS - RING_MS;

/** The 2xx of a new party. */
export interface PartyAnswer {
  readonly success: SipMessage;
  /** The session description in it, or else in the last provisional response. */
  readonly sdp: string;
  /** The credentials of the INVITE, which the ACK repeats. */
  readonly credentials: readonly HeaderLine[];
}

/** What the transferred call's record stores about a party (`dialling`), and the party's record decoded from that. */
export interface StoredParty {
  readonly dialling: Dialling;
  readonly record: EditableRecord;
  /** The INVITE by which the party was routed; undefined if the party must not get it again. */
  readonly invite?: SipMessage | undefined;
}

/** The call to the new party of a transfer. It only notes how it goes: the transfer acts on that under the lease. */
export interface Party {
  /** The record of the call to the party, in which the remaining party stands as the caller. */
  readonly record: EditableRecord;
  readonly answer: PartyAnswer | undefined;
  readonly failure: CallEnd | undefined;
  /**
   * Gives the party's dialog to the transferred call. The returned function takes the callback that sends the party's
   * ACK.
   */
  handOver(): (acknowledge: () => void) => void;
  /** Cancels the call, or ends it. */
  abandon(): void;
  /** Leaves the party to the next owner. */
  leave(): void;
}

/** The end of a call to a party that its pod could not finish, as after a failover. */
export const INTERRUPTED: CallEnd = { status: 503, cause: 'lost' };

/** How long a new party may ring at all its addresses together, in ms. */
export function ringLimitOf({ referTo }: Transfer, hasTimeouts: boolean): number {
  return Math.min(ringLimitIn(referTo) ?? (hasTimeouts ? Infinity : RING_MS), LONGEST_RING_MS);
}

/** The record of the call to a party after this 2xx has answered it. */
export function answeredParty(party: EditableRecord, success: SipMessage, nowMs: number): EditableRecord {
  const answered = answeredDraft(party, success, nowMs);
  answered.state = 'confirmed';
  answered.answeredMs ||= nowMs;
  return answered;
}
