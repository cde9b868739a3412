import { afterEach } from '@jest/globals';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { Flow } from '../../../../src/proxy/transport/flow.ts';
import { DEFAULT_TCP_LIMITS, type TcpLimits } from '../../../../src/proxy/transport/tcp-limits.ts';
import { freePort, Loopback } from './loopback.ts';

export const POD = '127.0.78.1';
export const PEER = '127.0.78.2';
/** What has to be closed after the current test. */
export const closers: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

/** A listener for TCP on a free port. */
export async function startPod(
  limits: Partial<TcpLimits> = {},
  address = POD,
): Promise<Loopback & { port: number }> {
  const port = await freePort(address);
  const pod = new Loopback([{ name: 'public', bind: address, port, transports: ['TCP'] }], {
    ...DEFAULT_TCP_LIMITS,
    ...limits,
  });
  await pod.start();
  closers.push(() => pod.transports.close());
  return Object.assign(pod, { port });
}

/** The far end of connections, and what it has received. */
export interface Peer {
  port: number;
  sockets: Socket[];
  received: string;
  chunks: number;
}

/** A server that the pod can connect to. */
export async function startPeer(address = PEER, port = 0): Promise<Peer> {
  const peer: Peer = { port, sockets: [], received: '', chunks: 0 };
  const server = createServer((socket) => {
    listen(socket, peer);
  });
  await new Promise<void>((resolve) => server.listen(port, address, resolve));
  peer.port = (server.address() as AddressInfo).port;
  closers.push(() => {
    for (const socket of peer.sockets) socket.destroy();
    server.close();
  });
  return peer;
}

/** Connects to the pod. */
export async function dial(port: number, address = POD): Promise<{ socket: Socket; peer: Peer }> {
  const socket = connect({ host: address, port, ...(address === POD && { localAddress: PEER }) });
  const peer: Peer = { port: 0, sockets: [], received: '', chunks: 0 };
  listen(socket, peer);
  closers.push(() => {
    socket.destroy();
  });
  await new Promise<void>((resolve) => socket.once('connect', resolve));
  return { socket, peer };
}

function listen(socket: Socket, peer: Peer): void {
  peer.sockets.push(socket);
  socket.on('error', () => undefined);
  socket.on('data', (bytes) => {
    peer.received += bytes.toString('latin1');
    peer.chunks += 1;
  });
}

export function flowTo(port: number, address = PEER): Flow {
  return { listener: 'public', transport: 'TCP', address, port };
}
