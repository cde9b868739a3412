// Takes an accepted TCP connection to the point where it carries SIP. All stream transports share one port, so the first
// bytes decide between plain TCP, a TLS handshake and a WebSocket upgrade. Handshakes are limited in time, rate and memory.

import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { TokenBucket } from '../../common/token-bucket.ts';
import type { StreamTransport, Transport } from '../../common/transport.ts';
import type { PeerAddress } from '../../dialog/record/record.ts';
import { endsOf } from '../../runtime/connections.ts';
import { NetworkList } from '../../runtime/network-list.ts';
import type { ListenerConfig } from '../../schema/config/proxy-config.ts';
import { SourceTable } from '../base/source-table.ts';
import { tlsHandshakeBytes, UPGRADE_BYTES } from './connection-bytes.ts';
import type { ConnectionRoom, Slot } from './connection-room.ts';
import type { TargetHosts } from './dns/target-hosts.ts';
import type { ListenerTls } from './listener-tls.ts';
import type { RefuseSocket, TransportEvents } from './sockets.ts';
import type { TargetTls } from './target-tls.ts';
import { WebSocketUpgrades } from './web-socket-upgrades.ts';

/** First bytes: of a TLS record with a handshake (RFC 8446 §5.1), and of GET. No SIP message begins with either. */
const TLS_HANDSHAKE = 0x16;
const LETTER_G = 0x47;

/** How long a source may exceed the rate of handshakes, in ms: phones that share an address may all connect at once. */
const BURST_MS = 5_000;

/** Where one listener is bound. */
export interface BoundListener extends Pick<
  ListenerConfig,
  'bind' | 'name' | 'origins' | 'port' | 'proxyProtocol' | 'transports'
> {
  /** An address that moves between the machines, and leads to the same port. */
  floating?: string | undefined;
  tls?: ListenerTls | undefined;
  targetTls?: TargetTls | undefined;
  /** Resolves the names to which its sockets send. */
  names?: Pick<TargetHosts, 'find' | 'lookupFrom'> | undefined;
}

/** A socket that can carry SIP messages. */
export interface ReadyStream {
  readonly transport: StreamTransport;
  readonly socket: Socket;
  /** The WebSocket on this socket, if the transport is WS or WSS. */
  readonly webSocket?: WebSocket;
}

/** An accepted connection. */
export interface Arrival {
  /** The far end of the connection, or the client that a load balancer has named in its PROXY header. */
  readonly client: PeerAddress;
  readonly slot: Slot;
}

type Ready = (stream: ReadyStream, arrival: Arrival) => void;

/** Finds out which transport each accepted connection of a listener uses, and prepares it for SIP messages. */
export class Handshakes {
  readonly #transports: readonly Transport[];
  readonly #tls: ListenerTls | undefined;
  readonly #upgrades: WebSocketUpgrades;
  readonly #ready: Ready;
  readonly #rates = new SourceTable<TokenBucket>();
  readonly #events: TransportEvents;
  readonly #room: ConnectionRoom;
  /** The connections that are not ready yet, by the addresses and ports of their two ends. */
  readonly #pending = new Map<string, Arrival & { deadline: NodeJS.Timeout }>();
  /** The load balancers that terminate TLS. */
  #terminators: NetworkList | undefined;

  constructor(
    { origins, transports, tls }: BoundListener,
    room: ConnectionRoom,
    events: TransportEvents,
    ready: Ready,
  ) {
    this.#room = room;
    this.#transports = transports.filter((each) => each !== 'UDP');
    this.#tls = tls;
    this.#ready = ready;
    this.#events = events;
    this.#upgrades = new WebSocketUpgrades(origins, {
      open: (socket, webSocket) => {
        this.#finish({ transport: this.#isEncrypted(socket) ? 'WSS' : 'WS', socket, webSocket });
      },
      refused: this.#report,
    });
  }

  async start(): Promise<void> {
    await this.#tls?.start({
      secure: (socket) => {
        this.#identify(socket);
      },
      refused: this.#report,
    });
  }

  /** Replaces the origins from which browsers may open WebSockets, and the load balancers that terminate TLS. */
  adjust({ origins, proxyProtocol }: Pick<BoundListener, 'origins' | 'proxyProtocol'>): void {
    this.#terminators =
      proxyProtocol?.terminatesTls === true ? new NetworkList(proxyProtocol.from) : undefined;
    this.#upgrades.origins = origins;
  }

  accept(socket: Socket, arrival: Arrival): void {
    // A listener with only TCP sets no deadline, since a phone may connect long before it sends anything.
    if (this.#transports.length === 1 && this.#transports[0] === 'TCP') {
      this.#ready({ transport: 'TCP', socket }, arrival);
      return;
    }
    this.#limitTime(socket, arrival);
    this.#identify(socket);
  }

  /** Sets the deadline for all handshakes. It is a timer, because the timeout of a socket starts again with each byte. */
  #limitTime(socket: Socket, { client, slot }: Arrival): void {
    const key = endsOf(socket);
    const deadline = setTimeout(() => {
      this.#refuse('handshake_timeout', socket);
    }, this.#room.limits.handshakeMs);
    this.#pending.set(key, { client, deadline, slot });
    socket.once('close', () => {
      clearTimeout(deadline);
      if (this.#pending.get(key)?.slot === slot) this.#pending.delete(key);
    });
  }

  /** Chooses the transport by the first byte. After a TLS handshake, it runs again on the decrypted stream. */
  #identify(socket: Socket): void {
    const stream = this.#isEncrypted(socket) ? 'TLS' : 'TCP';
    const pending = this.#pending.get(endsOf(socket));
    if (pending) this.#room.endHandshake(pending.slot);
    if (stream === 'TLS' && !this.#transports.includes('WSS')) {
      this.#finish({ transport: 'TLS', socket });
      return;
    }
    socket.once('data', (bytes: Buffer) => {
      socket.pause();
      socket.unshift(bytes);
      const [first] = bytes;
      if (first === TLS_HANDSHAKE && stream === 'TCP' && this.#tls?.isOn === true)
        this.#secure(socket, this.#tls, bytes);
      else if (first === TLS_HANDSHAKE && stream === 'TCP' && this.#transports.includes('TLS'))
        this.#refuse('tls_handshake', socket, new Error('the listener has no certificate: set its tls'));
      else if (first === LETTER_G && this.#transports.includes(stream === 'TLS' ? 'WSS' : 'WS'))
        this.#upgrade(socket);
      else if (this.#transports.includes(stream)) this.#finish({ transport: stream, socket });
      else this.#refuse('wrong_transport', socket);
    });
    socket.resume();
  }

  /** Begins the TLS handshake. That takes about as much CPU time as a call, so each source has a limited rate. */
  #secure(socket: Socket, tls: ListenerTls, first: Buffer): void {
    const nowMs = performance.now();
    const rate = this.#rates.use(
      this.#sourceOf(socket),
      () => new TokenBucket(this.#room.limits.handshakesPerSecond, nowMs, BURST_MS),
    );
    if (rate.has(nowMs)) {
      rate.take(nowMs);
      const transport = this.#transports.includes('WSS') ? 'WSS' : 'TLS';
      if (this.#begin(socket, transport, tlsHandshakeBytes(first))) tls.accept(socket);
    } else this.#refuse('tls_rate_limit', socket);
  }

  #upgrade(socket: Socket): void {
    if (this.#begin(socket, this.#isEncrypted(socket) ? 'WSS' : 'WS', UPGRADE_BYTES))
      this.#upgrades.accept(socket);
  }

  /** Whether there is room for a handshake. If not, the connection is closed. */
  #begin(socket: Socket, transport: StreamTransport, bytes: number): boolean {
    const pending = this.#pending.get(endsOf(socket));
    if (!pending) socket.destroy();
    return pending !== undefined && this.#room.beginHandshake(pending.slot, transport, bytes);
  }

  #finish(stream: ReadyStream): void {
    const key = endsOf(stream.socket);
    const pending = this.#pending.get(key);
    if (!pending) {
      stream.socket.destroy();
      return;
    }
    clearTimeout(pending.deadline);
    this.#pending.delete(key);
    this.#room.endHandshake(pending.slot);
    this.#ready(stream, pending);
  }

  #refuse(reason: string, socket: Socket, error?: Error): void {
    this.#report(reason, socket, error);
    socket.destroy();
  }

  readonly #report: RefuseSocket = (reason, socket, error) => {
    this.#events.refuse(reason, this.#sourceOf(socket), error);
  };

  #sourceOf(socket: Socket): string {
    return this.#pending.get(endsOf(socket))?.client.address ?? socket.remoteAddress ?? '';
  }

  /** Whether the client uses TLS, with this pod or with a load balancer. */
  #isEncrypted(socket: Socket): boolean {
    return 'encrypted' in socket || this.#terminators?.has(socket.remoteAddress ?? '') === true;
  }
}
