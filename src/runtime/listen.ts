import type { Socket } from 'node:dgram';
import { once } from 'node:events';
import type { Server } from 'node:http';
import type { Server as SecureServer } from 'node:https';
import type { Server as NetServer } from 'node:net';

/** Starts listening at an address. Rejects if that fails. */
export async function listenAt(
  server: NetServer,
  { address, ...options }: { address: string; port: number; ipv6Only?: boolean },
): Promise<void> {
  await once(server.listen({ ...options, host: address }), 'listening');
}

/** Binds a UDP socket. Rejects if that fails. */
export async function bindAt(socket: Socket, at: { address: string; port: number }): Promise<void> {
  // The listener is added first: with a lookup that answers at once, the event comes before `bind` returns.
  const bound = once(socket, 'listening');
  socket.bind(at);
  await bound;
}

/** Closes a server and all its connections. */
export async function endServer(server: Server | SecureServer): Promise<void> {
  const closed = new Promise((resolve) => server.close(resolve));
  server.closeAllConnections();
  await closed;
}
