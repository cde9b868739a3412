import { formatHostPort } from '../../common/host-port.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';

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
