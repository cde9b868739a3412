import { formatHostPort } from '../../src/common/host-port.ts';
import { parseUri, uriOf } from '../../src/sip/index.ts';

/** An IP address and a port. */
export interface SocketAddress {
  address: string;
  port: number;
}

/** Address and port of a SIP URI, port 5060 by default; undefined if the text is no valid SIP URI. */
export function addressOfUri(text: string): SocketAddress | undefined {
  const uri = parseUri(text);
  return uri === undefined || uri.host === '' ? undefined : { address: uri.host, port: uri.port ?? 5060 };
}

/** The address as host:port, an IPv6 address in brackets. */
export function hostPort({ address, port }: SocketAddress): string {
  return formatHostPort(address, port);
}

/** host:port in a Contact or Route value, '' for none. */
export function contactHostPort(contact: string | undefined): string {
  const at = contact === undefined ? undefined : addressOfUri(uriOf(contact));
  return at === undefined ? '' : hostPort(at);
}
