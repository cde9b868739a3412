import type { Steps } from '../../../common/steps.ts';
import type { RouteConfig } from '../../../schema/config/proxy-config.ts';
import type { Condition } from './clue.ts';
import { ClueIndex } from './clue-index.ts';
import { conditionsOf } from './conditions.ts';
import type { RoutedRequest } from './routed-request.ts';

/** What a route takes that names no methods. */
const DEFAULT_METHODS: readonly string[] = ['INVITE', 'MESSAGE'];

interface Entry {
  /** Its position among all routes. */
  readonly position: number;
  readonly methods: readonly string[];
  readonly conditions: readonly Condition[];
}

/** The routes from one listener. */
interface ListenerRoutes {
  readonly entries: readonly Entry[];
  readonly index: ClueIndex;
}

/** Finds the routes whose `from` and `match` fit a request. */
export class RouteMatcher {
  readonly #byListener = new Map<string, ListenerRoutes>();

  static *of(routes: readonly Pick<RouteConfig, 'from' | 'match'>[]): Steps<RouteMatcher> {
    const byListener = new Map<string, Entry[]>(routes.map(({ from }) => [from, []]));
    for (const [position, { from, match = {} }] of routes.entries()) {
      const conditions = yield* conditionsOf(match);
      byListener.get(from)?.push({ position, methods: match.methods ?? DEFAULT_METHODS, conditions });
    }
    const matcher = new RouteMatcher();
    for (const [listener, entries] of byListener) {
      const index = yield* ClueIndex.of(entries.map(({ conditions }) => conditions));
      matcher.#byListener.set(listener, { entries, index });
    }
    return matcher;
  }

  /** Their positions, in ascending order. */
  *positionsFor(request: RoutedRequest, listener: string): Generator<number> {
    const routes = this.#byListener.get(listener);
    for (const candidate of routes?.index.candidatesFor(request) ?? []) {
      const entry = routes?.entries[candidate];
      if (entry?.methods.includes(request.message.method) !== true) continue;
      if (entry.conditions.every((each) => each.holds(request))) yield entry.position;
    }
  }
}
