import { orderForCall } from '../../../common/rendezvous.ts';
import type { PeerAddress } from '../../../dialog/record/record.ts';
import type { BalanceSettings } from '../../../schema/routing/balance-settings.ts';
import type { TargetAddress } from '../../../schema/config/proxy-config.ts';
import type { RegisteredServer } from '../../cluster/registered-trunks/registered-servers.ts';
import type { TargetServer } from '../../transport/dns/target-hosts.ts';

/** Whether a target orders its addresses by a hash, also where the calls of its servers decide first. */
export function isHashed({ balance = 'Ordered' }: BalanceSettings = {}): boolean {
  return balance !== 'Ordered';
}

/** Spreads keys over the addresses by their weights. Those of weight 0 come last. */
export function byHash(addresses: readonly TargetAddress[], key: string): readonly TargetAddress[] {
  if (addresses.length < 2) return addresses;
  const inOrder = orderForCall(addresses, key, ({ address, port, weight = 1 }) => ({
    key: `${address} ${String(port)}`,
    weight,
  }));
  if (!addresses.some(({ weight }) => weight === 0)) return inOrder;
  return inOrder.sort((one, other) => Number(one.weight === 0) - Number(other.weight === 0));
}

/** The servers with those at this address and port first, and otherwise in their order. */
export function beginningWith<T extends PeerAddress>(
  first: PeerAddress | undefined,
  servers: readonly T[],
): T[] {
  const isFirst = (server: T): boolean => isSameServer(server, first);
  return [...servers.filter(isFirst), ...servers.filter((server) => !isFirst(server))];
}

export function isSameServer({ address, port }: PeerAddress, other: PeerAddress | undefined): boolean {
  return address === other?.address && port === other.port;
}

/** The name and transport by which DNS has led to a server; undefined if the config has its address. */
export function domainOf({
  serverName,
  transport,
}: Pick<TargetServer, 'serverName' | 'transport'>): string | undefined {
  return serverName && `${serverName} ${transport}`;
}

/** The servers, beginning with the registered one. Pods learn of a change in DNS at different times, so this pod may not list that server. */
export function registeredFirst(
  registered: RegisteredServer,
  servers: readonly TargetServer[],
): readonly TargetServer[] {
  const { address, domain, port } = registered;
  if (domain === undefined || servers.some((server) => isSameServer(server, registered)))
    return beginningWith(registered, servers);
  const sibling = servers.find((server) => domainOf(server) === domain);
  return sibling ? [{ ...sibling, address, port }, ...servers] : servers;
}
