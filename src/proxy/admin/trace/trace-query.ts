import { MAX_TRACE_KEYS } from '../../../schema/reports/trace-report.ts';
import { CallSelector, SELECTOR_KEYS } from '../../base/call-selector.ts';
import { readListQuery, type ListQuery } from '../../base/list-query.ts';

/** The highest `limit` of a search, which has to keep that many matches in order. */
const MAX_MATCHES = 1_000;
const KEYS: readonly string[] = [...SELECTOR_KEYS, 'minAge', 'since', 'until', 'status', 'method'];
const TIME = /^\d{1,15}$/;
const LAST_TIME = '9'.repeat(15);

/** The query of GET /debug/trace. */
export interface TraceSearch {
  readonly limit: number;
  readonly selector: CallSelector;
  /** Set if a Call-ID is all that is asked for: any message with it will do. */
  readonly onlyCallId: string | undefined;
  /** By the system clock. */
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The first digits of a final status, such as 403 or 4. */
  readonly status: string | undefined;
  /** Method of the first request; undefined for all but OPTIONS. */
  readonly method: string | undefined;
}

/** The query of GET /debug/trace/events. */
export interface TraceFetch {
  readonly keys: ReadonlySet<number>;
  readonly showsSecrets: boolean;
  /** Whether the client may end calls, and so may see the tokens, tags and branches that allow it. */
  readonly isAdmin: boolean;
}

/** The search in a query, or what is wrong with it. */
export function readTraceSearch(query: URLSearchParams, nowMs: number): TraceSearch | string {
  const list = readListQuery(query, KEYS);
  if (typeof list === 'string') return list;
  const { callId, method, status } = list.filters;
  if (list.limit > MAX_MATCHES) return `limit must be a number up to ${String(MAX_MATCHES)}`;
  const period = readPeriod(list.filters, nowMs);
  if (typeof period === 'string') return period;
  if (status !== undefined && !/^[2-6](?:\d\d|xx)$/i.test(status))
    return 'status must be a final status such as 403, or a class such as 4xx';
  const selectors = [...SELECTOR_KEYS, 'method'].filter((key) => query.has(key));
  return {
    limit: list.limit,
    selector: new CallSelector(list.filters),
    onlyCallId: selectors.length === 1 ? callId : undefined,
    ...period,
    status: status?.replace(/xx/i, ''),
    method: method?.toUpperCase(),
  };
}

function readPeriod(
  { minAge = '0', since = '0', until = LAST_TIME }: ListQuery['filters'],
  nowMs: number,
): Pick<TraceSearch, 'sinceMs' | 'untilMs'> | string {
  if (!TIME.test(since) || !TIME.test(until)) return 'since and until must be milliseconds since 1970';
  if (!TIME.test(minAge)) return 'minAge must be a number of seconds';
  const agedMs = minAge === '0' ? Infinity : nowMs - 1_000 * Number(minAge);
  return { sinceMs: Number(since), untilMs: Math.min(Number(until), agedMs) };
}

/** The keys in a query, or what is wrong with it. */
export function readTraceFetch(query: URLSearchParams, isAdmin: boolean): TraceFetch | string {
  const keys = (query.get('keys') ?? '').split(',');
  if (keys.length > MAX_TRACE_KEYS || !keys.every((key) => /^\d{1,10}$/.test(key)))
    return `keys must be up to ${String(MAX_TRACE_KEYS)} numbers from /debug/trace, separated by commas`;
  return { keys: new Set(keys.map(Number)), showsSecrets: query.get('secrets') === 'true', isAdmin };
}
