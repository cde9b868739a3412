import { byName } from '../../common/by-name.ts';
import type { DraftRoute, DraftRouting } from './routing-draft.ts';

/**
 * The names of all targets that a route refers to: directly, through its hook or redirect server, and in its number
 * table once that has been read.
 */
export function ownTargets({ ask, hook, numbers, overflow = [], to }: DraftRoute): string[] {
  const ofServices = [...(hook?.targets ?? []), ask?.target, ...(ask?.targets ?? [])];
  return [...(to === undefined ? tableTargets(numbers) : [to]), ...overflow, ...ofServices].filter(
    (name) => name !== undefined,
  );
}

/** A route without the redirect server that it asks, which gets no calls. */
export function withoutRedirectServer(route: DraftRoute): DraftRoute {
  return { ...route, ask: { targets: route.ask?.targets } };
}

function tableTargets(numbers: DraftRoute['numbers']): (string | undefined)[] {
  const { decks = [], table } = numbers ?? {};
  return table?.targets?.map((target) => target?.name) ?? decks.map((deck) => deck?.target);
}

/**
 * Names of the listeners through which routes with a number table send. The document does not show which targets these
 * tables name.
 */
export function tableListeners({ routes = [] }: DraftRouting): ReadonlySet<string> {
  return new Set(
    routes.flatMap((route) => (route?.numbers && route.to === undefined ? route.via : undefined) ?? []),
  );
}

/** Returns a function that names the targets that may get the requests of a route: its own, and those to which they may redirect. */
export function calledTargets(targets: DraftRouting['targets']): (route: DraftRoute) => ReadonlySet<string> {
  const known = byName(targets);
  return (route) => {
    const names = new Set(ownTargets(route));
    // The loop also visits the names that it adds.
    for (const name of names)
      for (const next of known.get(name)?.redirects?.to ?? []) if (next !== undefined) names.add(next);
    return names;
  };
}

/** Names of the listeners through which routes lead to each target, by its name. */
export function listenersByTarget({
  routes = [],
  targets,
}: DraftRouting): ReadonlyMap<string | undefined, ReadonlySet<string>> {
  const calledBy = calledTargets(targets);
  const listeners = new Map<string, Set<string>>();
  for (const route of routes) {
    if (route?.via === undefined) continue;
    for (const name of calledBy(route))
      listeners.set(name, (listeners.get(name) ?? new Set<string>()).add(route.via));
  }
  return listeners;
}

/**
 * The listeners that face each target, by its name: routes lead to the target via them, and none from them. A caller at such a listener
 * cannot have the target dial a number.
 */
export function facingListeners(routing: DraftRouting): ReadonlyMap<string | undefined, ReadonlySet<string>> {
  const { routes = [], targets = [] } = routing;
  const senders = listenersByTarget(routing);
  const facing = new Map(
    targets.map((target) => {
      const registering = target?.register?.via === undefined ? [] : [target.register.via];
      return [target?.name, new Set([...(senders.get(target?.name) ?? []), ...registering])];
    }),
  );
  const calledBy = calledTargets(targets);
  for (const route of routes) {
    if (route?.from === undefined || route.via === undefined) continue;
    for (const name of mayNameAny(route) ? facing.keys() : calledBy(route))
      facing.get(name)?.delete(route.from);
  }
  return facing;
}

/** A table that has not been read yet may name any target. */
function mayNameAny({ numbers, to }: DraftRoute): boolean {
  return numbers !== undefined && (to ?? numbers.table ?? numbers.decks) === undefined;
}
