import { DEFAULT_CONNECTIONS } from '../../common/transport.ts';
import { MEMORY_SHARES } from '../../runtime/memory-shares.ts';

/** Bounds of the connections of a pod. */
export interface TcpLimits {
  /** How long a message may take to arrive, in ms. */
  messageMs: number;
  /** What the peer may leave unread, in bytes. */
  unsentBytes: number;
  /** How long an accepted connection may take to show its transport, and then for its handshakes, in ms. */
  handshakeMs: number;
  /** TLS handshakes of one source per second, on average. */
  handshakesPerSecond: number;
  /** Connections of one group. */
  connections: number;
  /** Connections of one group with one source. */
  connectionsPerSource: number;
  /** Memory of all connections; their share of the budget if left out. */
  connectionBytes?: number | undefined;
  /** Memory of all unfinished handshakes. */
  handshakeBytes: number;
  /** Memory of all unfinished messages and unread data. */
  bufferedBytes: number;
  /** How long the far end may send nothing after an INVITE, in ms. */
  inviteMs: number;
  /** How long the far end may send nothing after another request, or after the first INVITE of a connection. */
  requestMs: number;
  /** How long a connection may take to be made. */
  connectMs: number;
  /** How long a connection may carry nothing. */
  idleMs: number;
  /** How long a connection may carry nothing if a call or a registration may depend on it. 0 means no limit. */
  idleInUseMs: number;
}

const IDLE_MS = 3_600_000;
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/**
 * `inviteMs` is longer than the 200 ms after which a 100 is due (RFC 3261 §17.2.1), and so short that the INVITE is sent again before the
 * next target is tried, after 4 s. `requestMs` is the limit of RFC 5626 §4.4.1. `unsentBytes` has room for the re-home requests of about
 * 3,000 calls.
 */
export const DEFAULT_TCP_LIMITS: TcpLimits = {
  connectMs: 4000,
  inviteMs: 2_000,
  requestMs: 10_000,
  handshakeMs: 10_000,
  handshakesPerSecond: 100,
  handshakeBytes: MEMORY_SHARES.handshakes,
  idleMs: IDLE_MS,
  idleInUseMs: 0,
  messageMs: 10_000,
  connections: DEFAULT_CONNECTIONS,
  connectionsPerSource: 1_000,
  bufferedBytes: MEMORY_SHARES.socketBuffers,
  unsentBytes: 4 * 1024 * 1024,
};

/** A call may be silent from its answer to its BYE, and its owner may be another pod. So a connection outlasts the longest possible call. */
export function idleInUseMsFor(maxDurationMs: number): number {
  return maxDurationMs === 0 ? 0 : Math.min(maxDurationMs + IDLE_MS, LONGEST_TIMER_MS);
}
