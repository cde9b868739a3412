import type { Flow } from '../../transport/flow.ts';

/** A peer that responded within this time counts as reached, in ms. */
const REACHED_MS = 60_000;

/** The latest response that a listener got. */
interface LatestResponse {
  address: string;
  atMs: number;
  /** When any other address last responded. */
  otherAtMs: number;
}

/** Tracks whether peers respond to the requests that the pod itself sends from each listener. */
export class ReachedPeers {
  readonly #byListener = new Map<string, LatestResponse>();

  add(flow: Flow, nowMs: number): void {
    const latest = { address: flow.address, atMs: nowMs, otherAtMs: this.#otherAtMs(flow) };
    this.#byListener.set(flow.listener, latest);
  }

  /** Whether the listener reaches another address than this one. */
  hasOthers(flow: Flow, nowMs: number): boolean {
    return this.#otherAtMs(flow) > nowMs - REACHED_MS;
  }

  #otherAtMs({ listener, address }: Flow): number {
    const latest = this.#byListener.get(listener);
    if (latest === undefined) return -Infinity;
    return latest.address === address ? latest.otherAtMs : latest.atMs;
  }
}
