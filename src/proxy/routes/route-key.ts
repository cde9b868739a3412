import { fnv1a } from '../../common/fnv.ts';
import type { RouteConfig } from '../../schema/config/proxy-config.ts';
import { tableKey } from './table-outcome.ts';

/** Identifies a route on all pods by its conditions: of several routes with the same ones, only the first gets calls. */
export function routeKey({
  from,
  match = {},
  numbers,
}: Pick<RouteConfig, 'from' | 'match' | 'numbers'>): string {
  const { assertedIdentity, headers, methods, requestUri, requestUris, source } = match;
  const conditions = [from, methods, requestUri, source];
  const further = [requestUris, match.from, match.to, assertedIdentity, headers && sorted(headers)];
  // Records of earlier releases have the keys of routes without these.
  if (further.some((each) => each !== undefined)) conditions.push(JSON.stringify(further));
  if (numbers) conditions.push(tableKey(numbers));
  return `#${fnv1a(JSON.stringify(conditions)).toString(36)}`;
}

/** An API server changes the order of a map. */
function sorted(map: object): unknown[] {
  return Object.entries(map).sort(([one], [other]) => (one < other ? -1 : 1));
}
