import { splitHostPort } from '../../common/host-port.ts';
import { canonicalHost, isIPv4, isIPv6 } from '../../common/ip-address.ts';

/** An address or host name, and a port. */
export interface AddressAndPort {
  address: string;
  port: number;
}

const HOST_NAME = /^(?=.{1,253}$)[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*\.?$/i;

/** Port 0 cannot be used, so it can stand for a missing one. */
const NO_PORT = 0;

/** 4 or 6 for a literal address (IPv6 without brackets), 0 for anything else. */
export function ipFamily(address: string): 0 | 4 | 6 {
  if (isIPv4(address)) return 4;
  return isIPv6(address) ? 6 : 0;
}

/** Whether this is a literal address or a DNS name. */
export function isHost(text: string): boolean {
  if (ipFamily(text) !== 0) return true;
  return HOST_NAME.test(text) && !/^[\d.]+$/.test(text);
}

/** Regular expression (RE2) for the API server. It accepts everything that `parsePeer` does, and some malformed addresses. */
export const PEER = '(\\[[0-9A-Fa-f:.]+\\]|[A-Za-z0-9.-]+)(:[1-9][0-9]{0,4})?';
const PEER_PATTERN = new RegExp(`^${PEER}$`);

/** Whether this is an unspecified address, such as 0.0.0.0: it binds all addresses of the machine. */
export function isWildcard(address: string): boolean {
  return address === '0.0.0.0' || (isIPv6(address) && /^[0:]+$/.test(address));
}

/** Reads `host:port`, or `host` if there is a default port; IPv6 in brackets. Undefined if malformed. */
export function parseHostPort(text: string, defaultPort?: number): AddressAndPort | undefined {
  const parsed = splitHostPort(text);
  const port = parsed?.port ?? defaultPort;
  if (parsed === undefined || port === undefined || !isHost(parsed.host)) return undefined;
  return { address: parsed.host, port };
}

/** Reads an advertised address: a host with an optional port; IPv6 needs brackets only before a port. */
export function parseAdvertised(text: string): { address: string; port?: number } | undefined {
  if (isHost(text)) return { address: text };
  const at = parseHostPort(text, NO_PORT);
  return at?.port === NO_PORT ? { address: at.address } : at;
}

/**
 * Reads an address to send to. Unlike `parseHostPort`, it refuses port 0, and returns the host in canonical form, so
 * that it equals the source address of the peer's messages.
 */
export function parsePeer(text: string, defaultPort: number): AddressAndPort | undefined {
  const peer = PEER_PATTERN.test(text) ? parseHostPort(text, defaultPort) : undefined;
  return peer && { address: canonicalHost(peer.address), port: peer.port };
}

/** Whether this is an address or a network in CIDR notation (RFC 4632 §3.1, RFC 4291 §2.3). */
export function isNetwork(text: string): boolean {
  const [address = '', prefix, ...rest] = text.split('/');
  const family = ipFamily(address);
  if (family === 0 || rest.length > 0) return false;
  if (prefix === undefined) return true;
  return /^\d{1,3}$/.test(prefix) && Number(prefix) <= (family === 4 ? 32 : 128);
}
