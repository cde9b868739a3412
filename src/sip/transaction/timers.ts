/** Base values of the SIP timers in milliseconds (RFC 3261 §17.1.1.1). */
export interface TimerConfig {
  /** Estimated round-trip time: the first retransmission interval. */
  readonly t1: number;
  /** Longest retransmission interval of non-INVITE requests and INVITE responses. */
  readonly t2: number;
  /** Longest time that a message remains in the network. */
  readonly t4: number;
}

/** The timers of RFC 3261 Table 4 and RFC 6026; `Trying` is when a 100 to a non-INVITE request is due (RFC 4320 §4.1). */
export type TimerName = 'A' | 'B' | 'D' | 'E' | 'F' | 'G' | 'H' | 'I' | 'J' | 'K' | 'L' | 'M' | 'Trying';

/** Transport and timers of a transaction. */
export interface TransactionOptions {
  /** Whether the transport is reliable (TCP), so that nothing is retransmitted. */
  readonly reliable: boolean;
  readonly timers: TimerConfig;
  /** Whether the source of a received INVITE may be forged, so that its rejection is repeated only twice. */
  readonly mayBeForged?: boolean;
}

/** RFC 3261 Table 4. */
export const DEFAULT_TIMERS: TimerConfig = { t1: 500, t2: 4000, t4: 5000 };

type Duration = (timers: TimerConfig) => number;

const T1: Duration = ({ t1 }) => t1;
const T1_TIMES_64: Duration = ({ t1 }) => 64 * t1;
const T4: Duration = ({ t4 }) => t4;

/** RFC 3261 Table 4, RFC 6026 §7 for L and M. */
const DURATIONS: Readonly<Record<TimerName, Duration>> = {
  A: T1,
  B: T1_TIMES_64,
  D: T1_TIMES_64,
  E: T1,
  F: T1_TIMES_64,
  G: T1,
  H: T1_TIMES_64,
  I: T4,
  J: T1_TIMES_64,
  K: T4,
  L: T1_TIMES_64,
  M: T1_TIMES_64,
  Trying: tryingDueMs,
};

const ONLY_UNRELIABLE: ReadonlySet<TimerName> = new Set<TimerName>(['A', 'D', 'E', 'G', 'I', 'J', 'K']);

/** First duration of a timer in milliseconds; 0 when it does not run over this transport. */
export function durationMs(timer: TimerName, { reliable, timers }: TransactionOptions): number {
  return reliable && ONLY_UNRELIABLE.has(timer) ? 0 : DURATIONS[timer](timers);
}

/** The next retransmission interval in milliseconds: doubled, at most T2 (timers E and G). */
export function backOff(intervalMs: number, timers: TimerConfig): number {
  return Math.min(2 * intervalMs, timers.t2);
}

/** When a client's Timer E first reaches T2, in milliseconds after the request. */
function tryingDueMs(timers: TimerConfig): number {
  let interval = timers.t1;
  let elapsed = 0;
  while (interval < timers.t2) {
    elapsed += interval;
    interval = backOff(interval, timers);
  }
  return elapsed;
}
