// Turns the addressee of a new request (a route, a registered phone, or an endpoint of a call) into a `Destination`: the
// addresses to try in order, each with its Request-URI. Where the order depends on load, `Balancer` chooses later.

import { sortedBy } from '../../common/order.ts';
import { isSecure } from '../../common/transport.ts';
import type { CalleeStart } from '../../dialog/record/call-start.ts';
import { rewritesTo, withOwnLegs } from '../../dialog/record/either-leg.ts';
import type { DialogRecord, LegIndex, PeerAddress } from '../../dialog/record/record.ts';
import { findReplaced } from '../../dialog/messages/replaces.ts';
import { rewriteUri, unrewritablePart, type Rewrite } from '../../dialog/rewriting/rewrite.ts';
import { isReferred } from '../../policy/replacement/referred-headers.ts';
import { H, isSips, type SipMessage, type SipUri } from '../../sip/index.ts';
import type { Binding } from './location/binding.ts';
import type { PausedServers } from '../transactions/paused-servers.ts';
import { isBound } from '../transport/path.ts';
import { hopsAtBindings, hopAtBinding } from './account-targets.ts';
import { dependsOnCalls, ownKeyOf, sharedKeyOf } from './balancer/balance-key.ts';
import { reasonText } from './balancer/balance-reasons.ts';
import type { Balancer } from './balancer/balancer.ts';
import { blockOf } from './routes/blocked-targets.ts';
import { hasRule } from './routes/bound-rewrites.ts';
import { termsOfRoute } from './routes/call-terms.ts';
import { uriSentTo } from './called-endpoint.ts';
import { pathsOfNewRequest } from './next-hop/leg-paths.ts';
import type { Balancing, Destination, NextHops } from './next-hop/next-hop.ts';
import { serversNamedBy } from './redirect-contacts.ts';
import { uriAtPhone } from './request-uris.ts';
import type { RouteAnswer } from './routes/route-answer.ts';
import type { Route } from './routes/routes.ts';
import { hostForTo, namesCluster, uriForTarget, type OwnHosts } from './targets/target-uris.ts';
import type { RoutedServer, Targets } from './targets/targets.ts';

/** A target, and what it gets of a request. */
export interface RoutedDestination {
  readonly route: Route;
  readonly destination: Destination;
}

/** Whom a new request names without a route. */
export type NamedCallee =
  /** An endpoint of a call, named by the call's token or by Replaces. */
  | { kind: 'endpoint'; record: DialogRecord; leg: LegIndex }
  /** A registered phone whose flow this pod has. */
  | { kind: 'phone'; binding: Binding };

/** Whom a new request is for. */
export type Addressee = { kind: 'route'; route: Route } | NamedCallee;

/** The rules for a new request. One that names the callee of a call by its token follows the rules of that call. */
export function rewritesFor(addressee: Addressee): readonly Rewrite[] {
  if (addressee.kind === 'route') return addressee.route.rewrites;
  return addressee.kind === 'endpoint' ? rewritesTo(addressee.record, addressee.leg) : [];
}

function atPhone(binding: Binding, request: SipMessage): Destination {
  const hop = hopAtBinding(binding, uriAtPhone(binding, request.requestUri));
  return { target: '', media: binding.media, rewrites: [], hops: [hop] };
}

type Uris = Pick<CalleeStart, 'requestUri' | 'toHost'>;

/** The servers of a target that a request may go to. */
interface Reach {
  readonly servers: readonly RoutedServer[];
  /** The balancing key that the request shares with others, if it has one. */
  readonly hashKey: string | undefined;
  /** Whether a call may follow its key to a server, which may be one that drains. */
  readonly mayJoin: (server: RoutedServer) => boolean;
  readonly urisAt: (server: RoutedServer) => Uris;
  /** The redirect from which these URIs are made. */
  readonly contact: Route['contact'];
}

const ANY = (): boolean => true;

function hopTo(server: RoutedServer, { target, via }: Route, { requestUri, toHost }: Uris): CalleeStart {
  const { address, port, routeSet, serverName, site, transport } = server;
  const peer = { address, port };
  const hop: CalleeStart = {
    listener: via,
    transport,
    peer,
    target,
    server: peer,
    site,
    requestUri,
    routeSet,
  };
  if (serverName !== undefined) hop.serverName = serverName;
  if (toHost !== undefined) hop.toHost = toHost;
  return hop;
}

function peerOf({ address, port }: PeerAddress): PeerAddress {
  return { address, port };
}

function blocked({ chosenBy, key, media, rewrites, target }: Route, block: RouteAnswer): Destination {
  return { route: key, chosenBy, target, rewrites, hops: [], media, block, refusal: block.status };
}

/** RFC 3261 §26.2.2: a SIPS URI is reached only over TLS. */
function mayCarry({ transport }: RoutedServer, { requestUri }: SipMessage): boolean {
  return isSecure(transport) || !isSips(requestUri);
}

export interface DestinationParts {
  readonly addresses: OwnHosts;
  readonly balancer: Pick<Balancer, 'callsAt' | 'rank'>;
  readonly nextHops: Pick<NextHops, 'allOf'>;
  readonly paused: Pick<PausedServers, 'has'>;
  readonly targets: Pick<Targets, 'inOrder' | 'isClosed' | 'isDown' | 'needsCall'>;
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
    const { contact } = route;
    const named = contact && this.atContact(contact.uri, request, { from: contact.from, allowed: [route] });
    if (named) return named.destination;
    const hashKey = sharedKeyOf(route, request);
    const dialled = { text: request.requestUri, parsed: request.target, isOwnCall: isReferred(request) };
    const urisAt = (server: RoutedServer): Uris => ({
      requestUri: uriForTarget(dialled, { route, server }, this.#parts.addresses),
      toHost: hostForTo(dialled, { route, server }),
    });
    const servers = this.#inOrder(route, request, hashKey);
    return this.#atServers(route, request, { servers, hashKey, mayJoin: ANY, urisAt, contact: undefined });
  }

  /** The Request-URI of this INVITE as the target of a route gets it in Refer-To, at its server `own`; undefined if it names another host. */
  referredUri(route: Route, invite: SipMessage, own: PeerAddress | undefined): string | undefined {
    const { addresses } = this.#parts;
    const { requestUri: text, target: parsed } = invite;
    const servers = this.#inOrder(route, invite, undefined);
    const server =
      servers.find(({ address, port }) => address === own?.address && port === own.port) ?? servers[0];
    if (!server || route.requestHost === 'Dialled' || blockOf(route, undefined)) return undefined;
    const isOwn = parsed?.scheme === 'tel' || namesCluster(parsed, { route, server }, addresses);
    return isOwn ? uriForTarget({ text, parsed }, { route, server }, addresses) : undefined;
  }

  /** Where a request goes that the target of `from` has redirected to this URI; undefined if that names none of the allowed targets. */
  atContact(
    uri: SipUri,
    request: SipMessage,
    { from, allowed }: { from: Route; allowed: readonly Route[] },
  ): RoutedDestination | undefined {
    for (const route of allowed) {
      const hashKey = sharedKeyOf(route, request);
      const servers = serversNamedBy(uri, this.#inOrder(route, request, hashKey));
      if (servers.length === 0) continue;
      // The Contact answers a Request-URI to which the other rules have been applied.
      const rewrites = route.rewrites.filter((rewrite) => !hasRule(from.rewrites, rewrite));
      const requestUri = rewriteUri(uri.text, rewrites, 'requestUri') ?? uri.text;
      const reach: Reach = {
        servers,
        hashKey,
        mayJoin: (each) => servers.includes(each),
        urisAt: () => ({ requestUri }),
        contact: { uri, from },
      };
      return { route, destination: this.#atServers(route, request, reach) };
    }
    return undefined;
  }

  /** Whether the server of a hop has begun to drain while others were tried. */
  isClosed({ peer, target = '' }: CalleeStart): boolean {
    return this.#parts.targets.isClosed(target, peer);
  }

  #inOrder(
    { addresses, target, via }: Route,
    request: SipMessage,
    hashKey: string | undefined,
  ): readonly RoutedServer[] {
    return this.#parts.targets.inOrder({ addresses, hashKey, target, via }, request);
  }

  /**
   * Builds the destination from a route's servers. All routed requests pass here, so blocks and the SIPS rule always
   * apply.
   */
  #atServers(route: Route, request: SipMessage, reach: Reach): Destination {
    const block = route.origin.blocks && blockOf(route, reach.contact);
    if (block) return blocked(route, block);
    const { chosenBy, key, mayRepeat, media, rewrites, stableContact, target } = route;
    const inOrder = this.#pausedLast(target, reach.servers);
    const usable = inOrder.filter((server) => mayCarry(server, request));
    const hops = usable.map((server) => hopTo(server, route, reach.urisAt(server)));
    const isDown = inOrder[0] !== undefined && this.#isAvoided(target, inOrder[0]);
    const isInsecure = usable.length === 0 && inOrder.length > 0;
    const destination = {
      route: key,
      chosenBy,
      target,
      mayRepeat,
      stableContact,
      rewrites,
      hops,
      media,
      isDown,
      numbers: route.origin.request?.numbers,
      terms: termsOfRoute(route),
    };
    // A further target of the route may have stricter rules than the first.
    if (unrewritablePart(request, rewrites) !== undefined) return { ...destination, hops: [], refusal: 400 };
    if (route.account !== undefined)
      return { ...destination, hops: hopsAtBindings(route, request), refusal: 480, isAccount: true };
    if (isInsecure) return { ...destination, refusal: 480 };
    const isBalanced =
      request.method === 'INVITE' && (reach.hashKey !== undefined || dependsOnCalls(route.balancing));
    if (!isBalanced) return destination;
    // The call must not count at a server before it is chosen.
    const unchosen = hops.map((hop) => ({ ...hop, server: undefined }));
    return {
      ...destination,
      hops: unchosen,
      balancing: this.#balancing(route, request, { ...reach, servers: usable }),
    };
  }

  #balancing(route: Route, request: SipMessage, { hashKey, mayJoin, servers, urisAt }: Reach): Balancing {
    const { balancer, targets } = this.#parts;
    const { balancing: settings, target, via } = route;
    const key = hashKey ?? ownKeyOf(request);
    const next: Balancing['next'] = (tried) => {
      const isNew = ({ address, port }: PeerAddress): boolean =>
        !tried.some((each) => each.address === address && each.port === port);
      const mayFollow: typeof mayJoin = (each) => isNew(each) && mayJoin(each) && mayCarry(each, request);
      const open = servers.filter((each) => isNew(each) && !targets.isClosed(target, each));
      const { reason, servers: ranked } = balancer.rank(
        { target, via, settings, key, mayJoin: mayFollow },
        open,
      );
      const [server] = ranked;
      if (!server) return { reason };
      const why = reasonText(reason, balancer.callsAt(target, server), route, request);
      return { hop: hopTo(server, route, urisAt(server)), why };
    };
    return { key, settings, next };
  }

  /**
   * Moves paused servers behind the available ones. They stay, so that the 503 for one callee does not disable the
   * target.
   */
  #pausedLast(target: string, servers: readonly RoutedServer[]): readonly RoutedServer[] {
    if (!servers.some((server) => this.#parts.paused.has(server))) return servers;
    return sortedBy(servers, (server) => [this.#rank(target, server)]);
  }

  #isAvoided(target: string, best: RoutedServer): boolean {
    return this.#rank(target, best) > 0 && !this.#parts.targets.needsCall(target, best);
  }

  /** 0 for a server that is available, 1 for a paused one, 2 for one whose probes fail. */
  #rank(target: string, server: RoutedServer): number {
    return this.#parts.targets.isDown(target, server) ? 2 : Number(this.#parts.paused.has(server));
  }

  #findEndpoint(
    addressee: Addressee & { kind: 'endpoint' },
    request: SipMessage,
    use: (destination: Destination) => void,
  ): void {
    const { leg } = addressee;
    const record = withOwnLegs(addressee.record);
    const rewrites = rewritesFor(addressee);
    const { server, stableContact } = record.legs[leg];
    const requestUri = uriSentTo(addressee, request.requestUri);
    const replaces = request.get(H.Replaces);
    const replaced = replaces === undefined ? undefined : findReplaced(replaces, record);
    this.#parts.nextHops.allOf(record, leg, (paths) => {
      const hops = pathsOfNewRequest(record.legs[leg], paths).map((path): CalleeStart => ({
        listener: path.listener,
        transport: path.transport,
        peer: peerOf(path),
        target: path.target ?? '',
        sharedSource: path.sharedSource,
        server,
        // A gateway has no flow that the endpoint depends on.
        connectedTo: isBound(path) ? (path.via ?? '') : '',
        site: path.site,
        requestUri,
        serverName: path.serverName,
      }));
      use({
        target: '',
        stableContact,
        rewrites,
        media: '',
        hops,
        ...(replaced?.leg === leg && { replaces: replaced.value }),
      });
    });
  }
}
