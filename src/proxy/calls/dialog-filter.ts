import { formatHostPort } from '../../common/host-port.ts';
import { SECOND_MS } from '../../common/time-units.ts';
import { firstCallerOf } from '../../dialog/record/either-leg.ts';
import type { DialogRecord, LegIndex } from '../../dialog/record/record.ts';
import { publicPartOf, randomPartOf } from '../../dialog/addresses/token.ts';
import { CallSelector, dialledIn, SELECTOR_KEYS, type CallFacts } from '../base/call-selector.ts';
import { readListQuery } from '../base/list-query.ts';

const KEYS: readonly string[] = [
  ...SELECTOR_KEYS,
  'account',
  'target',
  'numbers',
  'exact',
  'minAge',
  'state',
  'away',
  'upTo',
  'id',
];

/** Which dialogs to list; what is left out matches all. */
export interface DialogFilter {
  readonly limit: number;
  readonly selector: CallSelector;
  /** Set if the list is for an action, such as a hang-up: the same selector, but with exact matching. */
  readonly exactly?: CallSelector | undefined;
  /** Seconds since the call was answered; while it rings, since it began. */
  readonly minAge?: number | undefined;
  readonly state?: 'early' | 'confirmed' | undefined;
  /** Whether an endpoint sends to another pod. */
  readonly away?: boolean | undefined;
  /** Selects the calls whose id has a random part of at most this value, which gives a random sample. */
  readonly upTo?: string | undefined;
  /** The id of one call, as in reports. */
  readonly id?: string | undefined;
}

/** The filter in a query, or what is wrong with it. */
export function readDialogFilter(query: URLSearchParams): DialogFilter | string {
  const list = readListQuery(query, KEYS);
  if (typeof list === 'string') return list;
  const { away, exact, id, minAge, numbers, state, upTo } = list.filters;
  if (!isOneOf(numbers, ['part', 'whole', undefined])) return 'numbers must be part or whole';
  if (!isOneOf(exact, ['true', 'false', undefined])) return 'exact must be true or false';
  if (minAge !== undefined && !/^\d{1,9}$/.test(minAge)) return 'minAge must be a number of seconds';
  if (!isOneOf(state, ['early', 'confirmed', undefined])) return 'state must be early or confirmed';
  if (!isOneOf(away, ['true', 'false', undefined])) return 'away must be true or false';
  return {
    limit: list.limit,
    selector: new CallSelector(list.filters, exact === 'true' ? 'exact' : numbers),
    exactly: numbers === 'whole' ? new CallSelector(list.filters, 'exact') : undefined,
    upTo,
    id,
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
    equals(filter.id, publicPartOf(record.id)) &&
    equals(filter.state, record.state) &&
    ageSeconds(record, nowMs) >= minAge &&
    (filter.upTo === undefined || randomPartOf(record.id) <= filter.upTo) &&
    equals(filter.away, !isHome(record, 0, pod) || !isHome(record, 1, pod)) &&
    filter.selector.selects(factsOf(record))
  );
}

/** What a call can be selected by. */
export function factsOf(record: DialogRecord): CallFacts {
  const caller = firstCallerOf(record);
  const callee = record.legs[1];
  return {
    shard: record.shard,
    callIds: [caller.callId, callee.callId, ...(caller === record.legs[0] ? [] : [record.legs[0].callId])],
    from: [caller.remote, caller.assertedIdentity, ...(record.numbers ? [record.numbers.calling] : [])],
    to: [
      callee.remote,
      caller.local,
      dialledIn(record.requestUri),
      ...(record.numbers ? [record.numbers.called] : []),
    ],
    source: caller.peer.address,
    endpoints: [caller.peer.address, callee.peer.address],
    listeners: [caller.listener, callee.listener],
    relay: relayOf(record),
    targets: [record.target],
    accounts: accountsOf(record),
  };
}

/** The accounts that are in a call, or pay for one of its legs. */
function accountsOf(record: DialogRecord): string[] {
  const { callerReplacement, legs, replacement } = record;
  return [firstCallerOf(record), ...legs, replacement?.dialled, callerReplacement?.dialled].map(
    (each) => each?.login ?? '',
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

/** Whether a value passes a filter. An undefined filter matches every value. */
function equals<T>(filter: T | undefined, value: T): boolean {
  return filter === undefined || value === filter;
}
