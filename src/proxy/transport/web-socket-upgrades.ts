import { WebSocketServer, type WebSocket } from 'ws';
import type { Socket } from 'node:net';
import type { IncomingMessage } from 'node:http';
import { createHttpServer } from '../../runtime/http-server.ts';
import { MAX_MESSAGE_LENGTH } from '../../sip/message.ts';
import type { RefuseSocket } from './sockets.ts';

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
const END_OF_HEAD = '\r\n\r\n';

/** The results of the upgrade of an HTTP connection. */
export interface UpgradeEvents {
  readonly refused: RefuseSocket;
  open(socket: Socket, webSocket: WebSocket): void;
}

/** Turns HTTP connections into WebSockets (RFC 6455 §4.2). */
export class WebSocketUpgrades {
  /** The origins from which browsers may connect; undefined for any. */
  origins: readonly string[] | undefined;
  readonly #http = createHttpServer({ maxHeaderSize: MAX_HEADER_BYTES });
  readonly #events: UpgradeEvents;

  constructor(origins: readonly string[] | undefined, events: UpgradeEvents) {
    this.origins = origins;
    this.#events = events;
    const upgrades = new WebSocketServer({
      ...FRAME_OPTIONS,
      noServer: true,
      clientTracking: false,
      handleProtocols: () => SUBPROTOCOL,
    });
    this.#http.on('upgrade', (request: IncomingMessage, socket: Socket, head) => {
      const { origin } = request.headers;
      // Only browsers send an Origin, and only they need a check (RFC 6455 §10.2).
      if (origin !== undefined && this.origins?.includes(origin) === false) {
        events.refused('ws_origin', socket, new Error(`the origin is ${origin}`));
        reject(socket, '403 Forbidden');
        return;
      }
      if (!offersSip(request)) {
        events.refused('ws_subprotocol', socket);
        reject(socket, '400 Bad Request');
        return;
      }
      upgrades.handleUpgrade(request, socket, head, (webSocket) => {
        events.open(socket, webSocket);
      });
    });
    upgrades.on('wsClientError', this.#refuse);
    this.#http.on('clientError', this.#refuse);
    // Plain HTTP requests come from health checks of load balancers, and from people who try the address in a browser.
    this.#http.on('request', (_request, response) => {
      response
        .writeHead(426, { Upgrade: 'websocket', Connection: 'close' })
        .end('SIP over WebSocket (RFC 7118)\n');
    });
  }

  /**
   * Reads the HTTP request of a connection whose bytes have not been read. The parser gets only one request, because
   * thousands of pipelined requests in one read would stall the pod.
   */
  accept(socket: Socket): void {
    let head = '';
    const read = (bytes: Buffer): void => {
      head += bytes.toString('latin1');
      const end = head.indexOf(END_OF_HEAD);
      if (end === -1 && head.length <= MAX_HEADER_BYTES) return;
      socket.off('data', read);
      if (end === -1 || end > MAX_HEADER_BYTES) this.#refuse(new Error('the headers are too long'), socket);
      // RFC 6455 §4.1: a client waits for the response.
      else if (end + END_OF_HEAD.length < head.length)
        this.#refuse(new Error('data follows the request'), socket);
      else this.#parse(socket, head);
      head = '';
    };
    socket.on('data', read).resume();
  }

  #parse(socket: Socket, head: string): void {
    socket.pause().unshift(Buffer.from(head, 'latin1'));
    this.#http.emit('connection', socket);
    socket.resume();
  }

  readonly #refuse = (error: NodeJS.ErrnoException, socket: Socket): void => {
    if (!socket.writable || error.code === 'ECONNRESET') {
      socket.destroy();
      return;
    }
    this.#events.refused('ws_request', socket, error);
    reject(socket, '400 Bad Request');
  };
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
