import { setImmediate } from 'node:timers/promises';
import { formatHostPort } from '../../common/host-port.ts';
import { SECOND_MS } from '../../common/time-units.ts';
import type { BindingReport, BindingsReport } from '../../schema/reports/pod-report.ts';
import { CallSelector, type CallFacts } from '../base/call-selector.ts';
import { readListQuery } from '../base/list-query.ts';
import { textOf } from '../cdr/cdr-text.ts';
import { GRACE_MS, type Binding } from '../routing/location/binding.ts';

const KEYS = ['shard', 'party', 'source', 'listener'];
/** The search yields to the event loop after this many bindings, so that calls go on. */
const BATCH_SIZE = 500;

/** Lists the bindings that a query selects, or says what is wrong with the query. */
export async function reportBindings(
  pod: string,
  all: readonly Binding[],
  query: URLSearchParams,
  nowMs: number,
): Promise<BindingsReport | string> {
  const list = readListQuery(query, KEYS);
  if (typeof list === 'string') return list;
  const selector = new CallSelector(list.filters);
  const bindings: BindingReport[] = [];
  let total = 0;
  for (let start = 0; start < all.length; start += BATCH_SIZE) {
    for (const binding of all.slice(start, start + BATCH_SIZE))
      if (selector.selects(factsOf(binding)) && total++ < list.limit) bindings.push(reportOf(binding, nowMs));
    await setImmediate();
  }
  return { pod, total, bindings };
}

/** The facts by which a query selects a binding. The phone is treated as the caller of its REGISTER. */
function factsOf({ account, aor, callId, flow, own, shard }: Binding): CallFacts {
  const host = own ? `@${flow.listener}` : '';
  return {
    shard,
    callIds: [callId],
    from: [`sip:${account}${host}`, `sip:${aor}${host}`],
    to: [],
    source: flow.address,
    endpoints: [flow.address],
    listeners: [flow.listener],
    relay: '',
  };
}

function reportOf(binding: Binding, nowMs: number): BindingReport {
  const { account, aor, contact, flow, pod, shard } = binding;
  return {
    account: textOf(account || aor),
    contact: textOf(contact),
    address: formatHostPort(flow.address, flow.port),
    transport: flow.transport,
    listener: flow.listener,
    pod,
    shard,
    expiresSeconds: expiresSecondsOf(binding, nowMs),
  };
}

/** The time until a phone has to register again; 0 if it is late. */
export function expiresSecondsOf({ own, untilMs }: Binding, nowMs: number): number {
  return Math.max(0, Math.round((untilMs - (own ? 0 : GRACE_MS) - nowMs) / SECOND_MS));
}
