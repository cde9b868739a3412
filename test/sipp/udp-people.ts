import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { at } from '../../workbench/free-network.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { People } from '../sim/calls/endpoints/people.ts';
import type { PhoneSurroundings } from '../sim/calls/endpoints/phone-transactions.ts';
import { SipText } from '../sim/calls/endpoints/sip-text.ts';
import type { WireEntry } from '../sim/calls/judge.ts';

const SIP_PORT = 5060;
const RECEIVE_BUFFER_BYTES = 4 * 1024 * 1024;
/** Stands for the address of the Service; nothing is sent there. */
const SERVICE = 'service';

/** The endpoints of the call simulation on real UDP sockets. Records what they send and receive. */
export class UdpPeople {
  readonly people: People;
  readonly wire: WireEntry[] = [];
  /** host:port of the PBX. */
  readonly pbx: string;
  /** host:port of the pod to which the Service leads. */
  servicePod = '';
  readonly #sockets: readonly Socket[];
  readonly #timers = new Set<NodeJS.Timeout>();

  private constructor(phones: Socket, pbx: Socket) {
    this.#sockets = [phones, pbx];
    this.pbx = hostPort(pbx.address());
    this.people = new People(this.#connect(phones, 'phones'), this.#connect(pbx, 'pbx'), SERVICE);
  }

  /** Opens the sockets in the network 127.0.N.0/24. */
  static async open(network: number): Promise<UdpPeople> {
    return new UdpPeople(await bind(at(network, 1, SIP_PORT)), await bind(at(network, 2, SIP_PORT)));
  }

  close(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    for (const socket of this.#sockets) socket.close();
  }

  #connect(socket: Socket, side: 'phones' | 'pbx'): PhoneSurroundings {
    const endpoint = hostPort(socket.address());
    socket.on('message', (datagram, from) => {
      const message = new SipText(datagram.toString());
      const pod = hostPort(from);
      this.wire.push({ atMs: performance.now(), isSent: false, endpoint, pod, message });
      this.people[side].receive(message, pod);
    });
    const send = (message: SipText, to: string): void => {
      const pod = to === SERVICE ? this.servicePod : to;
      const [address, port] = pod.split(':');
      this.wire.push({ atMs: performance.now(), isSent: true, endpoint, pod, message });
      socket.send(message.text, Number(port), address);
    };
    return { address: endpoint, after: this.#after.bind(this), random: Math.random, send };
  }

  #after(delayMs: number, run: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      run();
    }, delayMs);
    this.#timers.add(timer);
  }
}

async function bind({ address, port }: SocketAddress): Promise<Socket> {
  const socket = createSocket({ type: 'udp4', recvBufferSize: RECEIVE_BUFFER_BYTES });
  socket.bind(port, address);
  await once(socket, 'listening');
  return socket;
}
