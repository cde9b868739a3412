const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;
const IPV6_GROUP = /^[0-9a-f]{1,4}$/i;

/** Whether the text is an IPv4 address in dotted decimal, without leading zeros. */
export function isIPv4(text: string): boolean {
  return IPV4.test(text);
}

/** Whether the text is an IPv6 address, without brackets or zone (RFC 4291 §2.2). */
export function isIPv6(text: string): boolean {
  const halves = text.split('::');
  if (halves.length > 2) return false;
  const counts = halves.map((half, index) => countGroups(half, index === halves.length - 1));
  const groups = counts.reduce((sum, count) => sum + count, 0);
  return halves.length === 2 ? groups <= 7 : groups === 8;
}

/** RFC 1918, RFC 6598 and link-local (RFC 3927). */
const PRIVATE_IPV4 =
  /^(?:10|192\.168|172\.(?:1[6-9]|2\d|3[01])|169\.254|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\./;
/** Unique local (RFC 4193) and link-local addresses. */
const PRIVATE_IPV6 = /^(?:f[cd][0-9a-f]{2}|fe[89ab][0-9a-f]):/i;

/** Whether the text is an address that only its own network can reach. */
export function isPrivateAddress(text: string): boolean {
  return (isIPv4(text) && PRIVATE_IPV4.test(text)) || PRIVATE_IPV6.test(text);
}

/** Unspecified, loopback and link-local addresses. */
const LOCAL = /^(?:0\.|127\.|169\.254\.|::1?$|fe[89ab][0-9a-f]:)/i;

/** Whether the text is an address that means something else on each machine or link. */
export function isLocalAddress(text: string): boolean {
  return LOCAL.test(text) && (isIPv4(text) || text.includes(':'));
}

/** Besides private addresses: protocol assignments, benchmarks, multicast and reserved ones (RFC 6890), which clusters use, too. */
const SPECIAL_IPV4 = /^(?:192\.0\.0|198\.1[89]|2(?:2[4-9]|[3-5]\d))\./;
/** 2000::/3 (RFC 4291 §2.4). */
const GLOBAL_IPV6 = /^[23][0-9a-f]{3}:/;
/** The prefix of NAT64 (RFC 6052 §2.1), as `expandedIPv6` writes it. */
const NAT64_PREFIX = '64:ff9b:0:0:0:0:';

/** From where an address can be reached, however it is written: from its own machine or link, from its own network, or from anywhere. */
export function scopeOf(address: string): 'local' | 'private' | 'public' {
  const plain = plainAddress(address);
  if (plain.startsWith(NAT64_PREFIX)) return scopeOf(`::ffff:${plain.slice(NAT64_PREFIX.length)}`);
  if (isLocalAddress(plain) || plain.startsWith('0:0:0:0:0:0:')) return 'local';
  if (plain.includes(':')) return GLOBAL_IPV6.test(plain) ? 'public' : 'private';
  return isPrivateAddress(plain) || SPECIAL_IPV4.test(plain) ? 'private' : 'public';
}

/** Groups of 16 bits in an IPv6 address. */
const GROUPS = 8;

/** An IPv6 address as eight groups in lower case without leading zeros, so that all its spellings are the same text. */
export function expandedIPv6(address: string): string {
  const [head = [], tail = []] = address
    .split('::')
    .map((half) => half.split(':').filter(Boolean).flatMap(groupValues));
  const zeros = new Array<number>(Math.max(0, GROUPS - head.length - tail.length)).fill(0);
  return [...head, ...zeros, ...tail].map((group) => group.toString(16)).join(':');
}

/** The value of a group, or the two values of an IPv4 address at the end. */
function groupValues(text: string): number[] {
  if (!text.includes('.')) return [parseInt(text, 16)];
  const [a = 0, b = 0, c = 0, d = 0] = text.split('.').map(Number);
  return [(a << 8) | b, (c << 8) | d];
}

const MAPPED_PREFIX = '0:0:0:0:0:ffff:';

/** An IPv4 address, also one that is mapped into IPv6 (RFC 4291 §2.5.5.2), in dotted decimal; any other as `expandedIPv6`, without its zone. */
export function plainAddress(address: string): string {
  if (!address.includes(':')) return address;
  const expanded = expandedIPv6(address.replace(/%.*/, ''));
  if (!expanded.startsWith(MAPPED_PREFIX)) return expanded;
  const groups = expanded.slice(MAPPED_PREFIX.length).split(':').flatMap(groupValues);
  return groups.flatMap((group) => [group >> 8, group & 0xff]).join('.');
}

/**
 * A host as sockets report it, so that it can be compared as text: an IPv6 address in the spelling of RFC 5952 §4, and a mapped one as IPv4.
 * Names and IPv4 addresses stay as they are.
 */
export function canonicalHost(host: string): string {
  if (!host.includes(':')) return host;
  const plain = plainAddress(host);
  const [longest] = [...plain.matchAll(/\b0(?::0)+\b/g)].sort(
    (one, other) => other[0].length - one[0].length,
  );
  if (longest === undefined) return plain;
  const before = plain.slice(0, Math.max(0, longest.index - 1));
  return `${before}::${plain.slice(longest.index + longest[0].length + 1)}`;
}

/** The same text for all spellings of a host name or address. */
export function comparableHost(host: string): string {
  return canonicalHost(host).toLowerCase().replace(/\.$/, '');
}

/** What all addresses of one subscriber have in common: the first 64 bits of IPv6, all of IPv4. */
export function subscriberOf(address: string): string {
  if (!address.includes(':')) return address;
  return plainAddress(address)
    .split(':', GROUPS / 2)
    .join(':');
}

/** Number of 16-bit groups in a part without `::`; infinite when one is malformed. */
function countGroups(part: string, mayEndInIPv4: boolean): number {
  if (part === '') return 0;
  const groups = part.split(':');
  const last = groups.at(-1) ?? '';
  if (mayEndInIPv4 && isIPv4(last)) return groups.slice(0, -1).every(isGroup) ? groups.length + 1 : Infinity;
  return groups.every(isGroup) ? groups.length : Infinity;
}

function isGroup(text: string): boolean {
  return IPV6_GROUP.test(text);
}

/** Whether an IP address is one at which a machine reaches only itself. */
export function isLoopback(address: string): boolean {
  return address === '::1' || /^(?:::ffff:)?127\./.test(address);
}
