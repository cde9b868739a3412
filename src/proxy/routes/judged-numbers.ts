import { rewriteUri } from '../../dialog/rewrite.ts';
import { globalNumberIn, hasBracketedZero } from '../../dialog/uri-number.ts';
import type { RouteConfig } from '../../schema/config/proxy-config.ts';
import { H, parseUri, withUser, type SipMessage } from '../../sip/index.ts';
import { calledBy, type Called } from './matching/called.ts';
import { globalNumberFor } from './table-outcome.ts';

// A number that has two readings goes to the target as the route has read it. The `rewrite` of the route does that, for one request.

const NO_RULES = { removeHeaders: [], setHeaders: [] };
const NO_RULE = { prefixes: [] };

/** The settings of the route that takes a request; nearly always the same object. `takes`: whether it would take that Request-URI, too. */
export function asJudged(
  route: RouteConfig,
  request: SipMessage,
  takes: (called: Called) => boolean,
): RouteConfig {
  const clear = withClearNumbers(route, request);
  const global = request.target && globalNumberIn(request.target);
  if (global === undefined) return clear;
  const called = calledBy(request);
  const isGlobal =
    route.hook !== undefined ||
    globalNumberFor(route.numbers ?? {}, request) !== undefined ||
    !takes({ ...called, users: called.users.filter((user) => user !== global) });
  return isGlobal ? withGlobalNumber(clear, global) : clear;
}

/** The route with a rule for each address that has `(0)`: any rule resolves that. The same route if there is none. */
function withClearNumbers(route: RouteConfig, request: SipMessage): RouteConfig {
  const addresses = [
    ['requestUri', request.requestUri],
    ['from', request.from],
    ['to', request.to],
    ['assertedIdentity', request.all(H.PAssertedIdentity).join()],
  ] as const;
  let { rewrite } = route;
  for (const [which, text] of addresses)
    if (hasBracketedZero(text)) rewrite = { ...NO_RULES, ...rewrite, [which]: rewrite?.[which] ?? NO_RULE };
  return rewrite && rewrite !== route.rewrite ? { ...route, rewrite } : route;
}

/** The route with a rule that puts this global number in place of the local one and its context. */
function withGlobalNumber(route: RouteConfig, global: string): RouteConfig {
  const rewrite: NonNullable<RouteConfig['rewrite']> = route.rewrite ?? NO_RULES;
  const user =
    parseUri(rewriteUri(withUser('sip:any', global), [rewrite], 'requestUri') ?? '')?.user ?? global;
  const removeParameters = [...(rewrite.requestUri?.removeParameters ?? []), 'phone-context'];
  const requestUri = { ...rewrite.requestUri, prefixes: [], user, removeParameters };
  return { ...route, rewrite: { ...rewrite, requestUri } };
}
