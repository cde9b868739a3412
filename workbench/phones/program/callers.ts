import { parseMessage, SipMessage } from '../../../src/sip/index.ts';
import type { SocketAddress } from '../phone-address.ts';
import { openUdp, type PhoneSocket, type PhoneSocketUse, type PhoneTransport } from '../phone-socket.ts';
import { Phone } from '../phone.ts';

/** Longer than `nf_conntrack_udp_timeout_stream`, which is 120 s by default, or 180 s before Linux 5.0. */
const LINGER_MS = 200_000;

/**
 * The callers of all runs. They share an address, and each has its own socket.
 *
 * Behind a Service, conntrack may give one caller the port of another (docs/operate/troubleshooting.md, "UDP and conntrack"). So a request over UDP goes to
 * the caller whose port is in its Request-URI, whichever socket receives it. A conntrack entry outlives its caller, so the socket of a closed
 * caller stays open until it has been silent for longer than an entry lasts.
 */
export class Callers {
  readonly #address: string;
  readonly #byPort = new Map<number | undefined, PhoneSocketUse>();
  /** The sockets of closed callers, with the timers that close them. */
  readonly #lingering = new Map<PhoneSocket, NodeJS.Timeout>();

  constructor(address: string) {
    this.#address = address;
  }

  /** Opens `count` callers at free ports. */
  open(transport: PhoneTransport, count: number): Promise<Phone[]> {
    const openSocket = this.#openUdp.bind(this);
    const options = { address: this.#address, transport, ...(transport === 'UDP' && { openSocket }) };
    return Promise.all(Array.from({ length: count }, () => Phone.open(options)));
  }

  /** Closes the sockets that closed callers have left open. */
  async close(): Promise<void> {
    await Promise.all([...this.#lingering.keys()].map((socket) => this.#release(socket)));
  }

  async #openUdp(at: SocketAddress, use: PhoneSocketUse): Promise<PhoneSocket> {
    const socket = await openUdp(at, {
      ...use,
      receive: (text, from) => {
        this.#lingering.get(socket)?.refresh();
        const caller = this.#byPort.get(requestedPort(text)) ?? this.#byPort.get(socket.local.port);
        caller?.receive(text, from);
      },
    });
    this.#byPort.set(socket.local.port, use);
    const close = (): Promise<void> => {
      this.#byPort.delete(socket.local.port);
      this.#lingering.set(
        socket,
        setTimeout(() => void this.#release(socket), LINGER_MS),
      );
      return Promise.resolve();
    };
    return { ...socket, close };
  }

  #release(socket: PhoneSocket): Promise<void> {
    clearTimeout(this.#lingering.get(socket));
    this.#lingering.delete(socket);
    return socket.close();
  }
}

/** The port in the Request-URI; undefined for a response. */
function requestedPort(text: string): number | undefined {
  const message = parseMessage(text);
  return message instanceof SipMessage && message.isRequest ? message.target?.port : undefined;
}
