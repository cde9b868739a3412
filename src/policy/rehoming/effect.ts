import type { LegIndex, PeerAddress, RehomeResult } from '../../dialog/record/record.ts';

/** An effect that the caller of a job performs, in the order given. */
export type RehomeEffect =
  /** Send a request in a new client transaction. */
  | { type: 'request'; leg: LegIndex; method: RehomeRequest; text: string; branch: string; cseq: number }
  /** Send the ACK of a 2xx, which belongs to no transaction. */
  | { type: 'ack'; leg: LegIndex; text: string }
  /** Send a response to an inherited request, from the leg's listener to `peer`. */
  | { type: 'reply'; leg: LegIndex; text: string; peer: PeerAddress }
  /** Queue the leg for pacing, which answers with 'go'; legs with an earlier `dueAtMs` go first. */
  | { type: 'queue'; leg: LegIndex; peer: PeerAddress; dueAtMs: number }
  /** Return the leg's slot to pacing. */
  | { type: 'release'; leg: LegIndex; peer: PeerAddress }
  /** The record changed and must be replicated. */
  | { type: 'changed' }
  /** The endpoint of the leg now sends to this pod. */
  | { type: 'home'; leg: LegIndex; by: 'INVITE' | 'UPDATE' | 'SUBSCRIBE' | 'endpoint' }
  /** An attempt to re-home the leg failed; it is tried again later. */
  | { type: 'kept'; leg: LegIndex; rehomeResult: RehomeResult; reason: string }
  /** The call is over, and the legs in `byes` have to be told. */
  | { type: 'ended'; leg: LegIndex; status: number; reason: string; byes: readonly LegIndex[] }
  /** Both legs are home, and all inherited exchanges are finished. */
  | { type: 'done' };

/** Methods of the requests that a job sends in transactions. */
export type RehomeRequest = 'INVITE' | 'UPDATE' | 'SUBSCRIBE' | 'NOTIFY' | 'PRACK' | 'CANCEL';
