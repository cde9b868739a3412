import { formatHostPort } from '../../common/host-port.ts';
import { SECOND_MS } from '../../common/time-units.ts';
import type { DialogRecord, LegIndex } from '../../dialog/record.ts';
import { randomPartOf } from '../../dialog/token.ts';

const DEFAULT_LIMIT = 100;
/** Bounds the time that one answer takes from the event loop. */
const MAX_LIMIT = 10_000;
const KEYS: readonly string[] = [
  'limit',
  'shard',
  'callId',
  'party',
  'from',
  'to',
  'source',
  'endpoint',
  'listener',
  'relay',
  'minAge',
  'state',
  'away',
  'upTo',
];

/** Which dialogs to list; what is left out matches all. */
export interface DialogFilter {
  readonly limit: number;
  readonly shard?: string | undefined;
  /** Call-ID of either leg. */
  readonly callId?: string | undefined;
  /** Part of `from` or `to`. */
  readonly party?: string | undefined;
  /** Part of the caller's From or asserted identity, such as a number. */
  readonly from?: string | undefined;
  /** Part of To. */
  readonly to?: string | undefined;
  /** Address that the caller sends from. */
  readonly source?: string | undefined;
  /** Address that either endpoint sends from. */
  readonly endpoint?: string | undefined;
  /** Listener of either leg. */
  readonly listener?: string | undefined;
  /** host:port of the media relay. */
  readonly relay?: string | undefined;
  /** Seconds since the call was answered; while it rings, since it began. */
  readonly minAge?: number | undefined;
  readonly state?: 'early' | 'confirmed' | undefined;
  /** Whether an endpoint sends to another pod. */
  readonly away?: boolean | undefined;
  /** Highest random part of the id: selects a part of the calls at random. */
  readonly upTo?: string | undefined;
}

/** The filter in a query, or what is wrong with it. */
export function readDialogFilter(query: URLSearchParams): DialogFilter | string {
  const unknown = [...query.keys()].find((key) => !KEYS.includes(key));
  if (unknown !== undefined) return `unknown filter: ${unknown}; the filters are ${KEYS.join(', ')}`;
  const { limit = String(DEFAULT_LIMIT), minAge, state, away, ...texts } = Object.fromEntries(query);
  if (!/^\d{1,5}$/.test(limit) || Number(limit) > MAX_LIMIT)
    return `limit must be a number up to ${String(MAX_LIMIT)}`;
  if (minAge !== undefined && !/^\d{1,9}$/.test(minAge)) return 'minAge must be a number of seconds';
  if (!isOneOf(state, ['early', 'confirmed', undefined])) return 'state must be early or confirmed';
  if (!isOneOf(away, ['true', 'false', undefined])) return 'away must be true or false';
  return {
    ...texts,
    limit: Number(limit),
    minAge: minAge === undefined ? undefined : Number(minAge),
    state,
    away: away === undefined ? undefined : away === 'true',
  };
}

function isOneOf<const T>(value: unknown, options: readonly T[]): value is T {
  return (options as readonly unknown[]).includes(value);
}

/** Whether a filter selects a call of this pod. */
export function matches(record: DialogRecord, filter: DialogFilter, pod: string, nowMs: number): boolean {
  const { minAge = 0 } = filter;
  return (
    equals(filter.shard, record.shard) &&
    equals(filter.state, record.state) &&
    equals(filter.relay, relayOf(record)) &&
    ageSeconds(record, nowMs) >= minAge &&
    (filter.upTo === undefined || randomPartOf(record.id) <= filter.upTo) &&
    equals(filter.away, !isHome(record, 0, pod) || !isHome(record, 1, pod)) &&
    matchesEndpoints(record.legs, filter)
  );
}

function matchesEndpoints([caller, callee]: DialogRecord['legs'], filter: DialogFilter): boolean {
  return (
    equals(filter.callId, caller.callId, callee.callId) &&
    equals(filter.source, caller.peer.address) &&
    equals(filter.endpoint, caller.peer.address, callee.peer.address) &&
    equals(filter.listener, caller.listener, callee.listener) &&
    contains(filter.from, caller.remote, caller.assertedIdentity) &&
    contains(filter.to, callee.remote) &&
    (contains(filter.party, caller.remote, caller.assertedIdentity) || contains(filter.party, callee.remote))
  );
}

/** Whether an endpoint is known to send to this pod. */
export function isHome(record: DialogRecord, leg: LegIndex, pod: string): boolean {
  return record.legs[leg].home.pod === pod;
}

/** Seconds since a call was answered; while it rings, since it began. */
export function ageSeconds({ answeredMs, createdMs, state }: DialogRecord, nowMs: number): number {
  const sinceMs = state === 'confirmed' ? answeredMs : createdMs;
  return Math.max(0, Math.round((nowMs - sinceMs) / SECOND_MS));
}

/** host:port of the media relay of a call; '' if it has none. */
export function relayOf({ media }: DialogRecord): string {
  return media ? formatHostPort(media.relay.address, media.relay.port) : '';
}

/** Whether one of two values equals the filter; true without a filter. */
function equals<T>(filter: T | undefined, one: T, other: T = one): boolean {
  return filter === undefined || one === filter || other === filter;
}

/** Whether one of two strings contains the filter; true without a filter. */
function contains(filter: string | undefined, one: string, other = ''): boolean {
  return filter === undefined || one.includes(filter) || other.includes(filter);
}
