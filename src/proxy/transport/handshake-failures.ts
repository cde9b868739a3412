import type { TLSSocket } from 'node:tls';
import { BoundedMap } from '../../common/bounded-map.ts';
import { formatHostPort } from '../../common/host-port.ts';
import type { TlsFailure } from '../../schema/reports/pod-report.ts';
import { ClientHandshake } from './client-handshake.ts';
import type { FarEnd } from './tcp-connection.ts';

/** How long a failure is reported if the pod does not try again, in ms. */
const REPORTED_MS = 300_000;
/** A target chooses the ports in its Contacts, so the number of failures is bounded. */
const MAX_FAILURES = 64;

type Server = Pick<FarEnd, 'address' | 'port' | 'target'>;

/** Why the last TLS handshake with each server of a target has failed. */
export class HandshakeFailures {
  readonly #nowMs: () => number;
  /** By target and server. */
  readonly #failures = new BoundedMap<string, TlsFailure & { atMs: number }>({ count: MAX_FAILURES });
  readonly #open = new Map<string, ClientHandshake>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** The recent failures, in a stable order. */
  get reports(): TlsFailure[] {
    return [...this.#failures]
      .filter(([, { atMs }]) => this.#nowMs() - atMs <= REPORTED_MS)
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([, { target, address, why }]) => ({ target, address, why }));
  }

  /** Follows a new connection to a server of a target. */
  watch(socket: TLSSocket, server: Server, target: string): void {
    const key = keyOf({ ...server, target });
    const address = formatHostPort(server.address, server.port);
    const handshake = new ClientHandshake(socket, this.#nowMs, (why) => {
      if (this.#open.get(key) === handshake) this.#open.delete(key);
      this.#failures.delete(key);
      if (why !== undefined) this.#failures.set(key, { target, address, why, atMs: this.#nowMs() });
    });
    this.#open.set(key, handshake);
  }

  /** Why a request to a server has got no answer, if TLS is the cause. Its handshake may still be open. */
  failureAt(server: Server): string | undefined {
    const key = keyOf(server);
    return this.#open.get(key)?.failure ?? this.#failures.get(key)?.why;
  }

  /** Forgets the failures of targets that are removed, or have other settings or files. */
  forget(isChanged: (target: string) => boolean): void {
    for (const [key, { target }] of this.#failures) if (isChanged(target)) this.#failures.delete(key);
  }
}

function keyOf({ address, port, target = '' }: Server): string {
  return `${formatHostPort(address, port)} ${target}`;
}
