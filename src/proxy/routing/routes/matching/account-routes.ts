import type { Steps } from '../../../../common/steps.ts';
import type { RouteConfig } from '../../../../schema/config/proxy-config.ts';
import { RouteMatcher } from './route-matcher.ts';
import type { RoutedRequest } from './routed-request.ts';

/**
 * The methods that routes do not challenge. OPTIONS never is, and a REGISTER without a route gets the registrar's
 * challenge.
 */
const UNCHALLENGED: ReadonlySet<string> = new Set(['OPTIONS', 'REGISTER']);

/** The routes that are open only to accounts. */
export class AccountRoutes {
  #matcher = new RouteMatcher();
  /** The positions of the accounts' routes among all routes. */
  readonly #positions: number[] = [];

  static *of(routes: readonly RouteConfig[]): Steps<AccountRoutes> {
    const built = new AccountRoutes();
    const forAnyone: Pick<RouteConfig, 'from' | 'match'>[] = [];
    for (const [position, { from, match = {}, reject }] of routes.entries()) {
      const { account, ...others } = match;
      if (account === undefined || reject) continue;
      built.#positions.push(position);
      forAnyone.push({ from, match: others });
    }
    built.#matcher = yield* RouteMatcher.of(forAnyone);
    return built;
  }

  /** The position of the first route that a request misses only by its account. */
  firstFor(request: RoutedRequest): number | undefined {
    if (UNCHALLENGED.has(request.message.method)) return undefined;
    const [first] = this.#matcher.positionsFor(request, request.listener);
    return first === undefined ? undefined : this.#positions[first];
  }
}
