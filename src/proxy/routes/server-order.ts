import type { PeerAddress } from '../../dialog/record.ts';

/** The servers with those at this address and port first, and otherwise in their order. */
export function beginningWith<T extends PeerAddress>(
  first: PeerAddress | undefined,
  servers: readonly T[],
): T[] {
  const isFirst = ({ address, port }: T): boolean => address === first?.address && port === first.port;
  return [...servers.filter(isFirst), ...servers.filter((server) => !isFirst(server))];
}
