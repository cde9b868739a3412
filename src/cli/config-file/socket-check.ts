import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { NetworkList } from '../../runtime/network-list.ts';
import { isWildcard } from '../../schema/base/address.ts';
import type { Problem } from '../../schema/base/problem.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { protocolsOf } from '../../schema/routing/transport-checks.ts';

/** A socket that a pod binds when it starts, and the setting that names it. */
interface BoundSocket {
  readonly path: string;
  readonly protocol: string;
  readonly address: string;
  readonly port: number;
}

/** A pod connects to the others from the address of its mesh, which therefore cannot be a host name. */
export function meshBindProblems({ mesh: { bind }, roster }: ProxyConfig): Problem[] {
  if (isIP(bind.address) !== 0 || roster.members.length < 2) return [];
  const message = `must be an IP address, but is the host name ${bind.address}; without this setting, it is the pod's address in the roster: write bind: '0.0.0.0:${bind.port}' under mesh`;
  return [{ path: 'mesh.bind', code: 'CONFIG_VALUE', message }];
}

/** A problem for each setting whose port an earlier setting already uses. */
export function portProblems(config: ProxyConfig): Problem[] {
  const sockets = socketsOf(config);
  return sockets.flatMap((socket, index): Problem[] => {
    const other = sockets.slice(0, index).find((each) => overlap(each, socket));
    const message = `${socket.protocol} port ${socket.port} is also used by ${other?.path ?? ''}`;
    return other ? [{ path: socket.path, code: 'CONFIG_DUPLICATE', message }] : [];
  });
}

/** One line for each address that this machine lacks. That is no problem of the file, which may be checked on any machine. */
export function foreignAddressWarnings(config: ProxyConfig): string[] {
  const interfaces = Object.values(networkInterfaces()).flatMap((each = []) => each);
  const own = new NetworkList(['127.0.0.0/8', '::1', ...interfaces.map(({ address }) => address)]);
  const bound = new Set(socketsOf(config).map(({ address }) => address));
  return [...bound]
    .filter((address) => isIP(address) !== 0 && !isWildcard(address) && !own.has(address))
    .map((address) => `this machine does not have the address ${address}, so the pod could not start here`);
}

function socketsOf({ control, http, listeners, mesh }: ProxyConfig): BoundSocket[] {
  return [
    ...['TCP', 'UDP'].map((protocol) => ({ ...mesh.bind, path: 'mesh.bind', protocol })),
    { ...http.bind, path: 'http.bind', protocol: 'TCP' },
    ...(control ? [{ ...control.bind, path: 'control.bind', protocol: 'TCP' }] : []),
    ...listeners.flatMap(({ bind: address, port, transports }, index) =>
      [...protocolsOf(transports)].map((protocol) => ({
        address,
        path: `listeners[${index}]`,
        port,
        protocol,
      })),
    ),
  ];
}

function overlap(one: BoundSocket, other: BoundSocket): boolean {
  if (one.protocol !== other.protocol || one.port !== other.port || one.port === 0) return false;
  const addresses = [one.address, other.address];
  return (
    one.address === other.address || (isIP(one.address) === isIP(other.address) && addresses.some(isWildcard))
  );
}
