import { byName } from '../../common/by-name.ts';
import { isSecure } from '../../common/transport.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { calledTargets, withoutRedirectServer } from './called-targets.ts';
import { defaultCallers, isTrunk } from './default-callers.ts';
import { isOpenToAnyone, openEntryIn } from './open-listeners.ts';
import type { DraftListener, DraftRoute, DraftRouting, DraftTarget } from './routing-draft.ts';
import { sendersIn } from './transport-checks.ts';

/** Reports listeners and routes that let callers past a password, a certificate or a list of sources. */
export function checkAccess(routing: DraftRouting, root: DocumentPosition): void {
  for (const [listener, at] of root.key('listeners').each(routing.listeners)) checkListener(listener, at);
  const whyOpen = openTrunkCauses(routing);
  for (const [route, at] of root.key('routes').each(routing.routes)) {
    const why = at.key('match').hasProblem() ? undefined : whyOpen(route);
    if (why !== undefined) at.key('match.source').missing(why);
  }
}

function checkListener(listener: DraftListener, at: DocumentPosition): void {
  const { accounts, proxyProtocol, sources, tls, transports = [] } = listener;
  const balancers = openEntryIn(proxyProtocol?.from);
  if (balancers !== undefined)
    at.key('proxyProtocol.from').conflict(
      `has "${balancers}", so strangers could claim any address: list only the networks of your load balancers`,
    );
  const open = openEntryIn(sources);
  if (open === undefined) return;
  if (accounts)
    at.key('sources').conflict(
      `has "${open}", so strangers could call without a password: remove that entry, since accounts can log in from anywhere without it`,
    );
  const plain = transports.find((each) => each !== undefined && !isSecure(each));
  if (tls?.clients && plain !== undefined)
    at.key('transports').conflict(
      `has ${plain}, over which strangers could call without the certificate that tls.clients asks for: remove it, or give it another listener with its own sources`,
    );
}

/** Returns a function that says who could call through a trunk by a route at the owner's cost, with the remedy. */
export function openTrunkCauses(routing: DraftRouting): (route: DraftRoute) => string | undefined {
  const { listeners = [], routes = [], targets } = routing;
  const all = byName(listeners);
  const open = new Set([...all].flatMap(([name, listener]) => (isOpenToAnyone(listener) ? name : [])));
  // A listener that has a route for certain sources can keep the calls of a trunk away from its other routes.
  const sorting = new Set(routes.flatMap((route) => (route?.match?.source ? route.from : [])));
  const known = byName(targets);
  const calledBy = calledTargets(targets);
  const sendersTo = sendersIn(routing);
  const admitsTargets = (name: string): boolean => !sorting.has(name) && all.get(name)?.sources === undefined;
  const callers = defaultCallers(routing);
  const whyAdmitted = (from: string, trunks: readonly string[]): string | undefined => {
    const own = trunks.find((name) => sendersTo(known.get(name) ?? {}).includes(from));
    if (own !== undefined)
      return `listener ${from} has no sources, so it admits the addresses of target ${own}, and this route would send their calls back there with your credentials: list the networks that may use the route, or give the listener sources`;
    const admitted = all.get(from)?.accounts ? (callers.get(from)?.admitted ?? []) : [];
    const free = [...admitted].find((name) => known.get(name ?? '')?.addresses?.length);
    if (free === undefined) return undefined;
    return `listener ${from} has no sources, so it admits the addresses of target ${free} without a password, and this route would send their calls to a trunk with your credentials: add match.account, or list the networks that need no password`;
  };
  return (route) => {
    const { from, match = {} } = route;
    if (from === undefined || !all.has(from) || (match.source ?? match.account) !== undefined)
      return undefined;
    const called = [...calledBy(withoutRedirectServer(route))];
    const charging = open.has(from) ? called.find((name) => mayCharge(known.get(name), route)) : undefined;
    if (charging !== undefined)
      return `anyone may call at listener ${from}, and this route would send their calls to target ${charging} at your cost: list the networks that may use the route, or [0.0.0.0/0, '::/0'] if everyone may`;
    const trunks = called.filter((name) => isTrunk(known.get(name)));
    if (trunks.length === 0) return undefined;
    return admitsTargets(from) ? whyAdmitted(from, trunks) : undefined;
  };
}

/** Whether a target is a carrier, even one that knows the pods by their addresses: it has a rate deck, or gets Request-URIs with its own host. */
function mayCharge(target: DraftTarget | undefined, { numbers }: DraftRoute): boolean {
  return (
    isTrunk(target) ||
    target?.requestHost === 'Own' ||
    numbers?.decks !== undefined ||
    numbers?.order === 'Rate'
  );
}
