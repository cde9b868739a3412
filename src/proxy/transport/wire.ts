import { reportFailure, type Runtime } from '../base/runtime.ts';
import type { Flow, Send } from './flow.ts';
import type { Receive, Sockets } from './sockets.ts';

/** Sees each SIP message at the sockets of this pod, whatever its transport: decrypted, unparsed, and with its retransmissions. */
export interface MessageTap {
  /** A message has arrived, and is handled next. It may be malformed, or come from a banned source. */
  received(text: string, flow: Flow): void;
  /** A message is given to a socket, which may still fail to send it. */
  sent(text: string, flow: Flow): void;
}

/** The only way of SIP messages into and out of the pod. */
export class Wire {
  /** The listeners that have got a response or an ACK, and so have worked in both directions. The reader empties this set. */
  readonly roundTrips: Set<string> = new Set();
  readonly #runtime: Runtime;
  readonly #sockets: Sockets;
  #taps: readonly MessageTap[] = [];

  constructor(runtime: Runtime, sockets: Sockets) {
    this.#runtime = runtime;
    this.#sockets = sockets;
  }

  /** Shows all messages to a tap, until the returned function is called. An error of a tap is counted, and affects no message. */
  tap(tap: MessageTap): () => void {
    this.#taps = [...this.#taps, tap];
    return () => {
      this.#taps = this.#taps.filter((each) => each !== tap);
    };
  }

  /** Binds every listener and passes on what arrives. Rejects if one cannot be bound. */
  async start(receive: Receive): Promise<void> {
    await this.#sockets.start((text, flow) => {
      this.#runtime.lag.noteInput();
      if (text.startsWith('SIP/') || text.startsWith('ACK ')) this.roundTrips.add(flow.listener);
      this.#show('received', text, flow);
      receive(text, flow);
    });
  }

  /** Sends through a socket of this pod. */
  readonly send: Send = (flow, text, failed) => {
    this.#show('sent', text, flow);
    this.#sockets.send(flow, text, failed);
  };

  /** Sends an empty line, which keeps a flow open and is no message (RFC 5626 §3.5.1). */
  keepAlive(flow: Flow): void {
    this.#sockets.send(flow, '\r\n\r\n');
  }

  /** Runs a function when all that was sent so far has left the process. */
  afterSending(run: () => void): void {
    if (this.#sockets.afterSending) this.#sockets.afterSending(run);
    else run();
  }

  async close(): Promise<void> {
    await this.#sockets.close();
  }

  #show(event: keyof MessageTap, text: string, flow: Flow): void {
    for (const tap of this.#taps) {
      try {
        tap[event](text, flow);
      } catch (error) {
        reportFailure(this.#runtime, 'UNCAUGHT', error);
      }
    }
  }
}
