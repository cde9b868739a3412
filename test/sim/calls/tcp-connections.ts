import type { SimProxy } from './sim-proxy.ts';

/** `waits`: nothing answers, and the sender's kernel tries again. `reset`: the sender learns that it has not arrived. */
export type Fate = 'read' | 'waits' | 'reset';

/** The connections between endpoints and pods, as kernels keep them. */
export class TcpConnections {
  /** The process at which each connection ends, by the addresses of endpoint and pod. */
  readonly #ends = new Map<string, SimProxy>();

  /** A process has used a connection. */
  note(addresses: string, process: SimProxy): void {
    this.#ends.set(addresses, process);
  }

  /** The process to which an endpoint believes itself connected. The kernel of a killed one has said that it is not. */
  endOf(addresses: string): SimProxy | undefined {
    const end = this.#ends.get(addresses);
    return end && (!end.loop.hasEnded || end.loop.isHostDown) ? end : undefined;
  }

  /** The endpoints have noticed by their keep-alives which connections are dead. */
  dropDead(): void {
    for (const [addresses, end] of this.#ends) if (end.loop.hasEnded) this.#ends.delete(addresses);
  }

  /** What becomes of data that was written for the process `meant`, or for a new connection, when it reaches the host of `present`. */
  arrive(addresses: string, meant: SimProxy | undefined, present: SimProxy): Fate {
    if (present.loop.isHostDown) return 'waits';
    if (!present.loop.hasEnded && (meant ?? present) === present) {
      this.note(addresses, present);
      return 'read';
    }
    if (this.#ends.get(addresses) === meant) this.#ends.delete(addresses);
    return 'reset';
  }
}
