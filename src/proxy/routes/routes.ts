import type { ProxyConfig, RouteConfig, TargetAddress } from '../../schema/proxy-config.ts';
import { formatHostPort } from '../../common/host-port.ts';
import { isSecure } from '../../common/transport.ts';
import type { LegStart } from '../../dialog/call-start.ts';
import type { DialogRecord, LegIndex } from '../../dialog/record.ts';
import { rewriteUri, unrewritablePart, type Rewrite } from '../../dialog/rewrite.ts';
import { findReplaced } from '../../dialog/replaces.ts';
import { tokenOfUri } from '../../dialog/token.ts';
import { H, isSips, parseUri, withUser, type SipMessage } from '../../sip/index.ts';
import { NetworkList } from '../../runtime/network-list.ts';
import type { Binding } from '../phones/binding.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import { routeKey } from '../admission/limited-calls.ts';
import { legAt, type Flow } from '../transport/flow.ts';
import type { Destination, NextHops } from './next-hop.ts';
import { calledBy, RequestUriMatch, type Called } from './request-uri-match.ts';
import type { TargetServer } from '../transport/dns/target-hosts.ts';
import { CallMeter, type CallLimit, type MeterReason } from '../admission/call-limits.ts';
import type { Targets } from './targets.ts';

/** Where a route leads. */
export interface Route {
  /** From `routeKey`: its calls are counted by this. */
  key: string;
  target: string;
  /** The pod has credentials for the challenges of the target. */
  hasCredentials: boolean;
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
    const lead = (route: RouteConfig, to: string, [next, ...others]: readonly string[]): Route => {
      const target = targets.find(({ name }) => name === to);
      const key = routeKey(route);
      return {
        ...{ key, target: to, via: route.via, group: route.shardGroup ?? '', media: route.media ?? '' },
        addresses: target?.addresses ?? [],
        hasCredentials: target?.credentials !== undefined,
        rewrites: [route.rewrite, target?.rewrite].filter((rewrite) => rewrite !== undefined),
        meters: [
          meterOf('route_call_limit', route, key),
          ...(target ? [meterOf('target_call_limit', target, to)] : []),
        ],
        next: next === undefined ? undefined : lead(route, next, others),
      };
    };
    this.#routes = routes.map((route) => compileRoute(route, lead(route, ...namesOf(route))));
    this.#meters = meters;
  }

  /** Name of the target with the media relays of a route, by the key of the route; '' for none. */
  mediaOf(key: string): string {
    return this.#routes.find(({ route }) => route.key === key)?.route.media ?? '';
  }

  /** Undefined if no route matches. */
  find(request: SipMessage, flow: Flow): Route | undefined {
    let called: Called | undefined;
    return this.#routes.find(
      (each) =>
        takes(each, request, flow) && (each.requestUri?.matches((called ??= calledBy(request))) ?? true),
    )?.route;
  }
}

/** The targets of a route, each once. */
function namesOf({ overflow = [], to }: RouteConfig): [to: string, overflow: string[]] {
  return [to, [...new Set(overflow)].filter((name) => name !== to)];
}

function compileRoute({ from, match }: RouteConfig, route: Route): CompiledRoute {
  return {
    ...{ from, route },
    methods: match?.methods ?? DEFAULT_METHODS,
    requestUri: match?.requestUri === undefined ? undefined : new RequestUriMatch(match.requestUri),
    source: match?.source && new NetworkList(match.source),
  };
}

function takes(route: CompiledRoute, { method }: SipMessage, flow: Flow): boolean {
  if (route.from !== flow.listener || !route.methods.includes(method)) return false;
  return route.source?.has(flow.address) !== false;
}

/** Whom a new request is for. */
export type Addressee =
  | { kind: 'route'; route: Route }
  /** An endpoint of a call, named by the call's token: an attended transfer. */
  | { kind: 'endpoint'; record: DialogRecord; leg: LegIndex }
  /** A registered phone whose flow this pod has. */
  | { kind: 'phone'; binding: Binding };

/** The rules for a new request. One that names the callee of a call by its token follows the rules of that call. */
export function rewritesFor(addressee: Addressee): readonly Rewrite[] {
  if (addressee.kind === 'route') return addressee.route.rewrites;
  return addressee.kind === 'endpoint' && addressee.leg === 1 ? addressee.record.rewrites : [];
}

/** The registrar names the phone's Contact, or the pod in its place. */
function atPhone({ aor, contact, flow, id, media, pod }: Binding, { requestUri }: SipMessage): Destination {
  return {
    requestUri: tokenOfUri(requestUri)?.id === id ? contact : requestUri,
    target: '',
    media,
    rewrites: [],
    hops: [{ ...legAt(flow, pod), ...(flow.via && { connectedTo: flow.via }), isDirect: true, account: aor }],
  };
}

/** Dependencies of `Destinations`. */
export interface DestinationParts {
  readonly addresses: Pick<ClusterAddresses, 'isNamedBy'>;
  readonly nextHops: Pick<NextHops, 'ofLeg'>;
  readonly targets: Pick<Targets, 'inOrder' | 'isDown'>;
}

/** Finds the addresses and the Request-URI of new requests. */
export class Destinations {
  readonly #parts: DestinationParts;

  constructor(parts: DestinationParts) {
    this.#parts = parts;
  }

  /** Calls `use` with the destination: at once, unless a name has to be resolved. */
  find(addressee: Addressee, request: SipMessage, use: (destination: Destination) => void): void {
    if (addressee.kind === 'endpoint') this.#findEndpoint(addressee, request, use);
    else
      use(
        addressee.kind === 'phone'
          ? atPhone(addressee.binding, request)
          : this.atRoute(addressee.route, request),
      );
  }

  /** The destination of a request that takes this route. */
  atRoute(route: Route, request: SipMessage): Destination {
    const { hasCredentials, key, media, rewrites, target, via } = route;
    const inOrder = this.#parts.targets.inOrder(route, request);
    // RFC 3261 §26.2.2: a SIPS URI is reached only over TLS.
    const usable = isSips(request.requestUri)
      ? inOrder.filter(({ transport }) => isSecure(transport))
      : inOrder;
    const hops = usable.map(({ address, port, serverName, transport }): LegStart => {
      const hop = { listener: via, transport, peer: { address, port } };
      return serverName === undefined ? hop : { ...hop, serverName };
    });
    // Those that are down come last.
    const isDown = inOrder[0] !== undefined && this.#parts.targets.isDown(target, inOrder[0]);
    const isInsecure = usable.length === 0 && inOrder.length > 0;
    const given = this.#requestUri(request, inOrder[0]);
    const requestUri = rewriteUri(given, rewrites, 'requestUri') ?? given;
    const destination = { requestUri, route: key, target, hasCredentials, rewrites, hops, media, isDown };
    // A further target of the route may have stricter rules than the first.
    if (unrewritablePart(request, rewrites) !== undefined) return { ...destination, hops: [], refusal: 400 };
    return isInsecure ? { ...destination, refusal: 480 } : destination;
  }

  #findEndpoint(
    addressee: Addressee & { kind: 'endpoint' },
    request: SipMessage,
    use: (destination: Destination) => void,
  ): void {
    const { leg, record } = addressee;
    const rewrites = rewritesFor(addressee);
    const { remoteTarget } = record.legs[leg];
    const replaces = request.get(H.Replaces);
    const replaced = replaces === undefined ? undefined : findReplaced(replaces, record);
    this.#parts.nextHops.ofLeg(record, leg, ({ address, others = [], port, via = '', ...flow }) => {
      const { listener, serverName, transport } = flow;
      const hops = [{ address, port }, ...others].map((peer): LegStart => ({
        ...{ listener, transport, peer, connectedTo: via },
        ...(serverName !== undefined && { serverName }),
      }));
      use({
        requestUri: withCalledUser(remoteTarget, request, rewrites),
        target: '',
        rewrites,
        media: '',
        hops,
        ...(replaced?.leg === leg && { replaces: replaced.value }),
      });
    });
  }

  /** The far end must not see an address of the cluster: the target's replaces it. */
  #requestUri(request: SipMessage, to: TargetServer | undefined): string {
    if (!to || !this.#parts.addresses.isNamedBy(request.target)) return request.requestUri;
    const { scheme = 'sip', user = '' } = request.target ?? {};
    return `${scheme}:${user && `${user}@`}${to.uriHost ?? formatHostPort(to.address, to.port)}`;
  }
}

/** A PBX whose Contact has no user, such as Asterisk, looks for the one that was called, as for any new call. */
function withCalledUser(remoteTarget: string, request: SipMessage, rewrites: readonly Rewrite[]): string {
  const user = parseUri(rewriteUri(request.requestUri, rewrites, 'requestUri') ?? '')?.user ?? '';
  return user === '' || parseUri(remoteTarget)?.user !== '' ? remoteTarget : withUser(remoteTarget, user);
}
