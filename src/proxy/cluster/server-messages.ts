import { flag, list, oneOf, optional, struct, text, uint, type FieldType } from '../../common/codec.ts';
import { TRANSPORTS, type Transport } from '../../common/transport.ts';
import { ownText } from './own-text.ts';

/** What a pod knows of a server. */
export interface ServerNote {
  target: string;
  address: string;
  port: number;
  /** The listener, transport and name by which it is reached, for pods whose config no longer has it. */
  via: string;
  transport: Transport;
  serverName: string;
  calls: number;
  /** Whether the last probe of the pod has had no answer. */
  isUnanswered: boolean;
  /** Whether the pod probes it, and has had an answer to the last probe. Pods before 0.4 never say so. */
  isAnswering: boolean;
  /** Whether it has ever answered one. */
  hasAnswered: boolean;
  /** '' if it has none. */
  site: string;
  /** For other sites, of a server in the site of the pod: whether it is lost, and why it drains; '' if it does not. */
  isLost: boolean;
  drainCause: string;
}

/** The servers that a drain request waits for: those at an IP address, or the terminating ones of a target. */
export interface ServerSelector {
  target: string;
  host: string;
  /** 0 for all. */
  port: number;
  /** Whether they are to drain because of the request. */
  drains: boolean;
}

/** What one pod says about the selectors of a question. */
export interface DrainAnswer {
  /** Indexes of those with calls on that pod, or which may still get some. */
  busy: number[];
  /** The shards for which it acts. */
  shards: string[];
  /** Whether it waits for a silent pod, which may have ringing calls. */
  isInDoubt: boolean;
}

/** A pod's request for a turn, with the keys of the calls that wait for it. */
export interface TurnQuestion {
  turn: number;
  keys: string[];
}

/** Where a pod has those keys, and the shards whose calls it knows. */
export interface TurnAnswer {
  turn: number;
  places: KeyPlace[];
  shards: string[];
}

/** A server at which a pod has calls with a key. */
export interface KeyPlace {
  key: string;
  target: string;
  address: string;
  port: number;
  /** '' if the server has none. */
  site: string;
  /** 0 if it only remembers one. */
  calls: number;
}

/** A server that a request was sent to. */
export interface TriedServer {
  target: string;
  address: string;
  port: number;
  /** The time that it still has to ring and to answer, if the call was there when its pod died. */
  ringingMs?: number | undefined;
  answerMs?: number | undefined;
}

export const triedServer: FieldType<TriedServer> = struct<TriedServer>({
  target: [1, ownText],
  address: [2, ownText],
  port: [3, uint],
  ringingMs: [4, optional(uint)],
  answerMs: [5, optional(uint)],
});

export const serverNote: FieldType<ServerNote> = struct<ServerNote>({
  target: [1, ownText],
  address: [2, ownText],
  port: [3, uint],
  via: [4, ownText],
  transport: [5, oneOf(...TRANSPORTS)],
  serverName: [6, ownText],
  calls: [7, uint],
  isUnanswered: [8, flag],
  hasAnswered: [9, flag],
  site: [10, ownText],
  isLost: [11, flag],
  drainCause: [12, ownText],
  isAnswering: [13, flag],
});

export const serverSelector: FieldType<ServerSelector> = struct<ServerSelector>({
  target: [1, text],
  host: [2, text],
  port: [3, uint],
  drains: [4, flag],
});

export const drainAnswer: FieldType<DrainAnswer> = struct<DrainAnswer>({
  busy: [1, list(uint)],
  shards: [2, list(text)],
  isInDoubt: [3, flag],
});

export const keyPlace: FieldType<KeyPlace> = struct<KeyPlace>({
  key: [1, ownText],
  target: [2, ownText],
  address: [3, ownText],
  port: [4, uint],
  calls: [5, uint],
  site: [6, ownText],
});
