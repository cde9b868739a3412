import { formatHostPort } from '../../common/host-port.ts';
import { isSecure } from '../../common/transport.ts';
import type { LegStart } from '../../dialog/call-start.ts';
import type { DialogRecord, LegIndex } from '../../dialog/record.ts';
import { findReplaced } from '../../dialog/replaces.ts';
import { rewriteUri, unrewritablePart, type Rewrite } from '../../dialog/rewrite.ts';
import { tokenOfUri } from '../../dialog/token.ts';
import { H, isSips, parseUri, withUser, type SipMessage } from '../../sip/index.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { Binding } from '../phones/binding.ts';
import type { TargetServer } from '../transport/dns/target-hosts.ts';
import { legAt } from '../transport/flow.ts';
import type { Destination, NextHops } from './next-hop.ts';
import type { Route } from './routes.ts';
import type { Targets } from './targets.ts';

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

/** Dependencies of `Destinations`. A preview has these without a pod. */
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
    const { hasCredentials, key, media, rewrites, stableContact, target, via } = route;
    const inOrder = this.#parts.targets.inOrder(route, request);
    // RFC 3261 §26.2.2: a SIPS URI is reached only over TLS.
    const usable = isSips(request.requestUri)
      ? inOrder.filter(({ transport }) => isSecure(transport))
      : inOrder;
    const hops = usable.map(({ address, port, serverName, transport }): LegStart => {
      const hop = { listener: via, transport, peer: { address, port }, target };
      return serverName === undefined ? hop : { ...hop, serverName };
    });
    // Those that are down come last.
    const isDown = inOrder[0] !== undefined && this.#parts.targets.isDown(target, inOrder[0]);
    const isInsecure = usable.length === 0 && inOrder.length > 0;
    const given = this.#requestUri(request, inOrder[0]);
    const requestUri = rewriteUri(given, rewrites, 'requestUri') ?? given;
    const destination = {
      requestUri,
      route: key,
      target,
      hasCredentials,
      stableContact,
      rewrites,
      hops,
      media,
      isDown,
    };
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
    const { remoteTarget, stableContact } = record.legs[leg];
    const replaces = request.get(H.Replaces);
    const replaced = replaces === undefined ? undefined : findReplaced(replaces, record);
    this.#parts.nextHops.ofLeg(record, leg, ({ address, others = [], port, via = '', ...flow }) => {
      const { listener, serverName, target = '', transport } = flow;
      const hops = [{ address, port }, ...others].map((peer): LegStart => ({
        listener,
        transport,
        peer,
        target,
        connectedTo: via,
        ...(serverName !== undefined && { serverName }),
      }));
      use({
        requestUri: withCalledUser(remoteTarget, request, rewrites),
        target: '',
        stableContact,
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
