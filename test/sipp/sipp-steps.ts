/** A pattern that a received message must or must not match, in one header or anywhere. */
export interface Check {
  header?: string;
  pattern: string;
  absent?: boolean;
}

/** A step of a scenario: a message to send or to wait for. */
export type Step =
  | { kind: 'request'; method: string; options: SendOptions }
  | { kind: 'response'; status: number; options: SendOptions }
  | { kind: 'expectRequest'; method: string; options: ExpectOptions }
  | { kind: 'expectResponse'; status: number; options: ExpectOptions }
  | { kind: 'pause'; ms: number };

/** Parts of a message that do not come from its dialog. */
export interface SendOptions {
  /** Direction in its session description; no description by default. */
  sdp?: 'sendrecv' | 'sendonly' | 'recvonly' | 'inactive';
  headers?: string[];
  body?: { type: string; text: string };
  /** For a response: method of the request that it answers; the last received one by default. */
  to?: string;
  /** For a response of a forking callee: suffix of its To tag. */
  tag?: string;
  /** Whether the message is never retransmitted. */
  once?: boolean;
  /** For a 2xx: retransmission interval in ms, until another message arrives. */
  repeatAfterMs?: number;
  /** For a request: Request-URI, if it is not that of the dialog. */
  uri?: string;
  /** For a request: starts the clock that a timed response stops. */
  isTimed?: boolean;
}

/** Options for a message to wait for. */
export interface ExpectOptions {
  optional?: boolean;
  checks?: Check[];
  timeoutMs?: number;
  isTimed?: boolean;
}

export function request(method: string, options: SendOptions = {}): Step {
  return { kind: 'request', method, options };
}

export function response(status: number, options: SendOptions = {}): Step {
  return { kind: 'response', status, options };
}

export function expectRequest(method: string, options: ExpectOptions = {}): Step {
  return { kind: 'expectRequest', method, options };
}

export function expectResponse(status: number, options: ExpectOptions = {}): Step {
  return { kind: 'expectResponse', status, options };
}

export function pauseFor(ms: number): Step {
  return { kind: 'pause', ms };
}

/** An optional 100. */
export function trying(): Step {
  return expectResponse(100, { optional: true });
}
