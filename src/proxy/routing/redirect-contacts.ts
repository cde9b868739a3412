import { flat } from '../../common/flat.ts';
import { defaultPort, isSecure } from '../../common/transport.ts';
import { contextsIn, withClearNumber } from '../../dialog/addresses/uri-number.ts';
import {
  asRequestUri,
  H,
  headerId,
  headerParam,
  isSameHost,
  parseHostPort,
  parseUri,
  uriHeaders,
  uriOf,
  uriParam,
  uriTransport,
  type HeaderLine,
  type SipMessage,
  type SipUri,
} from '../../sip/index.ts';
import type { TargetServer } from '../transport/dns/target-hosts.ts';
import { asksForTls } from './routes/tls-demands.ts';

/** A Contact of a 3xx. */
export interface RedirectContact {
  /** The URI as the Contact has it. */
  readonly text: string;
  /** The URI as a Request-URI; undefined unless it is a SIP or SIPS URI that the pod may send. */
  readonly uri: SipUri | undefined;
}

/** The best Contacts of a 3xx, by falling `q` (RFC 3261 §8.1.3.4). */
export function redirectContacts(response: SipMessage, most: number): RedirectContact[] {
  return response
    .list(H.Contact)
    .map((contact) => ({ text: uriOf(contact), q: preferenceOf(contact) }))
    .sort((one, other) => other.q - one.q)
    .slice(0, most)
    .map(({ text }) => {
      const uri = parseUri(asRequestUri(text));
      const isUsable = uri && uri.scheme !== 'tel' && contextsIn(uri.text).length <= 1;
      return { text, uri: isUsable ? parseUri(withClearNumber(uri)) : undefined };
    });
}

/** The values of a header in the URI of a Contact (RFC 3261 §19.1.5), or else in its 3xx. Escapes may hide control characters. */
export function redirectedValues(response: SipMessage, contact: string, name: string): string[] {
  const inUri = uriHeaders(contact, name.toLowerCase()).filter((value) => /^[\t -~\x80-\xff]+$/.test(value));
  return inUri.length > 0 ? inUri.map(flat) : response.allNamed(name).filter((value) => value !== '');
}

/** The header lines that {@link redirectedValues} finds for each of these names. */
export function redirectedLines(
  response: SipMessage,
  contact: string,
  names: readonly string[],
): HeaderLine[] {
  return names.flatMap((name) => {
    const header = headerId(name) === H.Identity ? H.Identity : name;
    return redirectedValues(response, contact, name).map((value): HeaderLine => [header, value]);
  });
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
  const needsTls = asksForTls(uri.text);
  const named = servers.filter(
    (server) =>
      isAtHost(server, host) &&
      (uri.port ?? server.port) === server.port &&
      (!needsTls || isSecure(server.transport)),
  );
  const overTransport = preferring(named, (server) => server.transport === transport);
  // The default port is preferred, except among the servers of a name, whose ports DNS has chosen.
  return preferring(
    overTransport,
    (server) => server.port === defaultPort(server.transport) || server.serverName?.toLowerCase() === host,
  );
}

function isAtHost({ address, serverName }: TargetServer, host: string): boolean {
  return [address, serverName].some((name) => name !== undefined && isSameHost(name, host));
}

/** The servers that pass the test, or all if none does. */
function preferring(
  servers: readonly TargetServer[],
  test: (server: TargetServer) => boolean,
): readonly TargetServer[] {
  return servers.some(test) ? servers.filter(test) : servers;
}
