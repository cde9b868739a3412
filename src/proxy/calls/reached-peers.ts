import type { Flow } from '../transport/flow.ts';

/** A peer that responded within this time counts as reached, in ms. */
const REACHED_MS = 60_000;

/** When each listener last got a response to a request of the pod's own, by the address that sent it. */
export class ReachedPeers {
  readonly #byListener = new Map<string, Map<string, number>>();

  add({ listener, address }: Flow, nowMs: number): void {
    const peers = this.#byListener.get(listener) ?? new Map<string, number>();
    // The latest comes last, so that the outdated ones are first.
    peers.delete(address);
    peers.set(address, nowMs);
    for (const [other, atMs] of peers) {
      if (atMs > nowMs - REACHED_MS) break;
      peers.delete(other);
    }
    this.#byListener.set(listener, peers);
  }

  /** Whether the listener reaches another address than this one. */
  hasOthers({ listener, address }: Flow, nowMs: number): boolean {
    for (const [other, atMs] of this.#byListener.get(listener) ?? []) {
      if (other !== address && atMs > nowMs - REACHED_MS) return true;
    }
    return false;
  }
}
