// Which of the routes so far is the first to take all requests for a pattern.

import { dialledPrefixesOf, globalPrefixOf } from '../../common/number-prefix.ts';
import type { Dialing } from '../../common/phone-number.ts';
import { beginningOf } from '../../common/request-uri-pattern.ts';
import { coversSenders, coversUri } from './covering-conditions.ts';
import { DEFAULT_METHODS, type RouteMatch } from './match-settings.ts';
import type { NumberRow } from './number-settings.ts';
import type { DraftRoute } from './routing-draft.ts';

/** A pattern is compared with at most this many earlier ones of the same beginning, so that a large config is checked quickly. */
const MAX_ALIKE = 32;

/** Finds the row of a route's table that takes all numbers of a pattern. */
type RowTaking = (pattern: string) => NumberRow | undefined;

/** A route that takes all requests for a pattern, and the row of its table that does so. */
export interface Taker {
  readonly position: number;
  readonly rejects: boolean;
  readonly row?: NumberRow | undefined;
}

interface Entry extends Taker {
  readonly match: RouteMatch;
  readonly pattern: string;
  readonly rowTaking: RowTaking | undefined;
}

/** The patterns of the routes so far, by their listener and their text before any wildcard. */
export class Takers {
  readonly #byBeginning = new Map<string, Entry[]>();
  readonly #lengths = new Set<number>();

  /** A route with a table needs `rowTaking`, since it leaves the numbers without a row to later routes. */
  add(route: DraftRoute, position: number, rowTaking?: RowTaking): void {
    const match = matchOf(route);
    for (const pattern of requestUrisOf(route)) {
      const beginning = beginningOf(pattern);
      const key = `${route.from} ${beginning}`;
      const alike = this.#byBeginning.get(key) ?? [];
      const isPlain = !pattern.includes('@') && coversSenders(match, {});
      if (alike.length < (isPlain ? 2 : 1) * MAX_ALIKE)
        alike.push({ position, match, pattern, rejects: route.reject !== undefined, rowTaking });
      this.#byBeginning.set(key, alike);
      this.#lengths.add(beginning.length);
    }
  }

  /** The first of the earlier routes that takes all requests of a route with this pattern and method. */
  firstFor(route: DraftRoute, pattern: string, method: string): Taker | undefined {
    const beginning = beginningOf(pattern);
    const entries = [...this.#lengths]
      .filter((length) => length <= beginning.length)
      .flatMap((length) => this.#byBeginning.get(`${route.from} ${beginning.slice(0, length)}`) ?? [])
      .sort((one, other) => one.position - other.position);
    for (const entry of entries) {
      const { match, position, rowTaking } = entry;
      if (
        !takes(match, method) ||
        !coversSenders(match, matchOf(route)) ||
        !coversUri(entry.pattern, pattern)
      )
        continue;
      if (!rowTaking) return entry;
      const row = rowTaking(pattern);
      if (row) return { position, rejects: row.reject !== undefined, row };
    }
    return undefined;
  }

  /**
   * The first of the earlier routes that lets through all calls which a block with this pattern is for, in one of the ways in
   * which they are dialled. `international` is that of the block's table.
   */
  firstPassing(
    block: DraftRoute,
    pattern: string,
    dialings: readonly (Dialing | undefined)[],
    international?: boolean,
  ): Taker | undefined {
    if (pattern === '*' || !takes(matchOf(block), 'INVITE')) return undefined;
    const beginning = beginningOf(pattern);
    const end = pattern.endsWith('*') ? '*' : '';
    const isNumber = /^[^*@:]*\*?$/.test(pattern);
    const spellings = dialings.flatMap((dialing) => {
      const global = isNumber ? globalPrefixOf(beginning, dialing, international) : undefined;
      return global === undefined ? pattern : dialledPrefixesOf(global, dialing).map((each) => each + end);
    });
    return [...new Set(international === true ? spellings : [pattern, ...spellings])]
      .flatMap((each) => this.firstFor(block, each, 'INVITE') ?? [])
      .filter(({ rejects }) => !rejects)
      .sort((one, other) => one.position - other.position)[0];
  }
}

function takes({ methods }: RouteMatch, method: string): boolean {
  return (methods ?? DEFAULT_METHODS).some((each) => each === method);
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
