import { viaOver } from '../../dialog/addresses/hop.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import { RecentIds } from '../base/recent-ids.ts';
import type { Runtime } from '../base/runtime.ts';
import type { GatewayPods } from '../cluster/reach/gateway-pods.ts';
import type { Flow, Send } from '../transport/flow.ts';
import type { KnownTargets } from '../transport/known-targets.ts';
import type { Listeners } from '../transport/listeners.ts';
import { inOrder, isBound, type Path } from '../transport/path.ts';
import type { SipConnections } from '../transport/sockets.ts';
import type { ClientHandle } from './handles.ts';
import { acceptsInvite } from './responses.ts';
import { isWithoutResponse, type Running, type Transmitter } from './running.ts';
import { TcpProbes } from './tcp-probes.ts';

/** The longest request that leaves over UDP without trying TCP, in bytes (RFC 3261 §18.1.1). */
const MAX_DATAGRAM_BYTES = 1_300;
/** The answered INVITEs that are remembered for their ACKs. */
const MAX_INVITES = 5_000;

export interface LargeRequestsParts {
  readonly connections: SipConnections;
  readonly gateways: GatewayPods;
  readonly knownTargets: KnownTargets;
  readonly listeners: Listeners;
  readonly runtime: Runtime;
}

/** Sends requests that a datagram would carry in fragments over TCP, where the peer has it (RFC 3261 §18.1.1). */
export class LargeRequests {
  readonly #send: Send;
  readonly #parts: LargeRequestsParts;
  readonly #tcpProbes: TcpProbes;
  /** The INVITEs that have got a 2xx over TCP. */
  readonly #accepted = new RecentIds(MAX_INVITES);

  constructor(parts: LargeRequestsParts, send: Send) {
    this.#send = send;
    this.#parts = parts;
    this.#tcpProbes = new TcpProbes(parts.runtime, parts.connections);
  }

  /** The transmitter that tries TCP for a large request; undefined if the request is simply sent along its flow. */
  transmitterOf(running: Running, handle: ClientHandle): Transmitter | undefined {
    const { flow, tx } = handle;
    if (flow.transport !== 'UDP' || !(isLarge(tx.request) || cancelsOverTcp(tx.request))) return undefined;
    const tcp = this.#tcpBeside(flow);
    if (!tcp) {
      this.#count(tx.request, flow);
      return undefined;
    }
    return new LargeRequest(running, handle, {
      tcp,
      tcpProbes: this.#tcpProbes,
      send: this.#send,
      taken: this.#count.bind(this),
      answered: (response) => {
        if (acceptsInvite(response)) this.#accepted.add(inviteKey(response, flow));
      },
    });
  }

  /** Sends the ACK of a 2xx, which has no transaction: over TCP if it is large, or if its INVITE has gone there that way. */
  acknowledge(flow: Flow, ack: string): void {
    const send = (way: Flow): void => {
      this.#count(ack, way);
      this.#send(way, viaOver(ack, way.transport));
    };
    const tcp = isLarge(ack) || this.#followsInvite(flow, ack) ? this.#tcpBeside(flow) : undefined;
    if (!tcp) {
      send(flow);
      return;
    }
    this.#tcpProbes.ask(tcp, (hasTcp) => {
      send(hasTcp ? tcp : flow);
    });
  }

  #followsInvite(flow: Flow, text: string): boolean {
    const mayHaveConnection = flow.way !== undefined || this.#parts.connections.hasConnection(overTcp(flow));
    const ack = mayHaveConnection ? parseMessage(text) : undefined;
    return ack instanceof SipMessage && this.#accepted.has(inviteKey(ack, flow));
  }

  /** The TCP path to the same address and port, for servers only: the port of a phone behind NAT is open only for UDP. */
  #tcpBeside(given: Path): Path | undefined {
    const { gateways, knownTargets, listeners } = this.#parts;
    if (gateways.avoids(given)) return undefined;
    const flow: Path = gateways.registered.route(given);
    const { via } = flow;
    const target = knownTargets.named(flow.target);
    if (target?.largeRequests === 'UDP' || !listeners.has(flow.listener, 'TCP')) return undefined;
    if (via !== undefined && (isBound(flow) || via !== gateways.registered.podFor(flow.target)))
      return undefined;
    const isServer = flow.kind === 'server' || (target !== undefined && knownTargets.lists(target, flow));
    const tcp: Flow = via === undefined ? overTcp(flow) : { ...overTcp(flow), via, way: 'detour' };
    return isServer ? inOrder(tcp, { ...tcp, transport: 'UDP' }) : undefined;
  }

  #count(request: string, { transport }: Flow): void {
    if (isLarge(request)) this.#parts.runtime.metrics.largeRequests.inc({ transport });
  }
}

/** What a `LargeRequest` works with, and what it reports. */
interface Detour {
  readonly tcp: Flow;
  readonly tcpProbes: TcpProbes;
  readonly send: Send;
  /** Called when the request is sent along a flow for the first time. */
  readonly taken: (request: string, flow: Flow) => void;
  /** A response has come to the request as it was sent over TCP. */
  readonly answered: (response: SipMessage) => void;
}

/**
 * The request of a transaction over UDP that tries TCP once. The transaction keeps its UDP timers: each retransmission
 * is the moment to give up on a silent connection, or to use one that has opened late. The transaction's flow and Via
 * are updated to the transport in use, so a CANCEL and the ACK of a rejection go the same way.
 */
class LargeRequest implements Transmitter {
  readonly #running: Running;
  readonly #handle: ClientHandle;
  readonly #udp: Flow;
  readonly #detour: Detour;
  readonly #taken = new Set<Flow>();
  #isWaiting = false;

  constructor(running: Running, handle: ClientHandle, detour: Detour) {
    this.#running = running;
    this.#handle = handle;
    this.#udp = handle.flow;
    this.#detour = detour;
  }

  transmit(failed: () => void): void {
    const { tcp, tcpProbes } = this.#detour;
    const isOverTcp = this.#handle.flow === tcp;
    if (!isWithoutResponse(this.#running.handle)) {
      if (!isOverTcp) this.#take(this.#udp, failed);
    } else if (this.#taken.has(tcp)) {
      if (isOverTcp) tcpProbes.noteSilence(tcp);
      this.#take(this.#udp, failed);
    } else if (!this.#isWaiting) {
      this.#ask(failed);
    }
  }

  receive(response: SipMessage): void {
    const { answered, tcp, tcpProbes } = this.#detour;
    if (response.via?.transport !== 'TCP' || !this.#taken.has(tcp)) return;
    tcpProbes.noteAnswer(tcp);
    this.#follow(tcp);
    answered(response);
  }

  /**
   * Falls back to UDP when a gateway could not send over TCP. It sends nothing: UDP is the next path in the TCP flow's
   * list.
   */
  unsent(): boolean {
    const { tcp, tcpProbes } = this.#detour;
    if (this.#handle.flow === tcp) {
      tcpProbes.noteSilence(tcp);
      this.#follow(this.#udp);
    }
    return this.#taken.has(tcp);
  }

  #ask(failed: () => void): void {
    const { tcp, tcpProbes } = this.#detour;
    let hasWaited = false;
    this.#isWaiting = true;
    tcpProbes.ask(tcp, (hasTcp) => {
      this.#isWaiting = false;
      if (hasWaited && !this.#isStillDue) return;
      // Over TCP, no `failed` is passed: a broken connection looks silent, so the next retransmission uses UDP.
      if (hasTcp) this.#take(tcp, undefined);
      else this.#take(this.#udp, failed);
    });
    hasWaited = true;
  }

  /**
   * Whether to send after waiting for TCP. Not without the lease (protocol §4); the next retransmission then asks
   * again.
   */
  get #isStillDue(): boolean {
    const { handle, isOver, mayRetransmit, transmitter } = this.#running;
    return !isOver && transmitter === this && isWithoutResponse(handle) && mayRetransmit?.() !== false;
  }

  #take(flow: Flow, failed: (() => void) | undefined): void {
    this.#follow(flow);
    const { request } = this.#handle.tx;
    if (!this.#taken.has(flow)) this.#detour.taken(request, flow);
    this.#taken.add(flow);
    this.#detour.send(flow, request, failed);
  }

  #follow(flow: Flow): void {
    this.#handle.flow = flow;
    this.#handle.tx.request = viaOver(this.#handle.tx.request, flow.transport);
  }
}

/** Whether a datagram with this request may be fragmented. */
export function isLarge(request: string): boolean {
  return request.length > MAX_DATAGRAM_BYTES;
}

/** Whether this is a CANCEL with TCP in its Via. After a takeover, only that Via tells which transport the INVITE took. */
function cancelsOverTcp(request: string): boolean {
  return request.startsWith('CANCEL ') && request.includes('\r\nVia: SIP/2.0/TCP ');
}

function overTcp({ address, listener, port }: Flow): Flow {
  return { listener, transport: 'TCP', address, port };
}

function inviteKey({ callId, cseq }: SipMessage, { address, port }: Flow): string {
  return `${address} ${String(port)} ${String(cseq)} ${callId}`;
}
