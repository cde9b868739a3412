import type { Socket } from 'node:net';
import type { PeerAddress } from '../../dialog/record/record.ts';
import { NetworkList } from '../../runtime/network-list.ts';
import { MessageDeadline } from './message-deadline.ts';
import { beginsProxyHeader, parseProxyHeader } from './proxy-header.ts';
import type { TransportEvents } from './sockets.ts';

/**
 * The most connections of one listener that may wait for their header. No other limit counts them, as their clients are
 * unknown.
 */
const MAX_WAITING = 1_000;

/** The load balancers in front of a listener, which name the client of each connection in a PROXY header. */
export class LoadBalancers {
  readonly #networks: NetworkList;
  readonly #headerMs: number;
  readonly #events: TransportEvents;
  /** The sockets that wait for their header, oldest first, each with the address of its balancer. */
  readonly #waiting = new Map<Socket, string>();

  /** `headerMs`: how long a header may take to arrive. */
  constructor(networks: readonly string[], headerMs: number, events: TransportEvents) {
    this.#networks = new NetworkList(networks);
    this.#headerMs = headerMs;
    this.#events = events;
  }

  /** Calls `use` with the client of a new connection from `peer`, unless it is refused. The bytes of the client are unread then. */
  findClient(socket: Socket, peer: PeerAddress, use: (client: PeerAddress) => void): void {
    if (this.#networks.has(peer.address)) {
      this.#readHeader(socket, peer, use);
      return;
    }
    socket.once('data', (bytes: Buffer) => {
      if (beginsProxyHeader(bytes))
        this.#refuse(
          socket,
          peer.address,
          new Error('the source of the PROXY header is not in proxyProtocol.from'),
        );
    });
    use(peer);
  }

  #readHeader(socket: Socket, balancer: PeerAddress, use: (client: PeerAddress) => void): void {
    const deadline = new MessageDeadline(this.#headerMs, () => {
      this.#refuse(socket, balancer.address, new Error('the PROXY header has not arrived in time'));
    });
    const stopWaiting = (): void => {
      deadline.stop();
      this.#waiting.delete(socket);
      socket.off('data', read).off('close', stopWaiting);
    };
    let received = Buffer.alloc(0);
    const read = (bytes: Buffer): void => {
      received = Buffer.concat([received, bytes]);
      const header = parseProxyHeader(received);
      if (header === undefined) return;
      stopWaiting();
      if (header instanceof Error) {
        this.#refuse(socket, balancer.address, header);
        return;
      }
      socket.pause().unshift(received.subarray(header.length));
      use(header.client ?? balancer);
    };
    this.#makeRoom();
    this.#waiting.set(socket, balancer.address);
    deadline.watch(true);
    socket.on('data', read).on('close', stopWaiting);
  }

  #makeRoom(): void {
    if (this.#waiting.size < MAX_WAITING) return;
    const [oldest] = this.#waiting;
    if (oldest) this.#refuse(...oldest, new Error('too many connections wait for their PROXY header'));
  }

  #refuse(socket: Socket, address: string, error: Error): void {
    this.#waiting.delete(socket);
    this.#events.refuse('proxy_header', address, error);
    socket.destroy();
  }
}
