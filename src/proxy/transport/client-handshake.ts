import type { TLSSocket } from 'node:tls';
import { CLOSED_BY_PEER } from '../../runtime/closed-by-peer.ts';
import { handshakeErrorText } from './handshake-errors.ts';

/** In TLS 1.3, a server judges the client after the client's handshake is over. It gets this long for that, in ms. */
const VERDICT_MS = 2_000;

/** The TLS handshake of a connection that the pod opens, up to the first byte from the server. */
export class ClientHandshake {
  readonly #socket: TLSSocket;
  #stage: 'connecting' | 'negotiating' | 'secure' | 'rejected' | 'answered' = 'connecting';

  /** `settled` is called once: when the server has sent something, or the connection has ended before. */
  constructor(socket: TLSSocket, nowMs: () => number, settled: (failure: string | undefined) => void) {
    this.#socket = socket;
    let secureMs = Infinity;
    const ended = (): void => {
      if (this.#stage === 'secure' && nowMs() - secureMs <= VERDICT_MS) this.#stage = 'rejected';
    };
    socket.once('connect', () => {
      this.#stage = 'negotiating';
    });
    socket.once('secureConnect', () => {
      this.#stage = 'secure';
      secureMs = nowMs();
    });
    socket.once('data', () => {
      this.#stage = 'answered';
      settled(undefined);
    });
    socket.once('end', ended).once('error', ended);
    socket.once('close', () => {
      if (this.#stage !== 'answered') settled(this.failure);
    });
    // An alert that comes after the handshake is an event, and does not end the socket.
    socket.once('error', (error: Error) => socket.destroy(error));
  }

  /** Why TLS has not worked so far; undefined if it has, or if there was no TCP connection. */
  get failure(): string | undefined {
    const error: NodeJS.ErrnoException | null = this.#socket.errored;
    if (this.#stage !== 'negotiating' && this.#stage !== 'rejected') return undefined;
    if (error !== null && !CLOSED_BY_PEER.has(error.code)) return handshakeErrorText(error);
    if (this.#stage === 'rejected')
      return 'it closes the connection right after the handshake: it may require another client certificate';
    return error === null
      ? 'it accepts the connection, but does not answer the handshake: it may not speak TLS at this port'
      : 'it closes the connection during the handshake: it may not speak TLS at this port, or refuse the client certificate';
  }
}
