import { defaultPort, isSecure } from '../../common/transport.ts';
import { contextsIn, withClearNumber } from '../../dialog/uri-number.ts';
import {
  asRequestUri,
  H,
  headerParam,
  isSameHost,
  parseHostPort,
  parseUri,
  uriOf,
  uriParam,
  uriTransport,
  type SipMessage,
  type SipUri,
} from '../../sip/index.ts';
import type { TargetServer } from '../transport/dns/target-hosts.ts';

/** The best SIP and SIPS URIs in the Contacts of a 3xx as Request-URIs, by falling `q` (RFC 3261 §8.1.3.4). */
export function redirectUris(response: SipMessage, most: number): SipUri[] {
  return response
    .list(H.Contact)
    .map((contact) => ({ contact, q: preferenceOf(contact) }))
    .sort((one, other) => other.q - one.q)
    .slice(0, most)
    .flatMap(({ contact }) => parseUri(asRequestUri(uriOf(contact))) ?? [])
    .filter(({ scheme, text }) => scheme !== 'tel' && contextsIn(text).length <= 1)
    .flatMap((uri) => parseUri(withClearNumber(uri)) ?? []);
}

function preferenceOf(contact: string): number {
  const q = Number.parseFloat(headerParam(contact, 'q') ?? '');
  return Number.isNaN(q) ? 1 : q;
}

/**
 * The servers of a target that a URI names, by their address or by their name in the config. The config chooses a port that
 * the URI leaves open, and the transport, except that a URI that asks for TLS gets it.
 */
export function serversNamedBy(uri: SipUri, servers: readonly TargetServer[]): readonly TargetServer[] {
  // RFC 3261 §19.1.1: `maddr` overrides the host.
  const maddr = uriParam(uri.text, 'maddr');
  const host = maddr === undefined ? uri.host : parseHostPort(maddr)?.host;
  if (host === undefined) return [];
  const transport = uriTransport(uri.text);
  const needsTls = transport === 'TLS' || transport === 'WSS';
  const named = servers.filter(
    (server) =>
      isAtHost(server, host) &&
      (uri.port ?? server.port) === server.port &&
      (!needsTls || isSecure(server.transport)),
  );
  const overTransport = preferring(named, (server) => server.transport === transport);
  // DNS has chosen the ports of a name.
  return preferring(
    overTransport,
    (server) => server.port === defaultPort(server.transport) || server.serverName?.toLowerCase() === host,
  );
}

function isAtHost({ address, serverName }: TargetServer, host: string): boolean {
  return [address, serverName].some((name) => name !== undefined && isSameHost(name, host));
}

/** Those that pass the test, or all if none does. */
function preferring(
  servers: readonly TargetServer[],
  test: (server: TargetServer) => boolean,
): readonly TargetServer[] {
  return servers.some(test) ? servers.filter(test) : servers;
}
