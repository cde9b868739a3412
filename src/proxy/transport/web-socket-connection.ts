import { WebSocket } from 'ws';
import type { Socket } from 'node:net';
import { isUtf8 } from 'node:buffer';
import { formatHostPort } from '../../common/host-port.ts';
import { defaultPort } from '../../common/transport.ts';
import { KeepAliveAnswer, CRLF } from './keep-alive-answer.ts';
import { MessageDeadline } from './message-deadline.ts';
import type { ConnectionEvents, FarEnd, MessageConnection, SendResult } from './tcp-connection.ts';
import type { TcpLimits } from './tcp-limits.ts';
import { FRAME_OPTIONS, SUBPROTOCOL } from './web-socket-upgrades.ts';

const PING = '\r\n\r\n';

/**
 * How often the peer is pinged, in ms. Browsers cannot send pings, and HTTP proxies close connections after an idle
 * minute.
 */
const PING_MS = 25_000;
/**
 * Keep-alives, pings and pongs that a peer may send per `PING_MS`. Each has a few bytes, and costs nearly as much as a
 * message.
 */
const MAX_KEEP_ALIVES = 1_000;

/** Memory of a piece of a message besides its bytes. */
const PIECE_BYTES = 250;

/** One WebSocket that carries SIP messages, one in each WebSocket message (RFC 7118 §5). */
export class WebSocketConnection implements MessageConnection {
  readonly #socket: WebSocket;
  readonly #events: ConnectionEvents;
  readonly #limits: TcpLimits;
  /** Messages that wait until the connection is open. */
  #waiting: (() => void)[] = [];
  #waitingBytes = 0;
  #hasAnswered = true;
  #keepAlives = 0;
  readonly #crlf = new KeepAliveAnswer();
  readonly #pong = new KeepAliveAnswer();
  readonly #deadline: MessageDeadline;

  /** `stream` is what carries the WebSocket. */
  constructor(socket: WebSocket, stream: Socket, events: ConnectionEvents, limits: TcpLimits) {
    this.#socket = socket;
    this.#events = events;
    this.#limits = limits;
    this.#deadline = new MessageDeadline(limits.messageMs, () => {
      this.#giveUp('tcp_message_timeout');
    });
    this.#follow(stream);
    const pings = setInterval(this.#ping, PING_MS);
    socket.on('message', (data) => {
      this.#deadline.stop();
      this.#read(data.toString('latin1'));
    });
    socket.on('ping', (data) => {
      this.#countKeepAlive();
      this.#pong.send(socket.pong.bind(socket, data, undefined));
    });
    socket.on('pong', () => {
      this.#countKeepAlive();
      this.#hasAnswered = true;
    });
    socket.on('open', () => {
      this.#flush();
    });
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      // Frames that break the protocol or are too long; 'close' follows.
      if (code.startsWith('WS_ERR')) events.broken('ws_frame');
    });
    socket.on('close', () => {
      clearInterval(pings);
      this.#deadline.stop();
      // Nothing can be sent now, so this reports the failure of each message that waits.
      this.#flush();
      events.closed();
    });
  }

  get isOpen(): boolean {
    const { readyState } = this.#socket;
    return readyState === WebSocket.CONNECTING || readyState === WebSocket.OPEN;
  }

  get bufferedBytes(): number {
    return this.#waitingBytes + this.#socket.bufferedAmount + heldBytes(this.#socket);
  }

  send(text: string, done?: SendResult): void {
    if (this.bufferedBytes + text.length > this.#limits.unsentBytes) this.#giveUp('tcp_unsent_limit');
    if (this.#socket.readyState !== WebSocket.CONNECTING) {
      this.#write(text, done);
      return;
    }
    this.#waitingBytes += text.length;
    this.#waiting.push(() => {
      this.#write(text, done);
    });
  }

  close(): void {
    this.#socket.terminate();
  }

  /** Watches for messages that stay incomplete, after the WebSocket has read what has arrived. */
  #follow(stream: Socket): void {
    if (this.#socket.readyState === WebSocket.CONNECTING) {
      this.#socket.once('open', () => {
        this.#follow(stream);
      });
      return;
    }
    stream.on('data', () => {
      this.#deadline.watch(heldBytes(this.#socket) > 0);
      this.#events.read();
    });
  }

  #write(text: string, done: SendResult | undefined): void {
    const data = Buffer.from(text, 'latin1');
    // Browsers close the connection if a text frame is not UTF-8.
    this.#socket.send(data, { binary: !isUtf8(data) }, done);
  }

  #flush(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#waitingBytes = 0;
    for (const write of waiting) write();
  }

  /** Passes a message on, unless it is a CRLF keep-alive (RFC 5626 §3.5.1), which some phones send over WebSockets, too. */
  #read(text: string): void {
    if (text !== PING && text !== CRLF && text !== '') {
      this.#events.message(text);
      return;
    }
    this.#countKeepAlive();
    if (text === PING) this.#crlf.send(this.send.bind(this, CRLF));
  }

  #countKeepAlive(): void {
    if (this.#keepAlives++ === MAX_KEEP_ALIVES) this.#giveUp('ws_keep_alive_limit');
  }

  readonly #ping = (): void => {
    if (this.#socket.readyState !== WebSocket.OPEN) return;
    if (!this.#hasAnswered) {
      this.#giveUp('ws_silent');
      return;
    }
    this.#hasAnswered = false;
    this.#keepAlives = 0;
    this.#socket.ping();
  };

  #giveUp(reason: string): void {
    this.#events.broken(reason);
    this.#socket.terminate();
  }
}

/** Memory of an incomplete message. The package has no public field for this. */
function heldBytes({ _receiver: receiver }: WebSocket): number {
  if (!receiver) return 0;
  const isInFrame = receiver._state !== 0;
  let bytes = isInFrame ? 1 : 0;
  let last: ArrayBufferLike | undefined;
  // Each piece is a view, and keeps all that was read with it.
  for (const pieces of [receiver._fragments, receiver._buffers])
    for (const { buffer } of pieces) {
      if (buffer !== last) bytes += PIECE_BYTES + buffer.byteLength;
      last = buffer;
    }
  return bytes;
}

/** The far end of a new WebSocket. `host` is its name, by which an ingress finds it, or its address if it has none. */
interface WebSocketServer extends FarEnd {
  readonly host: string;
}

/** Upgrades a new outgoing connection to a WebSocket. The path is `/ws`, which Asterisk requires; others accept any. */
export function openWebSocket(socket: Socket, server: WebSocketServer, handshakeTimeout: number): WebSocket {
  const { address, host, port, transport } = server;
  // RFC 6455 §4.1: Host leaves out the default port.
  const hostPort = formatHostPort(host, port);
  const named = port === defaultPort(transport) ? hostPort.slice(0, hostPort.lastIndexOf(':')) : hostPort;
  return new WebSocket(`ws://${formatHostPort(address, port)}/ws`, SUBPROTOCOL, {
    ...FRAME_OPTIONS,
    handshakeTimeout,
    headers: { Host: named },
    createConnection: () => socket,
  });
}
