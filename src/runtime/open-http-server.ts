import type { RequestListener, Server } from 'node:http';
import type { Socket } from 'node:net';
import { Connections, type ConnectionBounds } from './connections.ts';
import { createHttpServer } from './http-server.ts';

/** How long a client may take to send a request, and to take in a part of the response, in ms. */
const REQUEST_MS = 2000;
const STALLED_MS = 10_000;
const CHECK_MS = 1000;

const BOUNDS: ConnectionBounds = { perSource: 16, total: 1024 };

/** Requests that a client may send ahead on a connection (RFC 9112 §9.3.2). */
const MAX_PIPELINED = 16;

/** Pause between two renderings of the metrics, in ms. */
export const METRICS_PAUSE_MS = 50;

export interface OpenHttpOptions {
  /** Reads what comes before HTTP on a new connection, and then calls `serve`, unless it has closed the connection. */
  readonly readPreface?: (socket: Socket, limitMs: number, serve: () => void) => void;
  readonly bounds?: ConnectionBounds;
  /** A connection was closed because of too many pipelined requests. */
  readonly flooded?: (address: string) => void;
  /** A connection was closed for a new one. */
  readonly displaced?: (address: string) => void;
}

/**
 * An HTTP server that anyone may reach and that still answers the probes of the kubelet: over a bound, an older connection
 * is closed, never the new one. It serves one request of a connection at a time.
 */
export function openHttpServer(
  listener: RequestListener,
  { bounds = BOUNDS, displaced, flooded = () => undefined, readPreface }: OpenHttpOptions = {},
): Server {
  const options = {
    headersTimeout: REQUEST_MS,
    requestTimeout: REQUEST_MS,
    connectionsCheckingInterval: CHECK_MS,
  };
  const connections = new Connections(bounds, displaced);
  const serve: RequestListener = (request, response) => {
    // A request that was destroyed has no socket any more.
    const { socket } = request;
    connections.markBusy(socket);
    response.on('close', () => {
      connections.markIdle(socket);
    });
    listener(request, response);
  };
  const server = createHttpServer(options, inTurns(serve, flooded));
  server.setTimeout(STALLED_MS);
  if (readPreface) serveAfter(server, readPreface);
  server.on('connection', (socket) => {
    connections.add(socket);
  });
  return server;
}

/** Delays Node's own `connection` listener, which starts the HTTP parser, until `readPreface` has read the preface. */
function serveAfter(server: Server, readPreface: NonNullable<OpenHttpOptions['readPreface']>): void {
  const ofNode = server.listeners('connection');
  server.removeAllListeners('connection').on('connection', (socket) => {
    readPreface(socket, REQUEST_MS, () => {
      if (server.listening) for (const listener of ofNode) listener.call(server, socket);
      else socket.destroy();
    });
  });
}

/**
 * Serves the pipelined requests of a connection one at a time, and closes a connection that has too many. Node passes on
 * all of them at once, but gives a response its socket only when the earlier responses have been sent.
 */
function inTurns(listener: RequestListener, flooded: (address: string) => void): RequestListener {
  const waiting = new WeakMap<Socket, number>();
  const count = (socket: Socket, change: number): number => {
    const sum = (waiting.get(socket) ?? 0) + change;
    waiting.set(socket, sum);
    return sum;
  };
  return (request, response) => {
    const { socket } = request;
    if (socket.destroyed) return;
    if (response.socket) {
      listener(request, response);
    } else if (count(socket, 1) > MAX_PIPELINED) {
      flooded(socket.remoteAddress ?? '');
      socket.destroy();
    } else {
      response.once('socket', () => {
        count(socket, -1);
        // Other connections and calls have their turn first.
        setImmediate(() => {
          if (!socket.destroyed) listener(request, response);
        });
      });
    }
  };
}
