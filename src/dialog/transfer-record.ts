import type { Rewrite } from './rewrite.ts';
import type { RecordPart } from './editable.ts';

/** The session at a relay that a call has taken over from a dialled leg. */
export interface MediaName {
  readonly id: string;
  /** The relay knows leg 0 as the callee. */
  readonly isTurned: boolean;
}

/** A leg that a transfer has dialled. It counts towards its own route and target, and has their rules. */
export interface DialledLeg {
  readonly route: string;
  readonly target: string;
  readonly rewrites: readonly Rewrite[];
  readonly sentRequestUri: string;
  /** The encoded record of the call to the new party, as it was answered: the source of its CDR. */
  readonly call: Uint8Array;
}

/** The call to the new party, as a successor needs it. */
export interface Dialling {
  /** Its encoded record, with the last dialog that the party has named. */
  readonly call: Uint8Array;
  readonly cancel: string;
}

/** A REFER that the pod carries out, until its last NOTIFY is answered (protocol §10). */
export interface Transfer extends RecordPart {
  /** The leg of the referrer, its Call-ID there, and the CSeq number of the REFER. */
  readonly leg: 0 | 1;
  readonly callId: string;
  readonly cseq: number;
  readonly referTo: string;
  readonly referredBy: string;
  /** The response to the REFER, which a successor repeats. */
  readonly acceptance: string;
  /** The referrer wants no NOTIFY (RFC 4488). */
  readonly isUnreported: boolean;
  /** The referrer has hung up. */
  readonly hasLeft: boolean;
  readonly dialling: Dialling | undefined;
  /** The status for the last NOTIFY; 0 while the transfer is under way. */
  readonly status: number;
}
