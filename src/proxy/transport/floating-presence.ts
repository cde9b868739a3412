import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os';
import { NetworkList } from '../../runtime/network-list.ts';

type Interfaces = () => NodeJS.Dict<readonly Pick<NetworkInterfaceInfo, 'address' | 'cidr' | 'internal'>[]>;

/** Like loopback, these interfaces answer no ARP request. */
const SILENT_INTERFACE = /^(?:dummy|tunl)/;

/**
 * Whether this machine has an address that VRRP can move; undefined for any other address. VRRP works within a subnet. Behind a load balancer
 * with direct routing, or with an address that a hoster routes, all machines rightly have it: on loopback, or outside their subnets.
 */
export function holdsFloating(
  address: string,
  interfaces: Interfaces = networkInterfaces,
): boolean | undefined {
  try {
    const all = Object.entries(interfaces()).flatMap(([name, own = []]) =>
      own.map((each) => ({ ...each, name })),
    );
    const subnets = all.filter((each) => !each.internal && each.address !== address);
    const holding = all.filter((each) => each.address === address);
    if (!new NetworkList(subnets.flatMap(({ cidr }) => cidr ?? [])).has(address)) return undefined;
    return holding.some(({ internal, name }) => internal || SILENT_INTERFACE.test(name))
      ? undefined
      : holding.length > 0;
  } catch {
    // Reading the interfaces fails if the process has no file descriptor left.
    return undefined;
  }
}
