import { globalNumberIn, hasBracketedZero, numberIn } from '../../../dialog/addresses/uri-number.ts';
import { e164Of } from '../../../numbers/dialing.ts';
import type { RouteConfig } from '../../../schema/config/proxy-config.ts';
import { H, withUser, type SipMessage } from '../../../sip/index.ts';
import { calledBy, type Called } from './matching/called.ts';
import { readNumber } from './matching/request-numbers.ts';
import type { RoutedRequest } from './matching/routed-request.ts';
import { prefersContext } from './number-rows.ts';

// A number with `(0)` or a phone-context can be read in two ways, and must reach the target as the route has read it.
// So for such a request, the route gets an extra `rewrite` rule that removes the ambiguity.

const NO_RULES = { removeHeaders: [], setHeaders: [] };
const NO_RULE = { prefixes: [] };

/**
 * The route with any rules that this request's ambiguous numbers need; nearly always the unchanged object. `takes` says
 * whether the route would also match another Request-URI.
 */
export function asJudged(
  route: RouteConfig,
  { dialing, message: request }: RoutedRequest,
  takes: (called: Called) => boolean,
): RouteConfig {
  const clear = withClearNumbers(route, request);
  const { target } = request;
  const global = target && globalNumberIn(target);
  if (!target || global === undefined) return clear;
  const called = calledBy(request);
  if (dialing) {
    // A target that ignores the context would dial the local number.
    const local = e164Of(numberIn(target) ?? '', dialing);
    if (local !== undefined) return local === global ? clear : withGlobalNumber(clear, global);
  }
  const isGlobal =
    route.hook !== undefined ||
    prefersContext(route.numbers ?? {}, readNumber(target, dialing)) ||
    !takes({ ...called, users: called.users.filter((user) => user !== global) });
  return isGlobal ? withGlobalNumber(clear, global) : clear;
}

/**
 * The route with a rewrite rule for each address that has `(0)`, since even an empty rule resolves it. Unchanged if
 * none has.
 */
function withClearNumbers(route: RouteConfig, request: SipMessage): RouteConfig {
  if (!hasBracketedZero(request.text)) return route;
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
  const requestUri = { ...NO_RULE, ...rewrite.requestUri, copied: withUser('sip:any', global) };
  return { ...route, rewrite: { ...rewrite, requestUri } };
}
