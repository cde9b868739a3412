import type { CalleeStart } from '../../dialog/call-start.ts';
import type { TriedServer } from '../cluster/server-messages.ts';
import type { Balancing, Destination } from '../routes/next-hop.ts';

/** The addresses of a target for a request that goes on at the last server in `tried`: that one first, and none of the others. */
export function afterChallenge(destination: Destination, tried: readonly TriedServer[]): Destination {
  const { balancing, target } = destination;
  const challenger = tried.slice(-1).filter((server) => server.target === target);
  const failed = tried.slice(0, -1).filter((server) => server.target === target);
  const hops = [
    ...destination.hops.filter((hop) => isAmong(challenger, hop)),
    ...destination.hops.filter((hop) => !isAmong(challenger, hop) && !isAmong(failed, hop)),
  ];
  if (!balancing) return { ...destination, hops };
  // The key of a balanced call leads it to the challenger.
  const next: Balancing['next'] = (since) => balancing.next([...failed, ...since]);
  return { ...destination, hops, balancing: { ...balancing, next } };
}

export function serverOf({ peer: { address, port }, target = '' }: CalleeStart): TriedServer {
  return { target, address, port };
}

export function isAmong(servers: readonly TriedServer[], { peer }: CalleeStart): boolean {
  return servers.some(({ address, port }) => address === peer.address && port === peer.port);
}
