import type { Network } from '../network.ts';

/** glibc asks twice, and waits 5 s each time. */
const TIMEOUT_MS = 10_000;

/** The same host:port with a name that resolves to its IP address. */
export function byName(address: string): string {
  return address.replaceAll('.', '-').replace(/^[\d-]+/, 'ip-$&.hosts.test');
}

/** A name server that knows the names of {@link byName}. */
export class SimDns {
  /** The pods whose queries get no answer. */
  readonly unreachableFrom: Set<string> = new Set();
  readonly #network: Network;

  constructor(network: Network) {
    this.#network = network;
  }

  /** `done` gets the addresses, or undefined after a timeout. */
  lookUp(pod: string, name: string, done: (addresses: string[] | undefined) => void): void {
    const address = /^ip-([\d-]+)\.hosts\.test$/.exec(name)?.[1].replaceAll('-', '.');
    if (this.unreachableFrom.has(pod)) this.#network.after(TIMEOUT_MS, () => done(undefined));
    else this.#network.after(1, () => done(address === undefined ? [] : [address]));
  }
}
