import { connect } from 'node:tls';
import { WebSocket } from 'ws';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import type { OpenSocket, PhoneSocketUse } from '../../workbench/phones/phone-socket.ts';

/** The socket of a phone in a web page: a WebSocket to one pod, by which it gets all its messages. */
export class Browser {
  readonly #ca: string;
  #use: PhoneSocketUse | undefined;
  #socket: WebSocket | undefined;

  /** `ca`: the authority that the pods have their certificates from. */
  constructor(ca: string) {
    this.#ca = ca;
  }

  readonly openSocket: OpenSocket = (_at, use) => {
    this.#use = use;
    return Promise.resolve({
      transport: 'WSS',
      // RFC 7118 §5: pages do not know their address.
      local: { address: 'browser.invalid', port: 5060 },
      send: (text) => {
        this.#socket?.send(Buffer.from(text, 'latin1'), { binary: false });
      },
      close: () => {
        this.#socket?.terminate();
        return Promise.resolve();
      },
    });
  };

  /** Resolves when the page is connected to this pod. */
  async connect(pod: SocketAddress): Promise<void> {
    const socket = new WebSocket('ws://pod.example/', 'sip', {
      createConnection: () => connect({ host: pod.address, port: pod.port, ca: this.#ca }),
    });
    socket.on('message', (data) => {
      this.#use?.receive(data.toString('latin1'), pod);
    });
    await new Promise<void>((resolve, reject) => {
      socket.once('open', resolve);
      socket.once('error', reject);
    });
    socket.on('error', () => undefined);
    this.#socket = socket;
  }
}
