import type { AddressAndPort } from '../../schema/base/address.ts';

/** Assigns a mesh port to each cluster in which the operator may be a voter, counting up from the port in `first`. */
export class MeshPorts {
  readonly #first: AddressAndPort;
  readonly #taken = new Map<string, number>();

  constructor(first: AddressAndPort) {
    this.#first = first;
  }

  /** The address for a cluster. It stays the same until it is released. */
  of(clusterUid: string): AddressAndPort {
    const known = this.#taken.get(clusterUid);
    const port = known ?? this.#free();
    this.#taken.set(clusterUid, port);
    return { address: this.#first.address, port };
  }

  release(clusterUid: string): void {
    this.#taken.delete(clusterUid);
  }

  #free(): number {
    const taken = new Set(this.#taken.values());
    let { port } = this.#first;
    while (taken.has(port)) port++;
    return port;
  }
}
