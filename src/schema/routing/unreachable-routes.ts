// Finds the routes that no request can reach, because earlier routes take all their requests.

import { beginningOf } from '../../common/request-uri-pattern.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { coversSenders, coversUri } from './covering-conditions.ts';
import { DEFAULT_METHODS, type RouteMatch } from './match-settings.ts';
import type { DraftRoute, DraftRouting } from './routing-draft.ts';

/** A pattern is compared with at most this many earlier ones of the same beginning, so that a large config is checked quickly. */
const MAX_ALIKE = 32;

/** One pattern for the Request-URI of a route that takes all requests which it matches. */
interface Taker {
  readonly position: number;
  readonly match: RouteMatch;
  readonly pattern: string;
  readonly rejects: boolean;
}

/** Reports each route that no request can reach, and each blocked number that an earlier route lets through. */
export function checkReachable(routes: DraftRouting['routes'], document: DocumentPosition): void {
  // A condition that could not be read would seem to be missing.
  if (document.key('routes').hasProblem()) return;
  const takers = new Takers();
  for (const [position, route] of (routes ?? []).entries()) {
    if (route === undefined) continue;
    const why = whyUnreachable(route, takers);
    if (why !== undefined) document.key('routes').index(position).conflict(why);
    // A table leaves the numbers without a row to later routes.
    else if (route.numbers === undefined) takers.add(route, position);
  }
}

function whyUnreachable(route: DraftRoute, takers: Takers): string | undefined {
  const { methods = DEFAULT_METHODS } = matchOf(route);
  const patterns = requestUrisOf(route);
  if (route.reject && !patterns.includes('*') && methods.includes('INVITE'))
    for (const pattern of patterns) {
      const taker = takers.firstFor(route, pattern, 'INVITE');
      if (taker?.rejects === false)
        return `does not block ${pattern}, because routes[${taker.position}] takes these calls first: move the block above that route`;
    }
  let first = Infinity;
  for (const pattern of patterns)
    for (const method of methods) {
      const taker = takers.firstFor(route, pattern, method);
      if (!taker) return undefined;
      first = Math.min(first, taker.position);
    }
  return `can never be reached, because routes[${first}] takes its requests first: move it above that route, or remove it`;
}

/** The patterns of the routes so far, by their listener and their text before any wildcard. */
class Takers {
  readonly #byBeginning = new Map<string, Taker[]>();
  readonly #lengths = new Set<number>();

  add(route: DraftRoute, position: number): void {
    const match = matchOf(route);
    for (const pattern of requestUrisOf(route)) {
      const beginning = beginningOf(pattern);
      const key = `${route.from} ${beginning}`;
      const alike = this.#byBeginning.get(key) ?? [];
      const isPlain = !pattern.includes('@') && coversSenders(match, {});
      if (alike.length < (isPlain ? 2 : 1) * MAX_ALIKE)
        alike.push({ position, match, pattern, rejects: route.reject !== undefined });
      this.#byBeginning.set(key, alike);
      this.#lengths.add(beginning.length);
    }
  }

  /** The first of the earlier routes that takes all requests of a route with this pattern and method. */
  firstFor(route: DraftRoute, pattern: string, method: string): Taker | undefined {
    const beginning = beginningOf(pattern);
    return [...this.#lengths]
      .filter((length) => length <= beginning.length)
      .flatMap((length) => this.#byBeginning.get(`${route.from} ${beginning.slice(0, length)}`) ?? [])
      .sort((one, other) => one.position - other.position)
      .find(
        (taker) =>
          (taker.match.methods ?? DEFAULT_METHODS).some((each) => each === method) &&
          coversSenders(taker.match, matchOf(route)) &&
          coversUri(taker.pattern, pattern),
      );
  }
}

/** The conditions of a route, which has been read without problems. */
export function matchOf({ match = {} }: DraftRoute): RouteMatch {
  return match as RouteMatch;
}

/** The patterns of a route for the Request-URI; `*` if it has none. */
export function requestUrisOf(route: DraftRoute): string[] {
  const { requestUri = [], requestUris = [] } = matchOf(route);
  const patterns = [requestUri, requestUris].flat();
  return patterns.length > 0 ? patterns : ['*'];
}
