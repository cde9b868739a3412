import { lookup } from 'node:dns/promises';
import { ipFamily, parseHostPort } from '../../../src/schema/base/address.ts';
import type { SocketAddress } from '../phone-address.ts';
import { wallClockMs } from '../../wall-clock.ts';

/** Names are resolved again after this time, so that new pods soon get calls. */
const KEPT_MS = 1000;

/** The addresses of pods or Services that new calls are sent to, in turn. A name stands for all of its addresses. */
export class ProxyAddresses {
  readonly #through: readonly string[];
  readonly #found = new Map<string, { atMs: number; addresses: string[] }>();
  #next = 0;

  /** `through` is a list of host:port. */
  constructor(through: readonly string[]) {
    this.#through = through;
  }

  /** The address for the next call. Rejects if a name cannot be resolved. */
  async next(): Promise<SocketAddress> {
    const turn = this.#next;
    this.#next += 1;
    const { length } = this.#through;
    const place = parseHostPort(this.#through[turn % length] ?? '');
    if (place === undefined) throw new Error('there is no address to call');
    const addresses = await this.#addressesOf(place.address);
    const address = addresses[Math.floor(turn / length) % addresses.length];
    if (address === undefined) throw new Error(`${place.address} has no address`);
    return { address, port: place.port };
  }

  async #addressesOf(host: string): Promise<string[]> {
    if (ipFamily(host) !== 0) return [host];
    const known = this.#found.get(host);
    if (known !== undefined && wallClockMs() - known.atMs < KEPT_MS) return known.addresses;
    const found = await lookup(host, { all: true, order: 'ipv4first' });
    const addresses = found.map(({ address }) => address).sort();
    this.#found.set(host, { atMs: wallClockMs(), addresses });
    return addresses;
  }
}
