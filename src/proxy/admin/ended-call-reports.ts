import { setImmediate } from 'node:timers/promises';
import { splitHostPort } from '../../common/host-port.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { CdrsReport } from '../../schema/reports/pod-report.ts';
import { asBytes } from '../base/accounts/accounts.ts';
import { CallSelector, dialledIn, SELECTOR_KEYS, type CallFacts } from '../base/call-selector.ts';
import { readListQuery, type ListQuery } from '../base/list-query.ts';
import { cdrsIn, type RecentCdrs } from '../cdr/recent-cdrs.ts';

/**
 * Lists the last CDRs that a query selects, or says what is wrong with the query. It yields to the event loop between
 * blocks of CDRs, and rejects once `signal` is aborted.
 */
export async function reportEndedCalls(
  pod: string,
  recent: RecentCdrs,
  query: URLSearchParams,
  signal?: AbortSignal,
): Promise<CdrsReport | string> {
  const list = readListQuery(query, [...SELECTOR_KEYS, 'account', 'since', 'until', 'status', 'target']);
  if (typeof list === 'string') return list;
  const selects = selectorOf(list.filters);
  if (typeof selects === 'string') return selects;
  const sinceMs = Number(list.filters['since'] ?? 0);
  const selectsAll = Object.keys(list.filters).length === 0;
  const keptSince = new Date(recent.keptSinceMs).toISOString();
  // A reader that pages with `until` goes on from the earliest start that it has got.
  const time = 'until' in list.filters ? 'start' : 'end';
  const newestFirst = (one: Cdr, other: Cdr): number =>
    Number(one[time] < other[time]) - Number(one[time] > other[time]);
  let cdrs: Cdr[] = [];
  let total = 0;
  const part = plainStartOf(list.filters['callId']);
  for (const block of recent.blocks.filter(({ lastMs }) => lastMs >= sinceMs)) {
    const isTooOld = block.lastMs < Date.parse(cdrs[list.limit - 1]?.[time] ?? '');
    if (selectsAll && isTooOld) {
      total += block.count;
      continue;
    }
    const found = cdrsIn(block, part).filter(selects);
    total += found.length;
    if (!isTooOld) cdrs = [...cdrs, ...found.reverse()].sort(newestFirst).slice(0, list.limit);
    await setImmediate();
    signal?.throwIfAborted();
  }
  return { pod, total, keptSince, cdrs: cdrs.reverse() };
}

/** The start of a Call-ID that JSON writes as it is. Lines without that text need not be parsed. */
function plainStartOf(callId = ''): string {
  return callId.replace(/[^!-~].*|["\\].*/s, '');
}

function selectorOf(filters: ListQuery['filters']): ((cdr: Cdr) => boolean) | string {
  const { since, status, until } = filters;
  for (const key of ['since', 'until'])
    if (!/^\d{1,15}$/.test(filters[key] ?? '0')) return `${key} must be a time in milliseconds since 1970`;
  if (status !== undefined && !/^[1-6](?:\d\d|xx)$/i.test(status))
    return 'status must be a code such as 403, or a class such as 4xx';
  const digits = status?.replace(/xx/i, '') ?? '';
  const selector = new CallSelector(filters);
  return (cdr) =>
    String(cdr.status).startsWith(digits) &&
    Date.parse(cdr.end) >= Number(since ?? 0) &&
    Date.parse(cdr.start) <= Number(until ?? Infinity) &&
    selector.selects(factsOf(cdr));
}

function factsOf(cdr: Cdr): CallFacts {
  const { account, calledNumber, callingNumber } = cdr;
  const [source = '', destination = ''] = [cdr.source, cdr.destination].map(
    (each) => splitHostPort(each)?.host,
  );
  return {
    shard: cdr.shard,
    callIds: [cdr.callId, cdr.calleeCallId],
    from: [cdr.from, cdr.assertedIdentity, callingNumber],
    to: [cdr.to, dialledIn(cdr.requestUri), dialledIn(cdr.sentRequestUri), calledNumber],
    source,
    endpoints: [source, destination],
    listeners: [cdr.listener, cdr.via],
    relay: cdr.mediaRelay,
    targets: [cdr.target],
    accounts: [asBytes(account)],
  };
}
