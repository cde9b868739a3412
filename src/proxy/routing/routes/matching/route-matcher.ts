import { parseRequestUriPattern } from '../../../../common/request-uri-pattern.ts';
import type { Steps } from '../../../../common/steps.ts';
import type { RouteConfig } from '../../../../schema/config/proxy-config.ts';
import { DEFAULT_METHODS } from '../../../../schema/routing/match-settings.ts';
import { KeyIndex } from './key-index.ts';
import type { NamedCondition } from './index-key.ts';
import { conditionsOf } from './conditions.ts';
import type { RoutedRequest } from './routed-request.ts';

interface Entry {
  /** Its position among all routes. */
  readonly position: number;
  readonly methods: readonly string[];
  readonly conditions: readonly NamedCondition[];
  readonly isBlock: boolean;
  /** The users in the patterns of a block that are short enough for an emergency number, or are URNs. */
  readonly shortUsers: readonly string[];
}

/** The length of the longest emergency number, with a country code. */
const MAX_SHORT_USER = 9;

/** Of a longer list of patterns, only the first ones count for likeness. */
const MAX_COMPARED = 8;

/** Why a route does not take a request. Without failures, its table has no row for it. */
interface Miss {
  readonly position: number;
  readonly failures: readonly string[];
  /** How many characters at the start of a failed pattern are right; negative for another method. */
  readonly likeness: number;
}

/** The routes from one listener. */
interface ListenerRoutes {
  readonly entries: readonly Entry[];
  readonly index: KeyIndex;
}

/** Finds the routes whose `from` and `match` fit a request. */
export class RouteMatcher {
  readonly #byListener = new Map<string, ListenerRoutes>();

  static *of(routes: readonly Pick<RouteConfig, 'from' | 'match' | 'reject'>[]): Steps<RouteMatcher> {
    const byListener = new Map<string, Entry[]>(routes.map(({ from }) => [from, []]));
    for (const [position, { from, match = {}, reject }] of routes.entries()) {
      const conditions = yield* conditionsOf(match, reject !== undefined);
      byListener.get(from)?.push({
        position,
        methods: match.methods ?? DEFAULT_METHODS,
        conditions,
        isBlock: reject !== undefined,
        shortUsers: reject ? shortUsersIn(match) : [],
      });
    }
    const matcher = new RouteMatcher();
    for (const [listener, entries] of byListener) {
      const index = yield* KeyIndex.of(entries.map(({ conditions }) => conditions));
      matcher.#byListener.set(listener, { entries, index });
    }
    return matcher;
  }

  /**
   * The route of a listener that a request misses by the fewest conditions, with those conditions. Only the first
   * `most` routes and `most` candidates of the index are compared, since any sender can cause this search.
   */
  nearest(request: RoutedRequest, listener: string, most: number): Miss | undefined {
    const { entries = [], index } = this.#byListener.get(listener) ?? {};
    const likely =
      index
        ?.candidatesFor(request)
        .slice(0, most)
        .flatMap((at) => entries[at] ?? []) ?? [];
    return [...new Set([...entries.slice(0, most), ...likely])]
      .filter(({ isBlock }) => !isBlock)
      .map((entry) => missOf(entry, request))
      .sort((one, other) => one.failures.length - other.failures.length || other.likeness - one.likeness)[0];
  }

  /** The positions of the routes that match a request, in ascending order. */
  *positionsFor(request: RoutedRequest, listener: string): Generator<number> {
    const routes = this.#byListener.get(listener);
    for (const candidate of routes?.index.candidatesFor(request) ?? []) {
      const entry = routes?.entries[candidate];
      if (entry?.methods.includes(request.message.method) !== true) continue;
      const { emergency } = request;
      if (emergency !== undefined && entry.isBlock && !entry.shortUsers.includes(emergency)) continue;
      if (entry.conditions.every((each) => each.holds(request))) yield entry.position;
    }
  }
}

function shortUsersIn({
  requestUri,
  requestUris = [],
  to = [],
}: NonNullable<RouteConfig['match']>): string[] {
  const patterns = [requestUri ?? [], requestUris, to].flat().map(parseRequestUriPattern);
  return patterns.flatMap(({ scheme, user }) =>
    scheme === 'urn' || user.length <= MAX_SHORT_USER ? user : [],
  );
}

function missOf({ conditions, methods, position }: Entry, request: RoutedRequest): Miss {
  const { method } = request.message;
  const failed = conditions.filter((each) => !each.holds(request));
  const failures = failed.map(
    (each) => `match.${each.setting} does not take ${each.seenIn(request).join(' or ') || 'the request'}`,
  );
  if (!methods.includes(method))
    return { position, failures: [`match.methods lacks ${method}`, ...failures], likeness: -1 };
  let likeness = 0;
  for (const { field, text } of failed.flatMap(({ keySets }) => keySets.slice(0, MAX_COMPARED).flat()))
    for (const value of field.valuesIn(request))
      while (likeness < text.length && value.startsWith(text.slice(0, likeness + 1))) likeness++;
  return { position, failures, likeness };
}
