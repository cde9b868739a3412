import type { Transport } from '../../common/transport.ts';
import type { DecisionCode, SocketAddress } from './trace-report.ts';

/** One party of a ladder. */
export interface LadderColumn {
  /** `caller`: the sender of the first request, such as a phone that registers. `callee`: each server that got it. */
  role: 'caller' | 'pod' | 'callee';
  /** The name of a pod; for an endpoint its target, or else its role and the listener. */
  name: string;
  /** host:port at which the ladder first has the party; empty for a pod without messages. */
  address: string;
  /** The transport of an endpoint; absent for a pod. */
  transport?: Transport;
}

/** A SIP message between a pod and an endpoint. */
export interface LadderMessage {
  kind: 'message';
  /** Milliseconds since 1970 by the clock of the pod, with a fraction. */
  atMs: number;
  /** Index of the sender's column. */
  from: number;
  /** Index of the receiver's column. */
  to: number;
  /** The method, or the status code and reason phrase. */
  label: string;
  /** The status code; 0 for a request. */
  status: number;
  /** Number and method, such as "1 INVITE". */
  cseq: string;
  callId: string;
  /** Whether the pod wrote the message itself, instead of relaying one of an endpoint. */
  isOwn: boolean;
  /** The times of its retransmissions. */
  repeatsAtMs: number[];
  /** What the message sets or changes: Contact, media address, codec and direction. */
  marks: string[];
  transport: Transport;
  source: SocketAddress;
  destination: SocketAddress;
  /** The whole message. `Buffer.from(text, encoding)` gives its bytes. */
  text: string;
  /** latin1 if the bytes are not valid UTF-8. */
  encoding: 'utf8' | 'latin1';
}

/** What a pod has decided, and why. */
export interface LadderDecision {
  kind: 'decision';
  atMs: number;
  /** Index of the pod's column. */
  column: number;
  code: DecisionCode;
  text: string;
}

/** A place in a ladder where messages are missing; the text says why. */
export interface LadderGap {
  kind: 'gap';
  atMs: number;
  text: string;
}

/** A line of a ladder. */
export type LadderRow = LadderMessage | LadderDecision | LadderGap;

/** How a call or request stands, or how it went. */
export interface CallVerdict {
  /** `open`: the call rings or is up, or the request still waits. */
  state: 'open' | 'ended' | 'failed';
  /** Present if the call is open or an endpoint has hung up, but it has a fault. */
  hasFault?: true;
  /** Present while an endpoint has yet to follow the call to another pod, or while no pod tells the state of the call. */
  hasDoubt?: true;
  /** The diagnosis, as in the CDR; absent if the call is open or was normal. */
  diagnosis?: string;
  /** What may be wrong although no message says so; absent if nothing is. */
  hints?: string[];
}

/** The last line of a ladder. */
export interface LadderOutcome extends CallVerdict {
  /** Who ended the call and why, or what is missing. */
  text: string;
}

/** The colours of calls: green, grey, red and yellow. */
export type CallTone = 'open' | 'ended' | 'failed' | 'warn';

export function toneOf({ hasDoubt, hasFault, hints, state }: CallVerdict): CallTone {
  if (hasFault || state === 'failed') return 'failed';
  return hasDoubt || hints ? 'warn' : state;
}

/** One call, registration or other request across all pods. Its strings come from the network: escape them for display. */
export interface Ladder {
  /** The caller's Call-ID. */
  callId: string;
  /** Method of the first request. */
  method: string;
  /** From and To of that request, without tags. */
  from: string;
  to: string;
  /** When it began, in ms since 1970. */
  startMs: number;
  /** Status code of its last final response; 0 if there is none. */
  status: number;
  /** Callers, then pods, then callees. */
  columns: LadderColumn[];
  rows: LadderRow[];
  outcome: LadderOutcome;
}
