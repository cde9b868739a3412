import { fnv1a } from '../../common/fnv.ts';
import { finish, type Steps } from '../../common/steps.ts';
import type { BalanceSettings } from '../../schema/routing/balance-settings.ts';
import { rewriteUri, type Rewrite } from '../../dialog/rewrite.ts';
import { contextsIn, globalNumberIn, numberIn } from '../../dialog/uri-number.ts';
import type { StatusPattern } from '../../schema/routing/next-on.ts';
import type {
  ListenerConfig,
  ProxyConfig,
  RouteConfig,
  TargetAddress,
  TargetConfig,
} from '../../schema/config/proxy-config.ts';
import { parseUri, type SipMessage, type SipUri } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';
import { CallMeter, type CallLimit, type MeterReason } from './call-meter.ts';
import { asJudged } from './judged-numbers.ts';
import { calledBy } from './matching/called.ts';
import { RouteMatcher } from './matching/route-matcher.ts';
import { RoutedRequest } from './matching/routed-request.ts';
import { redirection, rejection, SEVERAL_CONTEXTS, tooLong, type RouteAnswer } from './route-answer.ts';
import { tableKey, tableOutcome } from './table-outcome.ts';
import type { TimeLimits } from './time-limits.ts';

/** Where a route leads. */
export interface Route {
  /** From `routeKey`: its calls are counted by this. */
  key: string;
  target: string;
  /** What chose the target, for traces and CDRs: the label of the route, and the row or answer that decided. */
  chosenBy: string;
  /** This target or a further one may get a request again, with credentials or after a redirect. */
  mayRepeat: boolean;
  /** Names of the targets to which the pod follows the redirects of this one. */
  redirects: readonly string[];
  /** The statuses after which the next address or target is tried; undefined for the usual ones. */
  nextOn: readonly StatusPattern[] | undefined;
  /** How long a call waits at each address. */
  timeouts: TimeLimits | undefined;
  /** `host:port` in the Contact that the target gets; '' for that of the pod. */
  stableContact: string;
  /** The listener that sends. */
  via: string;
  /** New calls get a shard of this group; '' for the shards that take any call. */
  group: string;
  addresses: readonly TargetAddress[];
  /** Name of the target with the media relays of its calls; '' for none. */
  media: string;
  /** Rules of the route, of the answers of its services and of the target, in this order. */
  rewrites: readonly Rewrite[];
  /** The meters that count the calls of the route and of its target, if they have limits. */
  meters: readonly CallMeter[];
  /** This route with its next target, for calls that the current one cannot take. */
  next: Route | undefined;
  balancing: BalanceSettings;
  /** The key that a hook has given the request. It decides instead of the `balance` of the target. */
  hashKey: string | undefined;
  /** The Contact at this target to which the redirect server of the route `from` has sent the call. */
  contact?: { readonly uri: SipUri; readonly from: Route };
  origin: RouteOrigin;
}

/** The settings of a route or target, and the meter of its calls. */
interface Metered<Config> {
  readonly config: Config;
  readonly meter: CallMeter;
}

/** What a route is, whatever its target. */
interface RouteOrigin extends Metered<RouteConfig> {
  readonly key: string;
  /** How traces name the route. */
  readonly label: string;
  /** What the services of the route have said about one request. */
  readonly answered?: { readonly rewrites: readonly Rewrite[]; readonly hashKey?: string | undefined };
}

/** What becomes of a request that meets the conditions of a route; undefined if the route does not apply after all. */
type Outcome = (request: SipMessage) => Route | RouteAnswer | undefined;

interface CompiledRoute {
  readonly origin: RouteOrigin;
  /** Built for the first request. */
  outcome?: Outcome;
}

/** Routes and targets, and the listeners that the routes are for. Without those, all count as trusted. */
type Routing = Pick<ProxyConfig, 'routes' | 'targets'> & {
  readonly listeners?: readonly Pick<ListenerConfig, 'name' | 'trusted'>[];
};

/** Each record of a call has a `chosenBy`, so it is cut off. */
const MAX_CHOSEN_BY = 200;

/** The routes of a config in order; the first match wins. */
export class RouteTable {
  readonly #config: Routing;
  #matcher = new RouteMatcher();
  #routes: readonly CompiledRoute[] = [];
  /** Of several routes with one key, the first. */
  #byKey: ReadonlyMap<string, RouteOrigin> = new Map();
  /** The listeners at which phones may register. */
  #forPhones: ReadonlySet<string> = new Set();
  /** By name. */
  #targets: ReadonlyMap<string, Metered<TargetConfig>> = new Map();
  /** By what they limit. */
  #meters: ReadonlyMap<string, CallMeter> = new Map();

  /** The `listeners` of this config are read at each request. */
  constructor(config: Routing) {
    this.#config = config;
    this.replace(config);
  }

  /** Replaces the routes. Requests in progress keep their destination. */
  replace(routing: Routing): void {
    finish(this.replaceInSteps(routing));
  }

  /** The former routes apply until the last step. */
  *replaceInSteps({ routes, targets }: Routing): Steps<void> {
    const meters = new Map<string, CallMeter>();
    // What stays as it is keeps its meter, with the calls that are counted there.
    const meterOf = (reason: MeterReason, limit: CallLimit, key: string): CallMeter => {
      const id = JSON.stringify([reason, key, limit.callsPerSecond, limit.maxCalls]);
      const meter = meters.get(id) ?? this.#meters.get(id) ?? new CallMeter(reason, { ...limit, key });
      meters.set(id, meter);
      return meter;
    };
    const byName = new Map<string, Metered<TargetConfig>>();
    for (const config of targets) {
      byName.set(config.name, { config, meter: meterOf('target_call_limit', config, config.name) });
      yield;
    }
    const compiled: CompiledRoute[] = [];
    const byKey = new Map<string, RouteOrigin>();
    for (const [index, config] of routes.entries()) {
      const key = routeKey(config);
      const origin = {
        config,
        key,
        label: labelOf(config, index),
        meter: meterOf('route_call_limit', config, key),
      };
      compiled.push({ origin });
      if (!byKey.has(key)) byKey.set(key, origin);
      yield;
    }
    this.#matcher = yield* RouteMatcher.of(routes);
    this.#routes = compiled;
    this.#byKey = byKey;
    this.#targets = byName;
    this.#forPhones = new Set(routes.filter(leadsToRegistrar).map(({ from }) => from));
    this.#meters = meters;
  }

  /** Whether a route takes REGISTER from this listener. */
  takesRegister(listener: string): boolean {
    return this.#forPhones.has(listener);
  }

  /** Name of the target with the media relays of a route, by the key of the route; '' for none. */
  mediaOf(key: string): string {
    return this.#byKey.get(key)?.config.media ?? '';
  }

  /** The meter of a target, by its name. */
  meterOf(target: string): CallMeter | undefined {
    return this.#targets.get(target)?.meter;
  }

  /** The rules of a route, by its key, and of a target, as the config has them now. */
  rewritesOf(key: string, target: string): [ofRoute: Rewrite | undefined, ofTarget: Rewrite | undefined] {
    return [this.#byKey.get(key)?.config.rewrite, this.#targets.get(target)?.config.rewrite];
  }

  /** Undefined if no route matches. */
  find(request: SipMessage, flow: Flow): Route | RouteAnswer | undefined {
    if (contextsIn(request.requestUri).length > 1) return SEVERAL_CONTEXTS;
    const routed = this.#routed(request, flow);
    for (const position of this.#matcher.positionsFor(routed, flow.listener)) {
      const route = this.#routes[position];
      if (!route || routed.oversized !== '') break;
      const { origin } = route;
      const found = (route.outcome ??= this.#outcomeOf(origin))(request);
      if (!found) continue;
      const config = asJudged(origin.config, request, (called) =>
        [...this.#matcher.positionsFor(routed.calling(called), flow.listener)].includes(position),
      );
      return config === origin.config ? found : this.#outcomeOf({ ...origin, config })(request);
    }
    return routed.oversized === '' ? undefined : tooLong(routed.oversized);
  }

  /** Whether a route before `taken` would have rejected the request, had its sender dialled the number in this Contact of a redirect. */
  rejects(contact: SipUri, { flow, request }: { flow: Flow; request: SipMessage }, taken: Route): boolean {
    const sent = parseUri(rewriteUri(request.requestUri, taken.rewrites, 'requestUri') ?? '');
    const judged = sent ? [numberIn(sent), globalNumberIn(sent)] : [];
    const end = this.#routes.findIndex(({ origin }) => origin.key === taken.key);
    return [numberIn(contact), globalNumberIn(contact)].some((number) => {
      if (number === undefined || judged.includes(number)) return false;
      const called = calledBy(request);
      const routed = this.#routed(request, flow).calling({
        ...called,
        address: `${number}@${called.host}`,
        users: [number],
      });
      for (const position of this.#matcher.positionsFor(routed, flow.listener)) {
        const { numbers, reject } = this.#routes[position]?.origin.config ?? {};
        if (!numbers || numbers.table?.find(number, numbers)) return position < end && reject !== undefined;
      }
      return false;
    });
  }

  #routed(request: SipMessage, flow: Flow): RoutedRequest {
    const isTrusted = this.#config.listeners?.find(({ name }) => name === flow.listener)?.trusted !== false;
    return new RoutedRequest(request, flow, isTrusted);
  }

  /**
   * The route with these targets instead of its own, each once. Unknown names and media relays are left out; undefined if
   * nothing is left. `note` names the row or answer that chose them.
   */
  withTargets({ origin }: Pick<Route, 'origin'>, names: readonly string[], note = ''): Route | undefined {
    const [first, ...others] = [...new Set(names)].filter((name) => {
      const target = this.#targets.get(name)?.config;
      return target !== undefined && target.mediaRelays === undefined;
    });
    return first === undefined ? undefined : this.#lead(origin, first, others, chosenBy(origin, note));
  }

  /** The route with each target to which its own may redirect. One without `redirects` may redirect to the same ones. */
  redirectsOf({ chosenBy: chooser, origin, redirects }: Route): Route[] {
    return redirects.map((name) => {
      const route = this.#lead(origin, name, [], chooser);
      return route.redirects.length > 0 ? route : { ...route, mayRepeat: true, redirects };
    });
  }

  #outcomeOf(origin: RouteOrigin): Outcome {
    const { config } = origin;
    const { numbers, overflow = [], redirect, reject, to = '' } = config;
    const chooser = chosenBy(origin, '');
    if (redirect) return (request) => redirection(request, config, chooser);
    const lead = (targets: readonly string[], note = ''): Route => {
      const [first = '', ...further] = new Set([...targets, ...overflow]);
      return this.#lead(origin, first, further, chosenBy(origin, note));
    };
    if (numbers) return tableOutcome(numbers, chooser, lead);
    const found = reject ? rejection(reject, chooser) : lead([to]);
    return () => found;
  }

  #lead(origin: RouteOrigin, to: string, [next, ...others]: readonly string[], chooser: string): Route {
    const { config, key, meter } = origin;
    const target = this.#targets.get(to);
    const further = next === undefined ? undefined : this.#lead(origin, next, others, chooser);
    const settings: Partial<TargetConfig> = target?.config ?? {};
    const { addresses = [], contact = '', redirects, rewrite } = settings;
    return {
      key,
      target: to,
      chosenBy: chooser,
      ...forAllTargets(origin),
      addresses,
      balancing: settings,
      mayRepeat: mayRepeatAt(target?.config, further),
      redirects: redirects?.to ?? [],
      ...whenToLeave(config, settings),
      rewrites: rulesOf(origin, rewrite),
      stableContact: contact,
      meters: (target ? [meter, target.meter] : [meter]).filter(({ hasLimit }) => hasLimit),
      next: further,
      origin,
    };
  }
}

/** Identifies a route on all pods by its conditions: of several routes with the same ones, only the first gets calls. */
export function routeKey({
  from,
  match = {},
  numbers,
}: Pick<RouteConfig, 'from' | 'match' | 'numbers'>): string {
  const { assertedIdentity, headers, methods, requestUri, requestUris, source } = match;
  const conditions = [from, methods, requestUri, source];
  const further = [requestUris, match.from, match.to, assertedIdentity, headers && sorted(headers)];
  // Records of earlier releases have the keys of routes without these.
  if (further.some((each) => each !== undefined)) conditions.push(JSON.stringify(further));
  if (numbers) conditions.push(tableKey(numbers));
  return `#${fnv1a(JSON.stringify(conditions)).toString(36)}`;
}

/** An API server changes the order of a map. */
function sorted(map: object): unknown[] {
  return Object.entries(map).sort(([one], [other]) => (one < other ? -1 : 1));
}

function labelOf({ from, match }: RouteConfig, index: number): string {
  const pattern = match?.requestUri === undefined ? '' : `, requestUri ${match.requestUri}`;
  return `routes[${String(index)}] (from ${from}${pattern})`;
}

function forAllTargets({
  answered,
  config,
}: RouteOrigin): Pick<Route, 'group' | 'hashKey' | 'media' | 'via'> {
  const { media = '', shardGroup: group = '', via = '' } = config;
  return { via, group, media, hashKey: answered?.hashKey };
}

/** The settings of a route take the place of those of its target. */
function whenToLeave(
  route: RouteConfig,
  { nextOn, timeouts }: Partial<TargetConfig>,
): Pick<Route, 'nextOn' | 'timeouts'> {
  return {
    nextOn: route.nextOn ?? nextOn,
    timeouts: route.timeouts ? { ...timeouts, ...route.timeouts } : timeouts,
  };
}

function rulesOf({ answered, config }: RouteOrigin, ofTarget: Rewrite | undefined): Rewrite[] {
  return [config.rewrite, ...(answered?.rewrites ?? []), ofTarget].filter((each) => each !== undefined);
}

function mayRepeatAt(target: TargetConfig | undefined, further: Route | undefined): boolean {
  return target?.credentials !== undefined || target?.redirects !== undefined || further?.mayRepeat === true;
}

/** The label of a route with a note of what decided there, in printable ASCII. */
export function chosenBy({ label }: Pick<RouteOrigin, 'label'>, note: string): string {
  return (note === '' ? label : `${label}: ${note}`).slice(0, MAX_CHOSEN_BY).replace(/[^ -~]/g, '?');
}

function leadsToRegistrar({ match, redirect, reject }: RouteConfig): boolean {
  return match?.methods?.includes('REGISTER') === true && !reject && !redirect;
}
