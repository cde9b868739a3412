import { setImmediate } from 'node:timers/promises';
import { splitHostPort } from '../../common/host-port.ts';
import type { Cdr } from '../../schema/reports/cdr.ts';
import type { CdrsReport } from '../../schema/reports/pod-report.ts';
import { CallSelector, dialledIn, SELECTOR_KEYS, type CallFacts } from '../base/call-selector.ts';
import { readListQuery } from '../base/list-query.ts';
import type { RecentCdrs } from '../calls/cdr/recent-cdrs.ts';

/** Lists the last CDRs that a query selects, or says what is wrong with the query. Calls go on between the batches. */
export async function reportEndedCalls(
  pod: string,
  recent: RecentCdrs,
  query: URLSearchParams,
): Promise<CdrsReport | string> {
  const list = readListQuery(query, [...SELECTOR_KEYS, 'since']);
  if (typeof list === 'string') return list;
  const { since = '0' } = list.filters;
  if (!/^\d{1,15}$/.test(since)) return 'since must be a time in milliseconds since 1970';
  const sinceMs = Number(since);
  const selector = new CallSelector(list.filters);
  const keptSince = new Date(recent.keptSinceMs).toISOString();
  const cdrs: Cdr[] = [];
  let total = 0;
  for (const lines of recent.batches(sinceMs)) {
    for (const line of lines) {
      const cdr = JSON.parse(line) as Cdr;
      if (Date.parse(cdr.end) < sinceMs || !selector.selects(factsOf(cdr))) continue;
      if (total++ < list.limit) cdrs.push(cdr);
    }
    await setImmediate();
  }
  return { pod, total, keptSince, cdrs: cdrs.reverse() };
}

function factsOf(cdr: Cdr): CallFacts {
  const [source = '', destination = ''] = [cdr.source, cdr.destination].map(
    (each) => splitHostPort(each)?.host,
  );
  return {
    shard: cdr.shard,
    callIds: [cdr.callId, cdr.calleeCallId],
    from: [cdr.from, cdr.assertedIdentity],
    // A CDR that a pod of an earlier release has made has no sentRequestUri.
    to: [cdr.to, dialledIn(cdr.requestUri), dialledIn(cdr.sentRequestUri)],
    source,
    endpoints: [source, destination],
    listeners: [cdr.listener, cdr.via],
    relay: cdr.mediaRelay,
  };
}
