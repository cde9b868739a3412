import { asRequestUri, uriOf, uriParam } from '../../sip/index.ts';
import type { Leg } from '../record/record.ts';

/** Request-URI and Route values of an in-dialog request. */
export interface RoutedTarget {
  requestUri: string;
  routes: readonly string[];
}

/** Request-URI and Route values of a request to a leg's endpoint (RFC 3261 §12.2.1.1). */
export function routedTarget(leg: Pick<Leg, 'remoteTarget' | 'routeSet'>): RoutedTarget {
  const first = leg.routeSet[0];
  if (first === undefined || uriParam(uriOf(first), 'lr') !== undefined)
    return { requestUri: leg.remoteTarget, routes: leg.routeSet };
  // A strict router expects itself in the Request-URI and the target in the last Route.
  return {
    requestUri: asRequestUri(uriOf(first)),
    routes: [...leg.routeSet.slice(1), `<${leg.remoteTarget}>`],
  };
}

/** URI of the next hop of a request to a leg's endpoint (RFC 3261 §8.1.2). */
export function nextHopUri(leg: Leg): string {
  const first = leg.routeSet[0];
  return first === undefined ? leg.remoteTarget : uriOf(first);
}
