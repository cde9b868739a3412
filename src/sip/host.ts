import { splitHostPort, type HostPort } from '../common/host-port.ts';

/** Letters, digits, hyphens, dots, and underscores, which real host names contain. */
const HOST_NAME = /^[-.\w]*$/;
/** Multicast and broadcast addresses. IPv4 may have leading zeros, which resolvers accept. */
const GROUP = /^(?:(?:22[4-9]|23\d)(?:\.\d{1,3}){3}$|255\.255\.255\.255$|ff[0-9a-f]{2}:)/i;

/** Parses `host`, `host:port` or `[IPv6]:port`, the host in lower case; undefined when malformed. */
export function parseHostPort(text: string): HostPort | undefined {
  const parsed = splitHostPort(text);
  if (parsed === undefined || !(text.startsWith('[') || HOST_NAME.test(parsed.host))) return undefined;
  parsed.host = parsed.host.toLowerCase();
  return parsed;
}

/** Whether the address is a multicast group or the broadcast address. */
export function isGroupAddress(host: string): boolean {
  return GROUP.test(host);
}
