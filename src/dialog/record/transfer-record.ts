import type { Rewrite } from '../rewriting/rewrite.ts';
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
  /** The account of the referrer, towards whose limit the leg counts. */
  readonly login?: string | undefined;
  /** The encoded record of the call to the new party, as it was answered: the source of its CDR. */
  readonly call: Uint8Array;
}

/** An early dialog of a party that forks. */
export interface Branch {
  readonly remoteTag: string;
  readonly remoteTarget: string;
  readonly routeSet: readonly string[];
}

/** A header of an INVITE or REFER that a new endpoint gets. */
export interface KeptHeader {
  readonly name: string;
  readonly value: string;
}

/** A leg of another call, by the id of its record. */
export interface JoinedLeg {
  readonly id: string;
  readonly leg: 0 | 1;
}

/** The call to the new party, as a successor needs it. */
export interface Dialling {
  /** Its encoded record, with the last dialog that the party has named. */
  readonly call: Uint8Array;
  readonly cancel: string;
  /** The pod that gets the responses. */
  readonly pod?: string | undefined;
  /** The other early dialogs. */
  readonly branches?: readonly Branch[] | undefined;
  /** Set if the party has no INVITE to cancel, since it keeps the dialog that it has in another call. */
  readonly joined?: JoinedLeg | undefined;
}

/** A REFER that the pod carries out, until its last NOTIFY is answered (protocol §10). */
export interface Transfer extends RecordPart {
  /** The leg of the referrer, its Call-ID there, and the CSeq number of the REFER. */
  readonly leg: 0 | 1;
  readonly callId: string;
  readonly cseq: number;
  readonly referTo: string;
  readonly referredBy: string;
  /** The headers of the REFER that are passed on to the new party. */
  readonly headers?: readonly KeptHeader[] | undefined;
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
