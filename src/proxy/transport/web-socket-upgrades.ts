import { WebSocketServer, type WebSocket } from 'ws';
import type { Socket } from 'node:net';
import type { IncomingMessage } from 'node:http';
import { createHttpServer } from '../../runtime/http-server.ts';
import { MAX_MESSAGE_LENGTH } from '../../sip/message.ts';
import type { HandshakeEvents } from './handshake-events.ts';

/** Name of SIP as a subprotocol (RFC 7118 §4). */
export const SUBPROTOCOL = 'sip';

/** Each WebSocket message is one SIP message; compression would cost memory for each browser. */
export const FRAME_OPTIONS = {
  maxPayload: MAX_MESSAGE_LENGTH,
  // A message in thousands of pieces would take far more memory than its length.
  maxBufferedChunks: 256,
  maxFragments: 64,
  // The package would queue a pong for each ping of a peer that reads nothing.
  autoPong: false,
  perMessageDeflate: false,
  skipUTF8Validation: true,
};

const MAX_HEADER_BYTES = 8 * 1024;

/** The results of the upgrade of an HTTP connection. */
export interface UpgradeEvents extends Pick<HandshakeEvents, 'refused'> {
  open(socket: Socket, webSocket: WebSocket): void;
}

/** Turns HTTP connections into WebSockets (RFC 6455 §4.2). */
export class WebSocketUpgrades {
  readonly #http = createHttpServer({ maxHeaderSize: MAX_HEADER_BYTES });

  /** `origins`: whose pages may connect; undefined for any. */
  constructor(origins: readonly string[] | undefined, events: UpgradeEvents) {
    const upgrades = new WebSocketServer({
      ...FRAME_OPTIONS,
      noServer: true,
      clientTracking: false,
      handleProtocols: () => SUBPROTOCOL,
    });
    this.#http.on('upgrade', (request: IncomingMessage, socket: Socket, head) => {
      const { origin } = request.headers;
      // Only browsers send an Origin, and only they need a check (RFC 6455 §10.2).
      if (origin !== undefined && origins?.includes(origin) === false) {
        events.refused('ws_origin', socket.remoteAddress ?? '', new Error(`the origin is ${origin}`));
        reject(socket, '403 Forbidden');
        return;
      }
      if (!offersSip(request)) {
        events.refused('ws_subprotocol', socket.remoteAddress ?? '');
        reject(socket, '400 Bad Request');
        return;
      }
      upgrades.handleUpgrade(request, socket, head, (webSocket) => {
        events.open(socket, webSocket);
      });
    });
    const malformed = (error: NodeJS.ErrnoException, socket: Socket): void => {
      // The parser reports each further read again.
      if (!socket.writable || error.code === 'ECONNRESET') {
        socket.destroy();
        return;
      }
      events.refused('ws_request', socket.remoteAddress ?? '', error);
      reject(
        socket,
        error.code === 'HPE_HEADER_OVERFLOW' ? '431 Request Header Fields Too Large' : '400 Bad Request',
      );
    };
    upgrades.on('wsClientError', malformed);
    this.#http.on('clientError', malformed);
    // Health checks of load balancers, and people who try the address in a browser.
    this.#http.on('request', (request, response) => {
      // Requests that were sent ahead would each wait in memory.
      if (!response.socket) request.socket.destroy();
      response
        .writeHead(426, { Upgrade: 'websocket', Connection: 'close' })
        .end('SIP over WebSocket (RFC 7118)\n');
    });
  }

  /** Reads the request of a connection whose bytes have not been read. */
  accept(socket: Socket): void {
    this.#http.emit('connection', socket);
    socket.resume();
  }
}

function reject(socket: Socket, status: string): void {
  socket.write(
    `HTTP/1.1 ${status}\r\nConnection: close\r\nSec-WebSocket-Version: 13\r\nContent-Length: 0\r\n\r\n`,
  );
  socket.destroySoon();
}

function offersSip({ headers }: IncomingMessage): boolean {
  const offered = headers['sec-websocket-protocol']?.split(',') ?? [];
  return offered.some((each) => each.trim().toLowerCase() === SUBPROTOCOL);
}
