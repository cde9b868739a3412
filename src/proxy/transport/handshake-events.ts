import type { WebSocket } from 'ws';
import type { Socket } from 'node:net';
import type { StreamTransport } from '../../common/transport.ts';
import type { PeerAddress } from '../../dialog/record.ts';
import type { Slot } from './connection-room.ts';

/** A socket that can carry SIP messages. */
export interface ReadyStream {
  readonly transport: StreamTransport;
  readonly socket: Socket;
  /** What it carries, if that is a WebSocket. */
  readonly webSocket?: WebSocket;
}

/** An accepted connection. */
export interface Arrival {
  /** Its far end, or behind a load balancer the one that the balancer has named. */
  readonly client: PeerAddress;
  readonly slot: Slot;
}

/** Reports that one step of a handshake closes a socket, and why; `error` says more, if there is one. */
export type RefuseSocket = (reason: string, socket: Socket, error?: Error) => void;

/** The results of the handshake on an accepted connection. */
export interface HandshakeEvents {
  ready(stream: ReadyStream, arrival: Arrival): void;
  /** The connection of this address is closed, and why; `error` says more, if there is one. */
  refused(reason: string, address: string, error?: Error): void;
}
