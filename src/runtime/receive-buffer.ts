import type { Socket } from 'node:dgram';

/** The receive buffer of a UDP socket, in the unit of `net.core.rmem_max`. */
export interface ReceiveBuffer {
  readonly wantedBytes: number;
  readonly grantedBytes: number;
}

/** What the kernel has granted to a bound socket. Linux caps the size without an error, and reports twice of it (socket(7)). */
export function receiveBufferOf(
  socket: Pick<Socket, 'getRecvBufferSize'>,
  wantedBytes: number,
): ReceiveBuffer {
  const reported = socket.getRecvBufferSize();
  return { wantedBytes, grantedBytes: process.platform === 'linux' ? reported / 2 : reported };
}
