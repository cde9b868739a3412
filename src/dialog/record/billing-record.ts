import type { KeptHeader } from './transfer-record.ts';

/** The row of a number table that has led to a target. */
export interface RoutedRow {
  /** file:line */
  readonly place: string;
  readonly pattern: string;
  /** '' for none. */
  readonly rate: string;
}

/** What the route of a call, its table and its hook have said about it. */
export interface CallTerms {
  readonly row: RoutedRow | undefined;
  readonly fields: readonly KeptHeader[];
  /** 0 for no limit. */
  readonly maxDurationMs: number;
}

/** Why an INVITE has not led to the call. */
export const ATTEMPT_FAILURES = ['rejected', 'timeout', 'unreachable', 'failover'] as const;

/** An address that has not taken a call. */
export interface FailedAttempt {
  readonly target: string;
  /** host:port */
  readonly address: string;
  readonly status: number;
  /** The Q.850 cause of its response, if that had one. */
  readonly cause?: number | undefined;
  readonly outcome: (typeof ATTEMPT_FAILURES)[number];
  /** Time from the caller's INVITE to the failure, in ms. */
  readonly afterMs: number;
}
