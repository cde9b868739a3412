import { BoundedMap } from '../../common/bounded-map.ts';

/** The alerts by which TLS rejects a pre-shared key: its secret, or its id (RFC 4279 §2). */
const WRONG_KEY = /BAD_RECORD_MAC|DECRYPT_ERROR|UNKNOWN_PSK_IDENTITY/;
/** How long a failure stays listed, in ms. A peer is dialled again within two seconds, which renews a lasting failure. */
const LISTED_MS = 10_000;

/** The peers that have rejected the key of this pod. Only connections that it has dialled count, so no stranger adds one. */
export class KeyFailures {
  readonly #peers: BoundedMap<string, true>;

  constructor(nowMs: () => number) {
    this.#peers = new BoundedMap({ age: { ms: LISTED_MS, nowMs } });
  }

  get peers(): string[] {
    return [...this.#peers].map(([pod]) => pod).sort();
  }

  /** A connection to a peer has failed with this code. */
  note(pod: string, code: string): void {
    if (WRONG_KEY.test(code)) this.#peers.set(pod, true);
  }

  /** A stream with this peer is open. */
  clear(pod: string): void {
    this.#peers.delete(pod);
  }
}
