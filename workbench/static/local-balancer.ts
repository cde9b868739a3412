import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { connect, createServer, type Socket } from 'node:net';
import { Connections } from '../../src/runtime/connections.ts';
import { bindAt, listenAt } from '../../src/runtime/listen.ts';
import { hostPort, type SocketAddress } from '../phones/phone-address.ts';

const MAX_FLOWS = 256;
const CONNECTIONS = { perSource: 32, total: 256 };

/** The pods behind a balancer. */
export interface BalancedPods {
  /** The addresses from which pods send. */
  readonly addresses: readonly string[];
  /** The pod that gets datagrams and new connections now. */
  next(): SocketAddress | undefined;
}

/**
 * One IPv4 address in front of pods on loopback, for UDP and TCP. It does for a demo what HAProxy and the NAT do in
 * docs/start/concepts.md#behind-one-address, and like them it does not read SIP.
 */
export class LocalBalancer {
  readonly #pods: BalancedPods;
  readonly #datagrams = createSocket('udp4');
  readonly #server = createServer({ noDelay: true });
  /** For each UDP client, the socket that stands for it towards all pods. The client that has been silent longest comes first. */
  readonly #flows = new Map<string, UdpSocket>();
  readonly #bounds = new Connections(CONNECTIONS);
  readonly #clients = new Set<Socket>();

  private constructor(pods: BalancedPods) {
    this.#pods = pods;
    this.#datagrams.on('error', ignore).on('message', (datagram, client) => {
      const pod = pods.next();
      if (pod !== undefined && client.port !== 0) this.#flowOf(client).send(datagram, pod.port, pod.address);
    });
    this.#server.on('error', ignore).on('connection', (client) => {
      this.#connect(client);
    });
  }

  static async open(at: SocketAddress, pods: BalancedPods): Promise<LocalBalancer> {
    const balancer = new LocalBalancer(pods);
    await bindAt(balancer.#datagrams, at);
    await listenAt(balancer.#server, at);
    return balancer;
  }

  close(): void {
    for (const socket of [this.#datagrams, ...this.#flows.values()]) socket.close();
    for (const client of this.#clients) client.destroy();
    this.#server.close();
  }

  #flowOf(client: SocketAddress): UdpSocket {
    const key = hostPort(client);
    const flow = this.#flows.get(key) ?? this.#openFlow(client);
    this.#flows.delete(key);
    this.#flows.set(key, flow);
    const [oldest] = this.#flows;
    if (oldest !== undefined && this.#flows.size > MAX_FLOWS) {
      this.#flows.delete(oldest[0]);
      oldest[1].close();
    }
    return flow;
  }

  #openFlow(client: SocketAddress): UdpSocket {
    const flow = createSocket('udp4').on('error', ignore);
    flow.on('message', (datagram, { address }) => {
      if (this.#pods.addresses.includes(address)) this.#datagrams.send(datagram, client.port, client.address);
    });
    // Each host of a LAN gets an address of its own, so that the pods' bans and limits hit only that host.
    return flow.bind(0, client.address.replace(/^\d+\.\d+/, '127.1'));
  }

  #connect(client: Socket): void {
    const pod = this.#pods.next();
    const { localAddress = '', localPort = 0, remoteAddress, remotePort = 0 } = client.on('error', ignore);
    if (pod === undefined || remoteAddress === undefined) {
      client.destroy();
      return;
    }
    this.#bounds.add(client);
    this.#clients.add(client);
    const server = connect({ host: pod.address, port: pod.port, noDelay: true }).on('error', ignore);
    server.write(`PROXY TCP4 ${remoteAddress} ${localAddress} ${remotePort} ${localPort}\r\n`);
    client.pipe(server).pipe(client);
    server.once('close', () => {
      client.destroySoon();
    });
    client.once('close', () => {
      this.#clients.delete(client);
      server.destroy();
    });
  }
}

/** SIP repeats what gets lost, and the event `close` follows the error of a connection. */
function ignore(): void {
  return undefined;
}
