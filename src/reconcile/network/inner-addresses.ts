import { isIPv4, isIPv6 } from '../../common/ip-address.ts';
import { networkBits } from '../../common/network-bits.ts';

/** Matches host names that the DNS search domains of a pod may complete to the name of a Service. */
const INNER_NAME = /^[^.]+(?:\.[^.]+)?$|\.(?:svc|pod)(?:\.|$)/i;

export function isHostName(address: string): boolean {
  return !isIPv4(address) && !isIPv6(address);
}

/** Whether an address is a host name that may belong to a Service or a pod. */
export function mayNameService(address: string): boolean {
  return isHostName(address) && INNER_NAME.test(address);
}

/** Whether an address is an IP address in one of these networks. */
export function isAmong(networks: readonly string[], address: string): boolean {
  if (isHostName(address)) return false;
  const bits = networkBits(address);
  return networks.some((network) => bits.startsWith(networkBits(network)));
}
