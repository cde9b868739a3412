import { fnv1a } from '../../common/fnv.ts';
import type { Rewrite } from '../../dialog/rewrite.ts';
import { NetworkList } from '../../runtime/network-list.ts';
import type { ProxyConfig, RouteConfig, TargetAddress, TargetConfig } from '../../schema/proxy-config.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';
import { CallMeter, type CallLimit, type MeterReason } from './call-meter.ts';
import { calledBy, RequestUriMatch, type Called } from './request-uri-match.ts';

/** Where a route leads. */
export interface Route {
  /** From `routeKey`: its calls are counted by this. */
  key: string;
  target: string;
  /** This target or a further one may get a request again, with credentials or after a redirect. */
  mayRepeat: boolean;
  /** Names of the targets to which the pod follows the redirects of this one. */
  redirects: readonly string[];
  /** `host:port` in the Contact that the target gets; '' for that of the pod. */
  stableContact: string;
  /** The listener that sends. */
  via: string;
  /** New calls get a shard of this group; '' for the shards that take any call. */
  group: string;
  addresses: readonly TargetAddress[];
  /** Name of the target with the media relays of its calls; '' for none. */
  media: string;
  /** Rules of the route and of the target, in this order. */
  rewrites: readonly Rewrite[];
  /** The meters that count the calls of the route and of its target. */
  meters: readonly CallMeter[];
  /** This route with its next target, for calls that the current one cannot take. */
  next: Route | undefined;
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
}

interface CompiledRoute {
  from: string;
  methods: readonly string[];
  requestUri: RequestUriMatch | undefined;
  source: NetworkList | undefined;
  route: Route;
}

/** What a route takes that names no methods. */
const DEFAULT_METHODS: readonly string[] = ['INVITE', 'MESSAGE'];

/** The routes of a config in order; the first match wins. */
export class RouteTable {
  #routes: readonly CompiledRoute[] = [];
  /** Of several routes with one key, the first. */
  #byKey: ReadonlyMap<string, Route> = new Map();
  /** The listeners at which phones may register. */
  #forPhones: ReadonlySet<string> = new Set();
  /** By name. */
  #targets: ReadonlyMap<string, Metered<TargetConfig>> = new Map();
  /** By what they limit. */
  #meters: ReadonlyMap<string, CallMeter> = new Map();

  constructor(config: Pick<ProxyConfig, 'routes' | 'targets'>) {
    this.replace(config);
  }

  /** Replaces the routes. Requests in progress keep their destination. */
  replace({ routes, targets }: Pick<ProxyConfig, 'routes' | 'targets'>): void {
    const meters = new Map<string, CallMeter>();
    // What stays as it is keeps its meter, with the calls that are counted there.
    const meterOf = (reason: MeterReason, limit: CallLimit, key: string): CallMeter => {
      const id = JSON.stringify([reason, key, limit.callsPerSecond, limit.maxCalls]);
      const meter = meters.get(id) ?? this.#meters.get(id) ?? new CallMeter(reason, { ...limit, key });
      meters.set(id, meter);
      return meter;
    };
    this.#targets = new Map(
      targets.map((config) => [
        config.name,
        { config, meter: meterOf('target_call_limit', config, config.name) },
      ]),
    );
    this.#routes = routes.map((config, index) => {
      const key = routeKey(config);
      const origin = {
        config,
        key,
        label: labelOf(config, index),
        meter: meterOf('route_call_limit', config, key),
      };
      return compileRoute(config, this.#lead(origin, ...namesOf(config)));
    });
    this.#byKey = new Map(this.#routes.map(({ route }) => [route.key, route] as const).reverse());
    this.#forPhones = new Set(
      this.#routes.filter(({ methods }) => methods.includes('REGISTER')).map(({ from }) => from),
    );
    this.#meters = meters;
  }

  /** Whether a route takes REGISTER from this listener. */
  takesRegister(listener: string): boolean {
    return this.#forPhones.has(listener);
  }

  /** Name of the target with the media relays of a route, by the key of the route; '' for none. */
  mediaOf(key: string): string {
    return this.#byKey.get(key)?.media ?? '';
  }

  /** The rules of a route, by its key, and of a target, as the config has them now. */
  rewritesOf(key: string, target: string): [ofRoute: Rewrite | undefined, ofTarget: Rewrite | undefined] {
    const route = this.#byKey.get(key);
    return [route?.origin.config.rewrite, this.#targets.get(target)?.config.rewrite];
  }

  /** Undefined if no route matches. */
  find(request: SipMessage, flow: Flow): Route | undefined {
    let called: Called | undefined;
    return this.#routes.find(
      (each) =>
        takes(each, request, flow) && (each.requestUri?.matches((called ??= calledBy(request))) ?? true),
    )?.route;
  }

  /** The route with these targets instead of its own, each once. Unknown names and media relays are left out; undefined if nothing is left. */
  withTargets({ origin }: Route, names: readonly string[]): Route | undefined {
    const [first, ...others] = [...new Set(names)].filter((name) => {
      const target = this.#targets.get(name)?.config;
      return target !== undefined && target.mediaRelays === undefined;
    });
    return first === undefined ? undefined : this.#lead(origin, first, others);
  }

  /** The route with each target to which its own may redirect. One without `redirects` may redirect to the same ones. */
  redirectsOf({ origin, redirects }: Route): Route[] {
    return redirects.map((name) => {
      const route = this.#lead(origin, name, []);
      return route.redirects.length > 0 ? route : { ...route, mayRepeat: true, redirects };
    });
  }

  #lead(origin: RouteOrigin, to: string, [next, ...others]: readonly string[]): Route {
    const { config, key, meter } = origin;
    const target = this.#targets.get(to);
    const further = next === undefined ? undefined : this.#lead(origin, next, others);
    const { addresses = [], contact = '', redirects, rewrite } = target?.config ?? {};
    return {
      key,
      target: to,
      via: config.via,
      group: config.shardGroup ?? '',
      media: config.media ?? '',
      addresses,
      mayRepeat: mayRepeatAt(target?.config, further),
      redirects: redirects?.to ?? [],
      rewrites: [config.rewrite, rewrite].filter((each) => each !== undefined),
      stableContact: contact,
      meters: target ? [meter, target.meter] : [meter],
      next: further,
      origin,
    };
  }
}

/** Identifies a route on all pods by its conditions: of several routes with the same ones, only the first gets calls. */
export function routeKey({ from, match }: Pick<RouteConfig, 'from' | 'match'>): string {
  const conditions = [from, match?.methods, match?.requestUri, match?.source];
  return `#${fnv1a(JSON.stringify(conditions)).toString(36)}`;
}

function labelOf({ from, match }: RouteConfig, index: number): string {
  const pattern = match?.requestUri === undefined ? '' : `, requestUri ${match.requestUri}`;
  return `routes[${String(index)}] (from ${from}${pattern})`;
}

function mayRepeatAt(target: TargetConfig | undefined, further: Route | undefined): boolean {
  return target?.credentials !== undefined || target?.redirects !== undefined || further?.mayRepeat === true;
}

/** The targets of a route, each once. */
function namesOf({ overflow = [], to }: RouteConfig): [to: string, overflow: string[]] {
  return [to, [...new Set(overflow)].filter((name) => name !== to)];
}

function compileRoute({ from, match }: RouteConfig, route: Route): CompiledRoute {
  return {
    from,
    route,
    methods: match?.methods ?? DEFAULT_METHODS,
    requestUri: match?.requestUri === undefined ? undefined : new RequestUriMatch(match.requestUri),
    source: match?.source && new NetworkList(match.source),
  };
}

function takes(route: CompiledRoute, { method }: SipMessage, flow: Flow): boolean {
  if (route.from !== flow.listener || !route.methods.includes(method)) return false;
  return route.source?.has(flow.address) !== false;
}
