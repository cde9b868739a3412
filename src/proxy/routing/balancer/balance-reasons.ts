import { printable } from '../../../common/printable.ts';
import type { SipMessage } from '../../../sip/index.ts';
import { hashInputOf } from './balance-key.ts';
import type { RankReason } from './balancer.ts';
import type { Route } from '../routes/routes.ts';

// Why a call goes to a server, as traces and previews say it.

/** The most characters of a key that are shown. A caller can make a key as long as a message. */
const MAX_SHOWN = 64;

function quoted(key: string): string {
  return `"${printable(key.slice(0, MAX_SHOWN))}"`;
}

/** What orders the addresses of a target, apart from their calls. */
function orderText(route: Route, request: SipMessage): string {
  const input = hashInputOf(route, request);
  const { balance = 'Ordered' } = route.balancing;
  if (input?.value === '') return `the hash of the Call-ID, because the call has no ${input.source}`;
  if (input) return `the hash of the ${input.source} ${quoted(input.value)}`;
  return balance === 'Ordered' ? 'the order of the addresses' : 'the hash of the Call-ID';
}

/** Says why a server was chosen. `calls` is the number of calls that the server has. */
export function reasonText(reason: RankReason, calls: number, route: Route, request: SipMessage): string {
  switch (reason) {
    case 'fewest calls':
      return `it has the fewest calls (${String(calls)}) for its weight`;
    case 'order':
      return `it is next by ${orderText(route, request)}`;
    case 'full':
      return `it is the first with room by ${orderText(route, request)}`;
    default: {
      const { source = '', value = '' } = hashInputOf(route, request) ?? {};
      if (value === '') return 'it has had this INVITE before';
      return `calls with the ${source} ${quoted(value)} have gone there`;
    }
  }
}

/** What a preview can say about the first address; '' if it is simply the first of the list. */
export function previewText(route: Route, request: SipMessage): string {
  const { balance = 'Ordered', maxCallsPerAddress } = route.balancing;
  const input = hashInputOf(route, request);
  if (balance === 'LeastCalls' && !input) return 'the fewest calls, which only the pods know';
  const exceptions = [
    ...((input?.value ?? '') === '' ? [] : ['another server has calls with that key']),
    ...(maxCallsPerAddress === undefined ? [] : ['that server is full']),
  ];
  if (exceptions.length > 0) return `${orderText(route, request)}, unless ${exceptions.join(' or ')}`;
  return balance === 'Ordered' ? '' : orderText(route, request);
}
