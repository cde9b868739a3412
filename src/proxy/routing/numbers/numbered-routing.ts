import { lacksTable, sourceOf, type NumberLookup } from '../../../schema/routing/number-settings.ts';
import { calledTargets, type ProxyConfig, type RouteConfig } from '../../../schema/config/proxy-config.ts';

export type Routing = Pick<ProxyConfig, 'routes' | 'targets'>;

/** The table in force for a source; undefined if the pod has none. */
type TableOf = (source: string) => NumberLookup | undefined;

/**
 * The routes with their tables. While a table of the wanted routes is missing, the former routes stay in force. A former target stays as
 * long as these routes or a table lead to it, so that a config and its tables may change in any order.
 */
export function numberedRouting(wanted: Routing, former: Routing, tableOf: TableOf): Routing {
  const routes = withTables(wanted.routes, tableOf);
  const names = new Set(wanted.targets.map(({ name }) => name));
  const removed = former.targets.filter(({ name }) => !names.has(name));
  // Empty former routes are not kept. A pod starts with none if they are too many for its config file, and must not
  // seem ready.
  if (routes.some(lacksTable) && former.routes.length > 0 && !former.routes.some(lacksTable))
    return { routes: withTables(former.routes, tableOf), targets: [...wanted.targets, ...removed] };
  const calledBy = calledTargets([...wanted.targets, ...removed]);
  const needed = new Set(routes.flatMap((route) => (route.numbers ? [...calledBy(route)] : [])));
  return { routes, targets: [...wanted.targets, ...removed.filter(({ name }) => needed.has(name))] };
}

/** The routes, each with the table that it names if there is one. */
export function withTables(routes: readonly RouteConfig[], tableOf: TableOf): RouteConfig[] {
  return routes.map((route) => {
    const { numbers } = route;
    const table = numbers && tableOf(sourceOf(numbers));
    return table ? { ...route, numbers: { ...numbers, table } } : route;
  });
}
