import { createSocket, type Socket } from 'node:dgram';
import type { BoundedMap } from '../../common/bounded-map.ts';
import type { AddressLookup } from '../../runtime/address-lookup.ts';
import { bindAt } from '../../runtime/listen.ts';
import { receiveBufferOf, type ReceiveBuffer } from '../../runtime/receive-buffer.ts';
import type { MeshAddress } from './links.ts';
import type { MeshLog } from './mesh-log.ts';
import type { ProbeSeal } from './probe-seal.ts';

/** Size of the socket's receive buffer, which holds the datagrams that arrive while this process is busy or paused. */
const RECEIVE_BUFFER_BYTES = 1024 * 1024;

export interface ProbesParts {
  readonly bind: MeshAddress;
  readonly peers: ReadonlyMap<string, MeshAddress>;
  readonly seal: ProbeSeal;
  readonly lookup: AddressLookup;
  readonly log: MeshLog;
  readonly received: (from: string, payload: Uint8Array) => void;
  /**
   * Where the last datagram of each peer came from. A fixed voter answers there, because pods may reach it through NAT or a load balancer
   * that has no other way back (protocol §11). Entries expire: a silent peer may have moved.
   */
  returnPaths?: BoundedMap<string, MeshAddress> | undefined;
}

/** Exchanges authenticated datagrams with the peers, on the same address and port number as the streams. */
export class Probes {
  readonly #parts: ProbesParts;
  readonly #socket: Socket;
  /** The last sender that is not a peer, so that it can be answered. */
  #stranger: { pod: string; at: MeshAddress } | undefined;
  #closed = false;

  constructor(parts: ProbesParts) {
    this.#parts = parts;
    this.#socket = createSocket({
      type: parts.lookup.family === 6 ? 'udp6' : 'udp4',
      recvBufferSize: RECEIVE_BUFFER_BYTES,
      lookup: parts.lookup.one,
    });
  }

  /** The size of the receive buffer that the kernel has granted; only for a bound socket. */
  get receiveBuffer(): ReceiveBuffer {
    return receiveBufferOf(this.#socket, RECEIVE_BUFFER_BYTES);
  }

  /** Binds the socket. Rejects if that fails. */
  async start(): Promise<void> {
    await bindAt(this.#socket, this.#parts.bind);
    this.#socket.on('error', (error: NodeJS.ErrnoException) => {
      this.#parts.log.unsent('', error.code ?? error.message);
    });
    this.#socket.on('message', (datagram, { address, port }) => {
      this.#receive(datagram, { address, port });
    });
  }

  /** Closes the socket. */
  stop(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#socket.close();
  }

  /** Sends a payload to a peer, to this address, or back to the last stranger, without any guarantee. */
  send(pod: string, payload: Uint8Array, at?: MeshAddress): void {
    const stranger = this.#stranger?.pod === pod ? this.#stranger.at : undefined;
    const to = this.#parts.returnPaths?.get(pod) ?? this.#parts.peers.get(pod) ?? at ?? stranger;
    // Port 0 is skipped because Node throws for it, and one such address in a site's list would reach every process.
    if (to === undefined || to.port === 0 || this.#closed) return;
    this.#socket.send(
      this.#parts.seal.seal(pod, payload),
      to.port,
      to.address,
      (error: NodeJS.ErrnoException | null) => {
        if (error) this.#parts.log.unsent(pod, error.code ?? error.message);
      },
    );
  }

  #receive(datagram: Buffer, at: MeshAddress): void {
    const opened = this.#parts.seal.open(datagram);
    if ('failure' in opened) {
      this.#parts.log.dropped(opened.failure, at.address);
      return;
    }
    if (this.#parts.peers.has(opened.from)) this.#parts.returnPaths?.set(opened.from, at);
    else this.#stranger = { pod: opened.from, at };
    this.#parts.received(opened.from, opened.payload);
  }
}
