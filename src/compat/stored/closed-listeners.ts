/** The listeners and routes of a config file or a SipCluster. */
export interface ListenersAndRoutes {
  readonly listeners: readonly { readonly name: string; readonly sources?: readonly string[] }[];
  readonly routes: readonly Route[];
}

interface Route {
  readonly from: string;
  readonly to: string;
  readonly via: string;
  readonly match?: { readonly source?: readonly string[] };
}

/**
 * One line for each listener without `sources` that expects other callers than targets. Release bf64d3f admitted everyone there. A route
 * expects them if it names their networks, or if no target but its own is reached through its listener.
 */
export function closedListeners({ listeners, routes }: ListenersAndRoutes): string[] {
  return listeners.flatMap(({ name, sources }) => {
    if (sources !== undefined) return [];
    const targets = new Set(routes.filter(({ via }) => via === name).map(({ to }) => to));
    const expectsOthers = ({ from, match, to }: Route): boolean =>
      from === name && (match?.source !== undefined || targets.size === (targets.has(to) ? 1 : 0));
    if (!routes.some(expectsOthers)) return [];
    return `listener ${name} has no sources, so callers that are not targets get 403: list their networks in sources, or write sources: [any]`;
  });
}
