import { MINUTE_MS } from '../common/time-units.ts';

/**
 * The states of a row. `blocked`: its target gets no call with this prefix. `removed`: the prefix has left the deck, so
 * that a shorter one counts.
 */
export const STATES = ['open', 'blocked', 'removed'] as const;

/** The terms of a row: when, for whom and at what rate it applies. */
export interface RowTerms {
  /** The price of a minute; Infinity if there is none. */
  readonly rate: number;
  /** The row is valid from `from` until just before `until`, both in minutes since 1970. */
  readonly from: number;
  readonly until: number;
  readonly weight: number;
  readonly state: (typeof STATES)[number];
  /** The status with which it refuses calls; 0 for none. */
  readonly reject: number;
  /** Whether the prefix is marked as new. Before its first day, the rate of a shorter prefix then applies. */
  readonly isNew: boolean;
  /** The callers that it is for, as `readCallers` gives them. */
  readonly callers: string;
}

export const LAST_MINUTE = 0xffff_ffff;

/** The status for a row that blocks or rejects without naming one. */
export const FORBIDDEN = 403;

export const MAX_WEIGHT = 0xffff;

export const PLAIN_TERMS: RowTerms = {
  rate: Infinity,
  from: 0,
  until: LAST_MINUTE,
  weight: 1,
  state: 'open',
  reject: 0,
  isNew: false,
  callers: '',
};

/** The size of the terms of a row in a table. */
export const TERMS_BYTES = 20;
/** The size of a row's index into the lists of callers in the summary. */
export const CALLERS_BYTES = 2;

export function minuteOf(ms: number): number {
  return Math.min(LAST_MINUTE, Math.max(0, Math.ceil(ms / MINUTE_MS)));
}

export function writeTerms(
  bytes: Buffer,
  at: number,
  { from, rate, reject, state, until, weight }: RowTerms,
): void {
  bytes.writeDoubleLE(rate, at);
  bytes.writeUInt32LE(from, at + 8);
  bytes.writeUInt32LE(until, at + 12);
  bytes.writeUInt16LE(weight, at + 16);
  bytes.writeUInt16LE(reject * STATES.length + STATES.indexOf(state), at + 18);
}

/** The state in the terms of a row. */
export function stateAt(bytes: Buffer, at: number): RowTerms['state'] {
  return STATES[bytes.readUInt16LE(at + 18) % STATES.length] ?? 'open';
}

/** The status with which a row rejects; 0 if it does not. */
export function rejectAt(bytes: Buffer, at: number): number {
  return Math.floor(bytes.readUInt16LE(at + 18) / STATES.length);
}

/** Decodes the terms of a row. `isNew` and `callers` are passed in, since a table stores them elsewhere. */
export function termsAt(bytes: Buffer, at: number, isNew: boolean, callers: string): RowTerms {
  return {
    rate: bytes.readDoubleLE(at),
    from: bytes.readUInt32LE(at + 8),
    until: bytes.readUInt32LE(at + 12),
    weight: bytes.readUInt16LE(at + 16),
    state: stateAt(bytes, at),
    reject: rejectAt(bytes, at),
    isNew,
    callers,
  };
}
