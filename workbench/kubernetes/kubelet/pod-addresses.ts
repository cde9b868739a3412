import { FIRST_POD_HOST } from '../../free-network.ts';

/** Higher addresses are for phones and other programs that are not pods. */
const LAST_HOST = 199;

/** Addresses 127.0.N.11 to .199 for pods; released ones are reused last. */
export class PodAddresses {
  readonly #network: number;
  readonly #used = new Set<number>();
  #next = FIRST_POD_HOST;

  constructor(network: number) {
    this.#network = network;
  }

  /** The next free address; undefined if there is none. */
  take(): string | undefined {
    for (let tried = FIRST_POD_HOST; tried <= LAST_HOST; tried += 1) {
      const host = this.#next;
      this.#next = host === LAST_HOST ? FIRST_POD_HOST : host + 1;
      if (this.#used.has(host)) continue;
      this.#used.add(host);
      return `127.0.${this.#network}.${host}`;
    }
    return undefined;
  }

  /** Releases an address; ignores one that was not taken from here. */
  release(address: string): void {
    this.#used.delete(Number(address.split('.')[3]));
  }
}
