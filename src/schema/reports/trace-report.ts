import type { Transport } from '../../common/transport.ts';
import type { Cdr } from './cdr.ts';
import type { Packets } from './packets.ts';

/** A host and a port. The host of a pod is the one that it advertises, and may be a name. */
export interface SocketAddress {
  address: string;
  port: number;
}

/** What a decision is about. */
export type DecisionCode =
  /** Whom a new request is for. */
  | 'route'
  /** The address that gets a new call. */
  | 'target'
  /** Why a target did not get the call, or did not take it. */
  | 'failed'
  /** The pod answers a challenge. */
  | 'login'
  /** The rule by which the pod has refused a request. */
  | 'refused'
  /** Why the pod has ignored a message. */
  | 'dropped'
  | 'held'
  /** Another pod gets a request. */
  | 'forwarded'
  | 'takeover'
  /** An endpoint sends to this pod now. */
  | 'home'
  /** An endpoint could not be re-homed. */
  | 'away'
  /** A request takes another path to an endpoint than the usual one. */
  | 'path'
  | 'relay'
  /** A step by which the call gets another server. */
  | 'replace'
  | 'transfer'
  /** How a call went, unless that was normal. The text begins with the diagnosis and a colon. */
  | 'diagnosis'
  | 'ended'
  /** The pod has the call at the time of the query. */
  | 'live';

/** One side of a call. */
export interface LegOutline extends SocketAddress {
  /** From of the caller, or To of the callee. */
  party: string;
  /** The tag of the endpoint. */
  tag: string;
  listener: string;
  transport: Transport;
  /** '' if the endpoint belongs to no target. */
  target: string;
}

/** Where the endpoints want their audio, as in a CDR. */
export type CallAudio = Pick<Cdr, 'callerMedia' | 'calleeMedia' | 'codec'>;

/** What the record of a call tells without any of its messages. */
export interface CallOutline {
  /** For how long the call had existed at the time of the decision, in ms. */
  ageMs: number;
  isAnswered: boolean;
  /** Whether an endpoint has ended or refused the call. */
  isHungUp: boolean;
  /** Member ids of the pods that acted for the call before. */
  formerPods: string[];
  /** The media of the call; present only in the outline of a live call or of a CDR. */
  audio?: CallAudio & Partial<Packets> & { mediaRelay: string };
  /** For how long the call had been answered at the time of the decision, in ms; only with `audio`. */
  talkMs?: number;
  /** The status code of the final response to the INVITE, if a CDR tells it. */
  status?: number;
  legs: [caller: LegOutline, callee: LegOutline];
}

/** A SIP message at a socket of a pod. */
export interface TracedMessage {
  kind: 'message';
  /** Milliseconds since 1970 by the system clock, with a fraction. */
  atMs: number;
  direction: 'received' | 'sent';
  listener: string;
  transport: Transport;
  /** The target to which the pod has sent it; '' for all other messages. */
  target: string;
  local: SocketAddress;
  remote: SocketAddress;
  /** The message, with one character for each byte. It may be malformed. */
  text: string;
}

/** What a pod has decided about a call or request. */
export interface TracedDecision {
  kind: 'decision';
  atMs: number;
  code: DecisionCode;
  /** The decision in words, with one character for each byte. */
  text: string;
  /** The Call-ID of the caller, and that of the callee if it is known to differ. */
  callIds: string[];
  outline?: CallOutline;
}

/** Something that a pod remembers. */
export type TracedEvent = TracedMessage | TracedDecision;

/** A Call-ID that matches a search. */
export interface TraceMatch {
  /** The 32-bit FNV-1a hash of the Call-ID. */
  key: number;
  /** When the pod last saw something that matches. */
  atMs: number;
}

/** Body of GET /debug/trace. */
export interface TraceSearchReport {
  pod: string;
  /** Size of the buffer; 0 if the pod keeps no messages. */
  bufferBytes: number;
  /** The pod has all messages of calls since this time. */
  keptSinceMs: number;
  /** The newest first. */
  matches: TraceMatch[];
}

/** How long a search of messages or CDRs may take, in ms. */
export const SEARCH_WITHIN_MS = 60_000;

/** Number of keys that GET /debug/trace/events takes. */
export const MAX_TRACE_KEYS = 8;

/** Body of GET /debug/trace/events. */
export interface TraceEventsReport {
  pod: string;
  nowMs: number;
  /** In the order of their numbers, which count the events of this pod. */
  events: (TracedEvent & { number: number })[];
  /** A decision for each of these calls that the pod has now. */
  live: TracedDecision[];
  /** Keys with more events than a report takes. Their oldest ones are left out. */
  shortened: number[];
  /**
   * Present if the client is only a reader, and may not end calls. Tags and branches are then replaced by placeholders;
   * tokens are masked for every client.
   */
  forReader?: true;
}
