import type { TLSSocket } from 'node:tls';
import { formatHostPort } from '../../common/host-port.ts';
import type { TlsFailure } from '../../schema/pod-report.ts';
import { ClientHandshake } from './client-handshake.ts';
import type { FarEnd } from './tcp-connection.ts';

/** How long a failure is reported if the pod does not try again, in ms. */
const REPORTED_MS = 300_000;
/** A target chooses the ports in its Contacts, so the number of failures is bounded. */
const MAX_FAILURES = 64;

type Server = Pick<FarEnd, 'address' | 'port'>;

/** Why the last TLS handshake with each server of a target has failed. */
export class HandshakeFailures {
  readonly #nowMs: () => number;
  /** By host:port, the oldest first. */
  readonly #failures = new Map<string, { target: string; why: string; atMs: number }>();
  readonly #open = new Map<string, ClientHandshake>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** The recent failures, in a stable order. */
  get reports(): TlsFailure[] {
    return [...this.#failures]
      .filter(([, { atMs }]) => this.#nowMs() - atMs <= REPORTED_MS)
      .map(([address, { target, why }]) => ({ target, address, why }))
      .sort((one, other) => (one.address < other.address ? -1 : 1));
  }

  /** Follows a new connection to a server of a target. */
  watch(socket: TLSSocket, { address, port }: Server, target: string): void {
    const key = formatHostPort(address, port);
    const handshake = new ClientHandshake(socket, this.#nowMs, (why) => {
      if (this.#open.get(key) === handshake) this.#open.delete(key);
      this.#failures.delete(key);
      if (why !== undefined) this.#failures.set(key, { target, why, atMs: this.#nowMs() });
      const [oldest = ''] = this.#failures.keys();
      if (this.#failures.size > MAX_FAILURES) this.#failures.delete(oldest);
    });
    this.#open.set(key, handshake);
  }

  /** Why a request to a server has got no answer, if TLS is the cause. Its handshake may still be open. */
  failureAt({ address, port }: Server): string | undefined {
    const key = formatHostPort(address, port);
    return this.#open.get(key)?.failure ?? this.#failures.get(key)?.why;
  }

  /** Forgets the failures of targets that are removed, or have other settings or files. */
  forget(isChanged: (target: string) => boolean): void {
    for (const [key, { target }] of this.#failures) if (isChanged(target)) this.#failures.delete(key);
  }
}
