import type { PhoneTransport } from '../phone-socket.ts';

/** A run of calls: the body of `POST /runs`. */
export interface RunRequest {
  /** Name of the run and prefix of the called names. */
  name: string;
  /** host:port of pods or Services; calls go to them, and to all addresses of a name, in turn. */
  through: readonly string[];
  /** Number of calls; 0 places calls until the run is stopped. */
  count: number;
  perSecond: number;
  /** Duration of a call in ms; 0 keeps it up until the run is hung up. */
  holdMs: number;
  /** Time between two requests of one end of a call in ms. */
  talkEveryMs: number;
  transport: PhoneTransport;
  /** Whether the phones reject requests with a CSeq that is too low, as RFC 3261 §12.2.2 requires. */
  checksCSeq: boolean;
  /** Whether a phone hangs up after a 481, a 408 or a timeout, as RFC 3261 §12.2.1.2 says. */
  givesUp: boolean;
  /** Whether both ends of a call send RTP, 50 packets a second. */
  audio: boolean;
  /** Number of sockets of the callers. A Service chooses a pod for each socket, not for each call. */
  sockets: number;
}

/** A request that one end sent, and its result. */
export interface SentRequest {
  method: string;
  cseq: number;
  /** Final status; 408 when there was none within 64*T1, 0 while there is none yet. */
  status: number;
  /** Wall-clock time of the request in ms. */
  atMs: number;
  /** Wall-clock time of its final status in ms; 0 while there is none yet. */
  doneAtMs: number;
  /** host:port that it was sent to. */
  to: string;
}

/** A received message, with its wall-clock time in ms. */
export interface Mark {
  atMs: number;
  cseq: number;
  /** host:port of its Contact, '' for none. */
  contact: string;
}

/** The RTP of one end of a call. */
export interface AudioLedger {
  /** Number of packets that it sent, and that it got from the far end. */
  sent: number;
  heard: number;
  /** Packets of the far end that are missing before the last one that came. */
  lost: number;
  /** host:port that its packets go to. */
  to: string;
}

/** What one end of a call saw. */
export interface EndLedger {
  /** Number of requests sent during the call, and of those answered with a 2xx. */
  sent: number;
  answered: number;
  /** Requests that got no 2xx. */
  lost: SentRequest[];
  /** Requests that needed two or more retransmissions. */
  late: SentRequest[];
  /** Requests that were open while either end got a re-INVITE. */
  crossed: SentRequest[];
  /** Number of requests received beyond those that the far end sent. */
  duplicates: number;
  /** Number of 481 responses, sent or received. */
  unknown: number;
  /** Re-INVITEs received. */
  reinvites: Mark[];
  /** host:port that the next request goes to: the far end's Contact. */
  contact: string;
  /** host:port of all Contacts received, in order, without duplicates. */
  contacts: string[];
  byesReceived: Mark[];
  /** Absent if the call has no audio. */
  audio?: AudioLedger;
  /** Everything that should not have happened, including lost and late requests. */
  faults: string[];
}

/** State of one call. */
export interface CallSummary {
  call: string;
  /** host:port that its INVITE was sent to. */
  through: string;
  placedAtMs: number;
  /** When it was answered, 0 if it was not. */
  answeredAtMs: number;
  state: 'calling' | 'up' | 'ended' | 'failed';
  /** Why it is `failed`; `status` is the final status of its INVITE. */
  failure?: { status: number; atMs: number; reason: string };
  /** Absent until the call is answered. */
  ends?: Record<'caller' | 'callee', EndLedger>;
  /** Faults while the call was hung up. */
  hangUpFaults: string[];
}

/** The result of a run so far: `GET /runs/NAME`. */
export interface RunLedger {
  run: string;
  startedAtMs: number;
  /** Time of this report. All times are wall-clock times of the phones in ms. */
  nowMs: number;
  /** Whether more calls will be placed. */
  placing: boolean;
  placed: number;
  answered: number;
  up: number;
  ended: number;
  failed: number;
  calls: CallSummary[];
  /** Start lines of messages to the callers that belonged to no call. */
  strays: string[];
}

/** Where the calls of a run are: `GET /runs/NAME/contacts`. Cheap, however long the calls have been up. */
export interface RunContacts {
  run: string;
  nowMs: number;
  up: number;
  /** Number of call ends that send their next request to each host:port. */
  contacts: Record<string, number>;
}
