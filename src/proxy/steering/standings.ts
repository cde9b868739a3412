import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import type { PodMessage, Standing } from '../cluster/pod-message.ts';
import type { Orders } from './orders.ts';

/** How long the standing of a pod is valid, in ms; the pod repeats it more often. */
const VALID_MS = 2_500;

export interface StandingsParts {
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly orders: Orders;
  readonly peers: Peers;
}

/** What each pod has announced about itself. Pods whose orders differ exchange them. */
export class Standings {
  readonly #parts: StandingsParts;
  readonly #heard = new Map<string, { standing: Standing; atMs: number }>();

  constructor(parts: StandingsParts) {
    this.#parts = parts;
  }

  /** Undefined if the pod has announced none lately, or has other orders than this one. */
  of(pod: string): Standing | undefined {
    const { standing, atMs = -Infinity } = this.#heard.get(pod) ?? {};
    const isValid =
      this.#parts.monotonicMs() - atMs < VALID_MS && standing?.orders === this.#parts.orders.digest;
    return isValid ? standing : undefined;
  }

  announce(standing: Standing): void {
    this.#heard.set(this.#parts.mesh.pod, { standing, atMs: this.#parts.monotonicMs() });
    this.#broadcast({ kind: 'standing', ...standing });
  }

  learn(pod: string, standing: Standing): void {
    const { orders, peers } = this.#parts;
    this.#heard.set(pod, { standing, atMs: this.#parts.monotonicMs() });
    if (standing.orders !== orders.digest) peers.send(pod, { kind: 'orders', orders: orders.all });
  }

  /** Gives the other pods the orders now, rather than after their next announcement. */
  spreadOrders(): void {
    this.#broadcast({ kind: 'orders', orders: this.#parts.orders.all });
  }

  /** Pods of earlier releases would count these messages as malformed. */
  #broadcast(message: PodMessage): void {
    const { mesh, peers } = this.#parts;
    for (const pod of mesh.alivePods()) if (!peers.isOutdated(pod)) peers.send(pod, message);
  }
}
