import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { at } from '../../workbench/free-network.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { pause } from '../../workbench/until.ts';
import { paced } from './paced.ts';

/** The NAT forgets a pod to which the phone has sent nothing for this long, in ms. */
const NAT_TIMEOUT_MS = 30_000;
const REGISTERS_PER_SECOND = 500;
const REGISTER_ROUNDS = 5;
/** The NATs have the hosts from this one on. */
const FIRST_HOST = 100;
const HOSTS = 100;
const COPIED = /^(?:Via|From|To|Call-ID|CSeq): .*\r\n/gm;

/** A phone over UDP behind a port-restricted NAT. It answers every request with 200, and obeys `maddr`. */
export class NatPhone {
  isRegistered = false;
  readonly #user: string;
  readonly #socket: Socket;
  /** When the phone has last sent to each host:port. */
  readonly #sentMs = new Map<string, number>();
  #cseq = 0;

  constructor(user: string, socket: Socket) {
    this.#user = user;
    this.#socket = socket;
    socket.on('message', (bytes, from) => {
      if (this.admits(from)) this.#receive(bytes.toString('latin1'), from);
    });
  }

  admits(pod: SocketAddress): boolean {
    return performance.now() - (this.#sentMs.get(hostPort(pod)) ?? -Infinity) < NAT_TIMEOUT_MS;
  }

  register(pod: SocketAddress): void {
    const [user, cseq] = [this.#user, ++this.#cseq];
    const lines = [
      'REGISTER sip:phones.example SIP/2.0',
      `Via: SIP/2.0/UDP 192.168.1.5:5060;branch=z9hG4bK${user}.${cseq};rport`,
      'Max-Forwards: 70',
      `From: <sip:${user}@phones.example>;tag=1`,
      `To: <sip:${user}@phones.example>`,
      `Call-ID: register-${user}`,
      `CSeq: ${cseq} REGISTER`,
      `Contact: <sip:${user}@192.168.1.5:5060>;expires=3600`,
      'Content-Length: 0',
    ];
    this.#send(`${lines.join('\r\n')}\r\n\r\n`, pod);
  }

  close(): void {
    this.#socket.close();
  }

  #receive(text: string, from: SocketAddress): void {
    if (text.startsWith('SIP/')) {
      this.isRegistered ||= text.startsWith('SIP/2.0 200');
      return;
    }
    const [, port, address] = /^Via: \S+ \S+?:(\d+);.*maddr=([\d.]+)/m.exec(text) ?? [];
    this.#send(okTo(text), address ? { address, port: Number(port) } : from);
  }

  #send(text: string, to: SocketAddress): void {
    this.#sentMs.set(hostPort(to), performance.now());
    this.#socket.send(text, to.port, to.address);
  }
}

/** Phones behind NAT and their registrar, in a loopback network. */
export class NatPhones {
  readonly phones: NatPhone[] = [];
  readonly #registrar: Socket;

  private constructor(registrar: Socket) {
    this.#registrar = registrar;
    registrar.on('message', (bytes, { address, port }) => {
      const text = bytes.toString('latin1');
      registrar.send(okTo(text, /^Contact: .*\r\n/m.exec(text)?.[0]), port, address);
    });
  }

  static async start(network: number, count: number): Promise<NatPhones> {
    const all = new NatPhones(await boundTo(at(network, 2, 5060)));
    for (let index = 0; index < count; index++) {
      const socket = await boundTo(at(network, FIRST_HOST + (index % HOSTS), 0));
      all.phones.push(new NatPhone(`phone${index}`, socket));
    }
    return all;
  }

  /** host:port of the registrar. */
  get registrar(): string {
    return hostPort(this.#registrar.address());
  }

  /** Registers an equal share of the phones at each pod. Throws if some are refused again and again. */
  async register(pods: readonly SocketAddress[]): Promise<void> {
    let left = [...this.phones.entries()];
    for (let round = 0; round < REGISTER_ROUNDS && left.length > 0; round++) {
      await paced(left, REGISTERS_PER_SECOND, ([index, phone]) => {
        phone.register(pods[index % pods.length]);
        return Promise.resolve();
      });
      await pause(1000);
      left = left.filter(([, { isRegistered }]) => !isRegistered);
    }
    if (left.length > 0) throw new Error(`${left.length} phones could not register`);
  }

  stop(): void {
    for (const each of [this.#registrar, ...this.phones]) each.close();
  }
}

async function boundTo({ address, port }: SocketAddress): Promise<Socket> {
  const socket = createSocket('udp4').bind(port, address);
  await once(socket, 'listening');
  return socket;
}

function okTo(request: string, headers = ''): string {
  const copied = (request.match(COPIED) ?? []).join('').replace(/^To: [^\r]*/m, '$&;tag=2');
  return `SIP/2.0 200 OK\r\n${copied}${headers}Content-Length: 0\r\n\r\n`;
}
