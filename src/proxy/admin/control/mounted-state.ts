import { byName } from '../../../common/by-name.ts';
import { without } from '../../../common/without.ts';
import type { PodSettings } from '../../../schema/config/pod-settings.ts';
import type { ProxyConfig, RouteConfig, TargetConfig } from '../../../schema/config/proxy-config.ts';
import type { ControlState } from '../../../schema/reports/control.ts';
import type { Mounts } from './mounts.ts';

// The operator sends the same settings to all pods, but only new pods have a new volume. An old pod keeps its former value of each setting
// that needs the volume, and takes all other changes. It saves the result, so the former values outlive its process and the operator.

type Listener = PodSettings['listeners'][number];
type Routing = Pick<ControlState, 'routes' | 'targets'>;

/** The state that a pod with these mounts can follow. `last` is the previous result. */
export function mountedState(desired: ControlState, last: ControlState, mounts: Mounts): ControlState {
  const former = withCurrentNames(last, desired);
  const settings = desired.settings && mountedSettings(desired.settings, former.settings, mounts);
  const routing = mountedRouting(desired, former, mounts, waitingListeners(desired.settings, settings));
  return mounts.missing.length === 0 ? desired : { ...desired, ...routing, ...(settings && { settings }) };
}

/**
 * The config of a restarted process without what only new pods can have. Its config file is that of the new pods, and the saved state has
 * no former value for an added listener or for a listener's first certificates.
 */
export function mountedConfig(config: ProxyConfig, mounts: Mounts): ProxyConfig {
  const listeners = config.listeners.flatMap((listener) => {
    if (!mounts.haveAccountsOf(listener)) return [];
    if (mounts.haveCertificatesOf(listener)) return [listener];
    const transports = listener.transports.filter((transport) => transport !== 'WSS');
    return transports.length === 0 ? [] : [{ ...without(listener, 'tls'), transports }];
  });
  return listeners.length === 0 ? config : { ...config, listeners };
}

function withCurrentNames(state: ControlState, { renamedListeners = [] }: ControlState): ControlState {
  const { routes, settings } = state;
  if (renamedListeners.length === 0 || settings === undefined) return state;
  const current = (name: string): string =>
    renamedListeners.find(({ formerNames }) => formerNames.includes(name))?.name ?? name;
  const listeners = settings.listeners.map((listener) => ({ ...listener, name: current(listener.name) }));
  return {
    ...state,
    settings: { ...settings, listeners },
    routes: routes.map((route) => ({
      ...route,
      from: current(route.from),
      ...(route.via !== undefined && { via: current(route.via) }),
    })),
  };
}

function mountedSettings(desired: PodSettings, former: PodSettings | undefined, mounts: Mounts): PodSettings {
  const before = byName(former?.listeners ?? []);
  const listeners = desired.listeners.flatMap(
    (listener) => mountedListener(listener, before.get(listener.name), mounts) ?? [],
  );
  const cdr = mounts.haveReceiver(desired.cdr) ? desired.cdr : former?.cdr;
  return { ...without(desired, 'cdr'), ...(cdr && { cdr }), listeners };
}

/**
 * The settings of a listener that this pod can follow. If it lacks the volume for the listener's first accounts or
 * client certificates, all former settings stay: the change often brings other `sources`, which must not apply alone.
 */
function mountedListener(
  desired: Listener,
  former: Listener | undefined,
  mounts: Mounts,
): Listener | undefined {
  const accounts = mounts.haveAccountsOf(desired) ? desired.accounts : former?.accounts;
  const tls = mounts.haveCertificatesOf(desired) ? desired.tls : former?.tls;
  const mounted = {
    ...without(desired, 'accounts', 'tls'),
    ...(accounts && { accounts }),
    ...(tls && { tls }),
  };
  return hasSectionsOf(desired, mounted) ? mounted : former;
}

function hasSectionsOf(desired: Listener, mounted: Listener | undefined): boolean {
  const sectionsOf = ({ accounts, tls }: Listener): string =>
    [accounts, tls, tls?.clients].map(Boolean).join();
  return mounted !== undefined && sectionsOf(desired) === sectionsOf(mounted);
}

/** Names of the listeners that keep all their former settings, or that only new pods have. */
function waitingListeners(desired: PodSettings | undefined, mounted: PodSettings | undefined): Set<string> {
  const inForce = byName(mounted?.listeners ?? []);
  const waiting = desired?.listeners.filter((each) => !hasSectionsOf(each, inForce.get(each.name)));
  return new Set(waiting?.map(({ name }) => name));
}

/**
 * The routes and targets that this pod can follow. If one route of a listener cannot be used, the listener keeps all
 * its former routes, since other routes would otherwise get that route's calls.
 */
function mountedRouting(
  desired: ControlState,
  former: ControlState,
  mounts: Mounts,
  waiting: ReadonlySet<string>,
): Routing {
  const unmounted = byName(desired.targets.filter((target) => !mounts.haveTarget(target)));
  const routes = withFormerHooks(desired.routes, former.routes, mounts);
  if (mounts.missing.length === 0) return desired;
  const formerWays = new Set(former.routes.flatMap((route) => waysTo(unmounted, route)));
  const isUsable = (route: RouteConfig): boolean =>
    mounts.haveRoute(route) &&
    !waiting.has(route.via ?? route.from) &&
    waysTo(unmounted, route).every((way) => formerWays.has(way));
  const held = new Set([...waiting, ...routes.filter((route) => !isUsable(route)).map(({ from }) => from)]);
  const targets = desired.targets.flatMap((target) =>
    unmounted.has(target.name) ? (formerTarget(target, desired, former) ?? []) : target,
  );
  // Former routes, redirects and number tables may still name the targets that the change removes.
  const named = byName(targets);
  const removed =
    held.size + unmounted.size === 0 ? [] : former.targets.filter(({ name }) => !named.has(name));
  return {
    routes: [
      ...routes.filter(({ from }) => !held.has(from)),
      ...former.routes.filter(({ from }) => held.has(from)),
    ],
    targets: [...targets, ...removed],
  };
}

/**
 * "listener target" for each of these targets that a route names. The listener matters, since the former version of a
 * target may be unreachable through another listener.
 */
function waysTo(targets: ReadonlyMap<unknown, TargetConfig>, route: RouteConfig): string[] {
  const { ask, from, hook, numbers, overflow, to, via = from } = route;
  const ofDecks = numbers?.decks?.map(({ target }) => target);
  const named = [to, overflow, ofDecks, hook?.targets, ask?.target, ask?.targets].flat();
  return named.flatMap((name) => (name !== undefined && targets.has(name) ? `${via} ${name}` : []));
}

/**
 * Gives each route whose hook files are not mounted its former token and CA, if it asks the same URL about the same
 * requests.
 */
function withFormerHooks(
  routes: readonly RouteConfig[],
  former: readonly RouteConfig[],
  mounts: Mounts,
): readonly RouteConfig[] {
  if (routes.every((route) => mounts.haveRoute(route))) return routes;
  const keyOf = ({ from, hook, match }: RouteConfig): string => JSON.stringify([from, match, hook?.url]);
  const hooks = new Map(former.map((route) => [keyOf(route), route.hook]));
  return routes.map((route) => {
    const before = mounts.haveRoute(route) ? undefined : hooks.get(keyOf(route));
    if (before === undefined || route.hook === undefined) return route;
    const { caFile, tokenFile } = before;
    const files = { ...(caFile !== undefined && { caFile }), ...(tokenFile !== undefined && { tokenFile }) };
    return { ...route, hook: { ...without(route.hook, 'caFile', 'tokenFile'), ...files } };
  });
}

/**
 * The former version of a target whose files are not mounted. It is kept whole, so that its credentials go to no new
 * address. Only the endpoints of a Service are updated, since they move.
 */
function formerTarget(
  { addresses, name }: TargetConfig,
  desired: ControlState,
  former: ControlState,
): TargetConfig | undefined {
  const before = former.targets.find((target) => target.name === name);
  const hasService = ({ servers }: ControlState): boolean =>
    servers?.services.some(({ target }) => target === name) === true;
  if (before === undefined || !hasService(desired) || !hasService(former)) return before;
  const ports = new Set(before.addresses.map(({ port }) => port));
  return ports.size === 0 || addresses.every(({ port }) => ports.has(port))
    ? { ...before, addresses }
    : before;
}
