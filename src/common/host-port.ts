import { decimal } from './decimal.ts';
import { canonicalHost, isIPv6 } from './ip-address.ts';

export const MAX_PORT = 65_535;
const MAX_PORT_DIGITS = 5;

/** A host and, where written, its port. */
export interface HostPort {
  /** A name or an address; IPv6 without brackets. */
  host: string;
  port: number | undefined;
}

/**
 * Splits `host`, `host:port`, `[IPv6]` or `[IPv6]:port`; undefined when malformed. What a host name may contain is for the caller to
 * check.
 */
export function splitHostPort(text: string): HostPort | undefined {
  const isBracketed = text.startsWith('[');
  const colon = text.indexOf(':', isBracketed ? text.indexOf(']') : 0);
  const end = colon < 0 ? text.length : colon;
  const host = isBracketed ? unbracketed(text.slice(0, end)) : text.slice(0, end);
  if (host === undefined || host === '') return undefined;
  if (colon < 0) return { host, port: undefined };
  const port = parsePort(text.slice(colon + 1));
  return port === undefined ? undefined : { host, port };
}

/** Writes `host:port`, an IPv6 address in brackets. */
export function formatHostPort(host: string, port: number | string): string {
  return `${bracketed(host)}:${String(port)}`;
}

/** `host:port` for comparisons: the same text for all spellings of the host. */
export function hostPortKey(host: string, port: number): string {
  return formatHostPort(canonicalHost(host.toLowerCase()), port);
}

/** The host as it stands before a port: an IPv6 address in brackets (RFC 3986 §3.2.2). */
export function bracketed(host: string): string {
  return host.includes(':') && !host.startsWith('[') ? `[${host}]` : host;
}

function unbracketed(text: string): string | undefined {
  const address = text.slice(1, -1);
  return text.endsWith(']') && isIPv6(address) ? address : undefined;
}

function parsePort(digits: string): number | undefined {
  const port = digits.length > MAX_PORT_DIGITS ? undefined : decimal(digits);
  return port === undefined || port > MAX_PORT ? undefined : port;
}
