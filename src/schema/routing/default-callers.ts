import { byName } from '../../common/by-name.ts';
import { calledTargets } from './called-targets.ts';
import type { DraftRouting, DraftTarget } from './routing-draft.ts';
import { sendersIn } from './transport-checks.ts';

/** Whether the pods log in at a target, so that its calls are at the owner's cost. */
export function isTrunk(target: DraftTarget | undefined): boolean {
  return target?.credentials !== undefined;
}

/** The names of the targets that may call at a listener without `sources`. */
export interface DefaultCallers {
  readonly admitted: ReadonlySet<string | undefined>;
  /** These only call in, and may as well be meant for another listener. They are admitted unless one lists them. */
  readonly unlessListed: ReadonlySet<string | undefined>;
}

/**
 * Who may call at each listener if it has no `sources`. A listener whose routes lead to a target behind other listeners
 * admits no such target, or else a carrier could call out through a trunk. All other listeners admit every target, and
 * have no entry.
 */
export function defaultCallers(routing: DraftRouting): ReadonlyMap<string, DefaultCallers> {
  const targets = byName(routing.targets);
  const sendersTo = sendersIn(routing);
  const unreached = new Set<string | undefined>();
  const reached = new Map<string | undefined, Set<string | undefined>>();
  for (const [name, target] of targets) {
    const senders = sendersTo(target);
    if (senders.length === 0) unreached.add(name);
    for (const listener of senders)
      reached.set(listener, (reached.get(listener) ?? new Set<string | undefined>()).add(name));
  }
  const callers = new Map<string, DefaultCallers>();
  for (const [listener, called] of destinationsByListener(routing)) {
    const own = reached.get(listener) ?? new Set<string>();
    const beyond = [...called].filter((name) => !own.has(name));
    if (beyond.length === 0) continue;
    // A target that only calls in may be a carrier, so it gets through to a trunk only if nobody else can be meant.
    const mayDoubt = own.size > 0 && !beyond.some((name) => isTrunk(targets.get(name)));
    callers.set(listener, {
      admitted: own.size > 0 ? own : unreached,
      unlessListed: mayDoubt ? unreached : new Set(),
    });
  }
  return callers;
}

/** The names of the targets to which the routes of each listener lead. */
function destinationsByListener({ routes = [], targets }: DraftRouting): Map<string, Set<string>> {
  const calledBy = calledTargets(targets);
  const destinations = new Map<string, Set<string>>();
  for (const route of routes) {
    if (route?.from === undefined) continue;
    const names = destinations.get(route.from) ?? new Set<string>();
    for (const name of calledBy(route)) names.add(name);
    destinations.set(route.from, names);
  }
  return destinations;
}
