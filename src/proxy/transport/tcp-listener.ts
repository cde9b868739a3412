import { connect as connectTls, type TLSSocket } from 'node:tls';
import { connect, createServer, isIPv6, type Server, type Socket, type TcpNetConnectOpts } from 'node:net';
import type { X509Certificate } from 'node:crypto';
import { Tally } from '../../common/tally.ts';
import { isSecure, isWebSocket } from '../../common/transport.ts';
import { BufferLimit } from './buffer-limit.ts';
import { ConnectionAliases } from './connection-aliases.ts';
import { handshakeErrorText } from './handshake-errors.ts';
import type { HandshakeEvents, ReadyStream } from './handshake-events.ts';
import { Handshakes, type HandshakeBinding, type HandshakeLimits } from './handshakes.ts';
import type { TargetTls } from './target-tls.ts';
import {
  TcpConnection,
  type ConnectionEvents,
  type ConnectionLimits,
  type FarEnd,
  type MessageConnection,
} from './tcp-connection.ts';
import { UnansweredRequests, type OutgoingMessage, type SilenceLimits } from './unanswered-requests.ts';
import { openWebSocket, WebSocketConnection } from './web-socket-connection.ts';

/** Bounds of one listener's connections. */
export interface TcpLimits extends ConnectionLimits, HandshakeLimits, SilenceLimits {
  /** How long a connection may take to be made. */
  connectMs: number;
  /** How long a connection may carry nothing. */
  idleMs: number;
  /** Connections that peers have caused, and as many that the pod has opened for requests. */
  connections: number;
  /** Connections that one address has caused. */
  connectionsPerSource: number;
  /** What the connections that peers have caused may hold in memory together. */
  bufferedBytes: number;
}

/** Idle time after which the system probes a connection, in ms. It keeps firewalls open and finds dead peers within 40 s. */
const KEEP_ALIVE_MS = 30_000;

/**
 * `inviteMs` is longer than the 200 ms after which a 100 is due (RFC 3261 §17.2.1), and so short that the INVITE is sent again before the
 * next target is tried, after 4 s. `requestMs` is the limit of RFC 5626 §4.4.1. `idleMs` outlasts most session refreshes. `unsentBytes` has
 * room for the re-home requests of about 3,000 calls.
 */
export const DEFAULT_TCP_LIMITS: TcpLimits = {
  connectMs: 4000,
  inviteMs: 2_000,
  requestMs: 10_000,
  handshakeMs: 10_000,
  handshakesPerSecond: 100,
  idleMs: 3_600_000,
  messageMs: 10_000,
  connections: 20_000,
  connectionsPerSource: 1_000,
  bufferedBytes: 32 * 1024 * 1024,
  unsentBytes: 4 * 1024 * 1024,
};

/** What transports report besides messages. */
export interface TransportEvents extends Pick<HandshakeEvents, 'refused'> {
  /** A message, an error or a connection was dropped, and why. */
  drop(reason: string): void;
  /** A connection was refused because a limit is reached. */
  limit(reason: string, address: string): void;
  /** A TLS connection of the pod's own failed. */
  unconnected(address: string, error: Error): void;
}

/** What a TCP listener reports. */
export interface TcpEvents extends TransportEvents {
  message(text: string, from: FarEnd): void;
  /** A peer has closed its side of a connection. Over TCP and TLS, what is sent to it during this call still reaches it. */
  halfClosed(): void;
}

/** Where a TCP listener is bound, and what its connections carry. */
export interface TcpBinding extends HandshakeBinding {
  readonly address: string;
  readonly targetTls?: TargetTls | undefined;
}

/** Who has caused a connection. */
interface Peer {
  readonly address: string;
  /** False if the pod has opened the connection for a response. */
  readonly isAccepted: boolean;
}

/** The connections from one address, and to its TCP port if that is bound; a connection is known by its far end. */
export class TcpListener {
  readonly #address: string;
  readonly #targetTls: TcpBinding['targetTls'];
  readonly #events: TcpEvents;
  readonly #limits: TcpLimits;
  readonly #server: Server;
  readonly #handshakes: Handshakes;
  /** Sockets that peers have caused, and their numbers by address: accepted ones, and those opened for responses. */
  readonly #peerSockets = new Set<Socket>();
  readonly #bySource = new Tally();
  /** The connections on these sockets. */
  readonly #peerConnections = new Map<MessageConnection, Peer>();
  readonly #all = new Set<MessageConnection>();
  readonly #buffers: BufferLimit;
  readonly #byFarEnd = new Map<string, MessageConnection>();
  /** Connections that were replaced by others to the same far end, one for each, and may still bring late responses. */
  readonly #replaced = new Map<string, MessageConnection>();
  /** The unanswered requests on each connection that the pod has made. */
  readonly #unanswered = new Map<MessageConnection, UnansweredRequests>();
  readonly #aliases = new ConnectionAliases();
  #isClosed = false;

  constructor(binding: TcpBinding, events: TcpEvents, limits: TcpLimits) {
    this.#address = binding.address;
    this.#targetTls = binding.targetTls;
    this.#events = events;
    this.#limits = limits;
    this.#buffers = new BufferLimit(limits.bufferedBytes, (address) => {
      events.limit('tcp_buffer_limit', address);
    });
    this.#handshakes = new Handshakes(binding, limits, {
      ready: (stream) => {
        this.#startReading(stream);
      },
      refused: events.refused,
    });
    const keepAlive = { keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS };
    this.#server = createServer(keepAlive, (socket) => {
      this.#accept(socket);
    });
  }

  /** Rejects when the address is taken or not this machine's. */
  async listen(port: number): Promise<void> {
    await this.#handshakes.start();
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen({ port, host: this.#address, ipv6Only: isIPv6(this.#address) }, () => {
        this.#server.off('error', reject);
        this.#server.on('error', () => {
          this.#events.drop('tcp_accept');
        });
        resolve();
      });
    });
  }

  /** The live connection to this far end. */
  connectionTo(to: FarEnd): MessageConnection | undefined {
    const connection = this.#byFarEnd.get(keyOf(to));
    return connection?.isOpen === true ? connection : undefined;
  }

  /** Whether this far end has a live connection that it opened itself. */
  isConnected(from: FarEnd): boolean {
    const connection = this.connectionTo(from);
    return connection !== undefined && this.#peerConnections.get(connection)?.isAccepted === true;
  }

  /** Sends on the connection to that far end, or makes one; `failed` is called, later, when the message did not leave. */
  send(text: string, to: FarEnd, failed: (() => void) | undefined): void {
    const connection = this.#connectionFor(to, text);
    if (!failed) connection?.send(text);
    else if (!connection) process.nextTick(failed);
    else this.#transmit(connection, { text, to, failed, isSettled: false }, this.#unanswered.get(connection));
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#handshakes.stop();
    for (const connection of this.#all) connection.close();
    for (const socket of this.#peerSockets) socket.destroy();
    return new Promise((resolve) => {
      this.#server.close(() => {
        resolve();
      });
    });
  }

  /** The connection over which a message is about to be sent. */
  #connectionFor(to: FarEnd, text: string): MessageConnection | undefined {
    const connection =
      this.connectionTo(to) ??
      this.#aliasOf(to) ??
      (text.startsWith('SIP/') ? this.#openForResponse(to) : this.#openForRequest(to));
    if (connection) this.#watchBuffers(connection);
    return connection;
  }

  /** A firewall or the far end has forgotten the connection without closing it, so the next request opens another one. */
  #replaceSilent(connection: MessageConnection, to: FarEnd): void {
    this.#events.drop('tcp_silent');
    const key = keyOf(to);
    this.#byFarEnd.delete(key);
    this.#replaced.get(key)?.close();
    this.#replaced.set(key, connection);
    this.#repeatUnanswered(connection);
  }

  /** Sends unanswered requests again over another connection, once. A server that has them already sees retransmissions (RFC 3261 §17.2.3). */
  #repeatUnanswered(connection: MessageConnection): void {
    const requests = this.#unanswered.get(connection)?.take() ?? [];
    this.#unanswered.delete(connection);
    if (this.#isClosed) return;
    for (const request of requests) {
      if (request.isSettled) continue;
      request.isSettled = true;
      const next = this.#connectionFor(request.to, request.text);
      if (next) this.#transmit(next, { ...request, isSettled: false });
      else request.failed();
    }
  }

  #transmit(connection: MessageConnection, message: OutgoingMessage, unanswered?: UnansweredRequests): void {
    unanswered?.add(message);
    connection.send(message.text, (error) => {
      if (!error || message.isSettled) return;
      message.isSettled = true;
      message.failed();
    });
  }

  /** A connection that the far end has opened and wants to be used (RFC 5923). */
  #aliasOf(to: FarEnd): MessageConnection | undefined {
    if (to.transport !== 'TLS' || this.#targetTls === undefined) return undefined;
    return this.#aliases.find(to.port, this.#targetTls.domainOf(to));
  }

  #accept(socket: Socket): void {
    const { remoteAddress: address } = socket;
    // A peer that has gone already has no address.
    if (address === undefined || !this.#admits(address)) {
      socket.destroy();
      return;
    }
    this.#addPeerSocket(socket, address);
    this.#handshakes.accept(socket);
  }

  #addPeerSocket(socket: Socket, address: string): void {
    this.#peerSockets.add(socket);
    this.#bySource.add(address, 1);
    socket.once('close', () => {
      this.#peerSockets.delete(socket);
      this.#bySource.add(address, -1);
    });
  }

  /** Reads messages from an accepted connection. */
  #startReading(stream: ReadyStream): void {
    const { transport, socket } = stream;
    const { remoteAddress: address, remotePort: port } = socket;
    if (address === undefined || port === undefined) {
      socket.destroy();
      return;
    }
    const connection = this.#adopt(stream, { transport, address, port });
    this.#addPeerConnection(connection, socket, { address, isAccepted: true });
    const certificate = transport === 'TLS' ? verifiedCertificate(socket as TLSSocket) : undefined;
    if (certificate) this.#aliases.add(connection, certificate);
    socket.once('close', () => {
      this.#aliases.delete(connection);
    });
    socket.setTimeout(this.#limits.idleMs);
    socket.resume();
  }

  #addPeerConnection(connection: MessageConnection, socket: Socket, peer: Peer): void {
    this.#peerConnections.set(connection, peer);
    socket.on('data', () => {
      this.#watchBuffers(connection);
    });
  }

  #watchBuffers(connection: MessageConnection): void {
    const address = this.#peerConnections.get(connection)?.address;
    if (address !== undefined) this.#buffers.watch(connection, address);
  }

  #admits(address: string): boolean {
    const { connections, connectionsPerSource } = this.#limits;
    const isFull = this.#peerSockets.size >= connections;
    if (isFull) this.#events.limit('tcp_connection_limit', address);
    else if (this.#bySource.countOf(address) < connectionsPerSource) return true;
    else this.#events.limit('tcp_source_limit', address);
    return false;
  }

  /** Anybody can make the pod connect, by closing a connection before its response. So the limits of accepted connections apply. */
  #openForResponse(to: FarEnd): MessageConnection | undefined {
    const { address } = to;
    if (!this.#admits(address)) return undefined;
    const { connection, socket } = this.#open(to);
    this.#addPeerSocket(socket, address);
    this.#addPeerConnection(connection, socket, { address, isAccepted: false });
    return connection;
  }

  #openForRequest(to: FarEnd): MessageConnection | undefined {
    if (this.#all.size - this.#peerConnections.size < this.#limits.connections)
      return this.#open(to).connection;
    this.#events.limit('tcp_connection_limit', to.address);
    return undefined;
  }

  #open(to: FarEnd): { connection: MessageConnection; socket: Socket } {
    const { transport, address, port } = to;
    const where = { host: address, port, localAddress: this.#address };
    const socket = isSecure(transport) ? this.#openTls(to, where) : connect(where);
    const webSocket = isWebSocket(transport) ? openWebSocket(socket, to, this.#limits.connectMs) : undefined;
    const connection = this.#adopt(
      { transport, socket, ...(webSocket && { webSocket }) },
      { transport, address, port },
    );
    if (!webSocket) {
      const silent = (): void => {
        this.#replaceSilent(connection, to);
      };
      this.#unanswered.set(connection, new UnansweredRequests(this.#limits, silent));
    }
    socket.setTimeout(this.#limits.connectMs);
    socket.once(isSecure(transport) ? 'secureConnect' : 'connect', () => {
      socket.setTimeout(this.#limits.idleMs);
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
    });
    return { connection, socket };
  }

  #openTls(to: FarEnd, where: TcpNetConnectOpts): TLSSocket {
    const socket = this.#targetTls?.connect(to, this.#address) ?? connectTls(where);
    const report = (error: Error): void => {
      this.#events.unconnected(to.address, new Error(handshakeErrorText(error)));
    };
    socket.once('error', report);
    // Node 20 reports a write as successful if it waited for a handshake whose certificate is then refused.
    socket.cork();
    socket.once('secureConnect', () => {
      socket.off('error', report);
      socket.uncork();
    });
    return socket;
  }

  #adopt({ socket, webSocket }: ReadyStream, to: FarEnd): MessageConnection {
    const key = keyOf(to);
    const events: ConnectionEvents = {
      message: (text) => {
        this.#unanswered.get(connection)?.heard();
        if (to.transport === 'TLS') this.#aliases.note(connection, text);
        this.#events.message(text, to);
      },
      broken: (reason) => {
        this.#events.drop(reason);
      },
      closed: () => {
        this.#all.delete(connection);
        this.#peerConnections.delete(connection);
        this.#buffers.forget(connection);
        for (const connections of [this.#byFarEnd, this.#replaced])
          if (connections.get(key) === connection) connections.delete(key);
        // What could not be sent is reported first.
        setImmediate(() => {
          this.#repeatUnanswered(connection);
        });
      },
    };
    const connection: MessageConnection = webSocket
      ? new WebSocketConnection(webSocket, socket, events, this.#limits)
      : new TcpConnection(socket, events, this.#limits);
    socket.on('end', () => {
      this.#events.halfClosed();
    });
    socket.on('timeout', () => {
      connection.close();
    });
    this.#all.add(connection);
    this.#byFarEnd.set(key, connection);
    return connection;
  }
}

function keyOf({ transport, address, port }: FarEnd): string {
  return `${transport} ${address} ${String(port)}`;
}

/** The certificate of a client; undefined if it was not asked for one, or has shown none. */
function verifiedCertificate(socket: TLSSocket): X509Certificate | undefined {
  return socket.authorized ? socket.getPeerX509Certificate() : undefined;
}
