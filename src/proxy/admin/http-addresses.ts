import { isIP } from 'node:net';
import { formatHostPort } from '../../common/host-port.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { WatchedNames } from '../transport/dns/watched-names.ts';

/**
 * Where the other members of the roster serve HTTP if their configs are like this one, as host:port by name:
 * at the host of their mesh, and with the same distance between the two ports.
 */
export function httpAddresses({ http, pod, roster: { members } }: ProxyConfig): Record<string, string> {
  const own = members.find((member) => member.pod === pod);
  if (!own) return {};
  const distance = http.bind.port - own.mesh.port;
  const others = members.filter((member) => member !== own);
  return Object.fromEntries(
    others.map(({ mesh, pod: name }) => [name, formatHostPort(mesh.address, mesh.port + distance)]),
  );
}

/** The last known IP address of each host name in the roster, in the IP version of this pod's mesh. */
export function memberHosts({ mesh, roster }: ProxyConfig, names: WatchedNames): Record<string, string> {
  const family = isIP(mesh.bind.address) || 4;
  return Object.fromEntries(
    roster.members.flatMap(({ mesh: { address: host } }) => {
      const address = names.get('member', host)?.own.find((each) => isIP(each) === family);
      return address === undefined ? [] : [[host, address]];
    }),
  );
}
