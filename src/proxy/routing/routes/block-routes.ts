// Which routes are blocks, and whose outgoing numbers have to be checked against them.

import type { RouteConfig, TargetConfig } from '../../../schema/config/proxy-config.ts';
import { patternsOf } from '../../base/config-warnings/blocked-rewrites.ts';
import { lacksTable } from '../../../schema/routing/number-settings.ts';

/** These statuses say that a number does not exist, and not that it is forbidden. */
const NOT_FOUND: readonly number[] = [404, 604];

/** Takes the routes of a config in their order, and notes what the routes so far block at each listener. */
export class BlockRoutes {
  /** The listeners with a block, or with a table that may have one. */
  readonly listeners = new Set<string>();
  /** The positions of the routes that reject all public numbers which no earlier route allows. */
  readonly closing = new Set<number>();
  /** The listeners with a route that blocks certain numbers. */
  readonly #withNumbers = new Set<string>();
  /** The listeners with a route that allows calls by their headers, which a Refer-To or a Contact does not have. */
  readonly #byHeaders = new Set<string>();
  readonly #isByTarget: boolean;

  constructor(targets: readonly TargetConfig[]) {
    this.#isByTarget = targets.some(changesBeginning);
  }

  /**
   * Takes the next route, and returns whether the numbers that it sends have to be checked against blocks. They do if
   * it or an earlier route of its listener blocks numbers, or if the route allows only some numbers and a rewrite may
   * change their beginning.
   */
  add(route: RouteConfig, position: number): boolean {
    const { from, numbers, redirect, reject } = route;
    if (reject) this.#addRejection(route, reject.status, position);
    else this.#addOther(route);
    if (reject ?? redirect) return false;
    const namesNumbers = patternsOf(route).length > 0 || numbers !== undefined;
    return this.#withNumbers.has(from) || (namesNumbers && (this.#isByTarget || changesBeginning(route)));
  }

  #addRejection(route: RouteConfig, status: number, position: number): void {
    if (namesCalled(route)) this.#withNumbers.add(route.from);
    else if (this.#closes(route, status)) this.closing.add(position);
    else return;
    this.listeners.add(route.from);
  }

  #addOther(route: RouteConfig): void {
    if (hasBlockingRows(route)) this.#withNumbers.add(route.from);
    if (hasBlockingRows(route) || lacksTable(route)) this.listeners.add(route.from);
    if (asksForHeaders(route)) this.#byHeaders.add(route.from);
  }

  #closes(route: RouteConfig, status: number): boolean {
    return !NOT_FOUND.includes(status) && !asksForHeaders(route) && !this.#byHeaders.has(route.from);
  }
}

/** Whether a route rejects certain called numbers, rather than callers or everything. */
export function namesCalled(route: RouteConfig): boolean {
  const patterns = [...patternsOf(route), route.match?.to ?? []].flat();
  return route.reject !== undefined && patterns.some((pattern) => pattern !== '*');
}

function hasBlockingRows({ numbers }: RouteConfig): boolean {
  return numbers?.table?.rejects === true || numbers?.table?.blocksTargets === true;
}

function asksForHeaders({ match = {}, numbers }: RouteConfig): boolean {
  return (match.from ?? match.assertedIdentity ?? match.headers) !== undefined || !isByCalled(numbers);
}

/** Whether a route has no table, or one in which the called number is looked up. */
export function isByCalled(numbers: RouteConfig['numbers']): boolean {
  return ['RequestUri', 'To'].includes(numbers?.lookUp ?? 'RequestUri');
}

function changesBeginning({ rewrite }: RouteConfig | TargetConfig): boolean {
  const { format, prefixes = [] } = rewrite?.requestUri ?? {};
  return format !== undefined || prefixes.length > 0;
}
