import { createSocket, type Socket } from 'node:dgram';
import { AddressLookup, type FindAddresses } from '../../runtime/address-lookup.ts';
import { bindAt } from '../../runtime/listen.ts';
import { receiveBufferOf, type ReceiveBuffer } from '../../runtime/receive-buffer.ts';

/** Large enough for the datagrams that arrive while the process stalls for some hundred milliseconds. */
const RECEIVE_BUFFER_BYTES = 4 * 1024 * 1024;
const MAX_DATAGRAM = 65_536;

/** What a UDP socket reports. */
export interface UdpEvents {
  message(text: string, address: string, port: number): void;
  /** A socket error that no `failed` callback has taken. */
  error(error: Error): void;
}

/** A datagram that is about to be sent. */
interface Outgoing {
  readonly text: string;
  readonly address: string;
  readonly port: number;
  readonly failed: (() => void) | undefined;
}

/** One bound UDP socket: datagrams as latin1 text. */
export class UdpSocket {
  readonly #socket: Socket;
  readonly #events: UdpEvents;
  readonly #out = Buffer.allocUnsafe(MAX_DATAGRAM);
  readonly #names: AddressLookup;
  #outgoing: Outgoing[] = [];

  /** `sharesPort`: one socket for all addresses and one for a single address may have the same port. */
  constructor(family: 4 | 6, events: UdpEvents, find?: FindAddresses, { sharesPort = false } = {}) {
    this.#names = new AddressLookup(family === 6 ? '::' : '0.0.0.0', find);
    this.#events = events;
    this.#socket = createSocket({
      type: family === 6 ? 'udp6' : 'udp4',
      ipv6Only: family === 6,
      reuseAddr: sharesPort,
      recvBufferSize: RECEIVE_BUFFER_BYTES,
      lookup: this.#names.one,
    });
    this.#socket.on('message', (bytes, remote) => {
      events.message(bytes.toString('latin1'), remote.address, remote.port);
    });
  }

  /** What the kernel has granted; only for a bound socket. */
  get receiveBuffer(): ReceiveBuffer {
    return receiveBufferOf(this.#socket, RECEIVE_BUFFER_BYTES);
  }

  /** Rejects, and closes the socket, when the address is taken or not this machine's. */
  async bind(address: string, port: number): Promise<void> {
    await bindAt(this.#socket, { address, port }).catch((error: unknown) => {
      this.#socket.close();
      throw error;
    });
    this.#socket.on('error', (error) => {
      this.#events.error(error);
    });
  }

  /**
   * Sends a datagram as soon as the current task has ended, so that system calls do not interrupt a batch of messages (decision 0016).
   * `failed` is called if the kernel refuses it.
   */
  send(text: string, to: { address: string; port: number }, failed: (() => void) | undefined): void {
    const { address, port } = to;
    if (this.#outgoing.push({ text, address, port, failed }) === 1) process.nextTick(this.#flush);
  }

  readonly #flush = (): void => {
    const outgoing = this.#outgoing;
    this.#outgoing = [];
    for (const datagram of outgoing) this.#write(datagram);
  };

  #write({ text, address, port, failed }: Outgoing): void {
    // With a literal address and an empty queue the bytes are in the kernel when `send` returns, so one buffer serves all.
    const keeps = this.#socket.getSendQueueCount() > 0 || !this.#names.isLiteral(address);
    const buffer = keeps ? Buffer.from(text, 'latin1') : this.#out;
    const length = keeps ? buffer.length : this.#out.write(text, 0, 'latin1');
    if (!failed) {
      this.#socket.send(buffer, 0, length, port, address);
      return;
    }
    this.#socket.send(buffer, 0, length, port, address, (error) => {
      if (error) failed();
    });
  }

  /** Sends what waits, and closes the socket. */
  close(): Promise<void> {
    this.#flush();
    return new Promise((resolve) => this.#socket.close(resolve));
  }
}
