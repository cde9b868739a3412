import type { Socket } from 'node:net';
import type { StreamTransport } from '../../common/transport.ts';
import { StreamFraming } from '../../sip/stream-framing.ts';
import { KeepAliveAnswer, CRLF } from './keep-alive-answer.ts';
import { MessageDeadline } from './message-deadline.ts';
import type { TcpLimits } from './tcp-limits.ts';

/** The far end of a connection, and what the connection carries. */
export interface FarEnd {
  readonly transport: StreamTransport;
  readonly address: string;
  readonly port: number;
  /** `target` and `serverName` mean the same as in `Flow`. */
  readonly target?: string;
  readonly serverName?: string;
}

/** What a connection reports. */
export interface ConnectionEvents {
  message(text: string): void;
  /** Bytes have arrived, and their messages have been reported. */
  read(): void;
  /** The connection is given up, and why: it carries something other than SIP, or the peer reads nothing. */
  broken(reason: string): void;
  closed(): void;
}

/** Called when a message has been sent, or with the error if that has failed. */
export type SendResult = (error?: Error | null) => void;

/** A connection that carries SIP messages. */
export interface MessageConnection {
  /** Whether messages can be sent: open or being opened. */
  readonly isOpen: boolean;
  /** What it holds in memory: a message that has not arrived completely, and what the peer has not read yet. */
  readonly bufferedBytes: number;
  /** `done` is called, later, when the message has left, or with an error when the connection has ended before. */
  send(text: string, done?: SendResult): void;
  close(): void;
}

/** One TCP connection that carries SIP messages, framed by Content-Length. */
export class TcpConnection implements MessageConnection {
  readonly #socket: Socket;
  readonly #events: ConnectionEvents;
  readonly #limits: TcpLimits;
  readonly #framing = new StreamFraming();
  readonly #deadline: MessageDeadline;
  readonly #pong = new KeepAliveAnswer();
  #isCorked = false;

  constructor(socket: Socket, events: ConnectionEvents, limits: TcpLimits) {
    this.#socket = socket;
    this.#events = events;
    this.#limits = limits;
    this.#deadline = new MessageDeadline(limits.messageMs, () => {
      this.#giveUp('tcp_message_timeout');
    });
    socket.setNoDelay(true);
    socket.on('data', (bytes: Buffer) => {
      this.#read(bytes);
      events.read();
    });
    // Errors need no handling here: a failed write is reported to its callback, and 'close' follows.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#deadline.stop();
      events.closed();
    });
  }

  get isOpen(): boolean {
    return this.#socket.writable;
  }

  get bufferedBytes(): number {
    return this.#framing.heldBytes + this.#socket.writableLength;
  }

  send(text: string, done?: SendResult): void {
    if (this.#exceedsLimit(text)) {
      // Corked data is flushed first, since it does not mean that the peer reads nothing.
      this.#uncork();
      if (this.#exceedsLimit(text)) this.#giveUp('tcp_unsent_limit');
    }
    this.#cork();
    this.#socket.write(text, 'latin1', done);
  }

  close(): void {
    this.#uncork();
    this.#socket.destroy();
  }

  /** Everything sent in this turn of the event loop, as after one read of a busy trunk, leaves in one write. */
  #cork(): void {
    if (this.#isCorked) return;
    this.#isCorked = true;
    this.#socket.cork();
    process.nextTick(() => {
      this.#uncork();
    });
  }

  #uncork(): void {
    if (!this.#isCorked) return;
    this.#isCorked = false;
    this.#socket.uncork();
  }

  #exceedsLimit(text: string): boolean {
    return this.#socket.writableLength + text.length > this.#limits.unsentBytes;
  }

  #read(bytes: Buffer): void {
    const events = this.#framing.feed(bytes.toString('latin1'));
    if (events.some(({ type }) => type === 'message')) this.#deadline.stop();
    this.#deadline.watch(this.#framing.isInMessage);
    for (const event of events) {
      if (event.type === 'message') this.#events.message(event.text);
      else if (event.type === 'error') this.#giveUp(event.code);
    }
    // One pong answers all pings of a read: a peer that sends nothing but line ends must not cost a write for each.
    if (events.some(({ type }) => type === 'ping')) this.#pong.send(this.send.bind(this, CRLF));
  }

  #giveUp(reason: string): void {
    this.#events.broken(reason);
    this.#socket.destroy();
  }
}
