import { fnv1a } from './fnv.ts';
import { isIPv4 } from './ip-address.ts';
import { groupsOf } from './network-bits.ts';

/** The first twelve bytes of an IPv4 address that is mapped into IPv6 (RFC 4291 §2.5.5.2). */
const MAPPED_PREFIX = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];

/**
 * The source and destination of a packet as bytes, both with 4 or both with 16. A host name has no place in a packet,
 * so it gets a stand-in from 198.18.0.0/16, which no network uses (RFC 2544).
 */
export function addressPair(source: string, destination: string): [source: number[], destination: number[]] {
  const [from, to] = [addressBytes(source), addressBytes(destination)];
  if (from.length === to.length) return [from, to];
  return from.length < to.length ? [[...MAPPED_PREFIX, ...from], to] : [from, [...MAPPED_PREFIX, ...to]];
}

/** The 4 or 16 bytes of a host. */
export function addressBytes(host: string): number[] {
  if (isIPv4(host)) return host.split('.').map(Number);
  if (!host.includes(':')) return [198, 18, ...twoBytes(fnv1a(host))];
  return groupsOf(host).flatMap(twoBytes);
}

/** The low 16 bits of a number, in network order. */
export function twoBytes(value: number): number[] {
  return [(value >> 8) & 0xff, value & 0xff];
}
