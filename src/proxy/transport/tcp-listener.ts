// All connections of one listener, over TCP, TLS and WebSocket, whether it has accepted or opened them. It picks the
// connection for each message. If a connection that it opened closes or falls silent, it resends the unanswered requests.

import type { WebSocket } from 'ws';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { connect, createServer, isIPv6, type Server, type Socket } from 'node:net';
import { isSecure, isWebSocket } from '../../common/transport.ts';
import type { PeerAddress } from '../../dialog/record/record.ts';
import { listenAt } from '../../runtime/listen.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import { ConnectionAliases } from './connection-aliases.ts';
import { TLS_HANDSHAKE_BYTES } from './connection-bytes.ts';
import { ConnectionGroup, type ConnectionRoom, type Slot } from './connection-room.ts';
import { handshakeErrorText } from './handshake-errors.ts';
import { Handshakes, type Arrival, type BoundListener, type ReadyStream } from './handshakes.ts';
import { LoadBalancers } from './load-balancers.ts';
import type { MessageBatches } from './message-batches.ts';
import type { TransportEvents } from './sockets.ts';
import {
  TcpConnection,
  type ConnectionEvents,
  type FarEnd,
  type MessageConnection,
  type SendResult,
} from './tcp-connection.ts';
import { UnansweredRequests, type OutgoingMessage } from './unanswered-requests.ts';
import { openWebSocket, WebSocketConnection } from './web-socket-connection.ts';

/** Idle time after which the system probes a connection, in ms. It keeps firewalls open and finds dead peers within 40 s. */
const KEEP_ALIVE_MS = 30_000;

/** A response by which a call rings or a request is accepted, and the methods for which anybody can get one. */
const ACCEPTING = /^SIP\/2\.0 (?:18|2)/;
const OPEN_TO_ALL: ReadonlySet<string> = new Set(['CANCEL', 'OPTIONS']);

/** The connections that a listener opens, and those that it accepts if its TCP port is bound, looked up by far end. */
export class TcpListener {
  readonly #binding: BoundListener;
  readonly #events: TransportEvents;
  readonly #batches: MessageBatches;
  readonly #server: Server;
  readonly #handshakes: Handshakes;
  #balancers: LoadBalancers | undefined;
  readonly #room: ConnectionRoom;
  /** Accepted connections, and those opened to send a response: anybody can cause one by closing a connection too early. */
  readonly #ofPeers = new ConnectionGroup();
  readonly #forRequests = new ConnectionGroup();
  /** Accepted sockets, also those that carry no messages yet. */
  readonly #sockets = new Set<Socket>();
  readonly #all = new Map<MessageConnection, Slot>();
  readonly #accepted = new WeakSet<MessageConnection>();
  /** Under `endOf`, the last connection to each far end. Under `keyOf`, the connection of each target at that far end. */
  readonly #byFarEnd = new Map<string, MessageConnection>();
  /** Connections that were replaced by others to the same far end, one for each, and may still bring late responses. */
  readonly #replaced = new Map<string, MessageConnection>();
  /** The unanswered requests on each connection. An accepted connection has an entry only while it has such requests. */
  readonly #unanswered = new Map<MessageConnection, UnansweredRequests>();
  readonly #aliases = new ConnectionAliases();
  #isClosed = false;

  constructor(
    binding: BoundListener,
    batches: MessageBatches,
    events: TransportEvents,
    room: ConnectionRoom,
  ) {
    this.#binding = binding;
    this.#events = events;
    this.#batches = batches;
    this.#room = room;
    this.#handshakes = new Handshakes(binding, room, events, this.#startReading.bind(this));
    this.adjust(binding);
    const keepAlive = { keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS };
    this.#server = createServer(keepAlive, (socket) => {
      this.#accept(socket);
    });
  }

  /** Changes who may connect. Open connections stay. */
  adjust(settings: Pick<BoundListener, 'origins' | 'proxyProtocol'>): void {
    const { proxyProtocol } = settings;
    this.#handshakes.adjust(settings);
    this.#balancers =
      proxyProtocol && new LoadBalancers(proxyProtocol.from, this.#room.limits.handshakeMs, this.#events);
  }

  /** Rejects when the address is taken or not this machine's. */
  async listen(): Promise<void> {
    const { bind: address, port } = this.#binding;
    await this.#handshakes.start();
    await listenAt(this.#server, { address, port, ipv6Only: isIPv6(address) });
    this.#server.on('error', () => {
      this.#events.drop('tcp_accept');
    });
  }

  /** The live connection to this far end. */
  connectionTo(to: FarEnd): MessageConnection | undefined {
    const last = this.#byFarEnd.get(endOf(to));
    const isAccepted = last?.isOpen === true && this.#accepted.has(last);
    const server = isAccepted ? undefined : this.#serverAt(to);
    const connection = server?.target === undefined ? last : this.#byFarEnd.get(keyOf(server));
    return connection?.isOpen === true ? connection : undefined;
  }

  /** Whether this far end has a live connection that it opened itself. */
  isConnected(from: FarEnd): boolean {
    const connection = this.connectionTo(from);
    return connection !== undefined && this.#accepted.has(connection);
  }

  isCertifiedFor(from: FarEnd, host: string): boolean {
    const connection = this.connectionTo(from);
    return connection !== undefined && this.#aliases.isFor(connection, host);
  }

  /** Sends on the connection to that far end, or makes one; `failed` is called, later, when the message did not leave. */
  send(text: string, to: FarEnd, failed: (() => void) | undefined): void {
    const connection = this.#connectionFor(to, text);
    if (!connection) {
      if (failed) process.nextTick(failed);
    } else if (failed) {
      this.#transmit(connection, { text, to, failed, isSettled: false }, this.#watch(connection));
    } else this.#write(connection, text);
  }

  /** Opens a connection for later requests, unless there is one. */
  connect(to: FarEnd, settled: (isOpen: boolean) => void): void {
    const connection = this.#connectionFor(to, '');
    if (!connection) process.nextTick(settled, false);
    // Even an empty write waits for the connection.
    connection?.send('', (error) => {
      settled(!error);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#binding.tls?.stop();
    for (const connection of this.#all.keys()) connection.close();
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  /** The connection over which a message is about to be sent. */
  #connectionFor(to: FarEnd, text: string): MessageConnection | undefined {
    const known = this.connectionTo(to) ?? this.#aliasOf(to);
    if (known) return known;
    if (!text.startsWith('SIP/')) return this.#open(this.#serverAt(to), this.#forRequests);
    const target = to.target ?? this.#binding.targetTls?.callerAt(to.address);
    return this.#open(this.#serverAt(target === undefined ? to : { ...to, target }), this.#ofPeers);
  }

  /**
   * What identifies a connection that the pod opens. Over plain TCP, no setting of a target matters, so targets share
   * one.
   */
  #serverAt(to: FarEnd): FarEnd {
    const { address, port, transport } = to;
    const identified = transport === 'TCP' ? undefined : this.#binding.targetTls?.identify(to);
    return identified ?? { transport, address, port };
  }

  /**
   * The list of a connection's unanswered requests. If an accepted connection is silent, its list is just dropped: only the
   * client can replace the connection, so the sender of each request has to deal with the timeout.
   */
  #watch(connection: MessageConnection): UnansweredRequests | undefined {
    if (this.#accepted.has(connection) && !this.#unanswered.has(connection)) {
      const forget = this.#heard.bind(this, connection);
      this.#unanswered.set(connection, new UnansweredRequests(this.#room.limits, forget));
    }
    return this.#unanswered.get(connection);
  }

  #heard(connection: MessageConnection): void {
    this.#unanswered.get(connection)?.heard();
    if (this.#accepted.has(connection)) this.#unanswered.delete(connection);
  }

  /** Stops using a connection that a firewall or the far end has dropped without closing it, and resends its requests. */
  #replaceSilent(connection: MessageConnection, to: FarEnd): void {
    this.#events.drop('tcp_silent');
    const key = keyOf(to);
    this.#unlist(connection, to);
    this.#replaced.get(key)?.close();
    this.#replaced.set(key, connection);
    this.#repeatUnanswered(connection);
  }

  #unlist(connection: MessageConnection, to: FarEnd): void {
    for (const key of [endOf(to), keyOf(to)])
      if (this.#byFarEnd.get(key) === connection) this.#byFarEnd.delete(key);
  }

  /** Sends unanswered requests again over another connection, once. A server that has them already sees retransmissions (RFC 3261 §17.2.3). */
  #repeatUnanswered(connection: MessageConnection): void {
    const requests = this.#unanswered.get(connection)?.take() ?? [];
    this.#unanswered.delete(connection);
    if (this.#isClosed) return;
    for (const request of requests) {
      if (request.isSettled) continue;
      request.isSettled = true;
      // Nothing listens at the port of a client, so the sender has to find another path.
      const next = this.#accepted.has(connection) ? undefined : this.#connectionFor(request.to, request.text);
      if (next) this.#transmit(next, { ...request, isSettled: false });
      else request.failed();
    }
  }

  #transmit(connection: MessageConnection, message: OutgoingMessage, unanswered?: UnansweredRequests): void {
    unanswered?.add(message);
    this.#write(connection, message.text, (error) => {
      if (!error || message.isSettled) return;
      message.isSettled = true;
      message.failed();
    });
  }

  #write(connection: MessageConnection, text: string, done?: SendResult): void {
    connection.send(text, done);
    const slot = this.#all.get(connection);
    if (!slot || !connection.isOpen) return;
    if (!slot.isInUse && slot.group === this.#ofPeers && showsUse(text)) this.#room.markInUse(slot);
    this.#room.buffers.watch(connection, slot);
  }

  /** A connection that the far end has opened and wants to be used (RFC 5923). */
  #aliasOf(to: FarEnd): MessageConnection | undefined {
    const { targetTls } = this.#binding;
    if (to.transport !== 'TLS' || targetTls === undefined || targetTls.isAmbiguous(to)) return undefined;
    return this.#aliases.find(to.port, targetTls.domainsOf(to));
  }

  #accept(socket: Socket): void {
    const { remoteAddress: address, remotePort: port } = socket;
    // A peer that has gone already has no address.
    if (address === undefined || port === undefined) {
      socket.destroy();
      return;
    }
    this.#sockets.add(socket);
    socket.on('error', () => undefined).once('close', () => this.#sockets.delete(socket));
    if (this.#balancers)
      this.#balancers.findClient(socket, { address, port }, this.#admit.bind(this, socket));
    else this.#admit(socket, { address, port });
  }

  #admit(socket: Socket, client: PeerAddress): void {
    const slot = this.#room.take(this.#ofPeers, client.address, 'TCP');
    if (!slot) {
      socket.destroy();
      return;
    }
    this.#occupy(slot, socket);
    this.#handshakes.accept(socket, { client, slot });
  }

  #occupy(slot: Slot, socket: Socket): void {
    slot.close = socket.destroy.bind(socket);
    socket.once('close', () => {
      this.#room.free(slot);
    });
  }

  /** Reads messages from an accepted connection. */
  #startReading(stream: ReadyStream, { client, slot }: Arrival): void {
    const { transport, socket } = stream;
    if (socket.destroyed) return;
    const connection = this.#adopt(stream, { transport, ...client }, slot);
    this.#accepted.add(connection);
    // Any certificate here has been verified: only listeners that check client certificates ask for one.
    const certificate =
      transport === 'TLS' && 'encrypted' in socket
        ? (socket as TLSSocket).getPeerX509Certificate()
        : undefined;
    if (certificate) this.#aliases.add(connection, certificate);
    socket.once('close', () => {
      this.#aliases.delete(connection);
    });
    socket.setTimeout(this.#room.limits.idleMs);
    socket.resume();
  }

  /** Opens a connection to a far end. Undefined if the limits leave no room for it. */
  #open(to: FarEnd, group: ConnectionGroup): MessageConnection | undefined {
    const { transport, address, port } = to;
    const slot = this.#room.take(group, address, transport);
    if (!slot) return undefined;
    if (isSecure(transport) && !this.#room.beginHandshake(slot, transport, TLS_HANDSHAKE_BYTES))
      return undefined;
    const { bind, names } = this.#binding;
    const socket = isSecure(transport)
      ? this.#openTls(to)
      : connect({ host: address, port, localAddress: bind, lookup: names?.lookupFrom(bind) });
    this.#occupy(slot, socket);
    const webSocket = isWebSocket(transport) ? this.#openWebSocket(socket, to) : undefined;
    const stream = { transport, socket, ...(webSocket && { webSocket }) };
    const connection = this.#adopt(stream, to, slot);
    if (!webSocket) {
      const silent = (): void => {
        this.#replaceSilent(connection, to);
      };
      this.#unanswered.set(connection, new UnansweredRequests(this.#room.limits, silent));
    }
    socket.setTimeout(this.#room.limits.connectMs);
    socket.once(isSecure(transport) ? 'secureConnect' : 'connect', () => {
      this.#room.endHandshake(slot);
      socket.setTimeout(this.#room.limits.idleMs);
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
    });
    return connection;
  }

  /** Opens a TLS connection. Writes are buffered until the handshake has succeeded. */
  #openTls(to: FarEnd): TLSSocket {
    const { bind, targetTls } = this.#binding;
    const where = { host: to.address, port: to.port, localAddress: bind };
    const socket = targetTls?.connect(to, bind) ?? connectTls(where);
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

  #openWebSocket(socket: Socket, to: FarEnd): WebSocket {
    const host = to.serverName ?? this.#binding.targetTls?.domainsOf(to)[0] ?? to.address;
    return openWebSocket(socket, { ...to, host }, this.#room.limits.connectMs);
  }

  #adopt({ socket, webSocket }: ReadyStream, to: FarEnd, slot: Slot): MessageConnection {
    const key = keyOf(to);
    const events: ConnectionEvents = {
      message: (text) => {
        this.#heard(connection);
        if (slot.group === this.#forRequests) this.#room.markInUse(slot);
        if (to.transport === 'TLS') this.#aliases.note(connection, text);
        this.#batches.add(text, { listener: this.#binding.name, ...to });
      },
      read: () => {
        if (connection.isOpen) this.#room.buffers.watch(connection, slot);
      },
      broken: (reason) => {
        this.#events.broken(reason, to.address);
      },
      closed: () => {
        this.#all.delete(connection);
        this.#room.buffers.forget(connection);
        this.#unlist(connection, to);
        if (this.#replaced.get(key) === connection) this.#replaced.delete(key);
        // Deferred, so that the callbacks of failed writes run first.
        setImmediate(() => {
          this.#repeatUnanswered(connection);
        });
      },
    };
    const connection: MessageConnection = webSocket
      ? new WebSocketConnection(webSocket, socket, events, this.#room.limits)
      : new TcpConnection(socket, events, this.#room.limits);
    slot.close = connection.close.bind(connection);
    socket.on('end', () => {
      // Over TCP and TLS, what is sent now still reaches a peer that has closed only its side.
      this.#batches.flush();
    });
    socket.on('timeout', () => {
      const { idleInUseMs, idleMs } = this.#room.limits;
      if (slot.isInUse && socket.timeout === idleMs) socket.setTimeout(idleInUseMs);
      else connection.close();
    });
    this.#all.set(connection, slot);
    this.#byFarEnd.set(endOf(to), connection).set(key, connection);
    return connection;
  }
}

function showsUse(text: string): boolean {
  if (!text.startsWith('SIP/')) return true;
  const response = ACCEPTING.test(text) ? parseMessage(text) : undefined;
  return response instanceof SipMessage && !OPEN_TO_ALL.has(response.method);
}

function endOf({ transport, address, port }: FarEnd): string {
  return `${transport} ${address} ${String(port)}`;
}

function keyOf(to: FarEnd): string {
  return to.target === undefined ? endOf(to) : `${endOf(to)} ${to.target} ${to.serverName ?? ''}`;
}
