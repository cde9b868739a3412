// The real sockets behind the `Sockets` interface: for each listener a UDP socket, its stream connections, and perhaps a
// socket at a floating address. All share one queue of received messages and one set of connection limits.

import { isIPv6 } from 'node:net';
import { defaultPort, isSecure, isWebSocket } from '../../common/transport.ts';
import { systemClock } from '../../runtime/clock.ts';
import { NetworkList } from '../../runtime/network-list.ts';
import { ownInterfaces } from '../../runtime/own-interfaces.ts';
import type { ReceiveBuffer } from '../../runtime/receive-buffer.ts';
import type { ListenerConfig } from '../../schema/config/proxy-config.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import type { MissingCertificate } from './certificate-files.ts';
import { ConnectionRoom, type RoomParts } from './connection-room.ts';
import { holdsFloating } from './floating-presence.ts';
import { FloatingSocket } from './floating-socket.ts';
import { isOtherHost, type Flow } from './flow.ts';
import type { BoundListener } from './handshakes.ts';
import { MessageBatches } from './message-batches.ts';
import type { Receive, Sockets, TransportEvents } from './sockets.ts';
import type { FarEnd } from './tcp-connection.ts';
import { DEFAULT_TCP_LIMITS, type TcpLimits } from './tcp-limits.ts';
import { TcpListener } from './tcp-listener.ts';
import { UdpSocket, type UdpEvents } from './udp-socket.ts';

/** What only the sockets of a real pod need. */
export interface TransportOptions extends RoomParts {
  /** See `MessageBatches`. */
  readonly batchDelayMs?: number;
}

/** All sockets of the pod's listeners. */
export class Transports implements Sockets {
  #bindings: readonly BoundListener[];
  readonly #events: TransportEvents;
  readonly #room: ConnectionRoom;
  readonly #udp = new Map<string, UdpSocket>();
  readonly #floating = new Map<string, FloatingSocket>();
  readonly #tcp = new Map<string, TcpListener>();
  /** Names of the listeners without a TCP port. They still open TLS connections. */
  readonly #unbound = new Set<string>();
  /**
   * One queue for all sockets keeps the order: an endpoint may send an ACK over UDP and its next, larger request over
   * TCP (RFC 3261 §18.1.1).
   */
  readonly #batches: MessageBatches;
  #receive: Receive = () => undefined;

  constructor(
    bindings: readonly BoundListener[],
    events: TransportEvents,
    limits: TcpLimits = DEFAULT_TCP_LIMITS,
    { batchDelayMs = 0, ...parts }: TransportOptions = {},
  ) {
    this.#bindings = bindings;
    this.#events = events;
    this.#batches = new MessageBatches(systemClock, batchDelayMs, (text, flow) => {
      this.#receive(text, flow);
    });
    this.#room = new ConnectionRoom({ ...limits }, events.add.bind(events), parts);
  }

  /** Names of the listeners to which nobody can connect over TLS, because they have no valid certificate yet. */
  get uncertified(): readonly string[] {
    return this.#bindings.filter(({ tls }) => tls?.isReady === false).map(({ name }) => name);
  }

  /** Directories of the listeners without a valid certificate. */
  get missingCertificates(): readonly MissingCertificate[] {
    return this.#bindings.flatMap(({ tls }) => tls?.missing ?? []);
  }

  /** The receive buffer that the kernel grants to each listener; undefined if none is bound for UDP. */
  get receiveBuffer(): ReceiveBuffer | undefined {
    const [socket] = this.#udp.values();
    return socket?.receiveBuffer;
  }

  /** How many connections were refused or closed for lack of descriptors. */
  get descriptorRefusals(): number {
    return this.#room.descriptorRefusals;
  }

  /** Changes the limits. Open connections stay, even if there are more than the new limits allow. */
  setLimits(limits: TcpLimits): void {
    Object.assign(this.#room.limits, limits);
  }

  setBatchDelay(delayMs: number): void {
    this.#batches.delayMs = delayMs;
  }

  /** Takes the settings of listeners that concern new connections. */
  adjust(listeners: readonly ListenerConfig[]): void {
    this.#bindings = this.#bindings.map((binding) => {
      const wanted = listeners.find(({ name }) => name === binding.name);
      if (!wanted) return binding;
      binding.tls?.replace(wanted.tls);
      this.#tcp.get(binding.name)?.adjust(wanted);
      const { floating, names, targetTls, tls } = binding;
      return { ...wanted, floating, names, targetTls, tls };
    });
  }

  async start(receive: Receive): Promise<void> {
    this.#receive = receive;
    try {
      for (const binding of this.#bindings) {
        if (binding.transports.includes('UDP')) await this.#openUdp(binding);
        await this.#openTcp(binding);
      }
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async close(): Promise<void> {
    this.#batches.flush();
    const sockets = [...this.#udp.values(), ...this.#floating.values(), ...this.#tcp.values()];
    this.#floating.clear();
    this.#udp.clear();
    this.#tcp.clear();
    await Promise.all(sockets.map((socket) => socket.close()));
  }

  finishReading(): number {
    this.#batches.flush();
    return this.#batches.added;
  }

  hasConnection(flow: Flow): boolean {
    return this.connectionTo(flow) !== undefined;
  }

  isConnected(flow: Flow): boolean {
    return isStream(flow) && this.#tcp.get(flow.listener)?.isConnected(flow) === true;
  }

  isCertifiedFor(flow: Flow, host: string): boolean {
    return isStream(flow) && this.#tcp.get(flow.listener)?.isCertifiedFor(flow, host) === true;
  }

  isOnLink(address: string): boolean {
    return new NetworkList(ownInterfaces().flatMap(({ cidr }) => cidr ?? [])).has(address);
  }

  /** The `contact` of a listener that expects PROXY headers is a load balancer, so it does not count as floating. */
  holdsFloating(address: string): boolean | undefined {
    const isFloating = this.#bindings.some((each) => each.floating === address && !each.proxyProtocol);
    return isFloating ? holdsFloating(address) : undefined;
  }

  connectionTo(flow: Flow): object | undefined {
    return isStream(flow) ? this.#tcp.get(flow.listener)?.connectionTo(flow) : undefined;
  }

  open(flow: Flow, settled: (isOpen: boolean) => void): void {
    const listener = this.#tcp.get(flow.listener);
    if (listener && isStream(flow) && isSendable(flow)) listener.connect(flow, settled);
    else process.nextTick(settled, false);
  }

  tlsFailureOf(flow: Flow): string | undefined {
    if (!isSecure(flow.transport)) return undefined;
    return this.#bindings.find(({ name }) => name === flow.listener)?.targetTls?.failures.failureAt(flow);
  }

  send(flow: Flow, text: string, failed?: () => void): void {
    const sent =
      isSendable(flow) &&
      (isStream(flow) ? this.#sendTcp(flow, text, failed) : this.#sendUdp(flow, text, failed));
    if (sent) return;
    this.#events.drop('unsendable');
    if (failed) process.nextTick(failed);
  }

  /** Datagrams leave when the current task has ended. */
  afterSending(run: () => void): void {
    process.nextTick(run);
  }

  #sendUdp(flow: Flow, text: string, failed: (() => void) | undefined): boolean {
    const socket = this.#udp.get(flow.listener);
    const floating = this.#floating.get(flow.listener)?.senderOf(flow);
    // If sending fails, the listener's own socket is used: the floating address may just have left this machine.
    if (floating) floating.send(text, flow, () => socket?.send(text, flow, failed));
    else socket?.send(text, flow, failed);
    return socket !== undefined;
  }

  #sendTcp(flow: Flow & FarEnd, text: string, failed: (() => void) | undefined): boolean {
    const listener = this.#tcp.get(flow.listener);
    if (!listener || (flow.transport !== 'TLS' && this.#unbound.has(flow.listener))) return false;
    const farEnd = listener.connectionTo(flow) ? flow : newConnectionFor(text, flow);
    if (farEnd) listener.send(text, farEnd, failed);
    return farEnd !== undefined;
  }

  async #openUdp(binding: BoundListener): Promise<void> {
    const { bind, floating, name, port } = binding;
    if (floating !== undefined) {
      // An exclusive test bind comes first, because a socket that shares its port would not notice another program there.
      const exclusive = this.#newUdp(binding, undefined);
      await exclusive.bind(bind, port);
      await exclusive.close();
    }
    const socket = this.#newUdp(binding, floating === undefined ? undefined : 'own');
    await socket.bind(bind, port);
    this.#udp.set(name, socket);
    if (floating !== undefined)
      this.#floating.set(
        name,
        new FloatingSocket({ address: floating, port }, () => this.#newUdp(binding, 'floating')),
      );
  }

  #newUdp({ bind, name, names }: BoundListener, socket: Flow['socket']): UdpSocket {
    // Consecutive datagrams of one sender share their flow, which each transaction keeps for 32 s.
    let flow: Flow | undefined;
    const events: UdpEvents = {
      message: (text, from, fromPort) => {
        if (flow?.port !== fromPort || flow.address !== from) {
          flow = { listener: name, transport: 'UDP', address: from, port: fromPort };
          if (socket) flow.socket = socket;
        }
        if (socket) this.#floating.get(name)?.note(flow);
        this.#batches.add(text, flow);
      },
      error: () => {
        this.#events.drop('udp_error');
      },
    };
    return new UdpSocket(isIPv6(bind) ? 6 : 4, events, names?.find, {
      sharesPort: socket !== undefined,
    });
  }

  async #openTcp(binding: BoundListener): Promise<void> {
    const listener = new TcpListener(binding, this.#batches, this.#events, this.#room);
    if (binding.transports.some((each) => each !== 'UDP')) await listener.listen();
    else this.#unbound.add(binding.name);
    this.#tcp.set(binding.name, listener);
  }
}

/** Whether the socket layer takes the far end at all: messages carry any port, and an empty host would mean this machine. */
function isSendable({ address, port }: Flow): boolean {
  return address !== '' && Number.isInteger(port) && port > 0 && port < 65_536;
}

/**
 * Where a connection is opened for a message whose flow has none; undefined if nowhere. A response goes to the sent-by in its top Via
 * (RFC 3261 §18.2.2), which says TLS if a load balancer has ended the TLS of its request.
 */
function newConnectionFor(text: string, flow: Flow & FarEnd): (Flow & FarEnd) | undefined {
  const message = parseMessage(text);
  if (!(message instanceof SipMessage) || message.isRequest || !message.via) return flow;
  const transport = message.via.transport.toUpperCase();
  // A WebSocket client accepts no connections (RFC 7118 §5).
  if (isWebSocket(flow.transport) || transport === 'WSS') return undefined;
  // A phone behind NAT gets the response when it has registered again. Its NAT may forward the port to another device.
  if (flow.registeredAs !== undefined && isOtherHost(message.via.host, flow.address)) return undefined;
  const port = message.via.port ?? defaultPort(transport);
  return { ...flow, port, transport: transport === 'TLS' ? transport : flow.transport };
}

function isStream(flow: Flow): flow is Flow & FarEnd {
  return flow.transport !== 'UDP';
}
