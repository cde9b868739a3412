import { orderForCall } from '../../common/rendezvous.ts';
import type { PeerAddress } from '../../dialog/record.ts';
import type { BalanceSettings } from '../../schema/routing/balance-settings.ts';
import type { TargetAddress } from '../../schema/config/proxy-config.ts';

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
  const isFirst = ({ address, port }: T): boolean => address === first?.address && port === first.port;
  return [...servers.filter(isFirst), ...servers.filter((server) => !isFirst(server))];
}
