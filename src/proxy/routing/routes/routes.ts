// The dial plan. `RouteTable` compiles the routes of a config, finds the first one that matches a new request, and returns
// either a response or a `Route`: one target with the settings that apply there, linked by `next` to the further targets.

import type { Dialing } from '../../../common/phone-number.ts';
import { finish, type Steps } from '../../../common/steps.ts';
import { lackPrefixes, withLongPrefixes } from '../../../dialog/record/long-prefixes.ts';
import type { DialogRecord, EditableRecord } from '../../../dialog/record/record.ts';
import type { DialledLeg, KeptHeader } from '../../../dialog/record/transfer-record.ts';
import type { BalanceSettings } from '../../../schema/routing/balance-settings.ts';
import type { Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import { contextsIn } from '../../../dialog/addresses/uri-number.ts';
import { lacksTable, sourceOf, type NumberRow } from '../../../schema/routing/number-settings.ts';
import type { StatusPattern } from '../../../schema/routing/next-on.ts';
import {
  ownTargets,
  type ProxyConfig,
  type RouteConfig,
  type TargetAddress,
  type TargetConfig,
} from '../../../schema/config/proxy-config.ts';
import { parseUri, type SipMessage, type SipUri } from '../../../sip/index.ts';
import type { Binding } from '../location/binding.ts';
import type { Flow } from '../../transport/flow.ts';
import { BlockRoutes } from './block-routes.ts';
import { Blocks } from './blocks.ts';
import { boundRewrites, dependsOnRequest, withFormats } from './bound-rewrites.ts';
import { CallMeter, type CallLimit, type MeterReason } from './call-meter.ts';
import { Dialings, type Listening, type SenderOf } from './dialings.ts';
import { asJudged } from './judged-numbers.ts';
import { AccountRoutes } from './matching/account-routes.ts';
import { emergencyIn, uriIn } from './matching/request-numbers.ts';
import { RouteMatcher } from './matching/route-matcher.ts';
import type { RoutedRequest } from './matching/routed-request.ts';
import { presentedCaller } from './presented-caller.ts';
import {
  chosenBy,
  redirection,
  rejection,
  SEVERAL_CONTEXTS,
  tooLong,
  type RouteAnswer,
} from './route-answer.ts';
import { routeKey } from './route-key.ts';
import { tableOutcome } from './table-outcome.ts';
import type { TimeLimits } from './time-limits.ts';
import { addressesAllowedBy } from './tls-demands.ts';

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
  /** `account` of the target, and the bindings that have been found for one request. */
  account: string | undefined;
  bindings?: readonly Binding[];
  /** Name of the target with the media relays of its calls; '' for none. */
  media: string;
  /** Rules of the route, of the answers of its services and of the target, in this order. */
  rewrites: readonly Rewrite[];
  requestHost: NonNullable<TargetConfig['requestHost']>;
  /** Some route leads registrations to the target. */
  isRegistrar: boolean;
  /** How the target reads numbers, if not like the sender. */
  dialing: Dialing | undefined;
  /** It leads an emergency call, which no limit and no failure of a service stops. */
  isEmergency: boolean;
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

/** The endpoint that is asked to dial a number. */
export interface Recipient {
  readonly target?: string | undefined;
  readonly listener: string;
}

/** The settings of a route or target, and the meter of its calls. */
interface Metered<Config> {
  readonly config: Config;
  readonly meter: CallMeter;
}

/** What a route is, whatever its target. */
interface RouteOrigin extends Metered<RouteConfig> {
  readonly key: string;
  readonly position: number;
  /** How traces name the route. */
  readonly label: string;
  /** Set if the routes may block a number that this one sends. */
  readonly blocks: Blocks | undefined;
  /** Set in a copy that is made for one request, because the route's numbers or rules depend on the request. */
  readonly request?: RoutedRequest;

  readonly answered?: Answered;
  /** The rows of its table for one request. */
  readonly rows?: readonly NumberRow[];
}

/** What the services of a route have said about one request. */
export interface Answered {
  readonly rewrites: readonly Rewrite[];
  readonly hashKey?: string | undefined;
  readonly maxDurationMs?: number | undefined;
  readonly fields?: readonly KeptHeader[] | undefined;
}

/** What becomes of a request that meets the conditions of a route; undefined if the route does not apply after all. */
type Outcome = (request: RoutedRequest) => Route | RouteAnswer | undefined;

interface CompiledRoute {
  readonly origin: RouteOrigin;
  /** Whether the route's blocks or its hook need the request, so that its outcome cannot be cached. */
  readonly needsRequest: boolean;
  /** The cached outcome, which is built when the first request matches. */
  outcome?: Outcome;
}

/** Routes and targets, and the listeners that the routes are for. */
type Routing = Pick<ProxyConfig, 'routes' | 'targets'> & Listening;

/** The routes of a config in order; the first match wins. */
export class RouteTable {
  readonly dialings: Dialings;
  /** Whether the rules of some route or target depend on the request. */
  #bindsRules = false;
  /** Finds the routes with `admitFirst`; undefined if there is none. */
  #admittedFirst: RouteMatcher | undefined;
  #matcher = new RouteMatcher();
  #forAccounts = new AccountRoutes();
  #routes: readonly CompiledRoute[] = [];
  #blocks: Blocks | undefined;
  /** The routes by their keys. If several have the same key, the first one counts. */
  #byKey: ReadonlyMap<string, RouteOrigin> = new Map();
  /** The listeners at which phones may register. */
  #forPhones: ReadonlySet<string> = new Set();
  /** The targets at which phones register. */
  #registrars: ReadonlySet<string> = new Set();
  /** The targets by name. */
  #targets: ReadonlyMap<string, Metered<TargetConfig>> = new Map();
  /** The meters, each under a key made of its route or target and its limits. */
  #meters: ReadonlyMap<string, CallMeter> = new Map();

  readonly #hasAccounts: (listener: string) => boolean;

  constructor(
    config: Routing,
    senderOf?: SenderOf,
    hasAccounts: (listener: string) => boolean = () => false,
  ) {
    this.#hasAccounts = hasAccounts;
    this.dialings = new Dialings(config, senderOf);
    this.replace(config);
  }

  /** Replaces the routes. Requests in progress keep their destination. */
  replace(routing: Routing): void {
    finish(this.replaceInSteps(routing));
  }

  /**
   * Replaces the routes in steps, so that a large config does not block the pod. The former routes apply until the last
   * step.
   */
  *replaceInSteps({ routes, targets }: Routing): Steps<void> {
    const meters = new Map<string, CallMeter>();
    // A route or target whose limits are unchanged keeps its meter, with the calls that are counted there.
    const meterOf = (reason: MeterReason, limit: CallLimit, key: string): CallMeter => {
      const id = JSON.stringify([
        reason,
        key,
        limit.callsPerSecond,
        limit.clusterCallsPerSecond,
        limit.maxCalls,
      ]);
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
    const matcher = yield* RouteMatcher.of(routes);
    const marked = routes.filter(({ admitFirst }) => admitFirst === true);
    const admittedFirst = marked.length > 0 ? yield* RouteMatcher.of(marked) : undefined;
    const forAccounts = yield* AccountRoutes.of(routes);
    const blockRoutes = new BlockRoutes(targets);
    const blocks = new Blocks(matcher, blockRoutes, (position) => compiled[position]?.origin);
    for (const [index, config] of routes.entries()) {
      const key = routeKey(config);
      const origin = {
        config,
        key,
        position: index,
        blocks: blockRoutes.add(config, index) ? blocks : undefined,
        label: labelOf(config, index),
        meter: meterOf('route_call_limit', config, key),
      };
      compiled.push({ origin, needsRequest: (origin.blocks ?? config.hook) !== undefined });
      if (!byKey.has(key)) byKey.set(key, origin);
      yield;
    }
    this.#matcher = matcher;
    this.#admittedFirst = admittedFirst;
    this.#forAccounts = forAccounts;
    this.#routes = compiled;
    this.#blocks = blocks;
    this.#byKey = byKey;
    this.#targets = byName;
    this.#forPhones = new Set(routes.filter(leadsToRegistrar).map(({ from }) => from));
    this.#registrars = new Set(routes.filter(leadsToRegistrar).flatMap(ownTargets));
    this.#meters = meters;
    this.#bindsRules = [...routes, ...targets].some(({ rewrite }) => dependsOnRequest(rewrite));
    this.dialings.replace(targets);
  }

  /** Whether endpoints may register at this listener: through a route, or with an account. */
  takesRegister(listener: string): boolean {
    return this.#forPhones.has(listener) || this.#hasAccounts(listener);
  }

  /** Name of the target with the media relays of a route, by the key of the route; '' for none. */
  mediaOf(key: string): string {
    return this.#byKey.get(key)?.config.media ?? '';
  }

  /** How long a call waits at each address, by the route and the target in its record. */
  timeoutsOf({ route, target }: DialogRecord): TimeLimits | undefined {
    return whenToLeave(this.#byKey.get(route)?.config ?? {}, this.#targets.get(target)?.config ?? {})
      .timeouts;
  }

  /** The headers that a request takes from a redirect of this target. */
  copiedHeadersOf(target: string): readonly string[] {
    return this.#targets.get(target)?.config.redirects?.copyHeaders ?? [];
  }

  /** The meter of a target, by its name. */
  meterOf(target: string): CallMeter | undefined {
    return this.#targets.get(target)?.meter;
  }

  /**
   * The rewrite rules of a record, completed with what a replica leaves out: formats, and long lists of prefixes from
   * the config.
   */
  rewritesOf({ rewrites, route, target }: DialogRecord | DialledLeg): readonly Rewrite[] {
    const configured = [
      this.#byKey.get(route)?.config.rewrite,
      this.#targets.get(target)?.config.rewrite,
    ] as const;
    return withFormats(lackPrefixes(rewrites) ? withLongPrefixes(rewrites, configured) : rewrites);
  }

  /** Completes the rules in a record that has come from a copy. */
  completeRewrites(record: EditableRecord): void {
    if (record.rewrites.length > 0) record.rewrites = this.rewritesOf(record);
    for (const each of [record.replacement, record.callerReplacement])
      if (each?.dialled && each.dialled.rewrites.length > 0)
        each.dialled = { ...each.dialled, rewrites: this.rewritesOf(each.dialled) };
  }

  /**
   * Whether a request is an emergency call, or its route has `admitFirst`. The full lookup runs only if its number or the
   * conditions of such a route allow that.
   */
  isAdmittedFirst(request: SipMessage, flow: Flow): boolean {
    const routed = this.dialings.read(request, flow);
    const [position] = this.#admittedFirst?.positionsFor(routed, flow.listener) ?? [];
    const found = (position ?? routed.emergency) === undefined ? undefined : this.find(request, flow);
    return (
      found !== undefined &&
      'origin' in found &&
      (found.isEmergency || found.origin.config.admitFirst === true)
    );
  }

  /** The route for a new request, or the response with which a route answers it. Undefined if no route matches. */
  find(request: SipMessage, flow: Flow): Route | RouteAnswer | undefined {
    if (contextsIn(request.requestUri).length > 1) return SEVERAL_CONTEXTS;
    const routed = this.dialings.read(request, flow);
    const found = this.#firstFor(routed);
    if (routed.emergency === undefined || !found || !('origin' in found) || found.isEmergency) return found;
    // The target would get another number that the caller has chosen.
    routed.emergency = undefined;
    return this.#firstFor(routed);
  }

  #firstFor(routed: RoutedRequest): Route | RouteAnswer | undefined {
    let withoutTable: Route | RouteAnswer | undefined;
    for (const position of this.#matcher.positionsFor(routed, routed.listener)) {
      const route = this.#routes[position];
      if (!route || routed.oversized !== '') break;
      const found = this.#outcomeFor(route, routed);
      if (routed.emergency !== undefined && lacksTable(route.origin.config)) withoutTable ??= found;
      else if (found) return this.#unlessForAccount(routed, position, found);
    }
    if (routed.oversized !== '') return tooLong(routed.oversized);
    return withoutTable ?? this.#unlessForAccount(routed, Infinity);
  }

  #outcomeFor(route: CompiledRoute, routed: RoutedRequest): ReturnType<Outcome> {
    const { needsRequest, origin } = route;
    const { dialing, emergency, listener } = routed;
    const config = asJudged(origin.config, routed, (called) =>
      [...this.#matcher.positionsFor(routed.calling(called), listener)].includes(origin.position),
    );
    const isPlain = config === origin.config && !this.#bindsRules && !(dialing ?? emergency) && !needsRequest;
    return isPlain
      ? (route.outcome ??= this.#outcomeOf(origin))(routed)
      : this.#outcomeOf({ ...origin, config, request: routed })(routed);
  }

  /** Whether the routes of a listener block any number. */
  hasBlocks(listener: string): boolean {
    return this.#blocks?.existAt(listener) === true;
  }

  /**
   * The block of a number that a sender asks another endpoint to dial, if any. `invite` is the call that the sender
   * would have made itself. The recipient gets the number without any rewrite, and reads it by its own dialling plan.
   */
  blockOfPassed(
    invite: SipMessage,
    flow: Flow,
    { listener, target = '' }: Recipient,
  ): RouteAnswer | undefined {
    if (contextsIn(invite.requestUri).length > 1) return SEVERAL_CONTEXTS;
    const request = this.dialings.read(invite, flow);
    const dialing = this.dialingAt(target, listener);
    const caller = (): string => presentedCaller(request, [], dialing);
    return this.#blocks?.refusalOfPassed(request, { name: 'the other endpoint', dialing, target, caller });
  }

  /**
   * Replaces a rejection, or the lack of a route, by the answer `account_needed` if the sender has not logged in, and a
   * route before position `end` would take its request after a login.
   */
  #unlessForAccount(
    request: RoutedRequest,
    end: number,
    answer?: Route | RouteAnswer,
  ): Route | RouteAnswer | undefined {
    if (answer && !isRejection(answer)) return answer;
    if (request.login !== undefined || !this.#hasAccounts(request.listener)) return answer;
    const origin = this.#routes[this.#forAccounts.firstFor(request) ?? Infinity]?.origin;
    if (!origin || origin.position > end) return answer;
    return {
      status: 403,
      rule: 'account_needed',
      chosenBy: chosenBy(origin, ''),
      isForAll: answer ? answer.isForAll === true : true,
    };
  }

  /**
   * For a request without a route, names the closest route among at most `most`, and the conditions that the request
   * fails.
   */
  whyNoRoute(request: SipMessage, flow: Flow, most: number): string {
    const { failures = [], position = -1 } =
      this.#matcher.nearest(this.dialings.read(request, flow), flow.listener, most) ?? {};
    const origin = this.#routes[position]?.origin;
    if (!origin) return `no route from listener ${flow.listener} leads to a target`;
    const { numbers = {} } = origin.config;
    const noRow = `${sourceOf(numbers)} has no row for ${uriIn(request, numbers.lookUp ?? 'RequestUri')?.user ?? 'it'}`;
    return `the nearest is ${chosenBy(origin, failures.join(', and ') || noRow)}`;
  }

  /** How the endpoints of a target read numbers at a listener. */
  dialingAt(target: string, via: string | undefined): Dialing | undefined {
    return this.#targets.get(target)?.config.dialing ?? this.dialings.at(via);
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

  /**
   * One route for each target to which this route's target may redirect, with the `added` rules. A target without
   * `redirects` of its own inherits the list.
   */
  redirectsOf({ chosenBy: chooser, origin: former, redirects }: Route, added: readonly Rewrite[]): Route[] {
    const origin = {
      ...former,
      answered: { ...former.answered, rewrites: [...(former.answered?.rewrites ?? []), ...added] },
    };
    return redirects.map((name) => {
      const route = this.#lead(origin, name, [], chooser);
      return route.redirects.length > 0 ? route : { ...route, mayRepeat: true, redirects };
    });
  }

  #outcomeOf(origin: RouteOrigin): Outcome {
    const { config } = origin;
    const { numbers, overflow = [], redirect, reject, to = '' } = config;
    const chooser = chosenBy(origin, '');
    if (redirect)
      return ({ message }) => redirection(message, redirect.contacts, this.#rulesOf(origin, ''), chooser);
    const lead = (from: RouteOrigin, targets: readonly string[], note = ''): Route => {
      const [first = '', ...further] = new Set([...targets, ...overflow]);
      return this.#lead(from, first, further, chosenBy(origin, note));
    };
    if (numbers)
      return tableOutcome(
        numbers,
        chosenBy.bind(undefined, origin),
        (found, note) => {
          const rows = to === '' ? found : found.slice(0, 1).map((row) => ({ ...row, target: to }));
          return lead(
            { ...origin, rows },
            rows.map(({ target }) => target),
            note,
          );
        },
        (request, target) =>
          presentedCaller(request, this.#rulesOf(origin, target), this.dialingAt(target, config.via)),
      );
    const found = reject ? { ...rejection(reject, chooser), isForAll: takesAll(config) } : lead(origin, [to]);
    return () => found;
  }

  #rulesOf({ answered, config, request }: RouteOrigin, target: string): readonly Rewrite[] {
    const ofTarget = this.#targets.get(target)?.config.rewrite;
    const rules = [config.rewrite, ...(answered?.rewrites ?? []), ofTarget].filter(
      (each) => each !== undefined,
    );
    return request && rules.length > 0
      ? boundRewrites(rules, request, this.dialingAt(target, config.via))
      : rules;
  }

  #lead(origin: RouteOrigin, to: string, [next, ...others]: readonly string[], chooser: string): Route {
    const { config, key, meter } = origin;
    const target = this.#targets.get(to);
    const further = next === undefined ? undefined : this.#lead(origin, next, others, chooser);
    const settings: Partial<TargetConfig> = target?.config ?? {};
    const { addresses = [], contact = '', redirects, requestHost = 'Auto' } = settings;
    const rewrites = this.#rulesOf(origin, to);
    const isEmergency = staysEmergency(origin.request, rewrites);
    return {
      key,
      target: to,
      chosenBy: chooser,
      ...forAllTargets(origin),
      addresses: addressesAllowedBy(origin.answered, addresses),
      account: settings.account,
      balancing: isEmergency ? { ...settings, maxCallsPerAddress: Infinity } : settings,
      mayRepeat: mayRepeatAt(target?.config, further),
      redirects: redirects?.to ?? [],
      ...whenToLeave(config, settings),
      rewrites,
      requestHost,
      isRegistrar: this.#registrars.has(to),
      dialing: this.dialingAt(to, config.via),
      stableContact: contact,
      isEmergency,
      meters: (target ? [meter, target.meter] : [meter]).filter(({ hasLimit }) => hasLimit && !isEmergency),
      next: further,
      origin,
    };
  }
}

/** Whether a request is an emergency call, and these rules copy no other number of the caller into its Request-URI. */
function staysEmergency(request: RoutedRequest | undefined, rewrites: readonly Rewrite[]): boolean {
  if (request?.emergency === undefined) return false;
  return rewrites.every(
    ({ requestUri: { copied } = {} }) =>
      copied === undefined ||
      emergencyIn({ requestUri: copied, target: parseUri(copied) }, request.dialing) !== undefined,
  );
}

function isRejection(found: Route | RouteAnswer): found is RouteAnswer {
  return 'status' in found && found.rule === 'route_reject';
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

/** When a call goes on to the next address or target. The settings of the route override those of its target. */
function whenToLeave(
  route: Partial<RouteConfig>,
  { nextOn, timeouts }: Partial<TargetConfig>,
): Pick<Route, 'nextOn' | 'timeouts'> {
  return {
    nextOn: route.nextOn ?? nextOn,
    timeouts: route.timeouts ? { ...timeouts, ...route.timeouts } : timeouts,
  };
}

function mayRepeatAt(target: TargetConfig | undefined, further: Route | undefined): boolean {
  return target?.credentials !== undefined || target?.redirects !== undefined || further?.mayRepeat === true;
}

function leadsToRegistrar({ match, redirect, reject }: RouteConfig): boolean {
  return match?.methods?.includes('REGISTER') === true && !reject && !redirect;
}

function takesAll({ match = {} }: RouteConfig): boolean {
  return Object.entries(match).every(
    ([name, value]) => name === 'methods' || (name === 'requestUri' && value === '*'),
  );
}

/** The part of a route's chain that begins at `target`; undefined if the route does not lead there. */
export function alongRoute(route: Route | undefined, target: string): Route | undefined {
  return !route || route.target === target ? route : alongRoute(route.next, target);
}
