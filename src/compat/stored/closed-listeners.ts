/** The listeners and routes of a config file or a SipCluster. */
export interface ListenersAndRoutes {
  readonly listeners: readonly {
    readonly name: string;
    readonly accounts?: object;
    readonly sources?: readonly string[];
  }[];
  readonly routes: readonly Route[];
}

interface Route {
  readonly from: string;
  readonly to?: string;
  readonly via?: string;
  readonly match?: { readonly source?: readonly string[] };
}

/**
 * One line for each listener without `sources` and `accounts` that expects other callers than targets. Release bf64d3f admitted everyone there. A route
 * expects them if it names their networks, or if no target but its own is reached through its listener.
 */
export function closedListeners({ listeners, routes }: ListenersAndRoutes): string[] {
  const reached = new Map<string, Set<string>>();
  for (const { to = '', via = '' } of routes)
    reached.set(via, (reached.get(via) ?? new Set<string>()).add(to));
  const expectsOthers = ({ from, match, to = '' }: Route): boolean => {
    const targets = reached.get(from) ?? new Set();
    return match?.source !== undefined || targets.size === (targets.has(to) ? 1 : 0);
  };
  const expecting = new Set(routes.filter(expectsOthers).map(({ from }) => from));
  return listeners.flatMap(({ accounts, name, sources }) => {
    if ((sources ?? accounts) !== undefined || !expecting.has(name)) return [];
    return `listener ${name} has no sources, so callers that are not targets get 403: list their networks in sources, or write sources: [any]`;
  });
}
