import type { WebSocket } from 'ws';
import type { Socket } from 'node:net';
import type { StreamTransport } from '../../common/transport.ts';
import type { Slot } from './connection-room.ts';

/** A socket that can carry SIP messages. */
export interface ReadyStream {
  readonly transport: StreamTransport;
  readonly socket: Socket;
  /** What it carries, if that is a WebSocket. */
  readonly webSocket?: WebSocket;
}

/** The results of the handshake on an accepted connection. */
export interface HandshakeEvents {
  ready(stream: ReadyStream, slot: Slot): void;
  /** The connection of this address is closed, and why; `error` says more, if there is one. */
  refused(reason: string, address: string, error?: Error): void;
}
