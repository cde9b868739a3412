import { fnv1a } from '../../../common/fnv.ts';
import type { RouteConfig } from '../../../schema/config/proxy-config.ts';
import { tableParts, type NumbersConfig } from '../../../schema/routing/number-settings.ts';

/** Identifies a route on all pods by its conditions: of several routes with the same ones, only the first gets calls. */
export function routeKey({
  from,
  match = {},
  numbers,
}: Pick<RouteConfig, 'from' | 'match' | 'numbers'>): string {
  const { assertedIdentity, headers, methods, requestUri, requestUris, source } = match;
  const conditions = [from, methods, requestUri, source];
  const further = [requestUris, match.from, match.to, assertedIdentity, headers && sorted(headers)];
  // The further conditions count only if set, so that a new kind of condition changes no key in a stored record.
  if (further.some((each) => each !== undefined)) conditions.push(JSON.stringify(further));
  if (numbers) conditions.push(tableKey(numbers));
  if (match.account !== undefined) conditions.push(JSON.stringify({ account: match.account }));
  return `#${fnv1a(JSON.stringify(conditions)).toString(36)}`;
}

/** The entries of a map, sorted by key, because the Kubernetes API server changes their order. */
function sorted(map: object): unknown[] {
  return Object.entries(map).sort(([one], [other]) => (one < other ? -1 : 1));
}

/** What a table adds to the key of its route, of which it is a condition. It stays the same when a ConfigMap is added. */
function tableKey(numbers: NumbersConfig): string | undefined {
  const { lookUp } = numbers;
  const name = tableParts(numbers)[0]?.name;
  return lookUp === undefined ? name : [name, lookUp].join();
}
