import type { Rewrite } from './rewrite.ts';

/** The session at a relay that a call has taken over from a dialled leg. */
export interface MediaName {
  id: string;
  /** The relay knows leg 0 as the callee. */
  isTurned: boolean;
}

/** A leg that a transfer has dialled. It counts towards its own route and target, and has their rules. */
export interface DialledLeg {
  route: string;
  target: string;
  rewrites: readonly Rewrite[];
  sentRequestUri: string;
  /** The encoded record of the call to the new party, as it was answered: the source of its CDR. */
  call: Uint8Array;
}

/** The call to the new party, as a successor needs it. */
export interface Dialling {
  /** Its encoded record, with the last dialog that the party has named. */
  call: Uint8Array;
  cancel: string;
}

/** A REFER that the pod carries out, until its last NOTIFY is answered (protocol §10). */
export interface Transfer {
  /** The leg of the referrer, its Call-ID there, and the CSeq number of the REFER. */
  leg: 0 | 1;
  callId: string;
  cseq: number;
  referTo: string;
  referredBy: string;
  /** The response to the REFER, which a successor repeats. */
  acceptance: string;
  /** The referrer wants no NOTIFY (RFC 4488). */
  isUnreported: boolean;
  /** The referrer has hung up. */
  hasLeft: boolean;
  dialling: Dialling | undefined;
  /** The status for the last NOTIFY; 0 while the transfer is under way. */
  status: number;
}
