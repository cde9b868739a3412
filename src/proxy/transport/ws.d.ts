// The part of `ws` that the transports use; the package has no types of its own.
declare module 'ws' {
  import type { EventEmitter } from 'node:events';
  import type { IncomingMessage } from 'node:http';
  import type { Socket } from 'node:net';
  import type { Duplex } from 'node:stream';

  interface FrameOptions {
    autoPong?: boolean;
    maxBufferedChunks?: number;
    maxFragments?: number;
    maxPayload?: number;
    perMessageDeflate?: boolean;
    skipUTF8Validation?: boolean;
  }

  interface ClientOptions extends FrameOptions {
    createConnection?: () => Duplex;
    handshakeTimeout?: number;
    headers?: Record<string, string>;
  }

  interface ServerOptions extends FrameOptions {
    noServer: true;
    clientTracking?: boolean;
    handleProtocols?: (protocols: Set<string>) => string | false;
  }

  export class WebSocket extends EventEmitter<{
    close: [];
    error: [Error];
    message: [data: Buffer, isBinary: boolean];
    open: [];
    ping: [data: Buffer];
    pong: [];
  }> {
    static readonly CONNECTING: 0;
    static readonly OPEN: 1;
    constructor(url: string, protocol: string, options?: ClientOptions);
    readonly readyState: number;
    /** Not part of the API: what has arrived of an incomplete message. `_state` is 0 between two frames. */
    readonly _receiver?: {
      readonly _buffers: readonly Buffer[];
      readonly _fragments: readonly Buffer[];
      readonly _state: number;
    };
    /** Bytes that the peer has not read yet. */
    readonly bufferedAmount: number;
    ping(): void;
    pong(data: Buffer, mask: undefined, done: () => void): void;
    send(data: Buffer, options: { binary: boolean }, done?: (error?: Error) => void): void;
    terminate(): void;
  }

  export class WebSocketServer extends EventEmitter<{ wsClientError: [Error, Socket] }> {
    constructor(options: ServerOptions);
    handleUpgrade(
      request: IncomingMessage,
      socket: Duplex,
      head: Buffer,
      use: (webSocket: WebSocket) => void,
    ): void;
  }
}
