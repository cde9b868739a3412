import type { TLSSocket } from 'node:tls';
import { BoundedMap } from '../../common/bounded-map.ts';
import { defined } from '../../common/defined.ts';
import { formatHostPort } from '../../common/host-port.ts';
import { CLOSED_BY_PEER } from '../../runtime/closed-by-peer.ts';
import type { TlsFailure } from '../../schema/reports/pod-report.ts';
import { handshakeErrorText } from './handshake-errors.ts';
import type { FarEnd } from './tcp-connection.ts';

/** How long a failure is reported if the pod does not try again, in ms. */
const REPORTED_MS = 300_000;
/** A target chooses the ports in its Contacts, so the number of failures is bounded. */
const MAX_FAILURES = 64;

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

type Server = Pick<FarEnd, 'address' | 'port' | 'target'>;

/** Why the last TLS handshake with each server of a target has failed. */
export class HandshakeFailures {
  readonly #nowMs: () => number;
  /** The last failure of each target and server. */
  readonly #failures = new BoundedMap<string, TlsFailure & { atMs: number }>({ count: MAX_FAILURES });
  readonly #open = new Map<string, ClientHandshake>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** The recent failures, in a stable order. */
  get reports(): TlsFailure[] {
    return [...this.#failures]
      .filter(([, { atMs }]) => this.#nowMs() - atMs <= REPORTED_MS)
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([, { target, address, why, code }]) => defined({ target, address, why, code }));
  }

  /** Follows a new connection to a server of a target. */
  watch(socket: TLSSocket, server: Server, target: string): void {
    const key = keyOf({ ...server, target });
    const address = formatHostPort(server.address, server.port);
    const handshake = new ClientHandshake(socket, this.#nowMs, (why) => {
      if (this.#open.get(key) === handshake) this.#open.delete(key);
      this.#failures.delete(key);
      const { code }: Partial<NodeJS.ErrnoException> = socket.errored ?? {};
      if (why !== undefined)
        this.#failures.set(key, defined({ target, address, why, code, atMs: this.#nowMs() }));
    });
    this.#open.set(key, handshake);
  }

  /** Why a request to a server has got no answer, if TLS is the cause. Its handshake may still be open. */
  failureAt(server: Server): string | undefined {
    const key = keyOf(server);
    return this.#open.get(key)?.failure ?? this.#failures.get(key)?.why;
  }

  /** Forgets the failures of targets that are removed, or have other settings or files. */
  forget(isChanged: (target: string) => boolean): void {
    for (const [key, { target }] of this.#failures) if (isChanged(target)) this.#failures.delete(key);
  }
}

function keyOf({ address, port, target = '' }: Server): string {
  return `${formatHostPort(address, port)} ${target}`;
}
