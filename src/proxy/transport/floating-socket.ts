// A listener that is bound to all addresses sends from the machine's own one. Firewalls, NATs and connected sockets drop such a response to a
// request that went to a floating address. Node does not tell where a datagram has arrived, so the floating address gets a socket of its own.
import { isIP } from 'node:net';
import { BoundedMap } from '../../common/bounded-map.ts';
import { splitHostPort } from '../../common/host-port.ts';
import { ownInterfaces } from '../../runtime/own-interfaces.ts';
import type { ListenerConfig } from '../../schema/config/proxy-config.ts';
import type { Flow } from './flow.ts';
import type { UdpSocket } from './udp-socket.ts';

/** How often the pod looks whether its machine has the address, in ms. */
const LOOK_MS = 250;
/**
 * How many endpoints that send to the machine's own address are remembered, and for how many ms: as long as a NAT may
 * keep a flow.
 */
const DIRECT = { count: 50_000, ms: 3_600_000 };

/** The IP address in a listener's `contact`, if it may be a floating address that leads to the listener's port. */
export function floatingAddressOf({ bind, contact = '', port }: ListenerConfig): string | undefined {
  const { host = '', port: contactPort } = splitHostPort(contact) ?? {};
  return ['0.0.0.0', '::'].includes(bind) && contactPort === port && isIP(host) === isIP(bind)
    ? host
    : undefined;
}

/** Where a floating socket is bound. */
export interface FloatingPlace {
  readonly address: string;
  readonly port: number;
}

/** The UDP socket of one listener at a floating address. It is bound when the address first comes to this machine, and then stays. */
export class FloatingSocket {
  readonly #place: FloatingPlace;
  readonly #newSocket: () => UdpSocket;
  readonly #direct = new BoundedMap<string, true>({
    count: DIRECT.count,
    age: { ms: DIRECT.ms, nowMs: () => performance.now() },
  });
  readonly #timer: NodeJS.Timeout;
  #socket: Promise<UdpSocket | undefined> | undefined;
  #bound: UdpSocket | undefined;
  #isHere = false;

  constructor(place: FloatingPlace, newSocket: () => UdpSocket) {
    this.#place = place;
    this.#newSocket = newSocket;
    this.#timer = setInterval(this.#look.bind(this), LOOK_MS).unref();
    this.#look();
  }

  /** A datagram has arrived over this flow, at either socket. */
  note(flow: Flow): void {
    if (flow.socket === 'own') this.#direct.set(keyOf(flow), true);
    else this.#direct.delete(keyOf(flow));
    this.#isHere ||= flow.socket === 'floating';
  }

  /**
   * The floating socket, if a message has to leave from it. A response leaves where its request has arrived. Requests to a
   * target leave from the machine's own address, which targets allow. Any other endpoint may be behind a NAT, which admits
   * only the address to which the endpoint sends.
   */
  senderOf(flow: Flow): UdpSocket | undefined {
    if (!this.#isHere || flow.socket === 'own') return undefined;
    const isDirect =
      flow.socket === undefined && (flow.target !== undefined || this.#direct.has(keyOf(flow)));
    return isDirect ? undefined : this.#bound;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#bound = undefined;
    await (await this.#socket)?.close();
  }

  #look(): void {
    this.#isHere = ownInterfaces().some(({ address }) => address === this.#place.address);
    if (this.#isHere) this.#socket ??= this.#bind();
  }

  /**
   * Binding fails if the address has left again. Until a later try succeeds, the listener's own socket takes the
   * datagrams.
   */
  async #bind(): Promise<UdpSocket | undefined> {
    const socket = this.#newSocket();
    try {
      await socket.bind(this.#place.address, this.#place.port);
      return (this.#bound = socket);
    } catch {
      return (this.#socket = undefined);
    }
  }
}

function keyOf({ address, port }: Flow): string {
  return `${address} ${String(port)}`;
}
