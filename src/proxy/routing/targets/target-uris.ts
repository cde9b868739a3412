import { formatHostPort } from '../../../common/host-port.ts';
import { isPrivateAddress } from '../../../common/ip-address.ts';
import { withoutReach } from '../../../dialog/addresses/endpoint-parameters.ts';
import { rewriteUri } from '../../../dialog/rewriting/rewrite.ts';
import { parseUri, uriParam, withDomain, withHostPort, type SipUri } from '../../../sip/index.ts';
import type { ClusterNames } from '../../cluster/cluster-names.ts';
import type { TargetServer } from '../../transport/dns/target-hosts.ts';
import type { Route } from '../routes/routes.ts';

/** What tells the URIs that name the cluster from all others. */
export interface OwnHosts {
  readonly names: ClusterNames;
  /** Whether a URI has the address and port of a pod, or those of a `contact`. */
  isNamedBy(uri: SipUri | undefined): boolean;
}

/** A URI as its sender has written it. */
export interface DialledUri {
  readonly text: string;
  readonly parsed: SipUri | undefined;
  /** Whether the pod itself dials the URI, for a transfer. A `tel` URI then gets the target's host, since the target may not know that scheme. */
  readonly isOwnCall?: boolean;
}

/** One server of a target, and the rules of the route that leads there. */
export interface UriReceiver {
  readonly route: Pick<Route, 'isRegistrar' | 'requestHost' | 'rewrites'>;
  readonly server: TargetServer;
}

/**
 * What a server gets for a dialled URI: in the Request-URI of a new request or a transfer, in Refer-To, and in a preview. It must not see
 * an address or name of the cluster, or how that is reached.
 */
export function uriForTarget(dialled: DialledUri, receiver: UriReceiver, cluster: OwnHosts): string {
  const { route, server } = receiver;
  const uri = withoutCluster(dialled, receiver, cluster);
  const rewritten = rewriteUri(uri, route.rewrites, 'requestUri') ?? uri;
  if (!needsOwnHost(dialled, route) || !/^tel:/i.test(rewritten)) return rewritten;
  return withHostPort(withDomain(rewritten, server.address), hostPortOf(server));
}

/** The host that takes the place of the one in To, unless a rule sets a domain; undefined if To keeps its own. */
export function hostForTo(dialled: DialledUri, { route, server }: UriReceiver): string | undefined {
  if (!needsOwnHost(dialled, route) || route.rewrites.some(({ to }) => to?.domain !== undefined))
    return undefined;
  return server.serverName ?? server.address;
}

/** Whether a URI names the cluster, and this server is to get its own host instead. */
export function namesCluster(
  uri: SipUri | undefined,
  { route, server }: UriReceiver,
  cluster: OwnHosts,
): boolean {
  if (cluster.isNamedBy(uri)) return true;
  // A registrar finds its users by their domain, which is often a name of the cluster.
  if (!uri || route.isRegistrar || route.requestHost === 'Dialled') return false;
  const kind = cluster.names.kindOf(uri.host);
  // Private servers may share the host name of a `contact` with the cluster and route by it, so only public servers get it replaced.
  return kind === 'listed' || (kind === 'contact' && !isPrivateAddress(server.address));
}

function needsOwnHost({ isOwnCall, parsed }: DialledUri, { requestHost }: UriReceiver['route']): boolean {
  return requestHost === 'Own' || (requestHost === 'Auto' && isOwnCall === true && parsed?.scheme === 'tel');
}

function withoutCluster({ parsed, text }: DialledUri, receiver: UriReceiver, cluster: OwnHosts): string {
  if (parsed === undefined || parsed.scheme === 'tel') return text;
  if (receiver.route.requestHost === 'Own' || namesCluster(parsed, receiver, cluster))
    return withHostPort(withoutReach(text), hostPortOf(receiver.server));
  const maddr = uriParam(text, 'maddr');
  if (maddr === undefined) return text;
  // RFC 3261 §16.4: the port and the transport belong to `maddr`.
  const reached = parseUri(
    withHostPort(text, parsed.port === undefined ? maddr : `${maddr}:${String(parsed.port)}`),
  );
  return namesCluster(reached, receiver, cluster) ? withDomain(withoutReach(text), parsed.host) : text;
}

function hostPortOf({ address, port, uriHost }: TargetServer): string {
  return uriHost ?? formatHostPort(address, port);
}
